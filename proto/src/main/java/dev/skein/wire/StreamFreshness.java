package dev.skein.wire;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/**
 * Tells whether the receiver of an ordered stream is up to date. The response to a ping follows everything that the
 * peer had sent before the ping left. While the next response is overdue, a process or the network has stalled, and a
 * lease that the receiver holds may have a revocation waiting behind it.
 *
 * <p>The peer must answer every ping, in order. Not thread-safe; reads no clock.
 */
public final class StreamFreshness {
    /** How much later than usual a response may come. Exceeding it costs the receiver a round trip of waiting. */
    private static final long JITTER_NANOS = TimeUnit.MILLISECONDS.toNanos(150);

    /** The usual round trip is the shortest of so many. One stall does not raise it, but a slower network does. */
    private static final int SAMPLES = 4;

    private final long intervalNanos;
    private final Queue<Long> unanswered = new ArrayDeque<>();
    private final long[] roundTripNanos = new long[SAMPLES];
    private int nextSample;

    /** Pings that waited behind a late one. The peer may answer them before it has caught up itself. */
    private int ignored;

    private long freshUntilNanos;

    /** For a stream that is opened now, and that pings at least once per interval. */
    public StreamFreshness(long intervalNanos, long nowNanos) {
        this.intervalNanos = intervalNanos;
        this.freshUntilNanos = nowNanos + intervalNanos + JITTER_NANOS;
    }

    public void pinged(long nowNanos) {
        unanswered.add(nowNanos);
    }

    /** The oldest unanswered ping has its response. */
    public void answered(long nowNanos) {
        Long sentNanos = unanswered.poll();
        if (ignored > 0) {
            ignored--;
        } else if (sentNanos != null) {
            roundTripNanos[nextSample] = nowNanos - sentNanos;
            nextSample = (nextSample + 1) % SAMPLES;
            long usualNanos = Arrays.stream(roundTripNanos).min().orElseThrow();
            freshUntilNanos = sentNanos + intervalNanos + usualNanos + JITTER_NANOS;
            ignored = isFresh(nowNanos) ? 0 : unanswered.size();
        }
    }

    public long freshUntilNanos() {
        return freshUntilNanos;
    }

    public boolean isFresh(long nowNanos) {
        return freshUntilNanos - nowNanos > 0;
    }

    /** Whether the stream is stale, and no ping is on its way that could change that. */
    public boolean needsPing(long nowNanos) {
        return !isFresh(nowNanos) && unanswered.size() == ignored;
    }
}
