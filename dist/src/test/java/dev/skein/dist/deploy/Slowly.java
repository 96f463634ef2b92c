package dev.skein.dist.deploy;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.function.Executable;

/** Waits for processes: several JVMs start at once, and an assertion often starts another process. */
final class Slowly {

    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Duration PAUSE = Duration.ofMillis(500);

    private Slowly() {}

    /** Waits until the assertion passes. Its last failure is thrown at the deadline. */
    static void eventually(Executable assertion) {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        while (true) {
            try {
                assertion.execute();
                return;
            } catch (Throwable failure) {
                if (System.nanoTime() - deadline > 0) {
                    throw new AssertionError("not within " + PATIENCE + ": " + failure.getMessage(), failure);
                }
            }
            LockSupport.parkNanos(PAUSE.toNanos());
        }
    }
}
