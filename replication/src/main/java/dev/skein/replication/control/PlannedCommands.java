package dev.skein.replication.control;

import dev.skein.core.Checks;
import dev.skein.proto.admin.v1.AlterNamespaceRequest;
import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.admin.v1.ShardPlacement;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.ControlCommand;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.NamespacePlacements;
import dev.skein.proto.replication.v1.NodeRecord;
import dev.skein.proto.replication.v1.Placements;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.plan.Conditions;
import dev.skein.replication.plan.Plan;
import dev.skein.replication.plan.Planner;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Prepares commands with the {@link Planner}: adds the placements of a creation or alteration,
 * and refuses a removal that could never finish. The control leader and {@code skein plan} share it, so a dry run
 * is refused exactly when the change would be. Immutable.
 */
public final class PlannedCommands {

    private final ControlState state;
    private final Conditions conditions;

    /**
     * @param founding the regions that the cluster was founded with
     * @param observed dead nodes and full disks are avoided; a short outage does not affect a lasting decision
     */
    public PlannedCommands(ControlState state, List<String> founding, Conditions observed) {
        this.conditions = observed.withoutOutages();
        this.state = state.toBuilder()
                .clearRegions()
                .addAllRegions(Topology.regions(state, founding))
                .build();
    }

    /** Whether a command decides where replicas go, or takes nodes away. */
    static boolean concerns(ControlCommand command) {
        AlterNamespaceRequest change = command.getAlterNamespace();
        return CarriedPlacements.places(command)
                || change.hasResidency()
                || change.hasAutoHome()
                || command.getSetLeaving().getLeaving()
                || command.hasRemoveRegion();
    }

    /**
     * The state after a command, which is not proposed.
     *
     * @throws ReplicationException if the command would be refused
     */
    public ControlState after(ControlCommand command) {
        FeatureGate.require(state, command);
        return applied(concerns(command) ? prepare(command) : command);
    }

    /**
     * The command as it enters the log.
     *
     * @throws ReplicationException if it is refused
     */
    ControlCommand prepare(ControlCommand command) {
        ControlCommand planned = switch (command.getCommandCase()) {
            case CREATE_NAMESPACE -> create(command);
            case ALTER_NAMESPACE -> alter(command);
            default -> checkRemoval(command);
        };
        trial(planned).ifPresent(after -> ReplicaBudget.check(state, after));
        return planned;
    }

    private ControlCommand create(ControlCommand command) {
        NamespaceSpec wanted = command.getCreateNamespace();
        List<NodeRecord> nodes = Topology.staying(state);
        List<String> regions = new Placement(NamespaceRules.permitted(wanted, nodes), state.getRegionsList()).regions();
        NamespaceSpec spec = NamespaceRules.complete(wanted, regions);
        if (NamespaceLifecycle.find(state, spec.getName()).isPresent() || !NamespaceRules.isValid(spec)) {
            return forApplyToDecide(command);
        }
        checkResidency(spec);
        Planner.Placed placed = place(assumed -> Planner.create(state, spec, assumed));
        if (!SmallCluster.applies(spec, nodes)) {
            placed.unmetGoal().ifPresent(PlannedCommands::refuseUnmetGoal);
        }
        Map<String, String> members =
                nodes.stream().collect(Collectors.toMap(NodeRecord::getNode, ShardPlacer::member));
        List<ShardPlacement> born = placed.shards().stream()
                .map(shard -> shard.toBuilder()
                        .addAllBirthVoters(
                                shard.getVotersList().stream().map(members::get).toList())
                        .addAllBirthLearners(shard.getLearnersList().stream()
                                .map(members::get)
                                .toList())
                        .build())
                .toList();
        return carrying(command.toBuilder().setCreateNamespace(spec), spec, born);
    }

    private ControlCommand alter(ControlCommand wanted) {
        ControlCommand command = forApplyToDecide(withPermittedHome(wanted));
        ControlState altered = trial(command).orElse(null);
        if (altered == null) {
            return command;
        }
        String name = command.getAlterNamespace().getName();
        Namespace before = NamespaceLifecycle.find(state, name).orElseThrow();
        NamespaceSpec spec =
                NamespaceLifecycle.find(altered, name).orElseThrow().getSpec();
        checkResidency(spec);
        Planner.Placed placed = place(assumed -> Planner.alter(altered, name, assumed));
        // A namespace that is below its goal may still change in ways that need no other voters.
        if (spec.getSurvivalGoal() != before.getSpec().getSurvivalGoal()
                || !spec.getHomeRegion().equals(before.getSpec().getHomeRegion())
                || !isResident(spec, placed.shards())) {
            placed.unmetGoal().ifPresent(PlannedCommands::refuseUnmetGoal);
        }
        return carrying(command.toBuilder(), spec, placed.shards());
    }

    /** Dead nodes are still members, so they are used if the goal cannot be met without them. */
    private Planner.Placed place(Function<Conditions, Planner.Placed> planner) {
        Planner.Placed placed = planner.apply(conditions);
        return placed.unmetGoal().isEmpty() ? placed : planner.apply(Conditions.NONE);
    }

    /** An automatic home only starts in the namespace's home region, so new residency may simply replace that. */
    private ControlCommand withPermittedHome(ControlCommand command) {
        AlterNamespaceRequest change = command.getAlterNamespace();
        List<String> regions = change.getResidency().getRegionsList();
        NamespaceSpec spec = NamespaceLifecycle.find(state, change.getName())
                .map(found -> NamespaceRules.alter(found.getSpec(), change, FeatureGate.level(state)))
                .orElse(NamespaceSpec.getDefaultInstance());
        if (!spec.getAutoHome()
                || change.hasHomeRegion()
                || regions.isEmpty()
                || regions.contains(spec.getHomeRegion())) {
            return command;
        }
        return command.toBuilder()
                .setAlterNamespace(
                        change.toBuilder().setHomeRegion(regions.get(0)).setAutoHome(true))
                .build();
    }

    private ControlCommand checkRemoval(ControlCommand command) {
        // Removing a node has been refused with this reason since the first release.
        Reason reason = command.hasRemoveRegion() ? Reason.REASON_UNSAFE_CHANGE : Reason.REASON_SURVIVAL_GOAL_UNMET;
        trial(command)
                .filter(after -> after.getLeavingCount() > state.getLeavingCount())
                .ifPresent(after -> finish(after, reason));
        return command;
    }

    /** The plan that empties the leaving nodes. One that is stuck already does not prevent other removals. */
    private Plan finish(ControlState leaving, Reason refusal) {
        Set<String> stuck = Planner.plan(state, conditions).obstacles().stream()
                .map(Plan.Obstacle::node)
                .filter(state.getLeavingList()::contains)
                .collect(Collectors.toSet());
        Plan plan = Planner.plan(leaving, conditions);
        for (Plan.Obstacle obstacle : plan.obstacles()) {
            if (leaving.getLeavingList().contains(obstacle.node()) && !stuck.contains(obstacle.node())) {
                throw new ReplicationException(
                        refusal,
                        "no node can take over shard " + obstacle.shard() + " from " + obstacle.node() + ": "
                                + obstacle.reason());
            }
        }
        return plan;
    }

    private void checkResidency(NamespaceSpec spec) {
        List<String> known = Topology.stayingRegions(state, List.of());
        for (String region : spec.getRegionsList()) {
            check(known.contains(region), "regions", region, "one of " + String.join(", ", known));
        }
        check(
                NamespaceRules.permits(spec, spec.getHomeRegion())
                        || spec.getHomeRegion().isEmpty(),
                "home_region",
                spec.getHomeRegion(),
                "one of the namespace's regions: " + String.join(", ", spec.getRegionsList()));
    }

    private boolean isResident(NamespaceSpec spec, List<ShardPlacement> shards) {
        List<String> permitted = NamespaceRules.permitted(spec, state.getNodesList()).stream()
                .map(NodeRecord::getNode)
                .toList();
        return shards.stream()
                .flatMap(shard -> Stream.concat(shard.getVotersList().stream(), shard.getLearnersList().stream()))
                .allMatch(permitted::contains);
    }

    /** With placements, though none, so that apply never falls back to the algorithm of level 1. */
    private static ControlCommand forApplyToDecide(ControlCommand command) {
        return command.toBuilder()
                .setPlacements(Placements.getDefaultInstance())
                .build();
    }

    private static ControlCommand carrying(
            ControlCommand.Builder command, NamespaceSpec spec, List<ShardPlacement> shards) {
        NamespacePlacements.Builder placed =
                NamespacePlacements.newBuilder().setNamespace(spec.getName()).addAllShards(shards);
        return command.setPlacements(Placements.newBuilder().addNamespaces(placed))
                .build();
    }

    /** Empty if apply refuses the command. */
    private Optional<ControlState> trial(ControlCommand command) {
        try {
            return Optional.of(applied(command));
        } catch (ReplicationException refused) {
            return Optional.empty();
        }
    }

    private ControlState applied(ControlCommand command) {
        ControlMachine machine = new ControlMachine(state, state.getRegionsList());
        Error refusal = machine.apply(state.getVersion() + 1, command);
        if (refusal != null) {
            throw new ReplicationException(refusal);
        }
        return machine.state();
    }

    private static void check(boolean good, String name, String value, String expected) {
        if (!good) {
            throw new ReplicationException(Reason.REASON_INVALID_ARGUMENT, Checks.text(name, value, expected));
        }
    }

    private static void refuseUnmetGoal(String problem) {
        throw new ReplicationException(Reason.REASON_SURVIVAL_GOAL_UNMET, problem);
    }
}
