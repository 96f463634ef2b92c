package dev.skein.replication.consumer;

import dev.skein.core.ChannelPattern;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * What a shard needs to know about a consumer group.
 *
 * @param generation the version of the definitions at the group's creation or last reset
 * @param start where this generation begins
 * @param ordered whether a channel's messages go to one worker at a time, in order
 * @param lease how long a worker may hold messages without acknowledging one or extending the lease
 */
public record GroupSpec(
        String name,
        long generation,
        ChannelPattern channels,
        Start start,
        boolean ordered,
        boolean paused,
        Duration lease,
        Retries retries) {

    /**
     * Where a group begins.
     *
     * @param afterIndex only entries after this Raft index of the shard; 0: the time alone decides
     * @param epoch the epoch in which that index was read
     * @param sinceMillis only messages whose log time is not before this; 0: all. With an index, it is when the index
     *     was read, and matters only in another epoch
     */
    public record Start(long afterIndex, long epoch, long sinceMillis) {
        public static final Start EARLIEST = since(0);

        public static Start since(long millis) {
            return new Start(0, 0, millis);
        }
    }

    /**
     * What happens to a message that fails.
     *
     * @param attemptsMax failed deliveries after which it becomes a dead letter; 0: no limit
     * @param backoff the delay after the first failure, which doubles with each further one
     * @param deadLetterChannel full name; if empty, the message is dropped after its last attempt
     * @param webhook a hash of the webhook's URL and secret, so that changing them ends the backoff
     */
    public record Retries(
            int attemptsMax,
            Duration backoff,
            Duration backoffMax,
            Optional<String> deadLetterChannel,
            OptionalInt webhook) {

        /** For a group without a webhook. */
        public Retries(int attemptsMax, Duration backoff, Duration backoffMax, Optional<String> deadLetterChannel) {
            this(attemptsMax, backoff, backoffMax, deadLetterChannel, OptionalInt.empty());
        }
    }
}
