package dev.skein.server.grpc;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.primitives.Ints;
import dev.skein.core.Checks;
import dev.skein.proto.error.v1.Error;
import dev.skein.server.access.Caller;
import dev.skein.server.messaging.session.FairShares;
import dev.skein.server.messaging.session.SessionRegistry;
import dev.skein.wire.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Each user's part of this node's presence streams, and of the heap that their members and watches take. The streams
 * are counted apart from sessions, because a client has one of each. Services are not counted. Thread-safe.
 */
final class PresenceShares {

    /** The replicas hold the members too, and may have less heap than this node. Reached: OVERLOADED. */
    static final int USER_BYTES_MAX = 16 << 20;

    private static final int KIB = 1 << 10;
    private static final int HEAP_PARTS = 16;

    private final FairShares streams;
    private final FairShares heap;
    private final Multiset<Long> live = HashMultiset.create();
    private int streamsFree;
    private int kibFree;

    PresenceShares(int streamsMax, long heapBytes) {
        streamsFree = streamsMax;
        kibFree = Ints.saturatedCast(heapBytes / HEAP_PARTS / KIB);
        streams = new FairShares("presence streams", streamsFree, () -> streamsFree);
        heap = new FairShares("KiB of presence", kibFree, () -> kibFree);
    }

    /** What a member with so much data counts for. A watch counts as a member without data. */
    static int kib(int dataBytes) {
        return 1 + dataBytes / KIB;
    }

    /**
     * Counts a stream. Returns null, or why not. Each of the user's clients may also have one stream that has ended and
     * is not released yet, so that it can reconnect.
     */
    synchronized @Nullable Error open(long share, int connectionsMax) {
        if (share == Caller.SERVICE_SHARE) {
            return null;
        }
        Error refusal = live.count(share) >= connectionsMax || streams.held(share) >= 2L * connectionsMax
                ? SessionRegistry.tooManyOfUser("presence streams", connectionsMax)
                : streams.take(share);
        if (refusal == null) {
            live.add(share);
            streamsFree--;
        }
        return refusal;
    }

    synchronized void ended(long share) {
        live.remove(share);
    }

    /** An ended stream has no members any more. */
    synchronized void release(long share) {
        if (share != Caller.SERVICE_SHARE) {
            streams.release(share);
            streamsFree++;
        }
    }

    /** Changes what a user holds. Returns null, or why not; giving back is never refused. */
    synchronized @Nullable Error add(long share, int kib) {
        if (share == Caller.SERVICE_SHARE) {
            return null;
        }
        Error refusal = null;
        int wanted = heap.held(share) + kib;
        if (kib <= 0) {
            heap.release(share, -kib);
        } else if (wanted > USER_BYTES_MAX / KIB) {
            refusal = Errors.overloaded(
                    Checks.text("KiB of presence of this user", wanted, "at most " + USER_BYTES_MAX / KIB));
        } else {
            refusal = heap.take(share, kib);
        }
        if (refusal == null) {
            kibFree -= kib;
        }
        return refusal;
    }
}
