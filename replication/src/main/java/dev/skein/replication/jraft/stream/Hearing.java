package dev.skein.replication.jraft.stream;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * When this node heard from a peer last, and of whom the peer said that it hears nothing. Outlives the streams to the peer. Thread-safe.
 *
 * <p>A node that is gone falls silent for everybody, but not everybody says so at once. What a peer says of a third node counts against this
 * node's own silence only if it was said so late that the peer, if it heard nothing either, would have said that: after {@link #LOST_NANOS}, when it names
 * everybody of whom it has heard nothing for {@link #UNHEARD_NANOS}, a round trip and more before.
 */
public final class Hearing {

    /** Longer than between two signs of life on an idle link, at the longest round trip: a ping's interval, a tick, and the way there and back. */
    static final long UNHEARD_NANOS = TimeUnit.MILLISECONDS.toNanos(800);

    static final long LOST_NANOS = TimeUnit.MILLISECONDS.toNanos(1_200);

    /** By then, a stalled connection has been replaced. */
    private static final long STALL_NANOS_MAX = TimeUnit.SECONDS.toNanos(4);

    /** The last proof that the peer receives this node's requests. A late response counts from when it was due. */
    private volatile long heardNanos;

    private volatile long receivedNanos;
    private volatile @Nullable Said said;

    Hearing(long nowNanos) {
        heardNanos = nowNanos;
        receivedNanos = nowNanos;
    }

    void heard(long atNanos) {
        if (atNanos - heardNanos > 0) {
            heardNanos = atNanos;
        }
        if (atNanos - receivedNanos > 0) {
            receivedNanos = atNanos;
        }
    }

    /** Something has arrived from the peer, which may no longer receive anything itself. */
    void received(long nowNanos) {
        receivedNanos = nowNanos;
    }

    /** This node has stalled. That excuses a peer's silence, unless the peer was unreachable before. */
    void stalled(long sinceNanos, long nowNanos) {
        receivedNanos = nowNanos;
        if (!isUnheard(sinceNanos)) {
            heardNanos = nowNanos;
        }
    }

    void said(long nowNanos, List<String> unheard) {
        said = new Said(nowNanos, List.copyOf(unheard));
    }

    /** Until when the peer counts as running. Late responses count here, because an overloaded peer has no others. */
    public long responsiveUntilNanos() {
        return receivedNanos + UNHEARD_NANOS;
    }

    boolean isUnheard(long nowNanos) {
        return nowNanos - heardNanos > UNHEARD_NANOS;
    }

    public boolean isLost(long nowNanos) {
        return nowNanos - heardNanos > LOST_NANOS;
    }

    /**
     * Whether the silence is only that of one connection, which probably waits for a retransmission. A partition would
     * also stop the peer's connection to this node.
     */
    public boolean isOnlyStalled(FailureDetector inbound, long nowNanos) {
        return nowNanos - heardNanos < STALL_NANOS_MAX && inbound.reachesThisNode(nowNanos);
    }

    /** Whether the peer hears a third node, as far as this node can tell. */
    public boolean saysItHears(String third, Hearing ofThird, long nowNanos) {
        Said last = said;
        return last != null
                && !last.unheard.contains(third)
                && (!ofThird.isLost(nowNanos) || last.nanos - ofThird.heardNanos > LOST_NANOS);
    }

    /** Of whom the peer said last that it hears nothing. */
    public List<String> unheard() {
        Said last = said;
        return last == null ? List.of() : last.unheard;
    }

    private record Said(long nanos, List<String> unheard) {}
}
