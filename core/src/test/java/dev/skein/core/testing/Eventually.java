package dev.skein.core.testing;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** The only way to wait in a test: ask again until the answer is right or the time is up. */
public final class Eventually {

    /** Generous, because it costs time only when a test fails. */
    public static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static final long POLL_MILLIS = 20;

    /** A long wait asks less often, because a question may cost a connection and the status of a cluster. */
    private static final long POLL_MILLIS_MAX = 200;

    private static final long CONDITION_POLL_MILLIS_MAX = 20;

    private Eventually() {}

    /** Something that throws while it does not hold. */
    @FunctionalInterface
    public interface Assertion {
        void check() throws Exception;
    }

    /** Waits until the assertion passes; its last failure is thrown after {@link #TIMEOUT}. */
    public static void eventually(Assertion assertion) {
        eventually(TIMEOUT, assertion);
    }

    /** Waits until the assertion passes; its last failure is thrown after the timeout. */
    public static void eventually(Duration timeout, Assertion assertion) {
        long deadline = System.nanoTime() + timeout.toNanos();
        for (long millis = POLL_MILLIS; ; millis = Math.min(POLL_MILLIS_MAX, millis * 5 / 4)) {
            try {
                assertion.check();
                return;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new AssertionError("interrupted while waiting", e);
            } catch (Exception | AssertionError e) {
                if (System.nanoTime() - deadline > 0) {
                    throw new AssertionError("not within " + timeout.toMillis() + " ms: " + e.getMessage(), e);
                }
            }
            pause(millis);
        }
    }

    /** @param what is waited for */
    public static void eventually(String what, BooleanSupplier holds) {
        eventually(() -> what, holds);
    }

    /** @param state to tell when it doesn't come true */
    public static void eventually(Supplier<String> state, BooleanSupplier holds) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        for (long millis = 1; !holds.getAsBoolean(); millis = Math.min(CONDITION_POLL_MILLIS_MAX, millis + 1)) {
            if (System.nanoTime() - deadline > 0) {
                throw new AssertionError("not within " + TIMEOUT.toMillis() + " ms: " + state.get());
            }
            pause(millis);
        }
    }

    private static void pause(long millis) {
        try {
            Thread.sleep(millis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted while waiting", e);
        }
    }
}
