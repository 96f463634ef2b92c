package dev.skein.client.internal.consumer;

import dev.skein.proto.client.v1.GroupJoined;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The leases of one stream, which alone can settle them. The lock of {@link DeliveryQueue} guards the state. */
final class StreamLeases {
    final long groupId;
    final boolean ordered;
    final long leaseNanos;

    /** In the order of their arrival. Ended ones are removed at once only from the front. */
    private final Deque<Lease> leases = new ArrayDeque<>();

    /** Settlements for the next frame. */
    List<Settlement> unsent = new ArrayList<>();

    /** No further delivery of this stream is given to the handler. */
    boolean draining;

    /** From this time on, revocations may be waiting unread, so the handler gets no delivery until it is renewed. */
    long freshUntilNanos;

    /** When it was last seen not to be fresh, or began. */
    long staleNanos;

    StreamLeases(GroupJoined joined, long freshUntilNanos, long nowNanos) {
        this.staleNanos = nowNanos;
        this.freshUntilNanos = freshUntilNanos;
        this.groupId = joined.getGroupId();
        this.ordered = !joined.getUnordered();
        this.leaseNanos = TimeUnit.MILLISECONDS.toNanos(joined.getLeaseMs());
    }

    void add(Lease lease) {
        leases.add(lease);
    }

    /** Call it when a lease has ended. */
    void trim() {
        while (!leases.isEmpty() && leases.element().state == Lease.State.ENDED) {
            leases.remove();
        }
    }

    /** A copy of the leases that have not ended, in the order of their arrival. */
    List<Lease> held() {
        leases.removeIf(lease -> lease.state == Lease.State.ENDED);
        return new ArrayList<>(leases);
    }
}
