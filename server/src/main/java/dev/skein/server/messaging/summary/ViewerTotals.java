package dev.skein.server.messaging.summary;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import dev.skein.core.TimeSource;
import dev.skein.proto.node.v1.CountViewersRequest;
import dev.skein.proto.node.v1.CountViewersResponse;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Adds up the nodes' reports of their viewers, for the shards that this node leads. Nothing is stored: every node
 * repeats its report, so a new leader has them all after one interval, and a dead node's report expires. Thread-safe.
 */
public final class ViewerTotals {
    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(ViewerCounts.INTERVAL_MILLIS);
    static final long PARTIAL_NANOS = 3 * INTERVAL_NANOS / 2;
    static final long EXPIRY_NANOS = 7 * INTERVAL_NANOS / 2;

    private record Report(CountViewersRequest request, long nanos) {}

    private static final class Shard {
        final Map<Long, Report> reports = new HashMap<>();
        final Multiset<Long> viewers = HashMultiset.create();
        final long sinceNanos;

        Shard(long sinceNanos) {
            this.sinceNanos = sinceNanos;
        }

        void subtract(CountViewersRequest request) {
            for (int i = 0; i < size(request); i++) {
                viewers.remove(request.getChannels(i), viewers(request, i));
            }
        }

        /** Returns whether no report is left. */
        boolean expire(long nowNanos) {
            reports.values().removeIf(report -> {
                boolean expired = nowNanos - report.nanos > EXPIRY_NANOS;
                if (expired) {
                    subtract(report.request);
                }
                return expired;
            });
            return reports.isEmpty();
        }
    }

    private final TimeSource time;
    private final Map<String, Shard> shards = new HashMap<>();
    private long expiredNanos;

    public ViewerTotals(TimeSource time) {
        this.time = time;
        expiredNanos = time.nanoTime();
    }

    public synchronized CountViewersResponse report(CountViewersRequest request) {
        long now = time.nanoTime();
        if (now - expiredNanos >= INTERVAL_NANOS / 2) {
            expiredNanos = now;
            shards.values().removeIf(shard -> shard.expire(now));
        }
        Shard shard = shards.computeIfAbsent(request.getShard(), first -> new Shard(now));
        Report before = shard.reports.put(request.getReporter(), new Report(request, now));
        if (before != null) {
            shard.subtract(before.request);
        }
        CountViewersResponse.Builder totals =
                CountViewersResponse.newBuilder().setPartial(now - shard.sinceNanos < PARTIAL_NANOS);
        for (int i = 0; i < size(request); i++) {
            shard.viewers.add(request.getChannels(i), viewers(request, i));
            totals.addViewers(shard.viewers.count(request.getChannels(i)));
        }
        return totals.build();
    }

    private static int size(CountViewersRequest request) {
        return Math.min(request.getChannelsCount(), request.getViewersCount());
    }

    private static int viewers(CountViewersRequest request, int index) {
        return Math.max(0, request.getViewers(index));
    }
}
