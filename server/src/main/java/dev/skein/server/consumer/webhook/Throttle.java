package dev.skein.server.consumer.webhook;

import dev.skein.core.Backoff;
import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * A circuit breaker for one endpoint. It keeps an outage from flooding the endpoint and from using up the attempts of
 * all messages. Its pauses are short, because a single message can also make an endpoint time out.
 *
 * <p>A 429 halves the concurrency, and successes raise it again one by one.
 */
final class Throttle {
    /** Consecutive requests that find the endpoint unavailable before the breaker opens. */
    static final int FAILURES_TOLERATED = 3;
    /** A longer {@code Retry-After} delays only the messages of its request. */
    static final long RETRY_AFTER_MILLIS_MAX = 60_000;

    private static final Duration PAUSE_MIN = Duration.ofMillis(100);
    private static final Duration PAUSE_MAX = Duration.ofSeconds(2);
    /** Time for the group to be paused. */
    private static final long GONE_MILLIS = 10_000;

    private static final int SUCCESSES_PER_INCREASE = 8;

    private final Backoff pauses;
    private final int concurrencyMax;
    private int concurrency;
    private int successes;
    private int failures;

    Throttle(int concurrencyMax, RandomGenerator random) {
        this.concurrencyMax = concurrencyMax;
        concurrency = concurrencyMax;
        pauses = Backoff.withEqualJitter(PAUSE_MIN, PAUSE_MAX, random);
    }

    /** Returns for how many milliseconds no further request may start. */
    long record(Outcome outcome) {
        long askedMillis = Math.min(outcome.retryAfterMillis(), RETRY_AFTER_MILLIS_MAX);
        if (outcome.kind() == Outcome.Kind.THROTTLED) {
            failures = 0;
            successes = 0;
            concurrency = Math.max(1, concurrency / 2);
            return Math.max(askedMillis, pauses.next().toMillis());
        }
        if (outcome.kind() == Outcome.Kind.DELIVERED && ++successes == SUCCESSES_PER_INCREASE) {
            successes = 0;
            concurrency = Math.min(concurrency + 1, concurrencyMax);
        }
        if (outcome.kind() != Outcome.Kind.UNAVAILABLE) {
            failures = 0;
            pauses.reset();
            return outcome.kind() == Outcome.Kind.GONE ? GONE_MILLIS : 0;
        }
        failures = Math.min(failures + 1, FAILURES_TOLERATED);
        return Math.max(askedMillis, isOpen() ? pauses.next().toMillis() : 0);
    }

    /** The most requests that may be in progress now. */
    int concurrency() {
        return concurrency;
    }

    /** Whether the endpoint counts as unavailable, so that only a few messages should probe it. */
    boolean isOpen() {
        return failures >= FAILURES_TOLERATED;
    }
}
