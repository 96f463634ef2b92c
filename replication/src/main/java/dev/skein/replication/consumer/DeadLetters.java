package dev.skein.replication.consumer;

import java.util.concurrent.CompletableFuture;

/** Publishes dead letters, to a channel that may be on another shard. Thread-safe. */
public interface DeadLetters {

    /**
     * Publishes a letter at most once, however often and on whichever node it is called for the same group generation,
     * channel and message. Does not block.
     *
     * @return completes when the letter is stored. After a failure the caller tries again
     */
    CompletableFuture<Void> publish(Letter letter);

    /**
     * A message that has used up its attempts.
     *
     * @param group has a dead-letter channel
     * @param reason of the last failure
     */
    record Letter(GroupSpec group, String channel, LeasedMessage message, int attempts, String reason) {}
}
