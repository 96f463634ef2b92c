package dev.skein.server.messaging.publish;

import com.codahale.metrics.Meter;
import com.codahale.metrics.MetricRegistry;
import com.codahale.metrics.Timer;
import dev.skein.proto.error.v1.Reason;
import dev.skein.replication.PublishOutcome;
import dev.skein.server.runtime.metrics.NamespaceMeters;
import dev.skein.server.runtime.metrics.PublishStage;
import dev.skein.server.runtime.metrics.Sampler;
import dev.skein.wire.Errors;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Counts publishes: rate, time from acceptance to acknowledgement, refusals by reason, forwards. Thread-safe. */
public final class PublishMetrics {

    private final MetricRegistry registry;
    private final Timer acknowledged;
    private final Map<PublishStage, Timer> stages;
    private final Sampler sampler = new Sampler();
    private final Meter messages;
    private final Meter forwarded;
    private final NamespaceMeters namespaceMessages;
    private final NamespaceMeters namespaceBytes;
    private volatile @Nullable PublishSpans spans;

    public PublishMetrics(MetricRegistry registry) {
        this.registry = registry;
        acknowledged = registry.timer("publish.ack");
        stages = PublishStage.timers(registry);
        messages = registry.meter("publish.messages");
        forwarded = registry.meter("publish.forwarded");
        namespaceMessages = new NamespaceMeters(registry, "namespace.publish.messages");
        namespaceBytes = new NamespaceMeters(registry, "namespace.publish.bytes");
    }

    void done(CheckedPublish publish, PublishTrace trace, long nowNanos, PublishOutcome outcome) {
        done(publish, nowNanos - trace.receivedNanos, outcome);
        trace.recordIfSlow(publish, outcome, nowNanos);
        PublishSpans exported = spans;
        if (exported != null) {
            exported.record(publish, trace, nowNanos, outcome);
        }
        if (sampler.picks(nowNanos)) {
            trace.forEachStage(
                    outcome,
                    nowNanos,
                    (stage, nanos) -> Objects.requireNonNull(stages.get(stage)).update(nanos, TimeUnit.NANOSECONDS));
        }
    }

    void done(CheckedPublish publish, long nanos, PublishOutcome outcome) {
        if (outcome instanceof PublishOutcome.Refused refused) {
            rejected(refused.error().getReason());
        } else {
            acknowledged.update(nanos, TimeUnit.NANOSECONDS);
            messages.mark(publish.section().messages());
            namespaceMessages.mark(publish.shard(), publish.section().messages());
            namespaceBytes.mark(publish.shard(), publish.section().size());
        }
    }

    /** Call it before the ports open. */
    public void export(PublishSpans started) {
        spans = started;
    }

    void forwarded() {
        forwarded.mark();
    }

    /** A publish, subscription or session was refused. */
    public void rejected(Reason reason) {
        registry.meter("rejected{reason=" + Errors.shortName(reason) + "}").mark();
    }

    /** Removes the series of deleted namespaces. */
    public void forget(Predicate<String> deleted) {
        namespaceMessages.forget(deleted);
        namespaceBytes.forget(deleted);
    }
}
