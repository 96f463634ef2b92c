package dev.skein.server.consumer.webhook;

import dev.skein.core.TimeSource;
import dev.skein.server.runtime.loop.Loop;
import java.util.concurrent.TimeUnit;

/**
 * Reports a success that may end an outage: one that follows a failure, or a time without any success, in which other
 * nodes may have seen failures. Runs on the host's loop.
 */
final class RecoveryDetector {
    /** That time without a success, and the shortest time between two reports. */
    static final long INTERVAL_MILLIS = 5_000;

    private final Loop loop;
    private final TimeSource time;
    private final Runnable recovered;
    private long healthyUntilNanos;
    private boolean due;
    private boolean coolingDown;

    RecoveryDetector(Loop loop, TimeSource time, Runnable recovered) {
        this.loop = loop;
        this.time = time;
        this.recovered = recovered;
        healthyUntilNanos = time.nanoTime();
    }

    /** Only a first delivery counts. Otherwise a bad message would cause its own retry again and again. */
    void failed(Leased item) {
        if (item.delivery().getDeliveryCount() == 1) {
            healthyUntilNanos = time.nanoTime();
        }
    }

    void succeeded() {
        long now = time.nanoTime();
        due |= now - healthyUntilNanos >= 0;
        healthyUntilNanos = now + TimeUnit.MILLISECONDS.toNanos(INTERVAL_MILLIS);
        report();
    }

    private void report() {
        if (due && !coolingDown) {
            due = false;
            coolingDown = true;
            recovered.run();
            loop.schedule(INTERVAL_MILLIS, () -> {
                coolingDown = false;
                report();
            });
        }
    }
}
