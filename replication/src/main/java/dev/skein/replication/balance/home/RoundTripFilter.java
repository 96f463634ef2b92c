package dev.skein.replication.balance.home;

import dev.skein.replication.balance.home.RoundTrips.Pair;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.BiFunction;

/**
 * Decides which round trips to commit. Queueing only ever adds to a sample, so the minimum of a window estimates the
 * distance. A committed value changes only by a margin, so that a stable network causes no log entries. Not thread-safe.
 */
final class RoundTripFilter {

    /** A value is raised only if this many samples in a row were higher: three minutes, to outlast an overload. */
    static final int WINDOW = 36;

    /** Small corrections are made together, once in this many samples. */
    static final int CORRECTION_INTERVAL = 12;

    /** Samples before a pair gets its first value. */
    static final int SAMPLES_MIN = 2;

    /** Longer samples come from a stalled process. */
    private static final int MILLIS_MAX = 10_000;

    // The margins differ, so that a value settles near the minimum and then stays.
    private static final int RAISE_MILLIS_MIN = 10;
    private static final int RAISE_PERCENT_MIN = 10;
    private static final int LOWER_MILLIS_MIN = 3;
    private static final int LOWER_PERCENT_MIN = 3;
    private static final int LOWER_AT_ONCE_PERCENT = 25;

    /** One entry for each pair of the present regions. */
    private final Map<Pair, Deque<Integer>> samples = new HashMap<>();

    private long rounds;

    /**
     * Takes one sample of each pair and returns the round trips that should be committed now. A pair that cannot be
     * measured at the moment keeps its value, and other regions are forgotten.
     *
     * @param micros the present measurement between two regions, if there is one
     */
    RoundTrips sample(Set<String> regions, BiFunction<String, String, Optional<Long>> micros, RoundTrips committed) {
        samples.keySet().removeIf(pair -> !regions.contains(pair.first()) || !regions.contains(pair.second()));
        rounds++;
        Map<Pair, Integer> next = new HashMap<>();
        for (String first : regions) {
            for (String second : regions) {
                if (first.compareTo(second) < 0) {
                    Pair pair = new Pair(first, second);
                    Deque<Integer> window = samples.computeIfAbsent(pair, _ -> new ArrayDeque<>());
                    micros.apply(first, second).ifPresent(sample -> add(window, sample));
                    micros.apply(second, first).ifPresent(sample -> lowerLast(window, sample));
                    settle(window, committed.millis(first, second)).ifPresent(millis -> next.put(pair, millis));
                }
            }
        }
        return new RoundTrips(next);
    }

    private static void add(Deque<Integer> window, long micros) {
        window.addLast(millis(micros));
        if (window.size() > WINDOW) {
            window.removeFirst();
        }
    }

    private static void lowerLast(Deque<Integer> window, long micros) {
        if (!window.isEmpty()) {
            window.addLast(Math.min(window.removeLast(), millis(micros)));
        }
    }

    private static int millis(long micros) {
        return (int) Math.max(0, Math.min(MILLIS_MAX, Math.round(micros / 1_000.0)));
    }

    private OptionalInt settle(Deque<Integer> window, OptionalInt committed) {
        if (window.size() < SAMPLES_MIN) {
            return committed;
        }
        int least = Collections.min(window);
        if (committed.isEmpty()) {
            return OptionalInt.of(least);
        }
        int old = committed.getAsInt();
        boolean lower = old - least >= Math.max(LOWER_MILLIS_MIN, old * LOWER_PERCENT_MIN / 100);
        boolean higher = least - old >= Math.max(RAISE_MILLIS_MIN, old * RAISE_PERCENT_MIN / 100);
        boolean muchLower = lower && old - least >= old * LOWER_AT_ONCE_PERCENT / 100;
        boolean corrected = rounds % CORRECTION_INTERVAL == 0 && (lower || (higher && window.size() == WINDOW));
        return muchLower || corrected ? OptionalInt.of(least) : committed;
    }
}
