package dev.skein.replication.group;

import static dev.skein.replication.group.ShardLog.Status.nodes;

import dev.skein.core.NodeId;
import dev.skein.core.ShardId;
import dev.skein.replication.shard.ShardMachine;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Compares a replica's state with the others', and fences it if it differs from a majority. */
final class DivergenceCheck {
    private static final Logger LOG = LoggerFactory.getLogger(DivergenceCheck.class);

    private final ShardId shard;
    private final ReplicaState state;
    private final ShardMachine machine;
    private final NodeId self;

    private final StateJury jury = new StateJury();

    DivergenceCheck(ReplicaState state, ShardMachine machine, NodeId self) {
        this.shard = state.shard;
        this.state = state;
        this.machine = machine;
        this.self = self;
    }

    int compare(NodeId node, Map<Long, Long> points) {
        ShardLog attached = state.log;
        if (attached == null || state.stopped()) {
            return 0;
        }
        jury.hear(node, points);
        ShardLog.Status status = attached.status();
        List<NodeId> others = Stream.concat(nodes(status.voters()).stream(), nodes(status.learners()).stream())
                .filter(other -> !other.equals(self))
                .toList();
        StateJury.Verdict verdict = jury.judge(machine.statePoints(), others);
        verdict.difference().ifPresent(difference -> differs(attached, difference));
        return verdict.compared();
    }

    private void differs(ShardLog attached, StateJury.Difference difference) {
        String text = "shard " + shard + ": " + difference.text();
        if (difference.isMost()) {
            attached.fence(text);
        } else {
            LOG.warn("{}; no majority shows which replica is correct", text);
        }
    }
}
