package dev.skein.replication;

import dev.skein.proto.client.v1.GapCause;

/** What a {@link ShardScanner} finds, in the order of shard serials. */
public sealed interface ScanEvent {

    /** The position directly after this event. */
    ShardPosition after();

    /**
     * A stored message.
     *
     * @param channel full name
     * @param after has the message's own Raft index, shard serial and time
     */
    record Message(String channel, TailMessage message, ShardPosition after) implements ScanEvent {

        /** The position from which a scan finds this message first. */
        public ShardPosition before() {
            return new ShardPosition(after.epoch(), after.index(), after.shardSerial() - 1, after.timeMillis());
        }
    }

    /**
     * Messages of one channel that were deleted or superseded, or whose time to live has passed.
     *
     * @param lastSerial inclusive
     */
    record Hidden(String channel, long firstSerial, long lastSerial, GapCause cause, ShardPosition after)
            implements ScanEvent {}

    /**
     * Messages that the shard no longer indexes, because retention, latest-per-key or a deletion at the start of their
     * channel removed them. Their channels are unknown. The event is left out where it is certain that none matched.
     *
     * @param messages how many the shard lost here: exact for {@code namespace:*}, otherwise an upper bound
     */
    record Trimmed(long messages, ShardPosition after) implements ScanEvent {}
}
