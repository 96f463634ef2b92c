package dev.skein.server.gateway.channel;

import com.google.common.base.Ticker;
import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;
import dev.skein.core.TimeSource;
import dev.skein.server.access.Caller;
import dev.skein.server.access.RateBucket;
import dev.skein.server.gateway.protocol.EdgeLimits;
import java.time.Duration;

/**
 * A token bucket for the presence that each user enters on this node. A join costs its shard's replicas more than its
 * subscribe costs the gateway, so time slices do not bound it. Thread-safe.
 */
public final class JoinRates {

    private static final Duration BURST =
            Duration.ofSeconds(EdgeLimits.JOINS_AT_ONCE_MAX / EdgeLimits.JOINS_PER_SECOND_MAX);

    private final TimeSource time;

    /** A bucket goes once it has refilled. */
    private final LoadingCache<Long, RateBucket> users;

    JoinRates(TimeSource time) {
        this.time = time;
        this.users = CacheBuilder.newBuilder()
                .expireAfterAccess(BURST)
                .ticker(new Ticker() {
                    @Override
                    public long read() {
                        return time.nanoTime();
                    }
                })
                .build(CacheLoader.from(
                        () -> new RateBucket(EdgeLimits.JOINS_PER_SECOND_MAX, BURST.toNanos(), time.nanoTime())));
    }

    /** Counts one join, unless it has to wait. */
    public boolean take(long share) {
        if (share == Caller.SERVICE_SHARE) {
            return true;
        }
        RateBucket bucket = users.getUnchecked(share);
        long now = time.nanoTime();
        if (bucket.waitNanos(now) > 0) {
            return false;
        }
        bucket.charge(1, now);
        return true;
    }
}
