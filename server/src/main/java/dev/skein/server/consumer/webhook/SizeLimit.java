package dev.skein.server.consumer.webhook;

import dev.skein.core.TimeSource;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The size of request that an endpoint accepts, learned from its responses with status 413. */
final class SizeLimit {
    /** The limit doubles this often, so that an endpoint that was fixed gets large batches again. */
    static final long GROWTH_NANOS = TimeUnit.MINUTES.toNanos(10);

    /** About what JSON adds to a message. For small messages it is most of the request. */
    private static final int ENVELOPE_BYTES = 200;

    private final TimeSource time;
    private long bytesMax = Integer.MAX_VALUE;
    private long changedNanos;

    SizeLimit(TimeSource time) {
        this.time = time;
        changedNanos = time.nanoTime();
    }

    /** @param bytes the sum of {@link Leased#bytes} */
    boolean allows(int messages, long bytes) {
        return estimate(messages, bytes) <= bytesMax;
    }

    void refused(List<Leased> batch) {
        long bytes = batch.stream().mapToLong(Leased::bytes).sum();
        // The margin lets half of the messages fit although their sizes differ a little.
        bytesMax = Math.min(bytesMax, (estimate(batch.size(), bytes) + ENVELOPE_BYTES) / 2);
        changedNanos = time.nanoTime();
    }

    void accepted() {
        if (time.nanoTime() - changedNanos >= GROWTH_NANOS) {
            bytesMax = Math.min(Integer.MAX_VALUE, 2 * bytesMax);
            changedNanos = time.nanoTime();
        }
    }

    private static long estimate(int messages, long bytes) {
        return bytes + (long) messages * ENVELOPE_BYTES;
    }
}
