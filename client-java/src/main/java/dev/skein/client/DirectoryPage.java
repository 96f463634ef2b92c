package dev.skein.client;

import java.util.List;
import java.util.Optional;

/** A page of a namespace's rooms, by name. */
public record DirectoryPage(List<Room> rooms, Optional<DirectoryQuery> next) {

    public DirectoryPage {
        rooms = List.copyOf(rooms);
    }
}
