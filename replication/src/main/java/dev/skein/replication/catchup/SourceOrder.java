package dev.skein.replication.catchup;

import dev.skein.core.Backoff;
import dev.skein.core.NodeId;
import dev.skein.core.TimeSource;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;

/**
 * The order in which one replica asks other nodes: same zone, same region, then by round trip. A node that failed is
 * asked last, for a period that doubles with each failure. A node without the shard counts as failed. Thread-safe.
 */
final class SourceOrder {

    static final Backoff BACKOFF = Backoff.withoutJitter(Duration.ofSeconds(2), Duration.ofMinutes(2));

    private record Failure(long sinceNanos, int earlier) {}

    private record Ranked(NodeId node, boolean failed, Candidate.Distance distance, long rttNanos) {}

    private final TimeSource time;
    /** At most one for each node of the cluster. */
    private final Map<NodeId, Failure> failures = new HashMap<>();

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
        Failure last = failures.get(node);
        failures.put(node, new Failure(time.nanoTime(), last == null ? 0 : last.earlier() + 1));
        return true;
    }

    synchronized void responded(NodeId node) {
        failures.remove(node);
    }

    private synchronized boolean isBackedOff(NodeId node) {
        Failure last = failures.get(node);
        return last != null
                && time.nanoTime() - last.sinceNanos()
                        < BACKOFF.delay(last.earlier()).toNanos();
    }
}
