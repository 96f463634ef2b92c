package dev.skein.server.grpc;

import dev.skein.proto.error.v1.Error;
import dev.skein.server.access.Caller;
import dev.skein.server.messaging.session.FairShares;
import dev.skein.server.runtime.rpc.EndableCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.util.concurrent.atomic.AtomicInteger;

/** Shares the open calls of a method among users, for a service that limits them but knows no users. Thread-safe. */
public final class CallShares implements ServerInterceptor {
    private final String method;
    private final AtomicInteger open = new AtomicInteger();
    private final FairShares shares;

    public CallShares(MethodDescriptor<?, ?> method, int callsMax) {
        this.method = method.getFullMethodName();
        this.shares = new FairShares(method.getBareMethodName() + " calls", callsMax, () -> callsMax - open.get());
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        if (!call.getMethodDescriptor().getFullMethodName().equals(method)) {
            return next.startCall(call, headers);
        }
        long share = Caller.shareOf(Caller.ofCall());
        EndableCall<Q, A> counted = new EndableCall<>(call) {
            @Override
            protected void released() {
                open.decrementAndGet();
                shares.release(share);
            }
        };
        Error refusal = shares.take(share);
        if (refusal != null) {
            counted.end(refusal);
            return new ServerCall.Listener<>() {};
        }
        open.incrementAndGet();
        return counted.guard(next.startCall(counted, headers));
    }
}
