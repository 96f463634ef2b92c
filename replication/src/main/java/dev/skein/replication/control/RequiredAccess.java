package dev.skein.replication.control;

import static dev.skein.proto.replication.v1.NodeAccess.NODE_ACCESS_CONTROLLED;
import static dev.skein.proto.replication.v1.NodeAccess.NODE_ACCESS_NONE;
import static dev.skein.proto.replication.v1.NodeAccess.NODE_ACCESS_OMITTED;

import dev.skein.core.Checks;
import dev.skein.core.FeatureLevel;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.ControlStateOrBuilder;
import dev.skein.proto.replication.v1.NodeAccess;
import dev.skein.proto.replication.v1.NodeRecord;
import java.util.List;
import java.util.Optional;

/**
 * When a node may run without access control, by what the storage nodes have registered. Stateless.
 *
 * <p>Once a storage node has access control, it keeps it, and every node that joins needs it. Members that are still
 * open keep running, so that it can be switched on node by node. {@code access: none} switches it off only at the one
 * node that has it.
 */
public final class RequiredAccess {

    private RequiredAccess() {}

    /** Why a node may not start. Beside {@link #problemRunning}, it refuses every node that leaves the setting out. */
    public static Optional<String> problemStarting(ControlStateOrBuilder state, String node, NodeAccess access) {
        return access == NODE_ACCESS_OMITTED
                ? controlled(state).stream().findFirst().map(witness -> text(access, witness))
                : problemRunning(state, node, access);
    }

    /** Why a node must stop: it has dropped its access control, or it would be the only way around that of others. */
    public static Optional<String> problemRunning(ControlStateOrBuilder state, String node, NodeAccess access) {
        List<String> controlled = controlled(state);
        boolean closedCluster = !controlled.isEmpty() && controlled.size() == state.getNodesCount();
        boolean switchesOff = access == NODE_ACCESS_NONE && controlled.equals(List.of(node));
        return access != NODE_ACCESS_CONTROLLED && (closedCluster || controlled.contains(node)) && !switchesOff
                ? Optional.of(text(access, controlled.getFirst()))
                : Optional.empty();
    }

    /** The storage nodes that still admit everybody although others do not. */
    public static List<String> stillOpen(ControlState state) {
        return controlled(state).isEmpty()
                ? List.of()
                : state.getNodesList().stream()
                        .filter(node -> node.getAccess() == NODE_ACCESS_OMITTED || node.getAccess() == NODE_ACCESS_NONE)
                        .map(NodeRecord::getNode)
                        .toList();
    }

    /** Refuses the registration of a node that must stop, and of a new open node beside a controlled one. */
    static void checkRegistration(ControlStateOrBuilder state, NodeRecord node) throws ControlMachine.Refusal {
        if (FeatureGate.level(state) < FeatureLevel.SAFE_DEFAULTS || node.getAccess() == NODE_ACCESS_CONTROLLED) {
            return;
        }
        boolean member =
                state.getNodesList().stream().anyMatch(each -> each.getNode().equals(node.getNode()));
        Optional<String> problem = member
                ? problemRunning(state, node.getNode(), node.getAccess())
                : controlled(state).stream().findFirst().map(witness -> text(node.getAccess(), witness));
        if (problem.isPresent()) {
            throw ControlMachine.refuse(Reason.REASON_INVALID_ARGUMENT, problem.get());
        }
    }

    private static List<String> controlled(ControlStateOrBuilder state) {
        return state.getNodesList().stream()
                .filter(node -> node.getAccess() == NODE_ACCESS_CONTROLLED)
                .map(NodeRecord::getNode)
                .toList();
    }

    private static String text(NodeAccess access, String witness) {
        return Checks.text(
                "node.access",
                access == NODE_ACCESS_NONE ? "none" : "missing",
                "access control, as on storage node " + witness + "; access: {} accepts the cluster's API keys");
    }
}
