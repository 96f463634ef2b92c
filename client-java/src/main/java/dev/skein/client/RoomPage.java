package dev.skein.client;

import java.util.List;
import java.util.Optional;

/**
 * A page of a user's rooms, by latest activity.
 *
 * @param partial a shard was unavailable, so rooms may be missing
 */
public record RoomPage(List<ListedRoom> rooms, Optional<RoomQuery> next, boolean partial) {

    public RoomPage {
        rooms = List.copyOf(rooms);
    }
}
