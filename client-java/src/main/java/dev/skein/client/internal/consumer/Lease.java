package dev.skein.client.internal.consumer;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import com.google.protobuf.UnsafeByteOperations;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** A delivery that the worker has received. The lock of {@link DeliveryQueue} guards the mutable fields. */
final class Lease {
    enum State {
        /** Not yet given to the handler. */
        WAITING,
        /** Given to the handler, and not settled. */
        ACTIVE,
        /** Settled, revoked, or lost with its stream. */
        ENDED
    }

    private static final byte[] NO_BYTES = {};

    final StreamLeases stream;

    // Set by DeliveriesReader, before the queue gets the lease.
    long id;
    long epoch;
    long generation;
    String channel = "";
    int deliveryCount;
    boolean isGap;

    /** Holds the encoded message or gap: at first the whole frame, and nothing once the handler has had it. */
    private byte[] bytes;

    int contentOffset;
    int contentBytes;

    State state = State.WAITING;

    /** Its message is no longer readable, so it is released instead of being given to the handler. */
    boolean removed;

    /** Null in an unordered group. */
    DeliveryQueue.@Nullable Lane lane;

    /** Whether its handler call is in progress, which can outlast the lease, and was not abandoned. */
    boolean running;

    /** When it arrived, became the next of its channel, or was given to the handler, whichever came last. */
    long sinceNanos;

    /** When it arrived, or its last automatic extension was requested. */
    long extendedNanos;

    /** When it must be assumed to have expired. */
    long deadlineNanos;

    Lease(StreamLeases stream, byte[] frame) {
        this.stream = stream;
        this.bytes = frame;
    }

    void arrived(long nowNanos) {
        sinceNanos = nowNanos;
        extendedNanos = nowNanos;
        deadlineNanos = nowNanos + stream.leaseNanos;
    }

    /** Copies the content, so that a lease that waits for long does not keep its whole frame in memory. */
    void detachFromFrame() {
        if (bytes.length > contentBytes) {
            bytes = Arrays.copyOfRange(bytes, contentOffset, contentOffset + contentBytes);
            contentOffset = 0;
        }
    }

    /** Decodes the content. Called once, by the thread to which the queue has given the lease. */
    <T> T takeContent(Parser<T> parser) throws InvalidProtocolBufferException {
        CodedInputStream in = UnsafeByteOperations.unsafeWrap(bytes, contentOffset, contentBytes)
                .newCodedInput();
        in.enableAliasing(true);
        bytes = NO_BYTES;
        return parser.parseFrom(in);
    }
}
