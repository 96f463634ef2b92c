package dev.skein.server.access;

import dev.skein.server.access.jwt.RefusedCredential;
import dev.skein.server.access.token.Grant;
import dev.skein.server.runtime.rpc.EndableCall;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;

/**
 * A response stream that ends when its credential is revoked. Its service then sees a cancellation. Expiry does not end
 * it, because it cannot be refreshed, and an export may take longer than a token lives. Thread-safe.
 */
final class RevocableCall<Q, A> extends EndableCall<Q, A> {
    private final AccessControl access;
    private final Grant grant;
    private long responses;

    RevocableCall(ServerCall<Q, A> call, AccessControl access, Grant grant) {
        super(call);
        this.access = access;
        this.grant = grant;
    }

    /** Watches the credential until the call ends. */
    ServerCall.Listener<Q> watch(ServerCall.Listener<Q> service) {
        access.calls().add(this);
        return guard(service);
    }

    @Override
    protected void released() {
        access.calls().remove(this);
    }

    synchronized void check() {
        // A gateway-only node does not know the type of a call that it relays. A single response must arrive, because
        // its action has taken effect, and may have been to revoke this credential.
        boolean maybeUnary = getMethodDescriptor().getType() == MethodDescriptor.MethodType.UNKNOWN && responses < 2;
        RefusedCredential problem = maybeUnary ? null : access.state().revoked(grant);
        if (problem != null) {
            end(problem.error());
        }
    }

    @Override
    public synchronized void sendMessage(A message) {
        responses++;
        check();
        super.sendMessage(message);
    }
}
