package dev.skein.replication.shard.room;

import dev.skein.core.Checks;
import dev.skein.core.text.Printable;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.wire.Errors;
import java.time.Instant;
import java.util.Map;

/** Why a room refuses a user. */
public final class RoomRefusals {

    private RoomRefusals() {}

    /** The same for a room that does not exist, so that it tells nothing about private ones. */
    public static Error notParticipant(String channel) {
        return Errors.of(
                Reason.REASON_NOT_PARTICIPANT,
                Checks.text("channel", channel, "a room in which this user is a participant"),
                Map.of("channel", channel));
    }

    /** Only a service is told this. */
    public static Error noRoom(String channel) {
        return conflict("channel", channel, "a room that has been created");
    }

    public static Error role(String role, String expected) {
        return Errors.of(Reason.REASON_PERMISSION_DENIED, Checks.text("this user's role", role, expected));
    }

    static Error muted(String channel, long untilMillis) {
        return Errors.of(
                Reason.REASON_MUTED,
                "this user is muted in " + channel + " until " + Instant.ofEpochMilli(untilMillis),
                Map.of("until_ms", Long.toString(untilMillis)));
    }

    static Error blocked(String channel) {
        return Errors.of(Reason.REASON_MUTED, "the other user of " + channel + " has blocked this one");
    }

    public static Error conflict(String name, String value, String expected) {
        return Errors.of(Reason.REASON_ROOM_CONFLICT, Checks.text(name, Printable.excerpt(value), expected));
    }

    static Error limit(String name, long count, String expected) {
        return Errors.of(Reason.REASON_ROOM_LIMIT, Checks.text(name, count, expected));
    }
}
