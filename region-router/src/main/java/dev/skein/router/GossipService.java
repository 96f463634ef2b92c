package dev.skein.router;

import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.gossip.v1.ExchangeRequest;
import dev.skein.proto.gossip.v1.ExchangeResponse;
import dev.skein.proto.gossip.v1.GossipGrpc;
import dev.skein.router.gossip.ExchangeAnswer;
import dev.skein.wire.Errors;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.function.Function;

/** Gossip's wire side: hands requests to the router's thread and its answers back. */
final class GossipService extends GossipGrpc.GossipImplBase {

    private final RouterLoop loop;
    private final Function<ExchangeRequest, ExchangeAnswer> core;

    GossipService(RouterLoop loop, Function<ExchangeRequest, ExchangeAnswer> core) {
        this.loop = loop;
        this.core = core;
    }

    @Override
    public void exchange(ExchangeRequest request, StreamObserver<ExchangeResponse> caller) {
        if (!loop.offer(() -> answer(request, caller))) {
            caller.onError(overloaded());
        }
    }

    private void answer(ExchangeRequest request, StreamObserver<ExchangeResponse> caller) {
        ExchangeAnswer answer = core.apply(request);
        if (answer instanceof ExchangeAnswer.Accepted accepted) {
            caller.onNext(accepted.response().toBuilder().setStreams(true).build());
            caller.onCompleted();
        } else if (answer instanceof ExchangeAnswer.Refused refused) {
            caller.onError(Errors.toStatus(refused.error()));
        }
    }

    @Override
    public StreamObserver<ExchangeRequest> exchangeStream(StreamObserver<ExchangeResponse> caller) {
        return new Requests((ServerCallStreamObserver<ExchangeResponse>) caller);
    }

    private static Throwable overloaded() {
        return Errors.toStatus(
                Errors.of(Reason.REASON_OVERLOADED, "the router is overloaded or stopping; retry later"));
    }

    /** One caller's stream. Its monitor keeps the router's thread and gRPC's from writing at the same time. */
    private final class Requests implements StreamObserver<ExchangeRequest> {

        private final ServerCallStreamObserver<ExchangeResponse> caller;
        private boolean ended;

        Requests(ServerCallStreamObserver<ExchangeResponse> caller) {
            this.caller = caller;
            caller.setOnCancelHandler(() -> end(() -> {}));
        }

        @Override
        public void onNext(ExchangeRequest request) {
            // Not ready: the caller sends without reading its responses.
            if (!caller.isReady() || !loop.offer(() -> respond(core.apply(request)))) {
                end(() -> caller.onError(overloaded()));
            }
        }

        private synchronized void respond(ExchangeAnswer answer) {
            if (answer instanceof ExchangeAnswer.Accepted accepted && !ended) {
                caller.onNext(accepted.response());
            } else if (answer instanceof ExchangeAnswer.Refused refused) {
                end(() -> caller.onError(Errors.toStatus(refused.error())));
            }
        }

        @Override
        public void onError(Throwable cause) {
            end(() -> {});
        }

        @Override
        public void onCompleted() {
            // Behind the responses that are still to be made.
            if (!loop.offer(() -> end(caller::onCompleted))) {
                end(() -> caller.onError(overloaded()));
            }
        }

        private synchronized void end(Runnable last) {
            if (!ended) {
                ended = true;
                last.run();
            }
        }
    }
}
