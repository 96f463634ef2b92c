package dev.skein.server.grpc;

import dev.skein.wire.ByteProgress;
import java.util.function.LongSupplier;

/**
 * Decides when a session's client is silent. Bytes of an incomplete frame count as a heartbeat. A silent client is
 * first only told so: its link may have a delay spike, and otherwise it can look for another node while it keeps this
 * stream. Owned by the session's loop.
 */
final class ClientLiveness {

    enum Verdict {
        ALIVE,
        /** Bytes of a frame are arriving, and the client's pings may be queued behind it. */
        RECEIVING,
        /** Returned once for each silence. */
        SUSPECT,
        DEAD
    }

    private final ByteProgress progress;
    private long heardNanos;
    private boolean suspected;

    ClientLiveness(LongSupplier receivedBytes, long nowNanos) {
        progress = new ByteProgress(receivedBytes);
        heardNanos = nowNanos;
    }

    /** A frame has arrived, or the silence until now is not the client's fault. */
    void heard(long nowNanos) {
        progress.reset();
        heardNanos = nowNanos;
        suspected = false;
    }

    Verdict check(long nowNanos, long suspectNanos, long deadNanos) {
        if (progress.take()) {
            heard(nowNanos);
            return Verdict.RECEIVING;
        }
        if (silenceNanos(nowNanos) > deadNanos) {
            return Verdict.DEAD;
        }
        if (silenceNanos(nowNanos) > suspectNanos && !suspected) {
            suspected = true;
            return Verdict.SUSPECT;
        }
        return Verdict.ALIVE;
    }

    long silenceNanos(long nowNanos) {
        return nowNanos - heardNanos;
    }
}
