package dev.skein.core;

import java.time.Duration;
import java.util.function.LongUnaryOperator;
import java.util.random.RandomGenerator;

/**
 * Exponential backoff. The ceiling of the delay starts at {@code first} and doubles with each failure, up to
 * {@code max}. Not thread-safe.
 */
public final class Backoff {

    private final long firstNanos;
    private final long maxNanos;
    private final LongUnaryOperator jitter;
    private int failures;

    private Backoff(Duration first, Duration max, LongUnaryOperator jitter) {
        this.firstNanos = first.toNanos();
        this.maxNanos = max.toNanos();
        this.jitter = jitter;
        Checks.check(firstNanos > 0 && firstNanos <= maxNanos, "first", first, "more than zero, at most max");
    }

    /** Each delay is the ceiling. */
    public static Backoff withoutJitter(Duration first, Duration max) {
        return new Backoff(first, max, ceiling -> ceiling);
    }

    /** Each delay is uniform between half the ceiling and the ceiling. */
    public static Backoff withEqualJitter(Duration first, Duration max, RandomGenerator random) {
        return new Backoff(first, max, ceiling -> ceiling / 2 + random.nextLong(ceiling / 2 + 1));
    }

    /** Each delay is uniform between zero and the ceiling. */
    public static Backoff withFullJitter(Duration first, Duration max, RandomGenerator random) {
        return new Backoff(first, max, ceiling -> random.nextLong(ceiling + 1));
    }

    /** Counts a failure and returns the delay before the next attempt. */
    public Duration next() {
        Duration delay = delay(failures);
        if (failures < Integer.MAX_VALUE) {
            failures++;
        }
        return delay;
    }

    /** A delay whose ceiling has doubled that many times, for callers that count failures themselves. */
    public Duration delay(int doublings) {
        boolean overflows = doublings >= Long.numberOfLeadingZeros(firstNanos);
        return Duration.ofNanos(jitter.applyAsLong(overflows ? maxNanos : Math.min(maxNanos, firstNanos << doublings)));
    }

    /** The calls of {@link #next} since the last {@link #reset}. */
    public int failures() {
        return failures;
    }

    /** Starts again with the first delay. */
    public void reset() {
        failures = 0;
    }
}
