package dev.skein.replication.control;

import dev.skein.core.NodeId;
import dev.skein.core.TimeSource;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.NodeRecord;
import dev.skein.replication.control.VoterChoice.Health;
import dev.skein.replication.jraft.rpc.RaftLinks;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Which nodes could vote in the control group, judged by this node's links. Every node keeps track, so that a new
 * leader need not start counting again. Owned by the host thread.
 */
public final class VoterHealth {

    /** How long a node must be reachable to get a vote, and unreachable to lose one that it has not taken up yet. */
    private static final Duration STABLE = Duration.ofSeconds(5);

    private record Period(boolean reachable, long sinceNanos) {}

    private final String self;
    private final RaftLinks links;
    private final TimeSource time;
    private Map<String, Period> periods = Map.of();

    public VoterHealth(NodeId self, RaftLinks links, TimeSource time) {
        this.self = self.value();
        this.links = links;
        this.time = time;
    }

    /** Looks at every registered node; called once a second. */
    public void observe(ControlState state) {
        Map<String, Period> next = new HashMap<>();
        for (NodeRecord node : state.getNodesList()) {
            NodeId id = new NodeId(node.getNode());
            boolean reachable = node.getNode().equals(self) || (links.isUp(id) && links.hears(id));
            Period last = periods.get(node.getNode());
            next.put(
                    node.getNode(),
                    last != null && last.reachable() == reachable ? last : new Period(reachable, time.nanoTime()));
        }
        periods = next;
    }

    /** @param voting the nodes that vote now, which may differ from those that the state names */
    public Health of(String node, ControlState state, List<NodeId> voting) {
        Period period = periods.get(node);
        if (period == null) {
            return Health.UNSTABLE;
        }
        NodeId id = new NodeId(node);
        Duration age = Duration.ofNanos(time.nanoTime() - period.sinceNanos());
        if (!period.reachable()) {
            boolean hasVote = voting.contains(id);
            return age.compareTo(hasVote ? ShardMoves.deadAfter(state) : STABLE) >= 0 ? Health.DEAD : Health.UNSTABLE;
        }
        boolean willing = !state.getDrainingList().contains(node) && (node.equals(self) || links.mayLead(id));
        return voting.contains(id) || (willing && age.compareTo(STABLE) >= 0) ? Health.FIT : Health.UNSTABLE;
    }
}
