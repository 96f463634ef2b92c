package dev.skein.systemtests.model.nodes;

import dev.skein.core.TimeSource;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicLong;

/** The wall clock of all nodes. It runs normally and jumps ahead on request, so that nothing waits for an expiry. */
public final class SteppedClock implements TimeSource {

    private final AtomicLong aheadMillis = new AtomicLong();

    public void step(Duration ahead) {
        aheadMillis.addAndGet(ahead.toMillis());
    }

    public Instant now() {
        return Instant.ofEpochMilli(wallMillis());
    }

    @Override
    public long wallMillis() {
        return System.currentTimeMillis() + aheadMillis.get();
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }
}
