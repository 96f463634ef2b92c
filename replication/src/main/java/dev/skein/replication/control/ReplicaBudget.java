package dev.skein.replication.control;

import dev.skein.core.Checks;
import dev.skein.core.Limits;
import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.admin.v1.ShardPlacement;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.NodeRecord;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.plan.Planner;
import java.util.HashMap;
import java.util.Map;

/**
 * Limits the shard replicas on each node and the size of the control state. The leader checks both before it proposes;
 * apply never does, so nodes of different releases cannot disagree. Only growth is refused: a cluster that is already
 * above a limit keeps working.
 */
public final class ReplicaBudget {

    /** The largest budget of a node that sets none. */
    public static final int REPLICAS_DEFAULT = Planner.REPLICAS_DEFAULT;

    /** An idle replica takes about a third of this. The rest is for its traffic, and for the node's caches. */
    public static final int HEAP_BYTES_PER_REPLICA = 128 << 10;

    /** Half of the largest gRPC message. Token revocations and node registrations may go beyond it. */
    static final int STATE_BYTES_MAX = Limits.GRPC_MESSAGE_BYTES_MAX / 2;

    private ReplicaBudget() {}

    /** The budget of a node that sets none. */
    public static int forHeap(long heapBytes) {
        return Math.clamp(heapBytes / HEAP_BYTES_PER_REPLICA, 1, REPLICAS_DEFAULT);
    }

    /** The most replicas that may be placed on a node. */
    public static int of(NodeRecord node) {
        return Planner.replicasMax(node);
    }

    /** Throws {@link ReplicationException} if the change from one state to the other exceeds a limit. */
    static void check(ControlState before, ControlState after) {
        Map<String, Integer> had = replicas(before);
        Map<String, Integer> gets = replicas(after);
        for (NodeRecord node : after.getNodesList()) {
            int replicas = gets.getOrDefault(node.getNode(), 0);
            if (replicas > of(node) && replicas > had.getOrDefault(node.getNode(), 0)) {
                throw refusal(
                        Checks.text("replicas on node " + node.getNode(), replicas, "at most " + of(node)),
                        "use fewer shards, add nodes, or raise its node.replicasMax, which follows the heap");
            }
        }
        int bytes = bytes(after);
        if (bytes > STATE_BYTES_MAX && bytes > bytes(before)) {
            throw refusal(
                    Checks.text("control state bytes", bytes, "at most " + STATE_BYTES_MAX),
                    "use fewer shards or fewer API keys");
        }
    }

    private static Map<String, Integer> replicas(ControlState state) {
        Map<String, Integer> replicas = new HashMap<>();
        for (Namespace namespace : state.getNamespacesList()) {
            for (ShardPlacement shard : namespace.getPlacementsList()) {
                shard.getVotersList().forEach(node -> replicas.merge(node, 1, Integer::sum));
                shard.getLearnersList().forEach(node -> replicas.merge(node, 1, Integer::sum));
            }
        }
        return replicas;
    }

    private static int bytes(ControlState state) {
        return state.toBuilder()
                .clearVersion()
                .clearTokenRevocations()
                .clearRevocations()
                .build()
                .getSerializedSize();
    }

    private static ReplicationException refusal(String problem, String remedy) {
        return new ReplicationException(Reason.REASON_INVALID_ARGUMENT, problem + "; " + remedy);
    }
}
