package dev.skein.server.access;

import dev.skein.core.Checks;
import dev.skein.core.Limits;
import dev.skein.core.RateBucket;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.wire.Errors;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Limits what each tenant's admins can make a node do and keep. A method returns null, or why not. Thread-safe. */
final class TenantRates {

    private static final long CALL_BURST_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final int DAY_SECONDS = 86_400;

    private final Map<String, RateBucket> calls = new ConcurrentHashMap<>();
    private final Map<String, RateBucket> records = new ConcurrentHashMap<>();

    void keepOnly(Set<String> tenants) {
        calls.keySet().retainAll(tenants);
        records.keySet().retainAll(tenants);
    }

    @Nullable
    Error takeCall(String tenant, long now) {
        RateBucket bucket = calls.computeIfAbsent(
                tenant, _ -> new RateBucket(Limits.TENANT_CALLS_PER_SECOND, CALL_BURST_NANOS, now));
        return bucket.take(1, now)
                ? null
                : exceeded(bucket.waitNanos(now), "admin calls", tenant, Limits.TENANT_CALLS_PER_SECOND + " a second");
    }

    @Nullable
    Error takeRecords(String tenant, int count, long now) {
        // The bucket counts per second, so a record weighs as much as a day has seconds.
        RateBucket bucket = records.computeIfAbsent(
                tenant, _ -> new RateBucket(Limits.TENANT_RECORDS_PER_DAY, TimeUnit.DAYS.toNanos(1), now));
        return bucket.take((long) count * DAY_SECONDS, now)
                ? null
                : exceeded(
                        bucket.waitNanos(now),
                        "new keys and erasures",
                        tenant,
                        Limits.TENANT_RECORDS_PER_DAY + " a day");
    }

    private static Error exceeded(long waitNanos, String what, String tenant, String limit) {
        return Errors.of(
                        Reason.REASON_QUOTA_EXCEEDED,
                        Checks.text(what + " of namespace " + tenant, "too many", "at most " + limit + " on a node"))
                .toBuilder()
                .setRetryAfterMs(1 + (int) TimeUnit.NANOSECONDS.toMillis(waitNanos))
                .build();
    }
}
