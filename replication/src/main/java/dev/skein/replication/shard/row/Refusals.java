package dev.skein.replication.shard.row;

import com.google.protobuf.ByteString;
import dev.skein.core.Checks;
import dev.skein.core.FeatureLevel;
import dev.skein.core.Limits;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.wire.Errors;
import java.util.HexFormat;
import java.util.Map;

/** The refusals that apply decides. */
public final class Refusals {

    private Refusals() {}

    public static Error malformed(String name, Object value, String expected) {
        return Errors.of(Reason.REASON_INVALID_ARGUMENT, Checks.text(name, value, expected));
    }

    public static Error channel(String channel) {
        return Errors.of(
                Reason.REASON_INVALID_CHANNEL,
                Checks.text("channel", channel.length() + " characters", "namespace:name without control characters"));
    }

    /** The cluster's level reaches a shard with its next policy, so the caller may retry. */
    public static Error level(int level) {
        return level(level, FeatureLevel.DELETION);
    }

    /** The same for a command that needs another level. */
    public static Error level(int level, int needed) {
        return Errors.of(
                Reason.REASON_STARTING,
                Checks.text("feature level of the shard", FeatureLevel.of(level), "at least " + needed));
    }

    /** The option reaches a shard with its next policy, so the caller may retry. */
    public static Error changesPending() {
        return Errors.of(Reason.REASON_STARTING, "the shard has not enabled changes yet");
    }

    public static Error participantsOff(String channel) {
        return Errors.of(
                Reason.REASON_PARTICIPANTS_OFF,
                Checks.text("channel", channel, "one of a namespace with participants"));
    }

    public static Error presenceOff(String channel) {
        return Errors.of(
                Reason.REASON_PRESENCE_OFF, Checks.text("channel", channel, "one of a namespace with presence"));
    }

    public static Error members(String channel, long members, long max) {
        return Errors.of(
                        Reason.REASON_TOO_MANY_MEMBERS, Checks.text("members of " + channel, members, "at most " + max))
                .toBuilder()
                .setRetryAfterMs(1_000)
                .build();
    }

    public static Error slowMode(boolean marker, long sinceMillis, long pauseMillis, long waitMillis) {
        String name = "time since this user's last " + (marker ? "read marker" : "message") + " in the channel";
        return Errors.of(
                        Reason.REASON_SLOW_MODE,
                        Checks.text(name, sinceMillis + "ms", "at least " + pauseMillis + "ms"))
                .toBuilder()
                .setRetryAfterMs((int) waitMillis)
                .build();
    }

    /** The node that has set {@code only_retry} knows the limit, and replaces this. */
    public static Error noRetry() {
        return Errors.of(Reason.REASON_QUOTA_EXCEEDED, "the user is over a limit; retry after a pause");
    }

    public static Error holders() {
        return Errors.overloaded(
                Checks.text("holders", Limits.PRESENCE_HOLDERS_MAX + 1, "at most " + Limits.PRESENCE_HOLDERS_MAX),
                1_000);
    }

    public static Error late(long sequence, long last) {
        return Errors.of(Reason.REASON_SEQUENCE_TOO_OLD, Checks.text("sequence", sequence, "more than " + last));
    }

    public static Error unknownProducer(ByteString producer, long sequence) {
        return Errors.of(
                Reason.REASON_UNKNOWN_PRODUCER,
                Checks.text(
                        "producer",
                        HexFormat.of().formatHex(producer.toByteArray()) + " at sequence " + sequence,
                        "sequence 1 of a new producer"));
    }

    public static Error gap(long sequence, long expected) {
        return Errors.of(
                Reason.REASON_SEQUENCE_GAP,
                Checks.text("sequence", sequence, String.valueOf(expected)),
                Map.of("expected", Long.toString(expected)));
    }

    public static Error reused(long sequence) {
        return Errors.of(
                Reason.REASON_SEQUENCE_REUSED,
                Checks.text("sequence", sequence, "the content it was first used with, or a new sequence"));
    }

    public static Error tooOld(long sequence, long forgotten) {
        return Errors.of(
                Reason.REASON_SEQUENCE_TOO_OLD,
                Checks.text("sequence", sequence, "above " + forgotten + ": older ones are not remembered"));
    }

    public static Error condition(long expected, long last) {
        return Errors.of(
                Reason.REASON_CONDITION_FAILED,
                Checks.text("expected last serial", Long.toUnsignedString(expected), Long.toString(last)),
                Map.of("last_serial", Long.toString(last)));
    }

    public static Error messageIds(int known, int all) {
        return Errors.of(
                Reason.REASON_MESSAGE_ID_CONFLICT,
                Checks.text("message ids", known + " of " + all + " used before", "all or none in an atomic batch"));
    }
}
