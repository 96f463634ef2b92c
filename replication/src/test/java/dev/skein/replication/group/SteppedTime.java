package dev.skein.replication.group;

import dev.skein.core.TimeSource;
import java.util.concurrent.TimeUnit;

/** A manual clock whose wall clock can step against its monotonic clock. */
final class SteppedTime implements TimeSource {

    private long nanos;
    private long offsetMillis;

    SteppedTime(long startMillis) {
        offsetMillis = startMillis;
    }

    void pass(long millis) {
        passNanos(TimeUnit.MILLISECONDS.toNanos(millis));
    }

    void passNanos(long passed) {
        nanos += passed;
    }

    void jump(long millis) {
        offsetMillis += millis;
    }

    @Override
    public long wallMillis() {
        return offsetMillis + TimeUnit.NANOSECONDS.toMillis(nanos);
    }

    @Override
    public long nanoTime() {
        return nanos;
    }
}
