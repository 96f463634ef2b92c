package dev.skein.server.messaging.publish;

import dev.skein.core.RateBucket;
import dev.skein.core.SoftwareVersion;
import dev.skein.core.TimeSource;
import dev.skein.replication.PublishOutcome;
import dev.skein.replication.shard.row.MessageFields;
import dev.skein.server.config.NodeEntry;
import dev.skein.server.config.Telemetry;
import dev.skein.server.runtime.JsonLogs;
import dev.skein.server.runtime.TraceParents;
import dev.skein.wire.Errors;
import dev.skein.wire.SectionView;
import dev.skein.wire.WireReader;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.TextMapGetter;
import io.opentelemetry.exporter.otlp.http.trace.OtlpHttpSpanExporter;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.export.BatchSpanProcessor;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import io.opentelemetry.sdk.trace.samplers.Sampler;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exports an OpenTelemetry span for each sampled publish, once it has its response. The parent is the trace context of
 * its first message that has one, and the stages are events. Nothing of it is loaded without an endpoint. Thread-safe.
 */
public final class PublishSpans implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(PublishSpans.class);

    private static final TextMapGetter<String> TRACE_PARENT = new TextMapGetter<>() {
        @Override
        @SuppressWarnings("deprecation") // it is abstract
        public Iterable<String> keys(String value) {
            return List.of(TraceParents.HEADER);
        }

        @Override
        public @Nullable String get(@Nullable String value, String key) {
            return key.equals(TraceParents.HEADER) ? value : null;
        }
    };

    private final SdkTracerProvider provider;
    private final Tracer tracer;
    private final TimeSource time;
    private final RateBucket logged;

    /** Spans wait in a bounded queue, and are dropped while the receiver does not take them. */
    public PublishSpans(Telemetry.Tracing config, NodeEntry node, TimeSource time) {
        Attributes service = Attributes.builder()
                .put("service.name", "skein")
                .put("service.version", SoftwareVersion.get())
                .put("service.instance.id", node.id().value())
                .put("cloud.region", node.region())
                .put("cloud.availability_zone", node.zone())
                .build();
        SpanExporter exporter = OtlpHttpSpanExporter.builder()
                .setEndpoint(config.endpoint().toString())
                .build();
        this.provider = SdkTracerProvider.builder()
                .addResource(Resource.create(service))
                .setSampler(Sampler.parentBased(
                        Sampler.traceIdRatioBased(config.sampleOneIn() == 0 ? 0 : 1.0 / config.sampleOneIn())))
                .addSpanProcessor(BatchSpanProcessor.builder(exporter)
                        .setScheduleDelay(Duration.ofSeconds(1))
                        .build())
                .build();
        this.tracer = provider.get("dev.skein.server", SoftwareVersion.get());
        this.time = time;
        this.logged = new RateBucket(1, time.nanoTime());
    }

    void record(CheckedPublish publish, PublishTrace trace, long nowNanos, PublishOutcome outcome) {
        Instant end = Instant.ofEpochMilli(time.wallMillis());
        Instant start = end.minusNanos(nowNanos - trace.receivedNanos);
        SectionView section = publish.section();
        Span span = tracer.spanBuilder("publish " + publish.shard().namespace())
                .setSpanKind(SpanKind.SERVER)
                .setParent(parent(section))
                .setStartTimestamp(start)
                .startSpan();
        if (!span.isRecording()) {
            return;
        }
        span.setAttribute("messaging.system", "skein")
                .setAttribute("messaging.operation.name", "publish")
                .setAttribute("messaging.operation.type", "send")
                .setAttribute(
                        "messaging.destination.partition.id",
                        Integer.toString(publish.shard().number()))
                .setAttribute("skein.namespace", publish.shard().namespace());
        if (section.parts() == 1) {
            span.setAttribute("messaging.destination.name", section.channel(0));
        }
        if (section.messages() > 1) {
            span.setAttribute("messaging.batch.message_count", section.messages());
        }
        AtomicLong elapsed = new AtomicLong();
        trace.forEachStage(
                outcome,
                nowNanos,
                (stage, nanos) -> span.addEvent(stage.label(), start.plusNanos(elapsed.addAndGet(nanos))));
        if (outcome instanceof PublishOutcome.Refused refused) {
            String reason = Errors.shortName(refused.error().getReason());
            span.setAttribute("error.type", reason).setStatus(StatusCode.ERROR);
            if (logged.take(1, nowNanos)) {
                log.atInfo()
                        .addKeyValue(JsonLogs.TRACE_ID, span.getSpanContext().getTraceId())
                        .log(
                                "shard {}: a sampled publish failed with {}; logged at most once a second",
                                publish.shard(),
                                reason);
            }
        }
        span.end(end);
    }

    private static Context parent(SectionView section) {
        WireReader reader = section.reader();
        return IntStream.range(0, section.messages())
                .filter(i -> MessageFields.hasHeaders(section, i, reader))
                .mapToObj(i -> TraceParents.of(MessageFields.decode(section.message(i))))
                .flatMap(Optional::stream)
                .findFirst()
                .map(value -> W3CTraceContextPropagator.getInstance().extract(Context.root(), value, TRACE_PARENT))
                .orElse(Context.root());
    }

    /** A receiver that is down delays the node's stop by a second. */
    @Override
    public void close() {
        provider.shutdown().join(1, TimeUnit.SECONDS);
    }
}
