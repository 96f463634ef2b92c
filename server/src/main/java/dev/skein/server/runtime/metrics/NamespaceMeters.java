package dev.skein.server.runtime.metrics;

import com.codahale.metrics.Meter;
import com.codahale.metrics.MetricRegistry;
import dev.skein.core.ShardId;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * One meter per namespace, labelled with its name. The namespace comes from a shard that exists, never from a client's
 * input, so the cluster's namespace limit bounds the number of series. Thread-safe.
 */
public final class NamespaceMeters {
    private final MetricRegistry registry;
    private final String name;
    private final Map<String, Meter> meters = new ConcurrentHashMap<>();

    public NamespaceMeters(MetricRegistry registry, String name) {
        this.registry = registry;
        this.name = name;
    }

    /** Adds to the count of the shard's namespace. */
    public void mark(ShardId shard, long count) {
        Meter meter = meters.get(shard.namespace());
        if (meter == null) {
            meter = registry.meter(series(shard.namespace()));
            meters.put(shard.namespace(), meter);
        }
        meter.mark(count);
    }

    /** Removes the series of deleted namespaces. */
    public void forget(Predicate<String> deleted) {
        for (String namespace : List.copyOf(meters.keySet())) {
            if (deleted.test(namespace)) {
                registry.remove(series(namespace));
                meters.remove(namespace);
            }
        }
    }

    private String series(String namespace) {
        return name + "{namespace=" + namespace + "}";
    }
}
