package dev.skein.client.internal.core;

import java.util.concurrent.atomic.AtomicLong;

/**
 * When small publishes wait for each other. Each section costs the nodes the same whether it is small or large, and those that arrive together, for
 * whatever shards, share most of that. So a publish leaves at once while nothing is under way; behind others it waits until all answers have come, or for as
 * long as answers lately took beyond the way there and back. Busy nodes thus get fewer and larger bundles, and a far leader's way isn't what the pace hangs on.
 */
final class Gathering {

    static final long NANOS_MIN = 1_000_000;
    static final long NANOS_MAX = 20_000_000;

    /** The newest answer counts for one in so many. */
    private static final int WEIGHT = 16;

    private long averageNanos;
    private long untilNanos;

    /** Bytes that may still join what waits before somebody should look at it; 0 while nothing waits. Other threads take from it. */
    private final AtomicLong room = new AtomicLong();

    /** A bundle leaves now, and others wait behind it. */
    void sent(long nowNanos) {
        untilNanos = nowNanos + Math.min(NANOS_MIN + averageNanos, NANOS_MAX);
    }

    /** An answer took this much longer than the way there and back. One that waited for a new leader counts no more than one of a busy node. */
    void answered(long beyondTheWayNanos) {
        averageNanos += (Math.min(beyondTheWayNanos, NANOS_MAX) - averageNanos) / WEIGHT;
    }

    /** When what waits leaves, whether or not answers have come. */
    long untilNanos() {
        return untilNanos;
    }

    /** Whether something waits now, and will be looked at in time. */
    void holds(boolean something) {
        room.set(something ? WaitingLine.GATHERED_BYTES : 0);
    }

    /** Whether so many bytes may join without anybody looking; any thread. */
    boolean hasRoom(int bytes) {
        return room.get() > 0 && room.addAndGet(-bytes) > 0;
    }
}
