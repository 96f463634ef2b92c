package dev.skein.client;

import dev.skein.core.Checks;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Messages of one channel that are to be removed. Immutable; each {@code with} method gives a changed copy.
 *
 * @param channel {@code namespace:name}
 * @param selection which messages
 * @param notice published to the channel atomically with the deletion; needs the permission {@code publish}
 * @param epoch if present, the deletion is refused with {@code WRONG_EPOCH} unless the channel has this epoch
 */
public record Deletion(String channel, Selection selection, Optional<OutgoingMessage> notice, OptionalLong epoch) {

    /** Deletes one message. */
    public static Deletion of(String channel, long serial) {
        return of(channel, serial, serial);
    }

    /** Deletes the messages from the first serial to the last, inclusive. The last one must have been assigned. */
    public static Deletion of(String channel, long firstSerial, long lastSerial) {
        return of(channel, new Serials(firstSerial, lastSerial));
    }

    /** Purges all messages. The next serial continues. */
    public static Deletion purge(String channel) {
        return of(channel, new All());
    }

    /** Purges the messages with a lower serial. */
    public static Deletion purgeBefore(String channel, long serial) {
        return of(channel, new BeforeSerial(serial));
    }

    /** Purges the messages with an earlier time. */
    public static Deletion purgeBefore(String channel, Instant time) {
        return of(channel, new BeforeTime(time));
    }

    private static Deletion of(String channel, Selection selection) {
        return new Deletion(channel, selection, Optional.empty(), OptionalLong.empty());
    }

    /** With a message that tells attached clients of the deletion. */
    public Deletion withNotice(OutgoingMessage message) {
        return new Deletion(channel, selection, Optional.of(message), epoch);
    }

    /** Only if the channel has this epoch, so that the serials cannot mean other messages after a restore. */
    public Deletion withEpoch(long expected) {
        return new Deletion(channel, selection, notice, OptionalLong.of(expected));
    }

    /** Fixed to the epoch and serials of its preview, so that it removes nothing that the preview did not cover. */
    public Deletion limitedTo(DeletionResult preview) {
        Selection fixed = selection instanceof Serials ? selection : new BeforeSerial(preview.lastSerial() + 1);
        return new Deletion(channel, fixed, notice, OptionalLong.of(preview.epoch()));
    }

    /** Which messages of the channel. */
    public sealed interface Selection {}

    /** The serials from {@code first} to {@code last}, inclusive. */
    public record Serials(long first, long last) implements Selection {

        public Serials {
            Checks.check(first >= 1, "first serial", first, "1 or more");
            Checks.check(last >= first, "last serial", last, first + " or more");
        }
    }

    /** All messages with a lower serial. */
    public record BeforeSerial(long serial) implements Selection {

        public BeforeSerial {
            Checks.check(serial >= 1, "serial", serial, "1 or more");
        }
    }

    /** All messages with an earlier time. */
    public record BeforeTime(Instant time) implements Selection {

        public BeforeTime {
            boolean valid = !time.isBefore(Instant.EPOCH) && time.isBefore(Instant.ofEpochMilli(Long.MAX_VALUE));
            Checks.check(valid, "time", time, "one from 1970 on that fits into 63 bits of milliseconds");
        }
    }

    /** All messages. */
    public record All() implements Selection {}
}
