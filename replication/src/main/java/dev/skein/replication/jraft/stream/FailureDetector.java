package dev.skein.replication.jraft.stream;

import java.util.concurrent.TimeUnit;

/**
 * Suspects a peer before any election timeout would: when both streams to it have broken, or when it is silent although
 * it has promised a beat. Any received message counts as life. A peer whose beats were late recently gets more time, so
 * that on a lossy link or a busy machine the election timeout comes first. Thread-safe.
 */
public final class FailureDetector {
    /** Lateness is remembered for the present period and the one before. */
    static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(30);

    private static final int LATENESS_FACTOR = 2;

    /** A beat that is this late has waited for the end of an outage, and says nothing about the link's jitter. */
    private static final long OUTAGE_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** The longest pause between two messages of an idle stream, with some jitter. */
    private static final long REPORT_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(600);

    private volatile long receivedNanos;
    private volatile long reachesUntilNanos;

    // Guarded by the monitor.
    private boolean inboundBroken;
    private boolean outboundUp;
    private long beatNanos;
    private long promisedNanos;
    private long periodStartNanos;
    private long latenessNanos;
    private long latenessBeforeNanos;

    FailureDetector(long nowNanos) {
        receivedNanos = nowNanos;
        periodStartNanos = nowNanos;
        reachesUntilNanos = nowNanos;
    }

    /** A message on the peer's own stream has said whether this node responds there. */
    void reported(long nowNanos, boolean reachesThisNode) {
        reachesUntilNanos = nowNanos + (reachesThisNode ? REPORT_NANOS_MAX : 0);
    }

    /** Whether the peer's own connection to this node works in both directions. */
    boolean reachesThisNode(long nowNanos) {
        return reachesUntilNanos - nowNanos > 0;
    }

    void received(long nowNanos) {
        receivedNanos = nowNanos;
    }

    /** @param nextNanos the time within which the next beat leaves; 0 if none is promised */
    synchronized void beat(long nowNanos, long nextNanos) {
        if (nowNanos - periodStartNanos >= PERIOD_NANOS) {
            latenessBeforeNanos = nowNanos - periodStartNanos < 2 * PERIOD_NANOS ? latenessNanos : 0;
            latenessNanos = 0;
            periodStartNanos = nowNanos;
        }
        if (promisedNanos > 0 && nowNanos - beatNanos - promisedNanos < OUTAGE_NANOS) {
            latenessNanos = Math.max(latenessNanos, nowNanos - beatNanos - promisedNanos);
        }
        beatNanos = nowNanos;
        promisedNanos = nextNanos;
    }

    /** A promise holds only on its own stream. */
    synchronized void inboundOpened() {
        inboundBroken = false;
        promisedNanos = 0;
    }

    /** The peer or the network has ended the peer's stream to this node. */
    synchronized void inboundBroke() {
        inboundBroken = true;
    }

    synchronized void outbound(boolean up) {
        outboundUp = up;
    }

    /** The time since the last message from the peer. */
    public long silentNanos(long nowNanos) {
        return nowNanos - receivedNanos;
    }

    /**
     * The time until the peer is suspect if nothing arrives: 0 if it is now, {@link Long#MAX_VALUE} if silence would
     * say nothing.
     *
     * @param graceNanos how late a beat may be on a link that has been punctual
     */
    public synchronized long untilSuspectNanos(long nowNanos, long graceNanos) {
        if (inboundBroken && !outboundUp) {
            return 0;
        }
        if (promisedNanos == 0) {
            return Long.MAX_VALUE;
        }
        long allowed = Math.max(graceNanos, LATENESS_FACTOR * Math.max(latenessNanos, latenessBeforeNanos));
        return Math.max(0, promisedNanos + allowed - silentNanos(nowNanos));
    }
}
