package dev.skein.server;

import java.util.StringJoiner;
import java.util.concurrent.TimeUnit;

/** The durations of the phases of a node's start, for one line in the log. Owned by the starting thread. */
final class StartPhases {
    private final long startNanos = System.nanoTime();
    private final StringJoiner phases = new StringJoiner(", ");
    private long endedNanos = startNanos;

    /** Ends a phase, which began when the previous one ended. */
    void end(String phase) {
        long now = System.nanoTime();
        phases.add(phase + " " + TimeUnit.NANOSECONDS.toMillis(now - endedNanos));
        endedNanos = now;
    }

    /** As in {@code 950 ms (discovery 50, storage 900)}. */
    String summary() {
        return TimeUnit.NANOSECONDS.toMillis(endedNanos - startNanos) + " ms (" + phases + ")";
    }
}
