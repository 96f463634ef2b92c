package dev.skein.replication.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.admin.v1.ShardPlacement;
import dev.skein.proto.admin.v1.SurvivalGoal;
import dev.skein.proto.replication.v1.ControlCommand;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.NodeRecord;
import dev.skein.proto.replication.v1.RegisterNode;
import dev.skein.proto.replication.v1.RemoveLostNodes;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SurvivorPlacementTest {

    private static final List<String> REGIONS = ControlHistory.REGIONS;

    private static ControlMachine cluster(SurvivalGoal goal) {
        List<NodeRecord> nodes = Stream.of("us", "eu", "ap")
                .flatMap(region -> Stream.of("a", "b", "c").map(zone -> node(region, zone)))
                .toList();
        ControlMachine machine =
                new ControlMachine(ControlBirth.of("test", nodes, REGIONS).state(), REGIONS);
        ControlCommand.Builder create = ControlCommand.newBuilder();
        create.getCreateNamespaceBuilder().setName("chat").setShards(3).setSurvivalGoal(goal);
        apply(machine, create.build());
        return machine;
    }

    private static NodeRecord node(String region, String zone) {
        return NodeRecord.newBuilder()
                .setNode(region + "-" + zone)
                .setRegion(region)
                .setZone(zone)
                .setPeerAddress("127.0.0.1:1")
                .build();
    }

    private static void apply(ControlMachine machine, ControlCommand command) {
        assertNull(machine.apply(machine.state().getVersion() + 1, command));
    }

    private static ControlState lose(ControlMachine machine, String home, Predicate<NodeRecord> lost) {
        ControlCommand.Builder command = ControlCommand.newBuilder();
        RemoveLostNodes.Builder removal = command.getRemoveLostNodesBuilder().setHomeRegion(home);
        machine.state().getNodesList().stream()
                .filter(lost)
                .forEach(node -> removal.addNodes(LostNodes.fence(node.getNode(), node.getStorageIncarnation())));
        apply(machine, SurvivorPlacement.attach(command.build(), machine.state(), REGIONS));
        return machine.state();
    }

    @Test
    void aZoneNamespaceMovesToTheRegionThatWasAskedForOrElseToTheFirstLargest() {
        Predicate<NodeRecord> us = node -> node.getRegion().equals("us");
        Namespace asked =
                lose(cluster(SurvivalGoal.SURVIVAL_GOAL_ZONE), "ap", us).getNamespaces(0);
        Namespace chosen =
                lose(cluster(SurvivalGoal.SURVIVAL_GOAL_ZONE), "", us).getNamespaces(0);

        assertEquals(List.of("ap-a", "ap-b", "ap-c"), asked.getPlacements(0).getVotersList());
        assertEquals("eu", chosen.getSpec().getHomeRegion());
    }

    @Test
    void aRegionNamespaceKeepsItsGoalAndNewNodesAreNotFenced() {
        ControlMachine machine = cluster(SurvivalGoal.SURVIVAL_GOAL_REGION);
        ControlState state = lose(machine, "", node -> !node.getRegion().equals("ap"));
        Namespace chat = state.getNamespaces(0);

        assertEquals(SurvivalGoal.SURVIVAL_GOAL_REGION, chat.getSpec().getSurvivalGoal());
        assertEquals(
                Set.of("ap-a", "ap-b", "ap-c"), Set.copyOf(chat.getPlacements(1).getVotersList()));

        for (String region : List.of("us", "eu")) {
            apply(
                    machine,
                    ControlCommand.newBuilder()
                            .setRegisterNode(RegisterNode.newBuilder().setNode(node(region, "a")))
                            .build());
        }
        assertFalse(machine.state().getNodesList().stream()
                .anyMatch(node -> LostNodes.isFenced(state.getFencedList(), node)));
    }

    @Test
    void threeSurvivorsInDifferentRegionsAllVote() {
        ControlState state = lose(
                cluster(SurvivalGoal.SURVIVAL_GOAL_ZONE),
                "",
                node -> !node.getZone().equals("a"));

        assertEquals(
                List.of("us-a", "eu-a", "ap-a"),
                state.getNamespaces(0).getPlacements(0).getVotersList());
    }

    @Test
    void anySetOfSurvivorsGetsEveryShard() {
        for (long seed = 0; seed < 200; seed++) {
            ControlHistory history = new ControlHistory(seed);
            ControlMachine machine = new ControlMachine(history.birth(), REGIONS);
            for (long index = 1; index < 30; index++) {
                machine.apply(index, history.next());
            }
            Random random = new Random(seed);
            NodeRecord spared = machine.state().getNodes(0);

            ControlState state = lose(machine, "", node -> !node.equals(spared) && random.nextInt(3) > 0);

            List<String> nodes =
                    state.getNodesList().stream().map(NodeRecord::getNode).toList();
            assertTrue(nodes.containsAll(state.getControlVotersList()), "seed " + seed);
            assertEquals(
                    state.getControlVotersList(),
                    ControlVoters.choose(state.getControlVotersList(), state.getNodesList(), REGIONS),
                    "seed " + seed);
            for (Namespace namespace : state.getNamespacesList()) {
                for (ShardPlacement shard : namespace.getPlacementsList()) {
                    assertTrue(shard.getVotersCount() > 0 && nodes.containsAll(shard.getVotersList()), "seed " + seed);
                    assertTrue(shard.getLearnersList().stream().noneMatch(shard.getVotersList()::contains));
                }
            }
        }
    }
}
