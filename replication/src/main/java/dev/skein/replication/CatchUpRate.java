package dev.skein.replication;

import dev.skein.core.Checks;
import dev.skein.core.RateBucket;
import dev.skein.core.TimeSource;
import java.util.concurrent.TimeUnit;

/**
 * Limits the bytes per second that a node copies from other nodes to catch up. It is a token bucket that may go into
 * debt, so a caller can pay after a transfer, when it knows the size. Callers are served in order. Thread-safe.
 */
public final class CatchUpRate {

    /** About half of a 1 Gbit/s link: 4.3 hours per terabyte. */
    public static final long BYTES_PER_SECOND_DEFAULT = 64L << 20;

    /** Unused time that is credited. It covers one round trip between regions, during which a caller pays nothing. */
    private static final long CREDIT_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final long bytesPerSecond;
    private final TimeSource time;
    private final RateBucket bucket;

    public CatchUpRate(long bytesPerSecond, TimeSource time) {
        Checks.check(bytesPerSecond > 0, "catchUpBytesPerSecond", bytesPerSecond, "1 or more");
        this.bytesPerSecond = bytesPerSecond;
        this.time = time;
        // It starts without credit.
        this.bucket = new RateBucket(bytesPerSecond, CREDIT_NANOS, time.nanoTime() + CREDIT_NANOS);
    }

    public long bytesPerSecond() {
        return bytesPerSecond;
    }

    /** Counts bytes and blocks until the rate allows more. */
    public void acquire(long bytes) throws InterruptedException {
        TimeUnit.NANOSECONDS.sleep(reserve(bytes));
    }

    /** Counts bytes without blocking. Returns the nanoseconds that the caller must wait before its next transfer. */
    public long reserve(long bytes) {
        return bucket.charge(bytes, time.nanoTime());
    }
}
