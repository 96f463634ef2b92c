package dev.skein.server.runtime.rpc;

import dev.skein.proto.replication.v1.ControlState;
import dev.skein.replication.control.FeatureGate;
import dev.skein.wire.Errors;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.StatusRuntimeException;
import java.util.Objects;
import java.util.function.Supplier;

/** Refuses admin RPCs until the cluster serves clients, unless their {@link RpcPolicy} allows them. Thread-safe. */
public final class LevelGuard implements ServerInterceptor {
    private final Supplier<ControlState> control;

    public LevelGuard(Supplier<ControlState> control) {
        this.control = control;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        if (RpcPolicies.ofAdmin(call.getMethodDescriptor())
                .map(RpcPolicy::beforeServing)
                .orElse(true)) {
            return next.startCall(call, headers);
        }
        return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
            // The request has arrived by now, so the audit log can say what was refused.
            @Override
            public void onHalfClose() {
                ControlState state = control.get();
                if (!FeatureGate.serves(state)) {
                    StatusRuntimeException status = Errors.toStatus(FeatureGate.notServing(state));
                    call.close(status.getStatus(), Objects.requireNonNullElseGet(status.getTrailers(), Metadata::new));
                    return;
                }
                super.onHalfClose();
            }
        };
    }
}
