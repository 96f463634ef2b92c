package dev.skein.server.messaging.room;

import dev.skein.proto.client.v1.RoomListUpdate;
import dev.skein.proto.error.v1.Error;

/** The client of a watched list. Called on its own loop. */
public interface RoomListSink {

    /** While it is not, changes are merged instead of queued. */
    boolean isReady();

    void update(RoomListUpdate update);

    /** The watch has ended by itself. */
    void ended(Error error);
}
