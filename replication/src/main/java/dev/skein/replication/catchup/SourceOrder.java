package dev.skein.replication.catchup;

import dev.skein.core.NodeId;
import dev.skein.core.TimeSource;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;

/**
 * The order in which one replica asks other nodes: same zone, same region, then by round trip. A node that failed is
 * asked last, for a period that doubles with each failure. A node without the shard counts as failed. Thread-safe.
 */
final class SourceOrder {

    static final long BACKOFF_NANOS_MIN = TimeUnit.SECONDS.toNanos(2);
    private static final long BACKOFF_NANOS_MAX = TimeUnit.MINUTES.toNanos(2);

    private record Backoff(long sinceNanos, long nanos) {}

    private record Ranked(NodeId node, boolean failed, Candidate.Distance distance, long rttNanos) {}

    private final TimeSource time;
    /** At most one for each node of the cluster. */
    private final Map<NodeId, Backoff> backoffs = new HashMap<>();

    SourceOrder(TimeSource time) {
        this.time = time;
    }

    List<NodeId> of(List<Candidate> candidates, ToLongFunction<NodeId> rttNanos) {
        return candidates.stream()
                .map(each -> new Ranked(
                        each.node(), isBackedOff(each.node()), each.distance(), rttNanos.applyAsLong(each.node())))
                .sorted(Comparator.comparing(Ranked::failed)
                        .thenComparing(Ranked::distance)
                        .thenComparingLong(Ranked::rttNanos))
                .map(Ranked::node)
                .toList();
    }

    /** Returns whether this is a new failure: slices that were in flight together count as one. */
    synchronized boolean failed(NodeId node) {
        if (isBackedOff(node)) {
            return false;
        }
        Backoff last = backoffs.get(node);
        long nanos = last == null ? BACKOFF_NANOS_MIN : Math.min(BACKOFF_NANOS_MAX, 2 * last.nanos());
        backoffs.put(node, new Backoff(time.nanoTime(), nanos));
        return true;
    }

    synchronized void responded(NodeId node) {
        backoffs.remove(node);
    }

    private synchronized boolean isBackedOff(NodeId node) {
        Backoff backoff = backoffs.get(node);
        return backoff != null && time.nanoTime() - backoff.sinceNanos() < backoff.nanos();
    }
}
