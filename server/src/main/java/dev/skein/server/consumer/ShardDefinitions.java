package dev.skein.server.consumer;

import dev.skein.core.ChannelPattern;
import dev.skein.core.ShardId;
import dev.skein.proto.admin.v1.ConsumerGroup;
import dev.skein.proto.admin.v1.GroupStart;
import dev.skein.proto.admin.v1.WebhookSpec;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.replication.consumer.GroupSpec;
import dev.skein.replication.control.NamespaceLifecycle;
import dev.skein.wire.ChannelHash;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;

/** Which shards a consumer group runs in, and what each of them needs to know about it. Stateless. */
public final class ShardDefinitions {
    private ShardDefinitions() {}

    /** The shards that can hold matching channels, in ascending order. None if the namespace does not exist. */
    public static List<ShardId> shards(ControlState state, ChannelPattern channels) {
        int count = shardCount(state, channels.namespace());
        IntStream numbers = channels.isPrefix() || count == 0
                ? IntStream.range(0, count)
                : IntStream.of(ChannelHash.shardOf(channels.prefix(), count));
        return numbers.mapToObj(number -> new ShardId(channels.namespace(), number))
                .toList();
    }

    /** The groups that run in a shard. */
    public static List<GroupSpec> specs(ControlState state, ShardId shard) {
        int count = shardCount(state, shard.namespace());
        return state.getGroupsList().stream()
                .filter(group -> count > 0 && group.getNamespace().equals(shard.namespace()))
                .map(group -> spec(state, group, shard.number()))
                .filter(spec -> spec.channels().isPrefix()
                        || ChannelHash.shardOf(spec.channels().prefix(), count) == shard.number())
                .toList();
    }

    /** A group's pattern. */
    public static ChannelPattern channels(ConsumerGroup group) {
        return ChannelPattern.parse(group.getSpec().getChannels());
    }

    private static int shardCount(ControlState state, String namespace) {
        return NamespaceLifecycle.find(state, namespace)
                .map(found -> found.getSpec().getShards())
                .orElse(0);
    }

    private static GroupSpec spec(ControlState state, ConsumerGroup group, int shard) {
        var spec = group.getSpec();
        ChannelPattern channels = channels(group);
        return new GroupSpec(
                spec.getName(),
                group.getGeneration(),
                channels,
                start(state, group, channels.isPrefix() ? shard : 0),
                !spec.getUnordered(),
                group.getPaused(),
                Duration.ofMillis(spec.getLeaseMs()),
                new GroupSpec.Retries(
                        spec.getAttemptsMax(),
                        Duration.ofMillis(spec.getBackoffMinMs()),
                        Duration.ofMillis(spec.getBackoffMaxMs()),
                        Optional.of(spec.getDeadLetterChannel()).filter(channel -> !channel.isEmpty()),
                        spec.hasWebhook() ? OptionalInt.of(hash(spec.getWebhook())) : OptionalInt.empty()));
    }

    private static int hash(WebhookSpec webhook) {
        return Objects.hash(webhook.getUrl(), webhook.getSecret());
    }

    /** @param place of the shard among the group's shards */
    private static GroupSpec.Start start(ControlState state, ConsumerGroup group, int place) {
        GroupStart start = group.getStart();
        return switch (start.getFromCase()) {
            case EARLIEST -> GroupSpec.Start.EARLIEST;
            case SINCE_MS -> GroupSpec.Start.since(start.getSinceMs());
            case LATEST, FROM_NOT_SET ->
                place < start.getAfterIndexesCount()
                        ? new GroupSpec.Start(
                                start.getAfterIndexes(place), epoch(state, group, place), group.getStartedMs())
                        : GroupSpec.Start.since(group.getStartedMs());
        };
    }

    /** A start from before feature level 7 has no epochs. Its indexes hold in a shard that was never recovered. */
    private static long epoch(ControlState state, ConsumerGroup group, int place) {
        return place < group.getStart().getAfterEpochsCount()
                ? group.getStart().getAfterEpochs(place)
                : NamespaceLifecycle.find(state, group.getNamespace())
                        .orElseThrow()
                        .getEpoch();
    }
}
