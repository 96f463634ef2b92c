package dev.skein.cli.rooms;

import dev.skein.client.RoomChange;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of a room's creation or update. */
final class RoomSettings {
    @Option(
            names = "--open",
            arity = "1",
            paramLabel = "true|false",
            description = "Whether any user may join. A new room is private.")
    private @Nullable Boolean open;

    @Option(
            names = "--hide-history",
            arity = "1",
            paramLabel = "true|false",
            description = "Whether users who join see only what follows. A new room shows its history.")
    private @Nullable Boolean hideHistory;

    @Option(names = "--description", paramLabel = "JSON", description = "At most 2 KiB; empty: none.")
    private @Nullable String description;

    /** Adds the given options to a change. */
    RoomChange over(RoomChange bare) {
        RoomChange change = open == null ? bare : bare.withOpen(open);
        change = hideHistory == null ? change : change.withHideHistory(hideHistory);
        return description == null ? change : change.withDescription(description);
    }
}
