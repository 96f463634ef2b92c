package dev.skein.client;

/** Gets the updates of a user's list on the callback executor, one at a time and in order. */
@FunctionalInterface
public interface RoomListListener {

    /** If it throws, the watch ends. */
    void updated(RoomListUpdate update);
}
