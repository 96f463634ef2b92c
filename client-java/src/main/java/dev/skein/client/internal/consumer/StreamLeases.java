package dev.skein.client.internal.consumer;

import dev.skein.proto.client.v1.GroupJoined;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** The leases of one stream, which alone can settle them. The lock of {@link DeliveryQueue} guards the state. */
final class StreamLeases {
    final long groupId;
    final boolean ordered;
    final long leaseNanos;

    /** Those that have not ended, by id, in the order of their arrival. */
    final Map<Long, Lease> held = new LinkedHashMap<>();

    /** Settlements for the next frame. */
    List<Settlement> unsent = new ArrayList<>();

    /** No further delivery of this stream is given to the handler. */
    boolean draining;

    StreamLeases(GroupJoined joined) {
        this.groupId = joined.getGroupId();
        this.ordered = !joined.getUnordered();
        this.leaseNanos = TimeUnit.MILLISECONDS.toNanos(joined.getLeaseMs());
    }
}
