package dev.skein.server.messaging.fanout;

import com.codahale.metrics.Meter;
import com.codahale.metrics.MetricRegistry;
import com.codahale.metrics.Timer;
import dev.skein.core.ShardId;
import dev.skein.core.TimeSource;
import dev.skein.replication.TailMessage;
import dev.skein.server.runtime.metrics.NamespaceMeters;
import dev.skein.server.runtime.metrics.PublishStage;
import dev.skein.server.runtime.metrics.Sampler;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Counts deliveries: messages, time from log time to send, store reads. Thread-safe. */
final class FanoutMetrics {

    private final TimeSource time;
    private final Meter delivered;
    private final NamespaceMeters byNamespace;
    private final Meter storeReads;
    private final Timer latency;
    private final Timer stage;
    private final Sampler sampler = new Sampler();

    FanoutMetrics(MetricRegistry registry, TimeSource time) {
        this.time = time;
        delivered = registry.meter("deliver.messages");
        byNamespace = new NamespaceMeters(registry, "namespace.deliver.messages");
        storeReads = registry.meter("deliver.storeReads");
        latency = registry.timer("deliver.latency");
        stage = PublishStage.DELIVERED.timer(registry);
    }

    void delivered(ShardId shard, int messages) {
        byNamespace.mark(shard, messages);
        delivered.mark(messages);
    }

    void storeRead() {
        storeReads.mark();
    }

    /** Log time is the leader's clock, so the figure is only as good as the clocks agree. */
    void fromRing(List<TailMessage> messages, long arrivedNanos) {
        long newest = messages.get(messages.size() - 1).timeMillis();
        latency.update(Math.max(0, time.wallMillis() - newest), TimeUnit.MILLISECONDS);
        long now = time.nanoTime();
        if (sampler.picks(now)) {
            stage.update(now - arrivedNanos, TimeUnit.NANOSECONDS);
        }
    }

    void forget(Predicate<String> deleted) {
        byNamespace.forget(deleted);
    }
}
