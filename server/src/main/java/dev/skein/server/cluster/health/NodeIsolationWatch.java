package dev.skein.server.cluster.health;

import dev.skein.core.TimeSource;
import dev.skein.proto.gossip.v1.MemberRecord;
import dev.skein.replication.ShardReplica;
import dev.skein.router.RouterNode.MemberState;
import dev.skein.router.RouterNode.MemberView;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Notices that this node reaches neither a majority of the storage nodes nor any shard's leader. It covers clusters of
 * one or two regions, in which {@link IsolationWatch} never fires. A node with {@link LossyLinkDetector lossy links}
 * counts as isolated too.
 *
 * <p>The node cannot tell whether it is cut off or the others are down. So it only advises its clients to move, and
 * admits those that return, for whom it still has stored history. Called by one thread.
 */
public final class NodeIsolationWatch implements Runnable {

    /** Follows the second that it takes to count a peer as unreachable. */
    static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Until then the other nodes may be starting too. */
    static final long START_NANOS = TimeUnit.SECONDS.toNanos(15);

    /** The advice is repeated for clients that have returned. */
    static final long REPEAT_NANOS = TimeUnit.SECONDS.toNanos(10);

    /**
     * What this node knows of the others.
     *
     * @param storageNodes all of the cluster, whether or not gossip knows them
     * @param unheard nodes that do not respond on their Raft links, although gossip may count them as alive
     */
    public record View(List<String> storageNodes, List<MemberView> members, List<String> unheard) {}

    private final String controlGroup;
    private final Supplier<View> view;
    private final LossyLinkDetector links;
    private final TimeSource time;
    private final Consumer<Boolean> isolated;
    private final long startedNanos;
    private boolean hasReachedMajority;
    private boolean told;
    private long dueNanos;

    /** @param isolated gets true repeatedly while the isolation lasts, and false once at its end */
    public NodeIsolationWatch(
            String controlGroup,
            Supplier<View> view,
            BooleanSupplier lagging,
            TimeSource time,
            Consumer<Boolean> isolated) {
        this.controlGroup = controlGroup;
        this.view = view;
        this.links = new LossyLinkDetector(lagging);
        this.time = time;
        this.isolated = isolated;
        this.startedNanos = time.nanoTime();
        this.dueNanos = startedNanos + PATIENCE_NANOS;
    }

    /** Whether these replicas of a node lead nothing, and most of them are behind. */
    public static boolean areLagging(Collection<? extends ShardReplica> replicas) {
        return replicas.stream().noneMatch(ShardReplica::isLeader)
                && 2 * replicas.stream().filter(ShardReplica::isBehind).count() > replicas.size();
    }

    @Override
    public void run() {
        long now = time.nanoTime();
        View cluster = view.get();
        boolean degraded = links.isDegraded(cluster, now);
        if (!isIsolated(cluster, now) && !degraded) {
            dueNanos = now + PATIENCE_NANOS;
            if (told) {
                told = false;
                isolated.accept(false);
            }
        } else if (now - dueNanos >= 0) {
            dueNanos = now + REPEAT_NANOS;
            told = true;
            isolated.accept(true);
        }
    }

    private boolean isIsolated(View cluster, long nowNanos) {
        Set<String> responding = new HashSet<>(cluster.storageNodes);
        cluster.unheard.forEach(responding::remove);
        List<MemberRecord> reachable = cluster.members.stream()
                .filter(member -> member.state() == MemberState.ALIVE)
                .map(MemberView::record)
                .filter(member -> responding.contains(member.getNode()))
                .toList();
        if (2 * reachable.size() > cluster.storageNodes.size()) {
            hasReachedMajority = true;
            return false;
        }
        return cluster.storageNodes.size() > 1
                && (hasReachedMajority || nowNanos - startedNanos >= START_NANOS)
                && reachable.stream()
                        .flatMap(member -> member.getShardsLedList().stream())
                        .allMatch(led -> led.getGroup().equals(controlGroup));
    }
}
