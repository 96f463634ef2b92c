package dev.skein.replication;

/**
 * A place between two messages in a shard's log order. It means the same on every replica. Only the shard serial
 * orders positions; the index and the time are lower bounds that make reading from here cheap.
 *
 * @param epoch the shard's epoch; 0: not checked
 * @param index no message after this position is in an earlier Raft entry
 * @param shardSerial of the last message before this position; 0 at the beginning
 * @param timeMillis no message published after this position has an earlier log time
 */
public record ShardPosition(long epoch, long index, long shardSerial, long timeMillis) {

    /** Before the first message that the shard ever had. */
    public static final ShardPosition START = new ShardPosition(0, 0, 0, 0);
}
