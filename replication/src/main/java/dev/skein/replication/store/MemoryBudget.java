package dev.skein.replication.store;

import java.lang.ref.Cleaner;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Heap that the shards of a process share for one purpose. A shard may use what the others leave, and always its equal
 * part. Shards give memory back gradually, so the total can exceed the budget for a while. Thread-safe.
 */
public final class MemoryBudget {

    /** Keeps a shard's arrays within the limits of the JVM. */
    private static final long SHARE_BYTES_MAX = 1L << 30;

    private static final Cleaner CLEANER = Cleaner.create();

    private final long bytesMax;
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicInteger shares = new AtomicInteger();

    public MemoryBudget(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** One of so many equal parts of the heap. */
    public static MemoryBudget partOfHeap(int parts) {
        return new MemoryBudget(Runtime.getRuntime().maxMemory() / parts);
    }

    /** A share counts until it is garbage collected, as the memory of its owner does. */
    public Share newShare() {
        Share share = new Share();
        AtomicLong own = share.own;
        shares.incrementAndGet();
        CLEANER.register(share, () -> {
            bytes.addAndGet(-own.get());
            shares.decrementAndGet();
        });
        return share;
    }

    /** What one shard uses. */
    public final class Share {
        private final AtomicLong own = new AtomicLong();

        private Share() {}

        public void use(long ownBytes) {
            bytes.addAndGet(ownBytes - own.getAndSet(ownBytes));
        }

        /** What the other shards leave. */
        long unusedByOthers() {
            return Math.min(SHARE_BYTES_MAX, bytesMax - bytes.get() + own.get());
        }

        /** How much this shard may use at present. */
        public long bytesMax() {
            return Math.min(SHARE_BYTES_MAX, Math.max(bytesMax / Math.max(1, shares.get()), unusedByOthers()));
        }
    }
}
