package dev.skein.replication.host;

import dev.skein.core.NodeId;
import dev.skein.core.TimeSource;
import dev.skein.replication.jraft.rpc.RaftLinks;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Whether a node could take leadership back: its link has been up for a while, it has heard whom this node hears, and its disk was well. A node that just returned is given time to catch
 * up, so that a hand-over doesn't stop publishing. Owned by the host thread.
 */
final class PeerFitness implements LeaderChoice.Sight {

    private static final long UP_FOR_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** A node that starts connects to its peers one after the other. */
    private static final long STRANDED_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final NodeId self;
    private final RaftLinks links;
    private final TimeSource time;
    private final Map<NodeId, Long> upSince = new HashMap<>();
    private final Map<NodeId, Probation> probations = new HashMap<>();
    private final Map<NodeId, Long> strandedSince = new HashMap<>();
    private final Map<NodeId, ReachBackoff> backoffs = new HashMap<>();
    private List<NodeId> stranded = List.of();

    PeerFitness(NodeId self, RaftLinks links, TimeSource time) {
        this.self = self;
        this.links = links;
        this.time = time;
    }

    /**
     * Looks at every node; called several times a second, so that the time a link is up is known when it is asked for. Every node wants to hear every
     * other, for each may be asked whom it hears.
     */
    List<State> observe(List<NodeId> nodes) {
        nodes.forEach(links::connect);
        Set<NodeId> members = Set.copyOf(nodes);
        probations.keySet().retainAll(members);
        backoffs.keySet().retainAll(members);
        boolean hearsAny = nodes.stream().anyMatch(links::hears);
        nodes.forEach(node -> updateProbation(node, hearsAny));
        updateStranded(nodes);
        return nodes.stream()
                .map(node -> new State(
                        isFit(node), isTrusted(node), canLead(node), isTolerated(node), links.unheardBy(node)))
                .toList();
    }

    private void updateStranded(List<NodeId> nodes) {
        long now = time.nanoTime();
        List<NodeId> reached = nodes.stream().filter(links::hears).toList();
        List<NodeId> missed = nodes.stream()
                .filter(node -> !links.hears(node) && reached.stream().anyMatch(peer -> links.saysItHears(peer, node)))
                .toList();
        reached.forEach(node -> backoff(node, now).reached(now));
        missed.forEach(node -> backoff(node, now).missed(now));
        strandedSince.keySet().retainAll(missed);
        missed.forEach(node -> strandedSince.putIfAbsent(node, now));
        stranded = missed.stream()
                .filter(node -> now - strandedSince.getOrDefault(node, now) >= STRANDED_NANOS)
                .filter(node -> !isTolerated(node))
                .toList();
    }

    private ReachBackoff backoff(NodeId node, long nowNanos) {
        return backoffs.computeIfAbsent(node, unknown -> new ReachBackoff(nowNanos));
    }

    /** Whether a node is unreachable, and the choice of a leader must not consider that yet. */
    private boolean isTolerated(NodeId node) {
        ReachBackoff backoff = backoffs.get(node);
        return !links.hears(node)
                && (links.isOnlyStalled(node) || (backoff != null && backoff.isWaiting(time.nanoTime())));
    }

    @Override
    public List<NodeId> stranded() {
        return stranded;
    }

    private void updateProbation(NodeId node, boolean hearsAny) {
        Probation probation = probations.computeIfAbsent(node, unknown -> new Probation());
        if (links.mayLead(node) && !links.isSlow(node) && !links.isStarting(node)) {
            probation.healthy(links.processId(node), time.nanoTime());
        } else {
            probation.unhealthy(hearsAny, time.nanoTime());
        }
    }

    @Override
    public boolean isTrusted(NodeId node) {
        Probation probation = probations.get(node);
        return isFit(node) && probation != null && probation.isPassed(time.nanoTime());
    }

    @Override
    public boolean isSelfSlow() {
        return links.isSlow(self);
    }

    /** What the choice of a leader knows about one node. */
    record State(boolean fit, boolean trusted, boolean canLead, boolean tolerated, List<String> unreachable) {}

    @Override
    public boolean hears(NodeId node, NodeId other) {
        if (isTolerated(other)) {
            return true;
        }
        if (node.equals(self)) {
            return links.hears(other);
        }
        return other.equals(self) ? links.hears(node) : links.saysItHears(node, other);
    }

    @Override
    public boolean canLead(NodeId node) {
        return links.mayLead(node);
    }

    @Override
    public boolean isFit(NodeId node) {
        if (!links.mayLead(node) || links.misses(node)) {
            upSince.remove(node);
            return false;
        }
        long now = time.nanoTime();
        return now - upSince.computeIfAbsent(node, fresh -> now) >= UP_FOR_NANOS;
    }
}
