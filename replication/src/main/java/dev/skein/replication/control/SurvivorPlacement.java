package dev.skein.replication.control;

import dev.skein.core.Checks;
import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.admin.v1.NamespaceRecovery;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.admin.v1.ShardPlacement;
import dev.skein.proto.admin.v1.SurvivalGoal;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.ControlCommand;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.NamespacePlacements;
import dev.skein.proto.replication.v1.NodeRecord;
import dev.skein.proto.replication.v1.RemoveLostNodes;
import dev.skein.replication.ReplicationException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Places the shards of lost nodes on the survivors. A namespace keeps its survival goal. If the survivors cannot meet
 * it, each shard gets up to three voters that are spread as widely as possible, until nodes are added.
 * The leader carries the result in the command.
 *
 * <p>A namespace stays within its regions. If they have no survivor, all its messages are lost. Its shards then restart
 * empty elsewhere, so that the recovery can finish, but it is closed to clients and can only be deleted.
 */
public final class SurvivorPlacement {

    private static final int VOTERS = 3;

    private final Map<String, NodeRecord> lost = new HashMap<>();
    private final List<NodeRecord> survivors = new ArrayList<>();
    private final Placement placement;
    private final ShardPlacer placer;
    private final String wantedHome;

    private SurvivorPlacement(
            RemoveLostNodes removal, ControlState state, List<String> regionOrder, Predicate<String> usable) {
        for (NodeRecord node : state.getNodesList()) {
            if (LostNodes.isFenced(removal.getNodesList(), node)) {
                lost.put(node.getNode(), node);
            } else if (usable.test(node.getRegion())) {
                survivors.add(node);
            }
        }
        this.placement = new Placement(survivors, regionOrder);
        this.placer = new ShardPlacer(survivors, regionOrder);
        this.wantedHome = removal.getHomeRegion();
    }

    /** The command with its placements, home regions and control voters. */
    public static ControlCommand attach(ControlCommand command, ControlState state, List<String> regionOrder) {
        SurvivorPlacement plan =
                new SurvivorPlacement(command.getRemoveLostNodes(), state, regionOrder, region -> true);
        if (plan.survivors.isEmpty()) {
            throw new ReplicationException(
                    Reason.REASON_RECOVERY_REFUSED, Checks.text("lost nodes", "all", "at least one survivor"));
        }
        ControlCommand.Builder planned = command.toBuilder().clearPlacements();
        RemoveLostNodes.Builder removal =
                planned.getRemoveLostNodesBuilder().clearHomes().clearClosed().clearControlVoters();
        for (Namespace namespace : state.getNamespacesList()) {
            NamespaceSpec spec = namespace.getSpec();
            if (namespace.getPlacementsList().stream()
                    .anyMatch(shard -> !plan.lostOf(shard).isEmpty())) {
                SurvivorPlacement resident = new SurvivorPlacement(
                        command.getRemoveLostNodes(),
                        state,
                        regionOrder,
                        region -> NamespaceRules.permits(spec, region));
                SurvivorPlacement used = resident.survivors.isEmpty() ? plan : resident;
                String home = used.home(spec);
                if (resident.survivors.isEmpty()) {
                    removal.addClosed(spec.getName());
                } else if (!home.equals(spec.getHomeRegion())) {
                    removal.putHomes(spec.getName(), home);
                }
                planned.getPlacementsBuilder().addNamespaces(used.place(namespace, home));
            }
        }
        removal.addAllControlVoters(
                ControlVoters.choose(command.getRemoveLostNodes().getControlVotersList(), plan.survivors, regionOrder));
        return planned.build();
    }

    /** What a command with its placements makes of each namespace that it concerns. */
    public static List<NamespaceRecovery> describe(
            ControlCommand planned, ControlState before, List<String> regionOrder) {
        ControlMachine trial = new ControlMachine(before, regionOrder);
        trial.apply(before.getVersion() + 1, planned);
        List<NodeRecord> nodes = trial.state().getNodesList();
        return planned.getPlacements().getNamespacesList().stream()
                .flatMap(placed -> NamespaceLifecycle.find(trial.state(), placed.getNamespace()).stream())
                .map(namespace -> NamespaceRecovery.newBuilder()
                        .setName(namespace.getSpec().getName())
                        .setHomeRegion(namespace.getSpec().getHomeRegion())
                        .setVoters(namespace.getPlacementsList().stream()
                                .mapToInt(ShardPlacement::getVotersCount)
                                .min()
                                .orElse(0))
                        .setClosed(planned.getRemoveLostNodes()
                                .getClosedList()
                                .contains(namespace.getSpec().getName()))
                        .setBelowGoal(SmallCluster.isBelowGoal(namespace, nodes)
                                || SmallCluster.lacksRegions(namespace, nodes))
                        .build())
                .toList();
    }

    private List<NodeRecord> lostOf(ShardPlacement shard) {
        return lost.values().stream()
                .filter(node -> Placement.isOn(shard, node.getNode()))
                .toList();
    }

    private String home(NamespaceSpec spec) {
        long zones = zones(spec.getHomeRegion());
        if (zones < zonesNeeded(spec) && zones(wantedHome) > 0) {
            return wantedHome;
        }
        return zones > 0
                ? spec.getHomeRegion()
                : placement.regions().stream()
                        .max(Comparator.comparingLong(this::zones))
                        .orElseThrow();
    }

    private static int zonesNeeded(NamespaceSpec spec) {
        return spec.getSurvivalGoal() == SurvivalGoal.SURVIVAL_GOAL_ZONE ? VOTERS : 1;
    }

    private long zones(String region) {
        return survivors.stream()
                .filter(node -> node.getRegion().equals(region))
                .map(NodeRecord::getZone)
                .distinct()
                .count();
    }

    private NamespacePlacements place(Namespace namespace, String home) {
        NamespaceSpec spec = namespace.getSpec().toBuilder().setHomeRegion(home).build();
        boolean moves = !home.equals(namespace.getSpec().getHomeRegion());
        NamespacePlacements.Builder placed = NamespacePlacements.newBuilder().setNamespace(spec.getName());
        for (ShardPlacement shard : namespace.getPlacementsList()) {
            ShardPlacement.Builder next = shard.toBuilder().clearBirthVoters().clearBirthLearners();
            boolean ownHome = zones(shard.getHomeRegion()) >= zonesNeeded(spec);
            if (!ownHome) {
                next.clearHomeRegion().clearQuorumRegion();
            }
            if ((moves && !ownHome) || !lostOf(shard).stream().allMatch(node -> placer.replace(next, node))) {
                placeAnew(
                        next,
                        shard,
                        ownHome
                                ? spec.toBuilder()
                                        .setHomeRegion(shard.getHomeRegion())
                                        .build()
                                : spec);
            }
            placed.addShards(next);
        }
        return placed.build();
    }

    private void placeAnew(ShardPlacement.Builder next, ShardPlacement before, NamespaceSpec spec) {
        try {
            placer.place(next, spec, false);
        } catch (ControlMachine.Refusal goalUnmet) {
            placeBelowGoal(next.clearVoters().clearLearners(), before, spec);
        }
    }

    private void placeBelowGoal(ShardPlacement.Builder next, ShardPlacement before, NamespaceSpec spec) {
        // Nodes that have the shard come first. The rotation spreads the other choices over the shards.
        List<NodeRecord> candidates = new ArrayList<>(survivors);
        Collections.rotate(candidates, -before.getShard());
        candidates.sort(
                Comparator.comparing((NodeRecord node) -> !node.getRegion().equals(spec.getHomeRegion()))
                        .thenComparing(node -> !Placement.isOn(before, node.getNode())));
        List<NodeRecord> eligible = new ArrayList<>(candidates);
        Predicate<NodeRecord> away = node -> spec.getSurvivalGoal() == SurvivalGoal.SURVIVAL_GOAL_ZONE
                && !node.getRegion().equals(spec.getHomeRegion());
        if (eligible.size() < VOTERS) {
            eligible.removeIf(away);
        }
        List<NodeRecord> voters = new ArrayList<>();
        while (voters.size() < VOTERS && !eligible.isEmpty()) {
            NodeRecord farthest = eligible.stream()
                    .min(Comparator.comparing(away::test).thenComparingInt(node -> closeness(node, voters)))
                    .orElseThrow();
            eligible.remove(farthest);
            voters.add(farthest);
            next.addVoters(farthest.getNode());
        }
        Set<String> served = voters.stream().map(NodeRecord::getRegion).collect(Collectors.toCollection(HashSet::new));
        for (NodeRecord node : candidates) {
            if (served.add(node.getRegion())) {
                next.addLearners(node.getNode());
            }
        }
    }

    /** 0 if the node shares nothing with the others, 1 if a region, 2 if a zone. */
    private static int closeness(NodeRecord node, List<NodeRecord> others) {
        return others.stream()
                .filter(other -> other.getRegion().equals(node.getRegion()))
                .mapToInt(other -> other.getZone().equals(node.getZone()) ? 2 : 1)
                .max()
                .orElse(0);
    }
}
