package dev.skein.client.internal.backup;

import dev.skein.proto.admin.v1.ConsumerGroup;
import dev.skein.proto.admin.v1.CreateGroupRequest;
import dev.skein.proto.admin.v1.GroupSpec;
import dev.skein.proto.admin.v1.GroupStart;
import dev.skein.proto.backup.v1.FinishRestoreResponse;
import dev.skein.proto.backup.v1.ShardRecord;
import dev.skein.proto.replication.v1.ConsumerBacklog;
import dev.skein.wire.ChannelHash;
import java.time.Instant;
import java.util.List;

/**
 * How a restore creates the consumer groups of a backup. Progress is a place in a shard's log, and a restore writes new
 * logs, possibly of other shards. Only times carry over. So a group starts at the time of the oldest message that it
 * was not done with: it misses nothing, and may get later messages again.
 */
final class RestoredGroups {

    private RestoredGroups() {}

    /**
     * The request that creates a group.
     *
     * @param shards the last restored file of each source shard
     * @param namespace the name of the restored namespace
     */
    static CreateGroupRequest request(ConsumerGroup group, List<ShardRecord> shards, String namespace) {
        GroupSpec.Builder spec = group.getSpec().toBuilder();
        spec.setChannels(rename(spec.getChannels(), group.getNamespace(), namespace));
        spec.setDeadLetterChannel(rename(spec.getDeadLetterChannel(), group.getNamespace(), namespace));
        long afterAll = shards.stream().mapToLong(ShardRecord::getTimeMs).max().orElse(0) + 1;
        long since = shardsOf(group, shards).stream()
                .mapToLong(shard -> oldestMillis(group, shard))
                .reduce(Math.max(afterAll, startMillis(group)), Math::min);
        GroupStart.Builder start = GroupStart.newBuilder();
        return CreateGroupRequest.newBuilder()
                .setSpec(spec)
                .setStart(since == 0 ? start.setEarliest(true) : start.setSinceMs(since))
                .setPaused(group.getPaused())
                .build();
    }

    /** What the operator should know about a group. */
    static String note(CreateGroupRequest request, FinishRestoreResponse response) {
        String name = request.getSpec().getName();
        if (!response.getGroupsRestoredList().contains(name)) {
            return "consumer group " + name + " is left out: "
                    + response.getGroupsRefusedOrDefault(name, "the cluster has not created it");
        }
        String start = request.getStart().getEarliest()
                ? "the earliest message"
                : Instant.ofEpochMilli(request.getStart().getSinceMs()).toString();
        return "consumer group " + name + " continues from " + start
                + (request.getSpec().hasWebhook() ? "; its webhook is paused, and needs its secret again" : "");
    }

    /** A group of one channel may exist in that channel's shard only. */
    private static List<ShardRecord> shardsOf(ConsumerGroup group, List<ShardRecord> shards) {
        String channels = group.getSpec().getChannels();
        return channels.endsWith("*") ? shards : List.of(shards.get(ChannelHash.shardOf(channels, shards.size())));
    }

    /** A shard that had not started the group's generation yet has all its messages since that start to deliver. */
    private static long oldestMillis(ConsumerGroup group, ShardRecord shard) {
        for (ConsumerBacklog backlog : shard.getConsumersList()) {
            if (backlog.getGroup().equals(group.getSpec().getName())
                    && backlog.getGeneration() == group.getGeneration()) {
                return backlog.hasOldestMs() ? backlog.getOldestMs() : Long.MAX_VALUE;
            }
        }
        return startMillis(group);
    }

    private static long startMillis(ConsumerGroup group) {
        return switch (group.getStart().getFromCase()) {
            case EARLIEST -> 0;
            case SINCE_MS -> group.getStart().getSinceMs();
            case LATEST, FROM_NOT_SET -> group.getStartedMs();
        };
    }

    private static String rename(String channels, String from, String to) {
        return channels.startsWith(from + ":") ? to + channels.substring(from.length()) : channels;
    }
}
