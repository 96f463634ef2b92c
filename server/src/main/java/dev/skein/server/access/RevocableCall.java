package dev.skein.server.access;

import dev.skein.server.access.jwt.RefusedCredential;
import dev.skein.server.access.token.Grant;
import dev.skein.wire.Errors;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.Objects;

/**
 * A response stream that ends when its credential is revoked. Its service then sees a cancellation. Expiry does not end
 * it, because it cannot be refreshed, and an export may take longer than a token lives. Thread-safe.
 */
final class RevocableCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
    private final AccessControl access;
    private final Grant grant;
    private long responses;
    private boolean closed;
    private volatile boolean revoked;

    RevocableCall(ServerCall<Q, A> call, AccessControl access, Grant grant) {
        super(call);
        this.access = access;
        this.grant = grant;
    }

    /** Watches the credential until the call ends. */
    ServerCall.Listener<Q> watch(ServerCall.Listener<Q> service) {
        access.calls().add(this);
        return new SimpleForwardingServerCallListener<>(service) {
            @Override
            public void onComplete() {
                access.calls().remove(RevocableCall.this);
                if (revoked) {
                    super.onCancel();
                } else {
                    super.onComplete();
                }
            }

            @Override
            public void onCancel() {
                access.calls().remove(RevocableCall.this);
                super.onCancel();
            }
        };
    }

    synchronized void check() {
        // A gateway-only node does not know the type of a call that it relays. A single response must arrive, because
        // its action has taken effect, and may have been to revoke this credential.
        boolean maybeUnary = getMethodDescriptor().getType() == MethodDescriptor.MethodType.UNKNOWN && responses < 2;
        RefusedCredential problem = closed || maybeUnary ? null : access.state().revoked(grant);
        if (problem != null) {
            revoked = true;
            StatusRuntimeException status = Errors.toStatus(problem.error());
            close(status.getStatus(), Objects.requireNonNullElseGet(status.getTrailers(), Metadata::new));
        }
    }

    @Override
    public synchronized void sendHeaders(Metadata headers) {
        if (!closed) {
            super.sendHeaders(headers);
        }
    }

    @Override
    public synchronized void sendMessage(A message) {
        responses++;
        check();
        if (!closed) {
            super.sendMessage(message);
        }
    }

    @Override
    public synchronized void close(Status status, Metadata trailers) {
        if (!closed) {
            closed = true;
            super.close(status, trailers);
        }
    }

    @Override
    public boolean isCancelled() {
        return revoked || super.isCancelled();
    }
}
