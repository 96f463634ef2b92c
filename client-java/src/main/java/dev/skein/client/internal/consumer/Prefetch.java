package dev.skein.client.internal.consumer;

import java.util.concurrent.TimeUnit;

/**
 * Sizes a worker's prefetch by its recent throughput. Like TCP's slow start, the window grows by one with each handled
 * message. It covers at most a second of work, so that a slow worker does not hold messages that others could handle.
 *
 * <p>Time without deliveries does not count. Otherwise a worker that waits for a distant leader, or for its turn at a
 * busy channel, would look slow and never get a larger window.
 */
final class Prefetch {
    private static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long BYTES_MAX = 32 << 20;

    private final int messagesMax;
    private long periodStartNanos;
    private int handledNow;
    private int handledBefore;
    private boolean paused = true;
    private long pausedNanos;

    /** A decaying maximum of the recent message sizes. */
    private long messageBytes = 1;

    Prefetch(int messagesMax, long nowNanos) {
        this.messagesMax = messagesMax;
        this.periodStartNanos = nowNanos;
        this.pausedNanos = nowNanos;
    }

    void received(int bytes, long nowNanos) {
        if (paused) {
            paused = false;
            periodStartNanos += nowNanos - pausedNanos;
        }
        messageBytes = Math.max(bytes, messageBytes - messageBytes / 16);
    }

    void handled(long startNanos, long nowNanos) {
        roll(nowNanos);
        if (nowNanos - startNanos < PERIOD_NANOS) {
            handledNow++;
        }
    }

    /** The worker has nothing to do until it receives a delivery. */
    void pause(long nowNanos) {
        if (!paused) {
            roll(nowNanos);
            paused = true;
            pausedNanos = nowNanos;
        }
    }

    /** Whether no handler call has returned promptly in the last second of work. */
    boolean isStalled() {
        return handledNow + handledBefore == 0;
    }

    /**
     * The unused credit that the server should have.
     *
     * @param held unsettled deliveries
     * @param waiting those of them that the handler has not seen
     * @param idle handler threads without work, which a hot channel's waiting messages cannot give them
     */
    int credit(int held, int waiting, int idle, long nowNanos) {
        roll(nowNanos);
        long wanted = Math.max(idle, Math.min(handledNow + handledBefore, BYTES_MAX / messageBytes) - waiting);
        boolean bytesExceeded = waiting * messageBytes > 2 * BYTES_MAX;
        return bytesExceeded ? 0 : (int) Math.max(0, Math.min(wanted, messagesMax - held));
    }

    private void roll(long nowNanos) {
        long periods = (nowNanos - periodStartNanos) / PERIOD_NANOS;
        if (periods > 0 && !paused) {
            handledBefore = periods == 1 ? handledNow : 0;
            handledNow = 0;
            periodStartNanos += periods * PERIOD_NANOS;
        }
    }
}
