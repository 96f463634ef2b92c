package dev.skein.benchmarks.harness;

import dev.skein.local.process.ClusterException;
import java.io.IOException;
import java.time.Duration;

/** Waits for a condition by asking again and again. */
public final class Waiting {

    private static final Duration POLL = Duration.ofMillis(50);

    private Waiting() {}

    /** Asked until true. */
    @FunctionalInterface
    public interface Condition {
        boolean holds() throws IOException;
    }

    /** @throws ClusterException naming what was waited for when the time is up */
    public static void until(String what, Duration timeout, Condition condition) throws IOException {
        until(what, timeout, POLL, condition);
    }

    /** The same, with this pause between two questions. */
    public static void until(String what, Duration timeout, Duration poll, Condition condition) throws IOException {
        if (!within(timeout, poll, condition)) {
            throw new ClusterException(what + ": not within " + timeout.toSeconds() + " s");
        }
    }

    /** Returns whether the condition came true in time. */
    public static boolean within(Duration timeout, Condition condition) throws IOException {
        return within(timeout, POLL, condition);
    }

    private static boolean within(Duration timeout, Duration poll, Condition condition) throws IOException {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (!condition.holds()) {
            if (System.nanoTime() - deadline > 0) {
                return false;
            }
            pause(poll);
        }
        return true;
    }

    /** Lets time pass. */
    public static void pass(Duration time) throws IOException {
        within(time, () -> false);
    }

    private static void pause(Duration poll) throws IOException {
        try {
            Thread.sleep(poll.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while waiting", e);
        }
    }
}
