package dev.skein.server.messaging.presence;

import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;
import dev.skein.core.RateBucket;
import dev.skein.core.TimeSource;
import dev.skein.server.access.Caller;
import dev.skein.server.runtime.Tickers;
import java.time.Duration;

/**
 * A token bucket for the presence that each user enters on this node. A join costs its shard's replicas more than its
 * request costs this node, so time slices do not bound it. Thread-safe.
 */
public final class JoinRates {

    /** Joins of one user on a node after a pause. Reached: the rate below applies. */
    public static final int JOINS_AT_ONCE_MAX = 5_000;

    /** The same over time. Reached: the user becomes a member later. */
    public static final int JOINS_PER_SECOND_MAX = 500;

    /** How long a join that has to wait does so before it asks again. */
    public static final long RETRY_MILLIS = 250;

    private static final Duration BURST = Duration.ofSeconds(JOINS_AT_ONCE_MAX / JOINS_PER_SECOND_MAX);

    private final TimeSource time;

    /** A bucket goes once it has refilled. */
    private final LoadingCache<Long, RateBucket> users;

    JoinRates(TimeSource time) {
        this.time = time;
        this.users = CacheBuilder.newBuilder()
                .expireAfterAccess(BURST)
                .ticker(Tickers.of(time))
                .build(CacheLoader.from(() -> new RateBucket(JOINS_PER_SECOND_MAX, BURST.toNanos(), time.nanoTime())));
    }

    /** Counts one join, unless it has to wait. */
    public boolean take(long share) {
        return take(share, 1);
    }

    /** The same for a join that counts as several. */
    public boolean take(long share, int joins) {
        return share == Caller.SERVICE_SHARE || users.getUnchecked(share).take(joins, time.nanoTime());
    }
}
