package dev.skein.replication.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.core.FeatureLevel;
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
    void aReplayDoesNotDependOnThePlacementAlgorithm() {
        for (long seed = 0; seed < 20; seed++) {
            log.clear();
            ControlHistory history = new ControlHistory(seed);
            ControlState birth = history.birth().toBuilder()
                    .setFeatureLevel(FeatureLevel.SERVED)
                    .build();
            ControlMachine leader = new ControlMachine(birth, REGIONS);
            // Another order of regions makes the algorithm choose other nodes and another default home region.
            ControlMachine other = new ControlMachine(birth, List.of("sa", "ap", "eu", "us"));
            CommandPlanner planner = planner(leader);
            for (int i = 0; i < 40; i++) {
                ControlCommand command = atServedLevel(history.next());
                // Only earlier releases propose a move of replicas.
                if (!command.hasMoveReplicas()) {
                    refusal(planner, command);
                }
            }
            for (int index = 1; index <= log.size(); index++) {
                other.apply(index, log.get(index - 1));
            }
            assertEquals(leader.state(), other.state(), "seed " + seed);
        }
    }

    @Test
    void belowTheServedLevelOnlyCommandsOfTheUpgradeEnterTheLog() {
        ControlMachine machine = machine(node -> node);
        machine.load(machine.state().toBuilder()
                .setVersion(1)
                .setFeatureLevel(FeatureLevel.SERVED - 1)
                .build());
        CommandPlanner planner = planner(machine);
        ControlCommand.Builder drain = ControlCommand.newBuilder();
        drain.getSetDrainingBuilder().setNode("us-a").setDraining(true);

        assertTrue(refusal(planner, create("chat", 4)).startsWith("feature level of the cluster: 7 (expected: 8 for"));
        assertEquals("", refusal(planner, drain.build()));
        assertEquals(List.of(drain.build()), log);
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
        return new ControlMachine(
                ControlBirth.of("test", nodes, REGIONS).state().toBuilder()
                        .setFeatureLevel(FeatureLevel.SERVED)
                        .build(),
                REGIONS);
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

    private static ControlCommand atServedLevel(ControlCommand command) {
        ControlCommand.Builder changed = command.toBuilder();
        if (command.hasRegisterNode()) {
            changed.getRegisterNodeBuilder().getNodeBuilder().setFeatureLevel(FeatureLevel.SERVED);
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
