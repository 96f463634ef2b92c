package dev.skein.client;

import java.util.List;
import java.util.Optional;

/**
 * A change of a user's list.
 *
 * @param reset forget the list; {@code rooms} is its first page
 * @param rooms the present state of rooms that are new or have changed
 * @param removed channels in which the user is no longer a participant
 * @param next after a reset: the query for the second page. What updates have said since the reset outranks such pages
 * @param partial a shard is unavailable, so rooms may be missing or outdated. A reset follows when it is back
 */
public record RoomListUpdate(
        boolean reset, List<ListedRoom> rooms, List<String> removed, Optional<RoomQuery> next, boolean partial) {

    public RoomListUpdate {
        rooms = List.copyOf(rooms);
        removed = List.copyOf(removed);
    }
}
