package dev.skein.wire;

import java.util.function.LongSupplier;

/**
 * Tells from a connection's byte count whether a large frame is arriving. Both ends of a session count that as a
 * heartbeat. Any thread may call it; a race can only count bytes twice.
 */
public final class ByteProgress {

    /** More than the window updates and pings that a proxy sends by itself within a heartbeat timeout. */
    public static final int BYTES_MIN = 512;

    private final LongSupplier received;
    private volatile long counted;

    public ByteProgress(LongSupplier receivedBytes) {
        this.received = receivedBytes;
        this.counted = receivedBytes.getAsLong();
    }

    /** Forgets the bytes so far, because they belong to a complete frame. */
    public void reset() {
        counted = received.getAsLong();
    }

    /** Whether enough has arrived since the last reset. If so, this is a reset too. */
    public boolean take() {
        boolean enough = received.getAsLong() - counted >= BYTES_MIN;
        if (enough) {
            reset();
        }
        return enough;
    }
}
