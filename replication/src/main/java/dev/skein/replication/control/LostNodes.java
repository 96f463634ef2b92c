package dev.skein.replication.control;

import dev.skein.core.FeatureLevel;
import dev.skein.core.RestoreLimits;
import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.replication.v1.ControlCommand;
import dev.skein.proto.replication.v1.ControlRecovered;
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

    /** Whether the storage that a node is registered with is among the fenced ones. */
    public static boolean isFenced(List<FencedNode> fenced, NodeRecord node) {
        return isFenced(fenced, node.getNode(), node.getStorageIncarnation());
    }

    /** The fence for a storage and all earlier ones of its node. */
    public static FencedNode fence(String node, long incarnation) {
        return FencedNode.newBuilder()
                .setNode(node)
                .setStorageIncarnation(incarnation)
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
        for (Namespace.Builder namespace : next.getNamespacesBuilderList()) {
            CarriedPlacements.apply(command.getPlacements(), namespace, next.getNodesList());
            if (FeatureGate.level(next) >= FeatureLevel.ELASTIC
                    && removal.getClosedList().contains(namespace.getSpec().getName())) {
                namespace.setRestoring(true).setRestoreId("").setVersion(namespace.getVersion() + 1);
            }
            String home = removal.getHomesMap().get(namespace.getSpec().getName());
            if (home != null) {
                namespace
                        .setVersion(namespace.getVersion() + 1)
                        .getSpecBuilder()
                        .setHomeRegion(home);
            }
        }
        for (NodeRecord node : List.copyOf(next.getNodesList())) {
            if (isFenced(removal.getNodesList(), node)) {
                ControlMachine.removeNode(next, node.getNode());
            }
        }
        List<FencedNode> fenced = merge(next.getFencedList(), removal.getNodesList());
        next.clearFenced().addAllFenced(fenced);
        next.clearControlVoters().addAllControlVoters(removal.getControlVotersList());
    }

    static void controlRecovered(ControlState.Builder next, ControlRecovered command) {
        next.getNamespacesBuilderList()
                .forEach(namespace -> namespace.setVersion(namespace.getVersion() + VERSION_JUMP));
        if (command.hasRecovery()) {
            next.addRecoveries(command.getRecovery());
        }
        if (next.getRecoveriesCount() > RestoreLimits.RECOVERIES_MAX) {
            next.removeRecoveries(0);
        }
    }
}
