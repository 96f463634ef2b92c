package dev.skein.replication.jraft.timer;

import com.google.common.hash.Hashing;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Spreads the elections of unused groups over time on a node with many replicas, so that thousands of them do not delay
 * those that somebody waits for. A group's turn follows from its name, so all its voters wait equally long. Thread-safe.
 */
public final class ElectionTurn {

    /** Up to this many replicas elect at once without delaying each other. */
    static final int AT_ONCE_MAX = 256;

    /** What each further replica adds to the last turn. */
    static final long SPACING_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** A group that was used this recently does not wait. */
    static final long USED_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final long ASK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final LongSupplier nanoTime;
    private final double share;
    private volatile long usedNanos;
    private volatile long askedNanos;

    public ElectionTurn(String group, LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.share = Hashing.murmur3_32_fixed().hashUnencodedChars(group).padToLong() / 0x1p32;
        this.usedNanos = nanoTime.getAsLong();
        this.askedNanos = usedNanos;
    }

    /** The group has new entries, or somebody needs its leader. */
    public void used() {
        usedNanos = nanoTime.getAsLong();
    }

    /** Whether a learner should ask the voters not to wait: at most twice a second, and only if its leader is silent. */
    public boolean isTimeToAsk(LongSupplier silentNanos) {
        long now = nanoTime.getAsLong();
        boolean due = now - askedNanos >= ASK_NANOS && silentNanos.getAsLong() >= ASK_NANOS;
        if (due) {
            askedNanos = now;
        }
        return due;
    }

    /**
     * Whether the replica may stand for election.
     *
     * @param replicas on this node
     * @param silentNanos how long it has not heard its leader
     */
    public boolean hasCome(int replicas, LongSupplier silentNanos) {
        return replicas <= AT_ONCE_MAX
                || nanoTime.getAsLong() - usedNanos < USED_NANOS
                || silentNanos.getAsLong() >= share * (replicas - AT_ONCE_MAX) * SPACING_NANOS;
    }
}
