package dev.skein.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * One message of a consumer group, leased to this worker. Thread-safe.
 *
 * <p>The first call of {@link #acknowledge}, {@link #reject} or {@link #release} settles the delivery. Later calls of
 * these methods return the same future and change nothing. Futures complete on the client's callback executor. They
 * fail with {@link Reason#LEASE_EXPIRED} if the lease had ended, and with an {@linkplain SkeinException#outcomeUnknown
 * unknown outcome} if the connection or the shard's leader was lost first. The message may then be delivered again.
 */
public interface Delivery {
    Message message();

    /** 1 for the first attempt. It grows with every rejection and expired lease. */
    int deliveryCount();

    /**
     * Marks the message as handled, once all its {@linkplain #publish outputs} are stored. If an output fails, the
     * message is rejected instead, and the future fails with that cause.
     *
     * @return completes when a quorum has stored the acknowledgement; the group never delivers the message after that,
     *     unless it is reset
     */
    CompletableFuture<Void> acknowledge();

    /** Counts a failed attempt. The message returns after the group's backoff, or becomes a dead letter. */
    CompletableFuture<Void> reject();

    /** Counts a failed attempt. The message returns after this delay, or becomes a dead letter. */
    CompletableFuture<Void> reject(Duration delay);

    /** Returns the message to the group at once, without counting an attempt. */
    CompletableFuture<Void> release();

    /** Restarts the lease. The worker does this by itself for {@link ConsumeOptions#withProcessingTimeout}. */
    CompletableFuture<Void> extend();

    /** False once the delivery is settled or its lease is known to have ended. A long handler can then give up. */
    boolean isLeased();

    /**
     * Publishes an output of this message exactly once (consume-transform-publish).
     *
     * <p>An output without a message id gets one that is derived from the group, this message, the output's channel and
     * the number of earlier outputs to that channel. A repeated delivery therefore publishes duplicates, which the
     * cluster drops. This requires that the handler publishes its outputs to a channel in the same order each time, and
     * that the repetition happens within the deduplication window of the output's namespace. A reset of the group gives
     * new ids, so the outputs are stored again.
     *
     * <p>The handler need not wait for the future: the acknowledgement does.
     *
     * @throws IllegalStateException if the delivery is already settled
     */
    CompletableFuture<Receipt> publish(String channel, OutgoingMessage output);
}
