package dev.skein.replication.plan;

import static dev.skein.proto.admin.v1.SurvivalGoal.SURVIVAL_GOAL_REGION;
import static dev.skein.proto.admin.v1.SurvivalGoal.SURVIVAL_GOAL_ZONE;
import static dev.skein.replication.plan.SimulatedCluster.spec;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.admin.v1.ShardPlacement;
import dev.skein.proto.replication.v1.ControlState;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Shards whose nodes cannot meet the survival goal. A node is named after its region and zone; the home is us. */
final class BelowGoalTest {

    private final NamespaceSpec.Builder spec = spec("chat", 1, SURVIVAL_GOAL_ZONE, "us");
    private final ControlState.Builder state = ControlState.newBuilder();

    @ParameterizedTest
    @CsvSource({
        "us-a eu-a, us-a",
        "us-a us-b eu-a, us-a us-b eu-a",
        "eu-a eu-b us-a, us-a eu-a eu-b",
        "us-a eu-a ap-a, us-a eu-a ap-a",
        "us-a us-a2 us-a3 eu-a, us-a us-a2 us-a3"
    })
    void newAndExistingShardsGetThreeVotersIfThereAreThreeNodes(String nodes, String voters) {
        add(nodes);
        Planner.Placed created = Planner.create(state.build(), spec.build(), Conditions.NONE);
        assertEquals(voters, String.join(" ", created.shards().getFirst().getVotersList()));

        assertEquals(voters, settled("us-a"));
    }

    @Test
    void nodesOutsideTheNamespacesRegionsDoNotCount() {
        add("us-a us-b eu-a");
        spec.addRegions("us");

        assertEquals("us-a", settled("us-a"));
    }

    @Test
    void aVoterLeavesARegionThatIsNoLongerAllowed() {
        add("us-a us-b us-b2 eu-a");
        spec.addRegions("us");

        assertEquals("us-a us-b us-b2", settled("us-a us-b eu-a"));
    }

    @Test
    void anotherRegionTakesOverFromALeavingNode() {
        add("us-a us-b eu-a eu-b");
        state.addLeaving("us-b");

        assertEquals("us-a eu-a eu-b", settled("us-a us-b eu-a"));
    }

    @Test
    void votersThatMeetTheGoalNeverMoveToAnotherRegion() {
        add("us-a us-b us-c eu-a");
        state.addLeaving("us-b");

        assertEquals("us-a us-b us-c", settled("us-a us-b us-c"));
    }

    @Test
    void votersMoveHomeOnceItHasThreeZones() {
        add("us-a us-b us-c eu-a");

        assertEquals("us-a us-b us-c", settled("us-a us-b eu-a"));
    }

    @Test
    void theSurvivorsOfARecoveryGetAThirdVoterInAnyRegion() {
        add("us-a eu-a eu-b");
        spec.setSurvivalGoal(SURVIVAL_GOAL_REGION);

        assertEquals("us-a eu-a eu-b", settled("us-a eu-a"));
    }

    private void add(String nodes) {
        for (String node : nodes.split(" ", -1)) {
            state.addNodesBuilder()
                    .setNode(node)
                    .setRegion(node.substring(0, 2))
                    .setZone(node.substring(3, 4));
        }
    }

    /** The voters after the plan, which must need no further move. */
    private String settled(String voters) {
        ShardPlacement.Builder shard = state.addNamespacesBuilder()
                .setSpec(spec)
                .addPlacementsBuilder()
                .addAllVoters(List.of(voters.split(" ", -1)));
        Planner.plan(state.build(), Conditions.NONE)
                .moves()
                .forEach(move -> shard.clear().mergeFrom(move.to()));
        assertEquals(List.of(), Planner.plan(state.build(), Conditions.NONE).moves());
        return String.join(" ", shard.getVotersList());
    }
}
