package dev.skein.backup.internal;

import dev.skein.backup.internal.format.FileThreads;
import dev.skein.backup.model.BackupProgress;
import dev.skein.core.RateBucket;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Counts what an operation transfers, reports progress, and enforces the rate limit. Thread-safe. */
final class TransferMeter {

    /** The token bucket holds this much of the rate, so a pause is not made up for by a burst. */
    private static final long BURST_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final @Nullable RateBucket rate;
    private final Consumer<BackupProgress> listener;
    private final LongSupplier nanoTime;
    private double fraction;
    private long messages;
    private long bytes;

    /** @param bytesPerSecond 0: no limit */
    TransferMeter(long bytesPerSecond, Consumer<BackupProgress> listener, LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.rate = bytesPerSecond == 0
                ? null
                : new RateBucket(bytesPerSecond, BURST_NANOS, nanoTime.getAsLong() + BURST_NANOS);
        this.listener = listener;
    }

    /** Adds to the totals, and waits as long as the rate limit requires. */
    void add(double moreFraction, long moreMessages, long moreBytes) {
        try {
            TimeUnit.NANOSECONDS.sleep(count(moreFraction, moreMessages, moreBytes));
        } catch (InterruptedException interrupted) {
            throw FileThreads.cancelled();
        }
    }

    /** Returns the nanoseconds to wait. */
    synchronized long count(double moreFraction, long moreMessages, long moreBytes) {
        fraction += moreFraction;
        messages += moreMessages;
        bytes += moreBytes;
        listener.accept(new BackupProgress(Math.min(1, fraction), messages, bytes));
        return rate == null ? 0 : rate.charge(moreBytes, nanoTime.getAsLong());
    }
}
