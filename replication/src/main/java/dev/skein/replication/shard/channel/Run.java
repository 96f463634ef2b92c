package dev.skein.replication.shard.channel;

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
 */
public record Run(long firstSerial, long index, long timeMillis, int count, long bytes, List<Slice> slices) {

    public Run {
        slices = List.copyOf(slices);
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

    /** Of the last slice's first message; 0 without slices. */
    long lastShardSerial() {
        return slices.isEmpty() ? 0 : slices.get(slices.size() - 1).shardSerial();
    }
}
