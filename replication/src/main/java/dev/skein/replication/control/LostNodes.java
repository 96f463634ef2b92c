package dev.skein.replication.control;

import dev.skein.proto.admin.v1.AlterNamespaceRequest;
import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.admin.v1.SurvivalGoal;
import dev.skein.proto.replication.v1.ControlCommand;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.FencedNode;
import dev.skein.proto.replication.v1.NodeRecord;
import dev.skein.proto.replication.v1.RemoveLostNodes;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Applies the control group's part of a forced recovery, and says who is fenced. Stateless. */
public final class LostNodes {

    /**
     * Added to every namespace's version after the control group was forced. A shard ignores a policy with a lower
     * version than its own, and its own may come from a command that was lost.
     */
    static final long VERSION_JUMP = 1 << 20;

    private LostNodes() {}

    /** Whether a storage is among the fenced ones. */
    public static boolean isFenced(List<FencedNode> fenced, String node, long incarnation) {
        return fenced.stream()
                .anyMatch(each -> each.getNode().equals(node) && incarnation <= each.getStorageIncarnation());
    }

    /** The fence for a node's present storage. */
    public static FencedNode fenceOf(NodeRecord node) {
        return FencedNode.newBuilder()
                .setNode(node.getNode())
                .setStorageIncarnation(node.getStorageIncarnation())
                .build();
    }

    /** Both lists as one: the highest incarnation of each node, in the order of the ids. */
    public static List<FencedNode> merge(List<FencedNode> some, List<FencedNode> others) {
        Map<String, FencedNode> merged = new TreeMap<>();
        Stream.concat(some.stream(), others.stream())
                .sorted(Comparator.comparingLong(FencedNode::getStorageIncarnation))
                .forEach(fence -> merged.put(fence.getNode(), fence));
        return List.copyOf(merged.values());
    }

    static void remove(ControlState.Builder next, ControlCommand command) throws ControlMachine.Refusal {
        RemoveLostNodes removal = command.getRemoveLostNodes();
        for (AlterNamespaceRequest change : removal.getChangesList()) {
            Namespace.Builder namespace = next.getNamespacesBuilder(NamespaceLifecycle.indexOf(next, change.getName()));
            NamespaceSpec.Builder spec =
                    NamespaceRules.alter(namespace.getSpec(), change, FeatureGate.level(next)).toBuilder();
            if (spec.getSurvivalGoal() == SurvivalGoal.SURVIVAL_GOAL_ZONE) {
                spec.clearVoters();
            }
            namespace.setSpec(spec).setVersion(namespace.getVersion() + 1);
        }
        for (Namespace.Builder namespace : next.getNamespacesBuilderList()) {
            CarriedPlacements.apply(command.getPlacements(), namespace, next.getNodesList());
            namespace.setVersion(namespace.getVersion() + (removal.getCommandsLost() ? VERSION_JUMP : 0));
        }
        for (String node : removal.getNodesList()) {
            FencedNode fence = fenceOf(next.getNodes(ControlMachine.requireNode(next, node)));
            List<FencedNode> fenced = merge(next.getFencedList(), List.of(fence));
            next.clearFenced().addAllFenced(fenced);
            ControlMachine.removeNode(next, node);
        }
        next.clearControlVoters().addAllControlVoters(removal.getControlVotersList());
    }
}
