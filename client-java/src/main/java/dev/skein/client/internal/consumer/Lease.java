package dev.skein.client.internal.consumer;

import dev.skein.proto.client.v1.Delivery;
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

    final StreamLeases stream;
    final long epoch;
    final Delivery delivery;

    State state = State.WAITING;

    /** Null in an unordered group. */
    DeliveryQueue.@Nullable Lane lane;

    /** Whether its handler call is in progress, which can outlast the lease. */
    boolean running;

    /** When it arrived, became the next of its channel, or was given to the handler, whichever came last. */
    long sinceNanos;

    /** When it arrived, or its last automatic extension was requested. */
    long extendedNanos;

    /** When it must be assumed to have expired. */
    long deadlineNanos;

    Lease(StreamLeases stream, long epoch, Delivery delivery, long nowNanos) {
        this.stream = stream;
        this.epoch = epoch;
        this.delivery = delivery;
        this.sinceNanos = nowNanos;
        this.extendedNanos = nowNanos;
        this.deadlineNanos = nowNanos + stream.leaseNanos;
    }

    long id() {
        return delivery.getId();
    }
}
