package dev.skein.server.messaging.publish;

import dev.skein.core.ShardId;
import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.PublishCount;
import dev.skein.replication.ShardReplica;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;

/**
 * Counts the messages that this node's leaders receive, by shard and by the region of the node that the publisher is
 * connected to. Only namespaces with an automatic home are counted. Thread-safe.
 */
public final class PublisherCounts {

    /** Pairs of shard and region between two surveys. Reached: further pairs are not counted. */
    static final int COUNTERS_MAX = 50_000;

    private record Key(ShardId shard, String region) {}

    private volatile Set<String> namespaces = Set.of();
    private volatile Map<Key, LongAdder> counters = new ConcurrentHashMap<>();

    /** Takes over a newer control state. */
    public void update(ControlState state) {
        namespaces = state.getNamespacesList().stream()
                .map(Namespace::getSpec)
                .filter(NamespaceSpec::getAutoHome)
                .map(NamespaceSpec::getName)
                .collect(Collectors.toUnmodifiableSet());
    }

    /** @param region empty if it is not known */
    public void count(ShardReplica replica, String region, int messages) {
        if (namespaces.contains(replica.shard().namespace()) && !region.isEmpty() && replica.isLeader()) {
            add(new Key(replica.shard(), region), messages);
        }
    }

    private void add(Key key, int messages) {
        Map<Key, LongAdder> present = counters;
        LongAdder counter = present.get(key);
        if (counter != null) {
            counter.add(messages);
        } else if (present.size() < COUNTERS_MAX) {
            present.computeIfAbsent(key, _ -> new LongAdder()).add(messages);
        }
    }

    /** Returns the counts and starts again. A message that is counted at the same moment may be missed. */
    public synchronized List<PublishCount> drain() {
        Map<Key, LongAdder> drained = counters;
        counters = new ConcurrentHashMap<>();
        return drained.entrySet().stream()
                .map(counter -> PublishCount.newBuilder()
                        .setNamespace(counter.getKey().shard().namespace())
                        .setShard(counter.getKey().shard().number())
                        .setRegion(counter.getKey().region())
                        .setMessages(counter.getValue().sum())
                        .build())
                .toList();
    }
}
