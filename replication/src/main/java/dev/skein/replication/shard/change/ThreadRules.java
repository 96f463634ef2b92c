package dev.skein.replication.shard.change;

import dev.skein.core.Checks;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.replication.shard.row.Refusals;
import dev.skein.wire.Errors;
import dev.skein.wire.MessageTimes;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Decides whether a channel takes replies and imported messages. Each method returns null, or why not. */
record ThreadRules(ChangeRows rows, long logTime) {

    @Nullable
    Error reply(long thread) {
        Original parent = rows.unexpired(thread, logTime);
        return parent != null && parent.message().label().thread() == 0
                ? null
                : Errors.of(
                        Reason.REASON_TARGET_NOT_FOUND,
                        Checks.text("thread", thread, "a message that is not deleted, expired, a change or a reply"));
    }

    /** Times never decrease in a channel, so that a search finds one, and imported messages precede all others. */
    @Nullable
    Error imported(Iterable<MessageBody> messages) {
        Optional<Located> present = rows.newest();
        long newest = present.map(Located::shownMillis).orElse(0L);
        boolean hasLive = rows.head().firstReadable() < rows.head().firstLabelled()
                || present.filter(last -> !last.label().isImported()).isPresent();
        for (MessageBody each : messages) {
            long millis = MessageTimes.of(each, logTime);
            if (millis < newest || millis > logTime) {
                String expected = millis < newest
                        ? "no earlier than the channel's newest message, of " + Instant.ofEpochMilli(newest)
                        : "a time in the past";
                return Refusals.malformed("time", Instant.ofEpochMilli(millis), expected);
            }
            if (hasLive) {
                return Refusals.malformed(
                        "time",
                        Instant.ofEpochMilli(millis),
                        "none, because the channel has a message that was not imported");
            }
            newest = millis;
        }
        return null;
    }
}
