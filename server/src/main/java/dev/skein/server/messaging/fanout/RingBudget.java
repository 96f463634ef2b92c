package dev.skein.server.messaging.fanout;

import java.util.concurrent.atomic.AtomicLong;

/** Bytes that all rings of a node may hold together. When they are exceeded a ring that grows keeps only its newest entry; not even that when they are exceeded by half. */
final class RingBudget {

    private final long bytesMax;
    private final AtomicLong bytes = new AtomicLong();

    RingBudget(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Bytes in all rings. */
    long bytes() {
        return bytes.get();
    }

    void add(long size) {
        bytes.addAndGet(size);
    }

    /** @param byTheNewest what may go is a ring's last entry */
    boolean exceeded(boolean byTheNewest) {
        return bytes.get() > (byTheNewest ? bytesMax + bytesMax / 2 : bytesMax);
    }

    /** What each of so many rings may hold; everything while there is enough. */
    long share(int rings) {
        return bytes.get() > bytesMax / 8 * 7 ? bytesMax / Math.max(1, rings) : Long.MAX_VALUE;
    }
}
