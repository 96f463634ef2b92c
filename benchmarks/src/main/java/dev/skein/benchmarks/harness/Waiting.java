package dev.skein.benchmarks.harness;

import dev.skein.local.process.ClusterException;
import java.io.IOException;
import java.time.Duration;

/** Waits for a condition by asking again and again. */
public final class Waiting {

    private static final long POLL_MILLIS = 50;

    private Waiting() {}

    /** Asked until true. */
    @FunctionalInterface
    public interface Condition {
        boolean holds() throws IOException;
    }

    /** @throws ClusterException naming what was waited for when the time is up */
    public static void until(String what, Duration timeout, Condition condition) throws IOException {
        if (!within(timeout, condition)) {
            throw new ClusterException(what + ": not within " + timeout.toSeconds() + " s");
        }
    }

    /** Returns whether the condition came true in time. */
    public static boolean within(Duration timeout, Condition condition) throws IOException {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (!condition.holds()) {
            if (System.nanoTime() - deadline > 0) {
                return false;
            }
            pause();
        }
        return true;
    }

    /** Lets time pass. */
    public static void pass(Duration time) throws IOException {
        within(time, () -> false);
    }

    private static void pause() throws IOException {
        try {
            Thread.sleep(POLL_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while waiting", e);
        }
    }
}
