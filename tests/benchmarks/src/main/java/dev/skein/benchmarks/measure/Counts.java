package dev.skein.benchmarks.measure;

import java.util.Map;
import java.util.Optional;

/**
 * What some processes did in a stretch of time. These counts vary much less than timings do.
 *
 * @param threads by name, without the number of a thread in its pool; empty where Linux does not provide them
 * @param ioCalls system calls, as {@link ProcessGauge#ioCalls} counts them
 * @param sent empty without {@code ss}
 */
public record Counts(Map<String, ThreadUsage> threads, long ioCalls, Optional<Sent> sent) {

    public Counts {
        threads = Map.copyOf(threads);
    }

    /** Context switches of all threads. */
    public long switches() {
        return threads.values().stream().mapToLong(ThreadUsage::switches).sum();
    }
}
