package dev.skein.server.messaging.fanout;

import java.util.concurrent.TimeUnit;

/**
 * Sizes a pattern's pages to what its transport takes in about a second. A client gets no message of a page until all
 * of it has arrived, and loses it with its connection. Reads no clock.
 */
final class PageSize {
    static final int BYTES_MIN = 16 << 10;

    /** Each page reads the heads of its channels again, so small pages are expensive. */
    static final int BYTES_MAX = 1 << 20;

    private static final long TARGET_NANOS = TimeUnit.SECONDS.toNanos(1);

    private int bytes = BYTES_MIN;
    private long pendingBytes;
    private long pendingSinceNanos;

    int bytes() {
        return bytes;
    }

    void sent(int pageBytes, long nowNanos) {
        pendingSinceNanos = pendingBytes == 0 ? nowNanos : pendingSinceNanos;
        pendingBytes += pageBytes;
    }

    /** The transport has taken everything that was sent. */
    void taken(long nowNanos) {
        long tookNanos = nowNanos - pendingSinceNanos;
        if (pendingBytes > 0 && tookNanos > TARGET_NANOS) {
            bytes = (int) Math.max(BYTES_MIN, Math.min(bytes, pendingBytes * TARGET_NANOS / tookNanos));
        } else if (pendingBytes >= bytes / 2 && tookNanos < TARGET_NANOS / 2) {
            bytes = Math.min(BYTES_MAX, 2 * bytes);
        }
        pendingBytes = 0;
    }
}
