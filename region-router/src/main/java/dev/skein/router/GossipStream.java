package dev.skein.router;

import dev.skein.core.TimeSource;
import dev.skein.proto.gossip.v1.ExchangeRequest;
import dev.skein.proto.gossip.v1.ExchangeResponse;
import dev.skein.proto.gossip.v1.GossipGrpc;
import io.grpc.Status;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A stream that carries the exchanges with one peer, one at a time. A call for each costs several times as much CPU.
 * Lives on the router's thread; gRPC's callbacks only post to it.
 */
final class GossipStream {

    /** A stream is then replaced, so that it does not keep a connection to a peer that is no longer chosen. */
    private static final long AGE_NANOS_MAX = Duration.ofMinutes(1).toNanos();

    /** Told the outcome of one exchange, once, on the router's thread. */
    interface Outcome {
        void answered(ExchangeResponse response, long receivedNanos);

        void failed(Throwable cause);
    }

    private final ClientCallStreamObserver<ExchangeRequest> requests;
    private final TimeSource time;
    private final long openedNanos;
    private @Nullable Outcome waiting;
    private long deadlineNanos;
    private boolean ended;

    GossipStream(GossipGrpc.GossipStub peer, RouterLoop loop, TimeSource time) {
        this.time = time;
        this.openedNanos = time.nanoTime();
        this.requests = (ClientCallStreamObserver<ExchangeRequest>) peer.exchangeStream(new Responses(loop));
    }

    boolean isFree() {
        return !ended && waiting == null;
    }

    void send(ExchangeRequest request, Duration timeout, Outcome outcome) {
        requests.onNext(request);
        waiting = outcome;
        deadlineNanos = time.nanoTime() + timeout.toNanos();
    }

    /** Ends the stream if its exchange is overdue or it is too old; returns whether it has ended. */
    boolean expire(long nowNanos) {
        if (waiting != null && nowNanos - deadlineNanos >= 0) {
            end(Status.DEADLINE_EXCEEDED.withDescription("no response").asRuntimeException());
        } else if (waiting == null && nowNanos - openedNanos > AGE_NANOS_MAX) {
            close();
        }
        return ended;
    }

    void close() {
        end(Status.CANCELLED.withDescription("the stream is closed").asRuntimeException());
    }

    private void end(Throwable cause) {
        if (ended) {
            return;
        }
        ended = true;
        requests.cancel("gossip stream ended", null);
        Outcome outcome = take();
        if (outcome != null) {
            outcome.failed(cause);
        }
    }

    private void answered(ExchangeResponse response, long receivedNanos) {
        Outcome outcome = take();
        if (outcome != null) {
            outcome.answered(response, receivedNanos);
        } else {
            close();
        }
    }

    private @Nullable Outcome take() {
        Outcome outcome = waiting;
        waiting = null;
        return outcome;
    }

    private final class Responses implements StreamObserver<ExchangeResponse> {

        private final RouterLoop loop;

        Responses(RouterLoop loop) {
            this.loop = loop;
        }

        @Override
        public void onNext(ExchangeResponse response) {
            long receivedNanos = time.nanoTime();
            loop.post(() -> answered(response, receivedNanos));
        }

        @Override
        public void onError(Throwable cause) {
            loop.post(() -> end(cause));
        }

        @Override
        public void onCompleted() {
            loop.post(GossipStream.this::close);
        }
    }
}
