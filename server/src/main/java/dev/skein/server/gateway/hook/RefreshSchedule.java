package dev.skein.server.gateway.hook;

import dev.skein.server.gateway.protocol.EdgeLimits;
import java.util.random.RandomGenerator;

/**
 * When to ask a refresh hook about one connection or subscription: shortly before it expires, so that its client
 * notices nothing. Times are wall-clock milliseconds. Owned by the client's loop.
 */
public final class RefreshSchedule {

    /** Covers the sweep's interval and a hook's default timeout. */
    private static final long AHEAD_MILLIS_MIN = 2_000;

    private static final long RETRY_MILLIS_MIN = 1_000;
    private static final long RETRY_SPREAD_MILLIS = 2_000;

    /** The expiry that {@link #dueMs} was computed for. */
    private long plannedForMs = Long.MAX_VALUE;

    private long dueMs = Long.MAX_VALUE;
    private boolean asking;

    /** Whether to ask now. If so, it stays false until {@link #decided} or {@link #failed}. */
    public boolean take(long expiresMs, long nowMs) {
        if (asking) {
            return false;
        }
        if (expiresMs != plannedForMs) {
            long left = expiresMs - nowMs;
            long ahead = Math.max(AHEAD_MILLIS_MIN, Math.min(left / 10, EdgeLimits.REFRESH_AHEAD_MILLIS_MAX));
            plannedForMs = expiresMs;
            dueMs = expiresMs - Math.min(ahead, left / 2);
        }
        asking = nowMs >= dueMs;
        return asking;
    }

    /** The backend has decided. If it has kept the expiry, it is asked again at that time. */
    public void decided() {
        asking = false;
        dueMs = plannedForMs;
    }

    public void failed(long nowMs, RandomGenerator random) {
        asking = false;
        dueMs = nowMs + RETRY_MILLIS_MIN + random.nextLong(RETRY_SPREAD_MILLIS);
    }
}
