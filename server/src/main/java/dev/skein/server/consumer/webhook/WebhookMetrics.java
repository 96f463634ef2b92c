package dev.skein.server.consumer.webhook;

import static java.util.Objects.requireNonNull;

import com.codahale.metrics.Meter;
import com.codahale.metrics.MetricRegistry;
import com.codahale.metrics.Timer;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** The requests that this node makes for one webhook. */
final class WebhookMetrics {
    private final Map<Outcome.Kind, Meter> requests = new EnumMap<>(Outcome.Kind.class);
    private final Meter messages;
    private final Timer duration;

    WebhookMetrics(MetricRegistry registry, String group) {
        for (Outcome.Kind kind : Outcome.Kind.values()) {
            String outcome = switch (kind) {
                case DELIVERED -> "delivered";
                case REFUSED, TOO_LARGE -> "refused";
                case UNAVAILABLE, THROTTLED -> "unavailable";
                case GONE -> "gone";
            };
            requests.put(kind, registry.meter("webhook.requests{outcome=" + outcome + ",group=" + group + "}"));
        }
        messages = registry.meter("webhook.messages{group=" + group + "}");
        duration = registry.timer("webhook.request");
    }

    /** Removes the series of a deleted group. */
    static void remove(MetricRegistry registry, String group) {
        registry.removeMatching((name, metric) -> name.startsWith("webhook.") && name.endsWith("group=" + group + "}"));
    }

    void record(Outcome outcome, int batchMessages, long nanos) {
        requireNonNull(requests.get(outcome.kind())).mark();
        duration.update(nanos, TimeUnit.NANOSECONDS);
        if (outcome.kind() == Outcome.Kind.DELIVERED) {
            messages.mark(batchMessages);
        }
    }
}
