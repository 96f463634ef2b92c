package dev.skein.replication.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.core.FeatureLevel;
import dev.skein.proto.admin.v1.AlterNamespaceRequest;
import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.admin.v1.Residency;
import dev.skein.proto.admin.v1.ShardPlacement;
import dev.skein.proto.admin.v1.SurvivalGoal;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.ControlCommand;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.RemoveLostNodes;
import dev.skein.proto.replication.v1.RemoveRegion;
import dev.skein.proto.replication.v1.SetLeaving;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.plan.Conditions;
import dev.skein.replication.plan.NodeCondition;
import dev.skein.replication.plan.Planner;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class PlannedCommandsTest {

    private static final List<String> REGIONS = List.of("us", "eu", "ap");

    private ControlState state = cluster("us/a", "us/b", "us/c", "eu/a", "eu/b", "eu/c", "ap/a", "ap/b", "ap/c");
    private Conditions observed = Conditions.NONE;

    @Test
    void anAlterationLeavesItsMovesToTheBalancerAndCanBeTakenBack() {
        apply(create(chat().setSurvivalGoal(SurvivalGoal.SURVIVAL_GOAL_ZONE)));
        List<ShardPlacement> before = namespace().getPlacementsList();

        commit(alter(restrictedTo("eu").setHomeRegion("eu")));

        assertEquals(
                before.stream()
                        .map(shard -> shard.toBuilder().setMoveRequested(true).build())
                        .toList(),
                namespace().getPlacementsList());
        assertEquals(before.size(), Planner.plan(state, observed).moves().size());

        commit(alter(restrictedTo().setHomeRegion("us")));
        assertEquals(before, namespace().getPlacementsList());
    }

    @Test
    void aNewClusterIsPlacedAsAtEarlierLevelsAndThenLeftAlone() {
        ControlMachine frozen = new ControlMachine(state, REGIONS);
        frozen.apply(1, create(chat()).build());

        apply(create(chat()));

        assertEquals(frozen.state().getNamespacesList(), state.getNamespacesList());
        assertEquals(List.of(), Planner.plan(state, Conditions.NONE).moves());
    }

    @Test
    void aRestrictedNamespaceHasNoReplicaElsewhere() {
        apply(create(chat().addRegions("eu").addRegions("ap")));

        assertEquals(SurvivalGoal.SURVIVAL_GOAL_ZONE, namespace().getSpec().getSurvivalGoal());
        assertEquals("eu", namespace().getSpec().getHomeRegion());
        assertEquals(Set.of("eu", "ap"), usedRegions());

        apply(alter(restrictedTo("eu")));
        assertEquals(Set.of("eu"), usedRegions());

        apply(alter(restrictedTo()));
        assertEquals(Set.copyOf(REGIONS), usedRegions());
    }

    @Test
    void residencyThatContradictsTheGoalOrTheHomeIsRefused() {
        apply(create(chat()));

        assertEquals(
                "survivalGoal: REGION (expected: nodes in 3 of the namespace's regions, found 2)",
                refusal(alter(restrictedTo("us", "eu"))).getText());
        assertEquals(
                "home_region: us (expected: one of the namespace's regions: eu)",
                refusal(alter(restrictedTo("eu").setSurvivalGoal(SurvivalGoal.SURVIVAL_GOAL_ZONE)))
                        .getText());
    }

    @Test
    void residencyDoesNotTurnALargeClusterIntoASingleVoter() {
        state = cluster("us/a", "eu/a", "ap/a");

        assertEquals(
                Reason.REASON_SURVIVAL_GOAL_UNMET,
                refusal(create(chat().addRegions("eu"))).getReason());
    }

    @Test
    void anAutomaticHomeFollowsResidencyAndEndsWithAFixedOne() {
        apply(create(chat().setAutoHome(true).setSurvivalGoal(SurvivalGoal.SURVIVAL_GOAL_ZONE)));

        apply(alter(restrictedTo("eu", "ap")));
        assertTrue(namespace().getSpec().getAutoHome());
        assertEquals(Set.of("eu", "ap"), usedRegions());

        apply(alter(AlterNamespaceRequest.newBuilder().setName("chat").setHomeRegion("ap")));
        assertFalse(namespace().getSpec().getAutoHome());
    }

    @Test
    void aNewNamespaceAvoidsADeadNodeIfItCan() {
        observed = new Conditions(
                Map.of("us-a", NodeCondition.of(NodeCondition.Health.DEAD)), Map.of(), Map.of(), Set.of());

        apply(create(chat()));
        apply(create(chat().setName("zonal").setSurvivalGoal(SurvivalGoal.SURVIVAL_GOAL_ZONE)));

        assertTrue(namespace().getPlacementsList().stream().noneMatch(shard -> Placement.isOn(shard, "us-a")));
    }

    @Test
    void aRemovalThatCouldNeverFinishIsRefused() {
        apply(create(chat().setSurvivalGoal(SurvivalGoal.SURVIVAL_GOAL_ZONE)));
        apply(leave("eu-a"));
        apply(create(chat().setName("wide")));

        assertEquals(
                "no node can take over shard chat/0 from us-a: survivalGoal: ZONE in us (expected: nodes in 3 zones of"
                        + " the home region, found 2)",
                refusal(leave("us-a")).getText());
        assertEquals(
                Reason.REASON_UNSAFE_CHANGE,
                refusal(ControlCommand.newBuilder()
                                .setRemoveRegion(RemoveRegion.newBuilder().setRegion("ap")))
                        .getReason());
    }

    @Test
    void aRecoveryStaysWithinTheNamespacesRegions() {
        apply(create(chat().addRegions("us").addRegions("ap")));

        recoverWithout("us");

        assertEquals(Set.of("ap"), usedRegions());
        assertFalse(namespace().getRestoring());
    }

    @Test
    void aRecoveryClosesANamespaceWhoseRegionsAreGone() {
        apply(create(chat().addRegions("us")));

        recoverWithout("us");

        assertTrue(namespace().getRestoring());
        assertEquals(List.of("us"), namespace().getSpec().getRegionsList());
    }

    private void recoverWithout(String region) {
        RemoveLostNodes.Builder removal = RemoveLostNodes.newBuilder().setHomeRegion("eu");
        Topology.nodesIn(state, region).forEach(node -> removal.addNodes(LostNodes.fence(node, 1)));
        ControlCommand command =
                ControlCommand.newBuilder().setRemoveLostNodes(removal).build();
        apply(SurvivorPlacement.attach(command, state, REGIONS).toBuilder());
    }

    private void apply(ControlCommand.Builder command) {
        state = new PlannedCommands(state, REGIONS, observed).after(command.build());
    }

    private void commit(ControlCommand.Builder command) {
        ControlMachine machine = new ControlMachine(state, REGIONS);
        CommandPlanner leader = new CommandPlanner(machine, planned -> {
            machine.apply(1, planned);
            return CompletableFuture.completedFuture(1L);
        });
        leader.propose(command.build()).join();
        state = machine.state();
    }

    private Error refusal(ControlCommand.Builder command) {
        return assertThrows(ReplicationException.class, () -> apply(command)).error();
    }

    private Namespace namespace() {
        return state.getNamespaces(0);
    }

    private Set<String> usedRegions() {
        return namespace().getPlacementsList().stream()
                .flatMap(shard -> Stream.concat(shard.getVotersList().stream(), shard.getLearnersList().stream()))
                .map(node -> node.substring(0, 2))
                .collect(Collectors.toSet());
    }

    private static ControlState cluster(String... places) {
        return ControlBirth.of("test", PlacementTest.nodes(places), REGIONS).state().toBuilder()
                .setFeatureLevel(FeatureLevel.SERVED)
                .build();
    }

    private static NamespaceSpec.Builder chat() {
        return NamespaceSpec.newBuilder().setName("chat");
    }

    private static AlterNamespaceRequest.Builder restrictedTo(String... regions) {
        return AlterNamespaceRequest.newBuilder()
                .setName("chat")
                .setResidency(Residency.newBuilder().addAllRegions(List.of(regions)));
    }

    private static ControlCommand.Builder create(NamespaceSpec.Builder spec) {
        return ControlCommand.newBuilder().setCreateNamespace(spec);
    }

    private static ControlCommand.Builder alter(AlterNamespaceRequest.Builder change) {
        return ControlCommand.newBuilder().setAlterNamespace(change);
    }

    private static ControlCommand.Builder leave(String node) {
        return ControlCommand.newBuilder()
                .setSetLeaving(SetLeaving.newBuilder().setNode(node).setLeaving(true));
    }
}
