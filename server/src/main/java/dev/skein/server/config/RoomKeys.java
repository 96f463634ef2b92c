package dev.skein.server.config;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofMillis;

import dev.skein.core.Limits;
import dev.skein.proto.admin.v1.RoomOptions;
import dev.skein.replication.control.RoomRules;
import java.time.Duration;

/** The keys of a namespace's {@code rooms}, and how they become {@link RoomOptions}. */
final class RoomKeys {

    // spotless:off
    static final Option<String> ROOMS = Option.group("rooms")
            .help("Limits for users, and how rooms keep their state; 0 means off, unless the key says otherwise.");
    static final Option<Long> CONNECTIONS = ROOMS.number("userConnectionsMax", 0, 0, Limits.USER_LIMIT_MAX)
            .help("Connections of a user on one node, if their token reaches this namespace.");
    static final Option<Long> WRITES = ROOMS.number("userWritesPerSecond", 0, 0, Limits.USER_LIMIT_MAX)
            .help("Messages and changes of a user through one node. Five seconds' worth may come at once.");
    static final Option<Duration> SLOW_MODE = ROOMS.duration("slowMode", ZERO, ZERO, ofMillis(Limits.PAUSE_MS_MAX))
            .help("Least time between two messages of a user in a channel. Moderators are exempt.");
    static final Option<Duration> MARKERS = ROOMS.duration("markerInterval", ZERO, ZERO, ofMillis(Limits.PAUSE_MS_MAX))
            .help("Least time between two read markers of a user in a channel. With 0, a node takes 30 at once, and then one a second.");
    static final Option<Duration> COMPACT_AFTER = ROOMS.duration("compactAfter", ZERO, ZERO, RoomRules.COMPACT_AFTER_MAX)
            .help("For how long withdrawn reactions and deletions stay in the history; 0 means one day.");
    static final Option<Boolean> IN_MEMORY = ROOMS.value("ephemeralInMemory", false, ValueType.FLAG)
            .help("Ephemeral messages bypass the log, and are not ordered with stored ones.");
    static final Option<Boolean> NORMALIZE = ROOMS.value("normalizeReactions", false, ValueType.FLAG)
            .help("Has no effect from feature level 9 on, where `changes` implies it. The cluster id depends on it, so keep it where it is set.");
    static final Option<Boolean> PARTICIPANTS = ROOMS.value("participants", false, ValueType.FLAG)
            .help("Only a room's participants and services may read and write it. Fixed at creation; needs `changes`.");
    // spotless:on

    private RoomKeys() {}

    /** What is off stays unset. */
    static RoomOptions read(Section section, RoomOptions preset) {
        RoomOptions.Builder rooms = RoomOptions.newBuilder()
                .setUserConnectionsMax(Math.toIntExact(section.get(CONNECTIONS, (long) preset.getUserConnectionsMax())))
                .setUserWritesPerSecond(Math.toIntExact(section.get(WRITES, (long) preset.getUserWritesPerSecond())))
                .setSlowModeMs(
                        section.get(SLOW_MODE, ofMillis(preset.getSlowModeMs())).toMillis())
                .setMarkerIntervalMs(section.get(MARKERS, ofMillis(preset.getMarkerIntervalMs()))
                        .toMillis())
                .setCompactAfterMs(section.get(COMPACT_AFTER, ofMillis(preset.getCompactAfterMs()))
                        .toMillis())
                .setEphemeralInMemory(section.get(IN_MEMORY, preset.getEphemeralInMemory()))
                .setNormalizeReactions(section.get(NORMALIZE, preset.getNormalizeReactions()))
                .setParticipants(section.get(PARTICIPANTS));
        rooms.getAllFields().forEach((field, value) -> {
            if (value.equals(field.getDefaultValue())) {
                rooms.clearField(field);
            }
        });
        return rooms.build();
    }
}
