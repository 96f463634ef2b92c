package dev.skein.server.access;

import com.codahale.metrics.Meter;
import com.codahale.metrics.MetricRegistry;
import dev.skein.core.TimeSource;
import dev.skein.proto.error.v1.Error;
import dev.skein.server.access.jwt.RefusalCause;
import dev.skein.server.access.jwt.RefusedCredential;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts every refused credential by cause, and logs each cause at most once a minute. Thread-safe. */
final class RefusalCounts {

    private static final Logger log = LoggerFactory.getLogger(RefusalCounts.class);

    private static final long LOG_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    private record Count(Meter meter, AtomicLong nextLogNanos) {}

    private final TimeSource time;
    private final Map<RefusalCause, Count> counts = new EnumMap<>(RefusalCause.class);

    RefusalCounts(TimeSource time, MetricRegistry metrics) {
        this.time = time;
        for (RefusalCause cause : RefusalCause.values()) {
            Meter meter = metrics.meter("auth.refused{cause=" + cause.label() + "}");
            counts.put(cause, new Count(meter, new AtomicLong(time.nanoTime())));
        }
    }

    /** Records a refusal and returns the error for the client. */
    Error record(RefusedCredential refused) {
        Count count = Objects.requireNonNull(counts.get(refused.refusal()));
        count.meter().mark();
        long now = time.nanoTime();
        long due = count.nextLogNanos().get();
        if (now - due >= 0 && count.nextLogNanos().compareAndSet(due, now + LOG_INTERVAL_NANOS)) {
            log.warn(
                    "refused a credential, cause {} ({} since start; logged once a minute): {}",
                    refused.refusal().label(),
                    count.meter().getCount(),
                    refused.text());
        }
        return refused.error();
    }
}
