package dev.skein.cli.rooms;

import dev.skein.client.RoomChange;
import dev.skein.core.text.Durations;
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

    @Option(names = "--slow-mode", paramLabel = "DURATION", description = "Between two messages of a member; 0: none.")
    private @Nullable String slowMode;

    @Option(
            names = "--moderators-only",
            arity = "1",
            paramLabel = "true|false",
            description = "Whether members may only read and react.")
    private @Nullable Boolean moderatorsOnly;

    /** Adds the given options to a change. */
    RoomChange over(RoomChange bare) {
        RoomChange change = open == null ? bare : bare.withOpen(open);
        change = hideHistory == null ? change : change.withHideHistory(hideHistory);
        change = slowMode == null ? change : change.withSlowMode(Durations.parseLimit("--slow-mode", slowMode));
        change = moderatorsOnly == null ? change : change.withModeratorsOnly(moderatorsOnly);
        return description == null ? change : change.withDescription(description);
    }
}
