package dev.skein.server.cluster.health;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Notices that this node's own links are too unreliable to keep its replicas current, although they never fail for
 * long. Both signs are needed: replicas also lag after a restart, and a link may stall without harm.
 * Used by one thread.
 */
final class LossyLinkDetector {
    /** For how long an interruption of a link counts. */
    static final long RECENT_NANOS = TimeUnit.SECONDS.toNanos(15);

    /** On such links, replicas catch up for a moment now and then. */
    static final long RECOVERY_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final BooleanSupplier lagging;

    /** The peers that have stopped responding recently. */
    private final Map<String, Interruptions> interruptions = new HashMap<>();

    private Set<String> responding = Set.of();
    private boolean degraded;
    private long laggedNanos;

    private record Interruptions(long lastNanos, boolean repeated) {}

    /** @param lagging whether this node leads no shard, and most of its replicas are behind */
    LossyLinkDetector(BooleanSupplier lagging) {
        this.lagging = lagging;
    }

    boolean isDegraded(NodeIsolationWatch.View cluster, long nowNanos) {
        interruptions.values().removeIf(peer -> nowNanos - peer.lastNanos > RECENT_NANOS);
        cluster.unheard().stream()
                .filter(responding::contains)
                .forEach(peer -> interruptions.put(peer, new Interruptions(nowNanos, interruptions.containsKey(peer))));
        responding = new HashSet<>(cluster.storageNodes());
        cluster.unheard().forEach(responding::remove);

        // A single outage that has ended is no reason to leave.
        boolean lossy = 2 * interruptions.size() >= cluster.storageNodes().size()
                && interruptions.values().stream().anyMatch(Interruptions::repeated);
        if (lossy && lagging.getAsBoolean()) {
            degraded = true;
            laggedNanos = nowNanos;
        } else if (nowNanos - laggedNanos >= RECOVERY_NANOS) {
            degraded = false;
        }
        return degraded;
    }
}
