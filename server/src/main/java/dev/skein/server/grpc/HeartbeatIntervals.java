package dev.skein.server.grpc;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * Chooses the heartbeat interval of each new session. At the shortest interval, the pings and pongs of 10,000 sessions
 * can saturate an event loop, so the interval grows with their number. Thread-safe.
 */
final class HeartbeatIntervals {
    private static final int SESSIONS_PER_LOOP = 1_000;
    /** Bounds the time that a client takes to detect a silent node. */
    private static final int FACTOR_MAX = 10;

    private final long shortestMillis;
    private final int sessionsPerStep;
    private final AtomicInteger sessions = new AtomicInteger();

    HeartbeatIntervals(long shortestMillis, int loops) {
        this.shortestMillis = shortestMillis;
        this.sessionsPerStep = SESSIONS_PER_LOOP * loops;
    }

    /** Counts a new session, and returns its interval in milliseconds. */
    long opened() {
        return millisFor(sessions.incrementAndGet());
    }

    void closed() {
        sessions.decrementAndGet();
    }

    /** The interval for the sessions that are open now. */
    long currentMillis() {
        return millisFor(sessions.get());
    }

    private long millisFor(int count) {
        return shortestMillis * Math.min(FACTOR_MAX, 1 + (count - 1) / sessionsPerStep);
    }
}
