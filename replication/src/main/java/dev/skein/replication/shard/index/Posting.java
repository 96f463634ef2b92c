package dev.skein.replication.shard.index;

import dev.skein.wire.ByteRange;

/**
 * Where consecutive messages of a channel are in the log.
 *
 * @param index Raft index of their entry
 * @param body the rest of their run, which this package only copies
 */
public record Posting(long firstSerial, int count, long index, long timeMillis, ByteRange body) {

    public long lastSerial() {
        return firstSerial + count - 1;
    }
}
