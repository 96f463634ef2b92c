package dev.skein.backup.internal;

import dev.skein.backup.internal.format.ShardFile;
import dev.skein.core.ChannelName;
import dev.skein.core.ChannelPattern;
import dev.skein.core.RestoreLimits;
import dev.skein.core.text.Printable;
import dev.skein.proto.admin.v1.ConsumerGroup;
import dev.skein.proto.admin.v1.CreateGroupRequest;
import dev.skein.proto.admin.v1.GroupSpec;
import dev.skein.proto.admin.v1.GroupStart;
import dev.skein.proto.backup.v1.FinishRestoreResponse;
import dev.skein.proto.backup.v1.ShardRecord;
import dev.skein.proto.replication.v1.ConsumerBacklog;
import dev.skein.wire.ChannelHash;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * How a restore creates the consumer groups of a backup. {@link ProgressImport} restores their progress by channel.
 * If the backup or the cluster is too old for that, a group starts at the time of the oldest message that it was not
 * done with: it misses nothing, and may get later messages again.
 */
final class RestoredGroups {

    /** How a group's progress was restored. */
    enum Progress {
        EXACT,
        REWOUND,
        TOO_MANY_CHANNELS,
        BY_TIME
    }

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
        long since = shardsOf(group.getSpec().getChannels(), shards).stream()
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
    static String note(CreateGroupRequest request, FinishRestoreResponse response, Progress progress) {
        String name = request.getSpec().getName();
        if (!response.getGroupsRestoredList().contains(name)) {
            return "consumer group " + name + " is left out: "
                    + response.getGroupsRefusedOrDefault(name, "the cluster has not created it");
        }
        String start = request.getStart().getEarliest()
                ? "the earliest message"
                : Instant.ofEpochMilli(request.getStart().getSinceMs()).toString();
        String how = switch (progress) {
            case EXACT -> "where it was in each channel";
            case REWOUND ->
                "where it was in each channel, and may repeat messages in channels that got removed or failed"
                        + " ones back";
            case TOO_MANY_CHANNELS ->
                "but may repeat acknowledged messages, because more than " + RestoreLimits.PENDING_CHANNELS_MAX
                        + " channels of a shard have a backlog";
            case BY_TIME -> "from " + start + ", and may repeat acknowledged messages";
        };
        return "consumer group " + name + " continues " + how + "; attempts count from zero"
                + (request.getSpec().hasWebhook() ? "; its webhook is paused, and needs its secret again" : "");
    }

    /**
     * What else a group's copy does not keep.
     *
     * @param restored the namespaces of this restore, by their names in the backup
     */
    static List<String> losses(ConsumerGroup group, List<ShardRecord> shards, String namespace, List<String> restored) {
        List<String> notes = new ArrayList<>();
        long lost = shards.stream()
                .flatMap(shard -> backlog(group, shard).stream())
                .mapToLong(ConsumerBacklog::getUnreportedLosses)
                .sum();
        if (lost > 0) {
            notes.add("consumer group " + group.getSpec().getName() + " had lost " + lost
                    + " messages to retention; the restore gives its workers no gap for them");
        }
        String letters = group.getSpec().getDeadLetterChannel();
        if (letters.isEmpty() || restored.stream().anyMatch(name -> letters.startsWith(name + ":"))) {
            return notes;
        }
        if (namespace.equals(group.getNamespace())) {
            notes.add("earlier dead letters in " + Printable.excerpt(letters) + " were deleted if " + namespace
                    + " was; consumer group " + group.getSpec().getName() + " does not deliver their messages again");
        } else {
            notes.add("earlier dead letters in " + Printable.excerpt(letters) + " belong to " + group.getNamespace()
                    + ", so deleting from " + namespace + " does not remove them");
        }
        return notes;
    }

    /** Names the groups that differ in the increment after the one whose groups are restored. */
    static List<String> changes(List<ConsumerGroup> restored, List<ConsumerGroup> next) {
        List<String> notes = new ArrayList<>();
        for (ConsumerGroup group : restored) {
            next.stream()
                    .filter(later -> later.getId() == group.getId())
                    .findFirst()
                    .map(later -> changes(group, later))
                    .orElse(List.of("deleted"))
                    .stream()
                    .reduce((first, second) -> first + " and " + second)
                    .ifPresent(
                            how -> notes.add(
                                    "consumer group " + group.getSpec().getName() + " was " + how
                                            + " between the two increments around the restored time; it is restored as it was before"));
        }
        return notes;
    }

    private static List<String> changes(ConsumerGroup before, ConsumerGroup after) {
        List<String> changes = new ArrayList<>();
        if (!after.getSpec().equals(before.getSpec())) {
            changes.add("updated");
        }
        if (after.getGeneration() != before.getGeneration()) {
            changes.add("reset");
        }
        if (after.getPaused() != before.getPaused()) {
            changes.add(after.getPaused() ? "paused" : "resumed");
        }
        return changes;
    }

    /** The full name of a group's dead-letter channel, if it has one. */
    static Stream<String> letterChannel(ConsumerGroup group) {
        return Stream.of(group.getSpec().getDeadLetterChannel())
                .filter(channel -> !channel.isEmpty())
                .map(channel -> ChannelName.parse(channel).full());
    }

    /** The last of a shard's files that knows the group. Later ones do not if the group was reset or deleted. */
    static ShardFile progressFile(ConsumerGroup group, RestorePlan.Shard shard) {
        return shard.files().stream()
                .filter(file -> backlog(group, file.record()).isPresent())
                .reduce((earlier, later) -> later)
                .orElse(shard.last());
    }

    /** Whether the files list all pending channels of the group. */
    static boolean isListed(ConsumerGroup group, List<RestorePlan.Shard> shards) {
        return shardsOf(group.getSpec().getChannels(), shards).stream()
                .allMatch(shard -> backlog(group, progressFile(group, shard).record())
                        .filter(ConsumerBacklog::getListed)
                        .isPresent());
    }

    /** A group of one channel may exist in that channel's shard only. */
    static <T> List<T> shardsOf(String channels, List<T> shards) {
        ChannelPattern pattern = ChannelPattern.parse(channels);
        return pattern.isPrefix() ? shards : List.of(shards.get(ChannelHash.shardOf(pattern.prefix(), shards.size())));
    }

    /** A shard that had not started the group's generation yet has all its messages since that start to deliver. */
    private static long oldestMillis(ConsumerGroup group, ShardRecord shard) {
        return backlog(group, shard)
                .map(backlog -> backlog.hasOldestMs() ? backlog.getOldestMs() : Long.MAX_VALUE)
                .orElse(startMillis(group));
    }

    private static Optional<ConsumerBacklog> backlog(ConsumerGroup group, ShardRecord shard) {
        return shard.getConsumersList().stream()
                .filter(backlog -> backlog.getGroup().equals(group.getSpec().getName())
                        && backlog.getGeneration() == group.getGeneration())
                .findFirst();
    }

    private static long startMillis(ConsumerGroup group) {
        return switch (group.getStart().getFromCase()) {
            case EARLIEST -> 0;
            case SINCE_MS -> group.getStart().getSinceMs();
            case LATEST, FROM_NOT_SET -> group.getStartedMs();
        };
    }

    static String rename(String channels, String from, String to) {
        return channels.startsWith(from + ":") ? to + channels.substring(from.length()) : channels;
    }
}
