package dev.skein.cli.operate;

import dev.skein.cli.output.Json;
import dev.skein.client.admin.RoomOptions;
import dev.skein.core.Checks;
import dev.skein.core.text.Durations;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The room options of a namespace. */
final class RoomPolicy {

    @Option(
            names = "--user-connections-max",
            paramLabel = "N",
            description = "Connections of a user on one node; 0: unlimited.")
    private @Nullable Integer connections;

    @Option(
            names = "--user-writes-per-second",
            paramLabel = "N",
            description = "Messages and changes of a user through one node; 0: unlimited.")
    private @Nullable Integer writes;

    @Option(
            names = "--slow-mode",
            paramLabel = "[CHANNEL=]DURATION",
            description = "Least time between a user's messages, in one channel or all; 0: off; CHANNEL=default: as"
                    + " the namespace. Repeatable.")
    private List<String> slowModes = new ArrayList<>();

    @Option(
            names = "--marker-interval",
            paramLabel = "DURATION",
            description = "Least time between a user's read markers in a channel; 0: 30 at once, then one a second.")
    private @Nullable String markerInterval;

    @Option(
            names = "--compact-after",
            paramLabel = "DURATION",
            description = "Keep withdrawn reactions and deletions this long; 0: one day.")
    private @Nullable String compactAfter;

    @Option(
            names = "--ephemeral-in-memory",
            arity = "1",
            paramLabel = "true|false",
            description = "Whether ephemeral messages bypass the log.")
    private @Nullable Boolean inMemory;

    @Option(
            names = "--participants",
            description = "Only a room's participants and services may read and write it. Fixed at creation.")
    private boolean participants;

    /** The given options. */
    RoomOptions options(String namespace) {
        RoomOptions rooms = RoomOptions.none();
        if (connections != null) {
            Checks.check(connections >= 0, "--user-connections-max", connections, "0 or more");
            rooms = rooms.withUserConnectionsMax(connections);
        }
        if (writes != null) {
            Checks.check(writes >= 0, "--user-writes-per-second", writes, "0 or more");
            rooms = rooms.withUserWritesPerSecond(writes);
        }
        for (String slowMode : slowModes) {
            rooms = withSlowMode(rooms, slowMode, namespace + ":");
        }
        if (markerInterval != null) {
            rooms = rooms.withMarkerInterval(Durations.parseLimit("--marker-interval", markerInterval));
        }
        if (compactAfter != null) {
            rooms = rooms.withCompactAfter(Durations.parseLimit("--compact-after", compactAfter));
        }
        rooms = participants ? rooms.withParticipants(true) : rooms;
        return inMemory == null ? rooms : rooms.withEphemeralInMemory(inMemory);
    }

    private static RoomOptions withSlowMode(RoomOptions rooms, String given, String prefix) {
        int equals = given.lastIndexOf('=');
        String value = given.substring(equals + 1);
        if (equals < 0) {
            return rooms.withSlowMode(Durations.parseLimit("--slow-mode", value));
        }
        Checks.check(
                given.startsWith(prefix) && equals > prefix.length(),
                "--slow-mode",
                given,
                "a duration, or a channel of this namespace and a duration, such as " + prefix + "lobby=10s");
        String name = given.substring(prefix.length(), equals);
        return value.equals("default")
                ? rooms.withSlowModeReset(name)
                : rooms.withSlowMode(name, Durations.parseLimit("--slow-mode", value));
    }

    static Map<String, Object> json(RoomOptions rooms) {
        Map<String, Object> byChannel = new TreeMap<>();
        rooms.slowModeByChannel().forEach((name, pause) -> byChannel.put(name, pause.toMillis()));
        return Json.of(
                "userConnectionsMax",
                rooms.userConnectionsMax().orElse(0),
                "userWritesPerSecond",
                rooms.userWritesPerSecond().orElse(0),
                "slowModeMs",
                rooms.slowMode().orElse(Duration.ZERO).toMillis(),
                "slowModeMsByChannel",
                byChannel,
                "markerIntervalMs",
                rooms.markerInterval().orElse(Duration.ZERO).toMillis(),
                "compactAfterMs",
                rooms.compactAfter().orElse(Duration.ZERO).toMillis(),
                "ephemeralInMemory",
                rooms.ephemeralInMemory().orElse(false),
                "participants",
                rooms.participants().orElse(false));
    }
}
