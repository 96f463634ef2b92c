package dev.skein.replication.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.core.Limits;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.replication.v1.ControlCommand;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.NodeRecord;
import dev.skein.replication.ReplicationException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class CommandPlannerTest {

    private static final List<String> REGIONS = ControlHistory.REGIONS;

    private final List<ControlCommand> log = new ArrayList<>();

    @Test
    void atLevelTwoAReplayDoesNotDependOnThePlacementAlgorithm() {
        for (long seed = 0; seed < 20; seed++) {
            log.clear();
            ControlHistory history = new ControlHistory(seed);
            ControlState birth = history.birth().toBuilder().setFeatureLevel(2).build();
            ControlMachine leader = new ControlMachine(birth, REGIONS);
            ControlMachine computing = new ControlMachine(birth, REGIONS);
            // Another order of regions makes the algorithm choose other nodes and another default home region.
            ControlMachine other = new ControlMachine(birth, List.of("sa", "ap", "eu", "us"));
            CommandPlanner planner = planner(leader);
            for (int index = 1; index <= 40; index++) {
                ControlCommand command = atLevelTwo(history.next());
                if (refusal(planner, command).isEmpty()) {
                    other.apply(index, log.get(index - 1));
                    computing.apply(index, SmallCluster.fit(command, computing.state(), REGIONS));
                    assertEquals(computing.state(), leader.state(), "seed " + seed);
                    assertEquals(leader.state(), other.state(), "seed " + seed);
                }
            }
        }
    }

    @Test
    void atLevelOneCommandsEnterTheLogUnchanged() {
        CommandPlanner planner = planner(machine(node -> node));

        assertEquals("", refusal(planner, create("chat", 4)));
        assertEquals(List.of(create("chat", 4)), log);
    }

    @Test
    void placementsOnUnknownNodesAreRefused() {
        ControlCommand.Builder command = create("chat", 1).toBuilder();
        command.getPlacementsBuilder()
                .addNamespacesBuilder()
                .setNamespace("chat")
                .addShardsBuilder()
                .addVoters("gone");

        assertEquals(
                "voters: [gone] (expected: registered nodes)",
                machine(node -> node).apply(1, command.build()).getText());
    }

    @Test
    void concurrentCreationsCannotExceedANodesBudgetTogether() {
        ControlMachine machine =
                machine(node -> node.setReplicasMax(node.getNode().equals("ap-a") ? 10 : 0));
        CommandPlanner planner = planner(machine);

        List<CompletableFuture<Long>> all = IntStream.range(0, 8)
                .mapToObj(i -> planner.propose(create("n" + i, 4)))
                .toList();

        assertEquals(
                "replicas on node ap-a: 12 (expected: at most 10); use fewer shards, add nodes, "
                        + "or raise its node.replicasMax, which follows the heap",
                refusal(all.get(7)));
        assertEquals(2, machine.state().getNamespacesCount());
    }

    @Test
    void theDefaultBudgetFollowsTheHeap() {
        assertEquals(640, ReplicaBudget.forHeap(80L << 20));
        assertEquals(4_096, ReplicaBudget.forHeap(8L << 30));
    }

    @Test
    void aMoveOntoAFullNodeIsRefused() {
        ControlMachine machine =
                machine(node -> node.setReplicasMax(node.getNode().equals("us-b") ? 2 : 0));
        CommandPlanner planner = planner(machine);
        assertEquals("", refusal(planner, create("chat", 4)));

        ControlCommand.Builder move = ControlCommand.newBuilder();
        move.getMoveReplicasBuilder().setNode("us-a");

        assertTrue(refusal(planner, move.build()).startsWith("replicas on node us-b: 4 (expected: at most 2)"));
    }

    @Test
    void aClusterAboveItsBudgetCanStillChangeNamespaces() {
        ControlMachine machine = machine(node -> node.setReplicasMax(1));
        assertNull(machine.apply(1, create("chat", 4)));
        ControlCommand.Builder alter = ControlCommand.newBuilder();
        alter.getAlterNamespaceBuilder().setName("chat").setHomeRegion("eu").setDedupWindowMs(1_000_000);

        assertEquals("", refusal(planner(machine), alter.build()));
    }

    @Test
    void theStateStaysBelowItsLimitWhateverTheBudgets() {
        ControlMachine machine = machine(node -> node.setReplicasMax(100_000).setNode(node.getNode() + "x".repeat(55)));
        CommandPlanner planner = planner(machine);

        String refusal = "";
        for (int i = 0; i < 20 && refusal.isEmpty(); i++) {
            refusal = refusal(planner, create("n" + i, Limits.SHARDS_MAX));
        }

        assertTrue(refusal.startsWith("control state bytes: "), refusal);
        assertTrue(machine.state().getSerializedSize() <= ReplicaBudget.STATE_BYTES_MAX);
    }

    @Test
    void anUnknownCommandNeverEntersTheLog() {
        assertEquals(
                "command: fields [99] (expected: a command that this release knows)",
                refusal(planner(machine(node -> node)), FeatureGateTest.unknownCommand()));
        assertEquals(List.of(), log);
    }

    private static ControlMachine machine(UnaryOperator<NodeRecord.Builder> change) {
        List<NodeRecord> nodes = PlacementTest.nodes("us/a", "us/b", "eu/a", "ap/a").stream()
                .map(node -> change.apply(node.toBuilder()).build())
                .toList();
        return new ControlMachine(ControlBirth.of("test", nodes, REGIONS).state(), REGIONS);
    }

    private CommandPlanner planner(ControlMachine machine) {
        return new CommandPlanner(machine, command -> {
            log.add(command);
            long index = machine.state().getVersion() + 1;
            Error refusal = machine.apply(index, command);
            return refusal == null
                    ? CompletableFuture.completedFuture(index)
                    : CompletableFuture.failedFuture(new ReplicationException(refusal));
        });
    }

    private static ControlCommand atLevelTwo(ControlCommand command) {
        ControlCommand.Builder changed = command.toBuilder();
        if (command.hasRegisterNode()) {
            changed.getRegisterNodeBuilder().getNodeBuilder().setFeatureLevel(2);
        }
        return changed.build();
    }

    private static ControlCommand create(String name, int shards) {
        return ControlCommand.newBuilder()
                .setCreateNamespace(NamespaceSpec.newBuilder().setName(name).setShards(shards))
                .build();
    }

    private static String refusal(CommandPlanner planner, ControlCommand command) {
        return refusal(planner.propose(command));
    }

    /** Empty if the command was applied. */
    private static String refusal(CompletableFuture<Long> version) {
        try {
            version.join();
            return "";
        } catch (CompletionException refused) {
            return ((ReplicationException) refused.getCause()).error().getText();
        }
    }
}
