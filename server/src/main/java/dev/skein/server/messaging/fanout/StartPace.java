package dev.skein.server.messaging.fanout;

import java.util.concurrent.TimeUnit;

/**
 * How fast a client may begin subscriptions: as many at once as it may have, and after them some each second. Each costs questions to other nodes,
 * also when it is given up at once. Owned by the session's loop.
 */
public final class StartPace {

    private static final long NANOS_A_START = TimeUnit.MILLISECONDS.toNanos(20);

    private final long aheadNanosMax;
    private long paidNanos;

    /** @param subscriptionsMax of a session */
    public StartPace(int subscriptionsMax, long nowNanos) {
        aheadNanosMax = subscriptionsMax * NANOS_A_START;
        paidNanos = nowNanos;
    }

    /** Whether another may begin. */
    public boolean take(long nowNanos) {
        if (paidNanos - nowNanos > aheadNanosMax) {
            return false;
        }
        paidNanos = (paidNanos - nowNanos > 0 ? paidNanos : nowNanos) + NANOS_A_START;
        return true;
    }
}
