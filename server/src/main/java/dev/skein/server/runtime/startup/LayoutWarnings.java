package dev.skein.server.runtime.startup;

import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.NodeRecord;
import dev.skein.replication.control.Placement;
import dev.skein.replication.control.SmallCluster;
import dev.skein.replication.plan.Conditions;
import dev.skein.replication.plan.Planner;
import dev.skein.server.config.ClusterConfig;
import java.util.List;
import java.util.Optional;

/** Survival goals that the founding nodes cannot meet. They are not errors, because more nodes may join. */
public final class LayoutWarnings {

    private LayoutWarnings() {}

    public static List<String> of(ClusterConfig cluster) {
        if (cluster.nodes().isEmpty()) {
            return cluster.founders().size() == 1
                    ? List.of("a single founder that loses its data directory founds a second cluster if it reaches no"
                            + " seed; name three founders, or remove cluster.founders once the cluster runs")
                    : List.of();
        }
        List<NodeRecord> founders = cluster.nodes().stream()
                .map(node -> NodeRecord.newBuilder()
                        .setNode(node.id().value())
                        .setRegion(node.region())
                        .setZone(node.zone())
                        .build())
                .toList();
        return cluster.namespaces().stream()
                .flatMap(namespace -> warning(namespace, founders, cluster.regions()).stream())
                .toList();
    }

    /** Voters in other regions can supply the zones that the home region lacks. */
    private static boolean isBelowGoal(NamespaceSpec spec, List<NodeRecord> founders) {
        ControlState state = ControlState.newBuilder().addAllNodes(founders).build();
        Planner.Placed placed = Planner.create(state, spec, Conditions.NONE);
        return SmallCluster.isBelowGoal(
                Namespace.newBuilder()
                        .setSpec(spec)
                        .addAllPlacements(placed.shards())
                        .build(),
                founders);
    }

    private static Optional<String> warning(NamespaceSpec spec, List<NodeRecord> founders, List<String> regions) {
        if (SmallCluster.applies(spec, founders)) {
            return Optional.of("namespace " + spec.getName() + " works, but cannot survive the loss of a zone until "
                            + spec.getHomeRegion() + " has nodes in three zones")
                    .filter(_ -> isBelowGoal(spec, founders));
        }
        try {
            new Placement(founders, regions).place(0, spec.getSurvivalGoal(), spec.getHomeRegion(), spec.getVoters());
            return Optional.empty();
        } catch (Placement.UnmetGoalException unmet) {
            return Optional.of(
                    "namespace " + spec.getName() + " is not created until more nodes join: " + unmet.getMessage());
        }
    }
}
