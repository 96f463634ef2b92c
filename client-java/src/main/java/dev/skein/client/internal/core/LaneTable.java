package dev.skein.client.internal.core;

import com.google.protobuf.ByteString;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The lanes of a client, by namespace and shard. What a namespace's shard count is not known for yet waits here. Lanes are as many as the
 * shards that were published to.
 */
final class LaneTable {

    private final RandomGenerator random;
    private ByteString producer;

    private final Map<String, ArrayDeque<PendingPublish>> homeless = new HashMap<>();
    private final List<PublishLane> lanes = new ArrayList<>();

    /** Of each described namespace, by shard; null where nothing was published yet. */
    private final Map<String, @Nullable PublishLane[]> byShard = new HashMap<>();

    LaneTable(RandomGenerator random) {
        this.random = random;
        this.producer = newProducer();
    }

    /** The lane, or nothing until the channel's namespace has been described. */
    @Nullable
    PublishLane laneOf(Channel channel) {
        @Nullable PublishLane[] ofNamespace = byShard.get(channel.namespace());
        if (ofNamespace == null) {
            return null;
        }
        int shard = channel.shard(ofNamespace.length);
        PublishLane lane = ofNamespace[shard];
        if (lane == null) {
            lane = new PublishLane(ofNamespace.length, producer, this::newProducer, random);
            ofNamespace[shard] = lane;
            lanes.add(lane);
        }
        return lane;
    }

    /** Keeps a publish until its namespace has been described. */
    void await(PendingPublish publish) {
        homeless.computeIfAbsent(publish.channel.namespace(), unseen -> new ArrayDeque<>())
                .add(publish);
    }

    boolean awaits(String namespace) {
        return homeless.containsKey(namespace);
    }

    void described(String namespace, int shards) {
        byShard.computeIfAbsent(namespace, unseen -> new PublishLane[shards]);
    }

    /**
     * Forgets the shard count of a namespace that was deleted. Lanes that are made later use a new producer.
     *
     * @return its lanes, which have left the table
     */
    List<PublishLane> forget(String namespace) {
        List<PublishLane> forgotten = lanesOf(namespace);
        byShard.remove(namespace);
        lanes.removeAll(forgotten);
        producer = newProducer();
        return forgotten;
    }

    /** What waited for this namespace, in order; it waits no longer. */
    Collection<PendingPublish> release(String namespace) {
        ArrayDeque<PendingPublish> queue = homeless.remove(namespace);
        return queue == null ? List.of() : queue;
    }

    /** Removes of what waits for a namespace what the action has dealt with. */
    void removeHomelessIf(Predicate<PendingPublish> dealtWith) {
        homeless.values().forEach(queue -> queue.removeIf(dealtWith));
        homeless.values().removeIf(ArrayDeque::isEmpty);
    }

    List<PublishLane> lanesOf(String namespace) {
        @Nullable PublishLane[] ofNamespace = byShard.get(namespace);
        return ofNamespace == null
                ? List.of()
                : Arrays.stream(ofNamespace).filter(Objects::nonNull).toList();
    }

    Collection<PublishLane> lanes() {
        return lanes;
    }

    /** Everything there is; the table is empty after it. */
    List<PendingPublish> removeAll() {
        List<PendingPublish> all = new ArrayList<>();
        homeless.values().forEach(all::addAll);
        for (PublishLane lane : lanes) {
            lane.numbered().forEach(all::add);
            lane.waiting().forEach(all::add);
        }
        homeless.clear();
        lanes.clear();
        byShard.clear();
        return all;
    }

    private ByteString newProducer() {
        byte[] bytes = new byte[16];
        random.nextBytes(bytes);
        return ByteString.copyFrom(bytes);
    }
}
