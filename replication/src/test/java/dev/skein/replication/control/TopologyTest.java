package dev.skein.replication.control;

import static dev.skein.replication.control.VoterChoiceTest.node;
import static dev.skein.replication.control.VoterChoiceTest.nodes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.skein.core.FeatureLevel;
import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.admin.v1.ShardPlacement;
import dev.skein.proto.admin.v1.SurvivalGoal;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.ControlCommand;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.ShardMove;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class TopologyTest {

    private static final List<String> REGIONS = List.of("us", "eu", "ap");

    private final ControlMachine machine = new ControlMachine(
            ControlBirth.of("test", nodes("us-a us-b us-c eu-a ap-a ap-b ap-c"), REGIONS).state().toBuilder()
                    .setFeatureLevel(FeatureLevel.ELASTIC)
                    .build(),
            REGIONS);

    @Test
    void aNodeJoinsOnlyARegionThatExistsAndStays() {
        assertEquals(Reason.REASON_INVALID_ARGUMENT, register("sa-a").getReason());
        assertNull(add("sa"));
        assertNull(add("sa"));
        assertNull(register("sa-a"));
        assertEquals(List.of("us", "eu", "ap", "sa"), machine.regionOrder());

        assertNull(remove("sa", ""));
        assertEquals(Reason.REASON_INVALID_ARGUMENT, register("sa-b").getReason());
    }

    @Test
    void regionsHaveValidNamesAndALimit() {
        assertEquals(Reason.REASON_INVALID_ARGUMENT, add("South America").getReason());
        for (int i = REGIONS.size(); i < 16; i++) {
            assertNull(add("r" + i));
        }
        assertEquals("regions: 17 (expected: at most 16)", add("more").getText());
    }

    @Test
    void aRegionIsForgottenWithItsLastNode() {
        assertNull(remove("eu", ""));
        assertEquals(List.of("eu-a"), state().getLeavingList());

        assertNull(apply(command -> command.getRemoveNodeBuilder().setNode("eu-a")));

        assertEquals(List.of("us", "ap"), machine.regionOrder());
        assertEquals(0, state().getLeavingCount() + state().getLeavingRegionsCount());
        assertEquals(Reason.REASON_NOT_FOUND, remove("eu", "").getReason());
    }

    @Test
    void addingALeavingRegionKeepsItsNodes() {
        remove("us", "");
        assertEquals(Reason.REASON_INVALID_ARGUMENT, leave("us-a", false).getReason());

        assertNull(add("us"));

        assertEquals(REGIONS, Topology.stayingRegions(state(), REGIONS));
        assertEquals(List.of(), state().getLeavingList());
    }

    @Test
    void aHomeMovesToARegionThatCanHoldItAndResidencyNarrows() {
        create(NamespaceSpec.newBuilder().addAllRegions(REGIONS));

        assertNull(remove("us", ""));

        assertEquals("ap", chat().getSpec().getHomeRegion());
        assertEquals(List.of("eu", "ap"), chat().getSpec().getRegionsList());
    }

    @Test
    void aRemovalNeverWidensResidency() {
        create(NamespaceSpec.newBuilder().addRegions("us"));

        assertEquals(Reason.REASON_UNSAFE_CHANGE, remove("us", "ap").getReason());

        assertEquals(List.of("us"), chat().getSpec().getRegionsList());
        assertEquals(List.of(), state().getLeavingList());
    }

    @Test
    void theLastNodeAndAChosenVoterCannotGo() {
        remove("us", "");
        remove("ap", "");
        assertEquals(Reason.REASON_UNSAFE_CHANGE, leave("eu-a", true).getReason());

        assertNull(apply(command -> command.getSetControlVotersBuilder().addVoters("us-a")));
        assertEquals(
                Reason.REASON_UNSAFE_CHANGE,
                apply(command -> command.getRemoveNodeBuilder().setNode("us-a")).getReason());
    }

    @Test
    void aMoveAppliesOnlyToThePlacementItWasPlannedFor() {
        create(NamespaceSpec.newBuilder());
        ShardPlacement before = chat().getPlacements(0);
        leave("ap-c", true);

        move(before, "ap-c");
        assertEquals(before, chat().getPlacements(0));
        move(before, before.getVoters(1));
        assertEquals(before, chat().getPlacements(0));

        move(before, "ap-b");
        move(before, "nobody");
        move(before, "us-a");
        assertEquals(before.toBuilder().setVoters(0, "ap-b").build(), chat().getPlacements(0));
    }

    private void move(ShardPlacement from, String firstVoter) {
        ShardMove.Builder move = ShardMove.newBuilder()
                .setNamespace("chat")
                .setEpoch(chat().getEpoch())
                .setVersion(chat().getVersion())
                .setFrom(from)
                .setTo(from.toBuilder().setVoters(0, firstVoter).clearBirthVoters());
        assertNull(apply(command -> command.getMoveShardsBuilder().addMoves(move)));
    }

    private void create(NamespaceSpec.Builder spec) {
        spec.setName("chat").setShards(1).setSurvivalGoal(SurvivalGoal.SURVIVAL_GOAL_ZONE);
        assertNull(apply(command -> command.setCreateNamespace(spec)));
    }

    private Error register(String id) {
        return apply(command ->
                command.getRegisterNodeBuilder().setNode(node(id).toBuilder().setFeatureLevel(FeatureLevel.ELASTIC)));
    }

    private Error add(String region) {
        return apply(command -> command.getAddRegionBuilder().setRegion(region));
    }

    private Error remove(String region, String home) {
        return apply(
                command -> command.getRemoveRegionBuilder().setRegion(region).setHomeRegion(home));
    }

    private Error leave(String node, boolean leaving) {
        return apply(command -> command.getSetLeavingBuilder().setNode(node).setLeaving(leaving));
    }

    private Error apply(Consumer<ControlCommand.Builder> fill) {
        ControlCommand.Builder command = ControlCommand.newBuilder();
        fill.accept(command);
        return machine.apply(state().getVersion() + 1, command.build());
    }

    private Namespace chat() {
        return state().getNamespaces(0);
    }

    private ControlState state() {
        return machine.state();
    }
}
