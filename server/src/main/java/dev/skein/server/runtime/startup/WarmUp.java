package dev.skein.server.runtime.startup;

import com.google.common.util.concurrent.Uninterruptibles;
import java.lang.management.CompilationMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits until a process that has just started runs at full speed. That is when its JIT compilers have been nearly idle
 * for a second, and at the latest after {@link #SECONDS_MAX}. A node that takes its shards back earlier doubles the
 * pause of each transfer.
 */
public final class WarmUp {
    private static final Logger log = LoggerFactory.getLogger(WarmUp.class);

    /** A saturated node compiles for minutes, but its hottest code first. */
    static final int SECONDS_MAX = 25;

    /** Of compilation in one second. */
    private static final long IDLE_MILLIS_MAX = 100;

    private WarmUp() {}

    /** Returns at once, and runs the task on another thread when this JVM is warm. */
    public static void thenRun(Runnable task) {
        CompilationMXBean compilers = ManagementFactory.getCompilationMXBean();
        if (compilers == null) {
            // The JVM only interprets.
            task.run();
            return;
        }
        Thread.ofVirtual().name("skein-warm-up").start(() -> {
            int seconds = await(
                    compilers::getTotalCompilationTime,
                    () -> Uninterruptibles.sleepUninterruptibly(Duration.ofSeconds(1)));
            log.info("warmed up for {} s; leadership may return to this node", seconds);
            task.run();
        });
    }

    /** Returns the seconds that it has waited. */
    static int await(LongSupplier compiledMillis, Runnable waitOneSecond) {
        for (int seconds = 1; ; seconds++) {
            long before = compiledMillis.getAsLong();
            waitOneSecond.run();
            if (seconds == SECONDS_MAX || compiledMillis.getAsLong() - before <= IDLE_MILLIS_MAX) {
                return seconds;
            }
        }
    }
}
