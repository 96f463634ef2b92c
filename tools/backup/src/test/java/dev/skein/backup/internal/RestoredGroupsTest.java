package dev.skein.backup.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.proto.admin.v1.ConsumerGroup;
import dev.skein.proto.admin.v1.CreateGroupRequest;
import dev.skein.proto.admin.v1.GroupSpec;
import dev.skein.proto.admin.v1.GroupStart;
import dev.skein.proto.backup.v1.FinishRestoreResponse;
import dev.skein.proto.backup.v1.ShardRecord;
import dev.skein.proto.replication.v1.ConsumerBacklog;
import dev.skein.wire.ChannelHash;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RestoredGroupsTest {

    private static final long GENERATION = 7;

    private final ConsumerGroup.Builder group = ConsumerGroup.newBuilder()
            .setSpec(GroupSpec.newBuilder().setName("push").setChannels("chat:*"))
            .setNamespace("chat")
            .setGeneration(GENERATION)
            .setStartedMs(100);

    @Test
    void aGroupStartsAtTheOldestBacklogOfItsShards() {
        List<ShardRecord> shards =
                List.of(shard(200, backlog()), shard(900, backlog().setOldestMs(500)));
        assertEquals(500, request(shards).getStart().getSinceMs());
    }

    @Test
    void aGroupWithoutBacklogStartsAfterAllMessages() {
        List<ShardRecord> shards = List.of(shard(200, backlog()), shard(900, backlog()));
        assertEquals(901, request(shards).getStart().getSinceMs());
    }

    @Test
    void progressOfAnotherGenerationDoesNotCount() {
        List<ShardRecord> shards = List.of(shard(900, backlog().setGeneration(GENERATION - 1)));
        assertEquals(100, request(shards).getStart().getSinceMs());
        group.setStart(GroupStart.newBuilder().setEarliest(true));
        assertTrue(request(shards).getStart().getEarliest());
    }

    @Test
    void aGroupOfOneChannelDependsOnItsShardOnly() {
        group.getSpecBuilder().setChannels("chat:jobs");
        List<ShardRecord> shards = new ArrayList<>(Collections.nCopies(4, ShardRecord.getDefaultInstance()));
        shards.set(ChannelHash.shardOf("chat:jobs", 4), shard(900, backlog().setOldestMs(500)));
        assertEquals(500, request(shards).getStart().getSinceMs());
    }

    @Test
    void onlyTheRestoredNamespaceIsRenamed() {
        group.getSpecBuilder().setDeadLetterChannel("chatter:dead");
        GroupSpec spec = request(List.of(shard(900, backlog()))).getSpec();
        assertEquals(List.of("copy:*", "chatter:dead"), List.of(spec.getChannels(), spec.getDeadLetterChannel()));
    }

    @Test
    void aClusterThatIgnoresGroupsIsReported() {
        assertEquals(
                "consumer group push is left out: the cluster has not created it",
                RestoredGroups.note(
                        request(List.of(shard(900, backlog()))),
                        FinishRestoreResponse.getDefaultInstance(),
                        RestoredGroups.Progress.BY_TIME));
    }

    private CreateGroupRequest request(List<ShardRecord> shards) {
        return RestoredGroups.request(group.build(), shards, "copy");
    }

    private static ConsumerBacklog.Builder backlog() {
        return ConsumerBacklog.newBuilder().setGroup("push").setGeneration(GENERATION);
    }

    private static ShardRecord shard(long timeMillis, ConsumerBacklog.Builder backlog) {
        return ShardRecord.newBuilder()
                .setTimeMs(timeMillis)
                .addConsumers(backlog)
                .build();
    }
}
