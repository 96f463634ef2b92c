package dev.skein.server.messaging.summary;

import dev.skein.proto.client.v1.Summary;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/** A summary that many subscriptions may get, with its encodings. Thread-safe. */
public final class SharedSummary {
    private final Summary summary;
    private final Map<Object, byte[]> encodings = new ConcurrentHashMap<>(2);

    SharedSummary(Summary.Builder summary) {
        this.summary = summary.build();
    }

    /** Without a subscription id. */
    public Summary summary() {
        return summary;
    }

    /** Encodes it once for each form. */
    public byte[] encoded(Object form, Function<Summary, byte[]> encoder) {
        return encodings.computeIfAbsent(form, first -> encoder.apply(summary));
    }
}
