package dev.skein.server.admin;

import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.collect.Multiset;
import com.google.protobuf.Message;
import dev.skein.proto.admin.v1.CreateKeyRequest;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.replication.ReplicationException;
import dev.skein.server.access.Caller;
import dev.skein.server.peer.Reply;
import dev.skein.server.runtime.rpc.RpcPolicies;
import dev.skein.server.runtime.rpc.RpcPolicy;
import dev.skein.wire.Errors;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Passes the admin calls of a tenant's credential through its {@link TenantScope}. It stands behind the audit log, which
 * so records what it refuses. Thread-safe.
 */
public final class TenantGuard implements ServerInterceptor {

    private final Supplier<ControlState> control;

    /** The bytes of the requests that have passed and have no response yet, by tenant. */
    private final Multiset<String> inFlight = ConcurrentHashMultiset.create();

    public TenantGuard(Supplier<ControlState> control) {
        this.control = control;
    }

    @Override
    @SuppressWarnings("unchecked") // a scope keeps the type of each message
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        Caller caller = Caller.ofCall();
        boolean forTenants = RpcPolicies.ofAdmin(call.getMethodDescriptor())
                .filter(RpcPolicy::forTenants)
                .isPresent();
        if (caller == null || caller.tenant().isEmpty() || !forTenants) {
            return next.startCall(call, headers);
        }
        TenantScope scope = new TenantScope(caller.tenant(), control.get());
        AtomicInteger held = new AtomicInteger();
        ServerCall<Q, A> confined = new SimpleForwardingServerCall<>(call) {
            @Override
            public void sendMessage(A response) {
                super.sendMessage((A) scope.response((Message) response));
            }

            @Override
            public void close(Status status, Metadata trailers) {
                inFlight.remove(scope.tenant(), held.getAndSet(0));
                super.close(status, trailers);
            }
        };
        return new SimpleForwardingServerCallListener<>(next.startCall(confined, headers)) {
            private @Nullable Message request;

            @Override
            public void onMessage(Q received) {
                request = (Message) received;
            }

            // A handler with one request starts here. The state is read now, because a client can hold a call open.
            @Override
            public void onHalfClose() {
                try {
                    Error problem = caller.problem();
                    if (problem != null) {
                        throw new ReplicationException(problem);
                    }
                    if (request != null) {
                        held.set(request.getSerializedSize());
                        int others = inFlight.add(scope.tenant(), held.get());
                        Message passed = new TenantScope(scope.tenant(), control.get(), others).request(request);
                        if (passed instanceof CreateKeyRequest) {
                            caller.takeLastingRecords(1);
                        }
                        super.onMessage((Q) passed);
                    }
                } catch (ReplicationException | IllegalArgumentException refused) {
                    StatusRuntimeException status =
                            Errors.toStatus(Reply.asRefusal(refused).error());
                    confined.close(
                            status.getStatus(), Objects.requireNonNullElseGet(status.getTrailers(), Metadata::new));
                    return;
                }
                super.onHalfClose();
            }
        };
    }
}
