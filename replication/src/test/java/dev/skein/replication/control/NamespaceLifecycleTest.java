package dev.skein.replication.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.core.FeatureLevel;
import dev.skein.core.ShardId;
import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.ControlCommand;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.DeleteNamespace;
import dev.skein.proto.replication.v1.FinishRestore;
import dev.skein.proto.replication.v1.NodeRecord;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.jraft.GroupNames;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class NamespaceLifecycleTest {

    private final ControlMachine machine = new ControlMachine(
            ControlBirth.of(
                            "test",
                            Stream.of("a", "b", "c")
                                    .map(NamespaceLifecycleTest::node)
                                    .toList(),
                            List.of("us"))
                    .state()
                    .toBuilder()
                    .setFeatureLevel(FeatureLevel.SERVED)
                    .build(),
            List.of("us"));
    private final CommandPlanner planner = new CommandPlanner(machine, this::append);

    private static NodeRecord node(String zone) {
        return NodeRecord.newBuilder()
                .setNode("us-" + zone)
                .setRegion("us")
                .setZone(zone)
                .build();
    }

    private CompletableFuture<Long> append(ControlCommand command) {
        long index = machine.state().getVersion() + 1;
        var refusal = machine.apply(index, command);
        return refusal == null
                ? CompletableFuture.completedFuture(index)
                : CompletableFuture.failedFuture(new ReplicationException(refusal));
    }

    /** Returns why the command was refused, or null. */
    private Reason propose(ControlCommand.Builder command) {
        return planner.propose(
                        command.setCommandId(machine.state().getVersion()).build())
                .handle((index, failure) -> failure == null ? null : reasonOf(failure))
                .join();
    }

    private static Reason reasonOf(Throwable failure) {
        return failure instanceof ReplicationException refused
                ? refused.error().getReason()
                : reasonOf(failure.getCause());
    }

    private Reason create(String name, String restoreId) {
        return propose(ControlCommand.newBuilder()
                .setCreateNamespace(NamespaceSpec.newBuilder().setName(name).setShards(1))
                .setRestoreId(restoreId));
    }

    private Reason finish(String restoreId) {
        return propose(ControlCommand.newBuilder()
                .setFinishRestore(FinishRestore.newBuilder().setName("chat").setRestoreId(restoreId)));
    }

    private Reason delete(long epoch) {
        return propose(ControlCommand.newBuilder()
                .setDeleteNamespace(DeleteNamespace.newBuilder().setName("chat").setEpoch(epoch)));
    }

    private Namespace chat() {
        return NamespaceLifecycle.find(machine.state(), "chat").orElseThrow();
    }

    @Test
    void aStateTellsADeletedGenerationFromOneThatItDoesNotKnowYet() {
        create("other", "");
        create("chat", "");
        long epoch = chat().getEpoch();
        assertNull(delete(epoch));
        ControlState between = machine.state();
        create("chat", "");

        assertEquals(1, chat().getGeneration());
        assertTrue(NamespaceLifecycle.isDeleted(machine.state(), "chat", 0));
        assertFalse(NamespaceLifecycle.isDeleted(between, "chat", 1));
        assertFalse(NamespaceLifecycle.isDeleted(between, "other", 0));
        assertEquals(Reason.REASON_WRONG_EPOCH, delete(epoch));
    }

    @Test
    void onlyTheSameRestoreResumesAndFinishes() {
        assertNull(create("chat", "first"));
        Namespace begun = chat();
        assertNull(create("chat", "first"));
        assertEquals(Reason.REASON_ALREADY_EXISTS, create("chat", "second"));
        assertEquals(Reason.REASON_ALREADY_EXISTS, finish("second"));
        assertEquals(begun, chat());
        assertTrue(begun.getRestoring());

        assertNull(finish("first"));
        assertNull(finish("first"));
        assertNull(create("chat", "first"));
        assertFalse(chat().getRestoring());
    }

    @Test
    void aGroupNameTellsShardAndGenerationWhateverTheNamespaceIsCalled() {
        ShardId shard = new ShardId("a--1_g2-", 3);

        assertEquals("chat--0", GroupNames.of(new ShardId("chat", 0), 0));
        assertEquals(shard, GroupNames.shardOf(GroupNames.of(shard, 5)));
        assertEquals(5, GroupNames.generationOf(GroupNames.of(shard, 5)));
        assertEquals(0, GroupNames.generationOf(GroupNames.of(shard, 0)));
    }
}
