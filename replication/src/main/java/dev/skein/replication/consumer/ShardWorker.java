package dev.skein.replication.consumer;

import java.time.Duration;
import java.util.List;

/**
 * One worker's attachment to a group on a shard's leader. Thread-safe; calls take effect in their order, and never
 * block. A lease that has ended is fenced: calls that name it have no effect.
 */
public interface ShardWorker {

    /** The reason with which a node rejects the {@linkplain Lease#suspect suspect} that a lost worker held. */
    String WORKER_LOST = "the worker was lost";

    /** Allows that many more messages. Credit is used up by delivery, and acknowledgements do not return it. */
    void credit(int messages);

    /** Takes back up to that much unused credit. {@link WorkerListener#creditReturned} says how much. */
    void recallCredit(int messages);

    /** Acknowledges messages. {@link WorkerListener#acknowledged} gets one result for each call, in order. */
    void acknowledge(List<Ack> acks);

    /**
     * Fails the first unacknowledged message of a lease, and ends the lease. Its other messages return without a
     * failure.
     *
     * @param delay before the next delivery; negative: the group's backoff
     * @param reason recorded in the dead letter, truncated to 200 characters
     */
    void reject(long lease, Duration delay, String reason);

    /**
     * Ends a lease without counting a failure, as a worker does with messages that it has not begun to process.
     *
     * @param delay before their next delivery. It is not stored, so it ends with the leadership
     */
    void release(long lease, Duration delay);

    /** Ends the backoff of the group's failing messages. The extra delivery uses no attempt. */
    void retryWaiting();

    /** The lease time that the worker was told. Its leases stay this long if the group's are shortened. */
    void leaseAtLeast(Duration lease);

    /**
     * Paces the leases to the worker's link. After the first call, a lease's time begins only when it has arrived. The
     * caller must therefore close the attachment if the link stalls. A lease that is in transit for a whole lease time
     * may be reported as expired and go to another worker, which uses no attempt.
     *
     * @param lease this one and all earlier ones have reached the worker; 0: none
     * @param bytesLimit for the {@linkplain Lease#bytes bytes} of all leases so far. One message may exceed it
     */
    default void arrived(long lease, long bytesLimit) {}

    /** Lets a lease run for this long from now; zero: for the group's lease time. */
    void extend(long lease, Duration duration);

    /**
     * Detaches the worker. Pending acknowledgements still get their results, and then the listener is ended.
     *
     * @param failed whether the worker was lost, so that its leases count as failed. Otherwise they are released
     */
    void close(boolean failed);
}
