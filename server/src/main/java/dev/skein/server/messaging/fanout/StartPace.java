package dev.skein.server.messaging.fanout;

import dev.skein.core.RateBucket;
import java.util.concurrent.TimeUnit;

/**
 * How fast a client may begin subscriptions: as many at once as it may have, and after them some each second. Each costs questions to other nodes,
 * also when it is given up at once. Owned by the session's loop.
 */
public final class StartPace {

    private static final int STARTS_PER_SECOND = 50;

    private final RateBucket starts;

    /** @param subscriptionsMax of a session */
    public StartPace(int subscriptionsMax, long nowNanos) {
        starts = new RateBucket(
                STARTS_PER_SECOND, TimeUnit.SECONDS.toNanos(subscriptionsMax) / STARTS_PER_SECOND, nowNanos);
    }

    /** Whether another may begin. */
    public boolean take(long nowNanos) {
        return starts.take(1, nowNanos);
    }
}
