package dev.skein.replication.consumer;

import dev.skein.proto.error.v1.Error;
import java.util.List;
import java.util.Optional;

/** Receives what a shard's leader sends to one worker. Called by one thread at a time, which it must not block. */
public interface WorkerListener {

    /** The leader has accepted the worker. */
    default void attached() {}

    /** New leases, within the worker's credit. */
    void leased(List<Lease> leases);

    /** The result of one call of {@link ShardWorker#acknowledge}. */
    void acknowledged(AckResult result);

    /**
     * These leases have run out. Their unacknowledged messages will be delivered again. From another node, this call
     * and {@link #removed} can precede the lease that they name.
     */
    void expired(List<Long> leases);

    /** Messages of a lease are no longer readable. The lease goes on, so that one in progress is not overtaken. */
    default void removed(long lease, List<Long> serials) {}

    /** The response to {@link ShardWorker#recallCredit}; may be 0. */
    default void creditReturned(int messages) {}

    /** Messages are waiting and this worker has too little credit. Sent once, and again only after it got more. */
    default void starved() {}

    /**
     * The last call. All leases have ended, unused credit is void, and acknowledgements without a result have an
     * unknown outcome.
     *
     * @param error empty after {@link ShardWorker#close}. NOT_LEADER, NO_LEADER and SHARD_FENCED mean that the worker
     *     should attach again at the leader. NO_LEADER is also sent for a group that was reset, or that the leader does
     *     not know (yet, or any more). OVERLOADED means too many workers
     */
    void ended(Optional<Error> error);
}
