package dev.skein.server.runtime.rpc;

import dev.skein.core.FeatureLevel;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.replication.ReplicationException;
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

/** Refuses an admin RPC whose {@link RpcPolicy} needs a higher feature level than the cluster has. Thread-safe. */
public final class LevelGuard implements ServerInterceptor {
    private final Supplier<ControlState> control;

    public LevelGuard(Supplier<ControlState> control) {
        this.control = control;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        RpcPolicy.Feature feature = RpcPolicies.ofAdmin(call.getMethodDescriptor())
                .map(RpcPolicy::feature)
                .orElse(RpcPolicy.Feature.NONE);
        return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
            // The request has arrived by now, so the audit log can say what was refused.
            @Override
            public void onHalfClose() {
                try {
                    require(feature);
                } catch (ReplicationException refused) {
                    StatusRuntimeException status = Errors.toStatus(refused.error());
                    call.close(status.getStatus(), Objects.requireNonNullElseGet(status.getTrailers(), Metadata::new));
                    return;
                }
                super.onHalfClose();
            }
        };
    }

    private void require(RpcPolicy.Feature feature) {
        ControlState state = control.get();
        if (state.getVersion() == 0 && feature.level() > FeatureLevel.INITIAL) {
            throw new ReplicationException(Reason.REASON_STARTING, "the node has not received the control state yet");
        }
        FeatureGate.require(state, feature.level(), feature.name());
    }
}
