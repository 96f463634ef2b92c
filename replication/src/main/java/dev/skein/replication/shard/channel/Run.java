package dev.skein.replication.shard.channel;

import dev.skein.replication.TailMessage;
import java.util.List;

/**
 * A channel's messages of one entry. They have neighbouring serials and one time, and are read back from the entry.
 *
 * @param firstSerial serial of the first message
 * @param index Raft index of the entry
 * @param timeMillis log time of all of them
 * @param count messages
 * @param bytes of their bodies
 * @param slices where in the entry they are, in serial order
 * @param details of the single messages
 */
public record Run(
        long firstSerial,
        long index,
        long timeMillis,
        int count,
        long bytes,
        List<Slice> slices,
        MessageDetails details) {

    public Run {
        slices = List.copyOf(slices);
    }

    /** A run without details. */
    public Run(long firstSerial, long index, long timeMillis, int count, long bytes, List<Slice> slices) {
        this(firstSerial, index, timeMillis, count, bytes, slices, MessageDetails.NONE);
    }

    Run with(MessageDetails known) {
        return new Run(firstSerial, index, timeMillis, count, bytes, slices, known);
    }

    /** Whether any message is known to have a time to live. */
    public boolean expires() {
        return !details.ttls().isEmpty();
    }

    /** When a message expires; {@link Long#MAX_VALUE} if it never does, or was stored below feature level 7. */
    public long expiresMillis(long serial) {
        return TailMessage.expiry(timeMillis, details.ttlMillis((int) (serial - firstSerial)));
    }

    /** Bytes of the bodies in a range of the run. Without recorded sizes, each message has the average size. */
    long bytes(long first, long last) {
        int from = (int) (first - firstSerial);
        int to = (int) (last - firstSerial + 1);
        return details.sizes().isEmpty()
                ? bytes * to / count - bytes * from / count
                : details.sizes().subArray(from, to).stream().sum();
    }

    public long lastSerial() {
        return firstSerial + count - 1;
    }

    /** The first serial whose message has a higher shard serial; past the run if there is none. */
    public long firstSerialAbove(long shardSerial) {
        long serial = firstSerial;
        for (Slice slice : slices) {
            if (shardSerial < slice.shardSerial() + slice.count() - 1) {
                return serial + Math.max(0, shardSerial + 1 - slice.shardSerial());
            }
            serial += slice.count();
        }
        return lastSerial() + 1;
    }

    /** Whether a restore has added it, which ended with this shard serial. */
    public boolean isRestored(long importedSerial) {
        return lastShardSerial() <= importedSerial;
    }

    /** Of the last slice's first message; 0 without slices. */
    long lastShardSerial() {
        return slices.isEmpty() ? 0 : slices.get(slices.size() - 1).shardSerial();
    }
}
