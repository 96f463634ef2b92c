package dev.skein.client.internal.grpc;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A session's connection, for the calls beside its stream. They end with the session, so that they can be repeated at
 * another node. A call that cannot be repeated keeps the connection open instead: the node may only have stalled, and
 * its response is the only way to learn the outcome.
 */
public final class SessionChannel extends Channel {

    static final String CLOSED = "the session's connection was closed";

    private final ManagedChannel connection;
    private final Set<Context.CancellableContext> ending = ConcurrentHashMap.newKeySet();
    private final Set<Context.CancellableContext> lasting = ConcurrentHashMap.newKeySet();

    SessionChannel(ManagedChannel connection) {
        this.connection = connection;
    }

    @Override
    public String authority() {
        return connection.authority();
    }

    @Override
    public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
        return newCall(method, options, ending);
    }

    /** The same connection for calls that outlast the session. Each must have a deadline. */
    Channel outlastingSession() {
        return new Channel() {
            @Override
            public String authority() {
                return connection.authority();
            }

            @Override
            public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
                return SessionChannel.this.newCall(method, options, lasting);
            }
        };
    }

    /** Ends the calls that do not outlast the session, and closes the connection once the others have ended. */
    void close() {
        if (lasting.isEmpty()) {
            connection.shutdownNow();
        } else {
            connection.shutdown();
            ending.forEach(call -> call.cancel(new CancellationException(CLOSED)));
        }
    }

    private <Q, A> ClientCall<Q, A> newCall(
            MethodDescriptor<Q, A> method, CallOptions options, Set<Context.CancellableContext> open) {
        // Unlike ClientCall.cancel, a cancelled context does not make the caller's next write throw.
        Context.CancellableContext context = Context.current().withCancellation();
        Context previous = context.attach();
        try {
            return tracked(connection.newCall(method, options), context, open);
        } finally {
            context.detach(previous);
        }
    }

    private static <Q, A> ClientCall<Q, A> tracked(
            ClientCall<Q, A> call, Context.CancellableContext context, Set<Context.CancellableContext> open) {
        return new SimpleForwardingClientCall<>(call) {
            @Override
            public void start(Listener<A> listener, Metadata headers) {
                open.add(context);
                super.start(
                        new SimpleForwardingClientCallListener<>(listener) {
                            @Override
                            public void onClose(Status status, Metadata trailers) {
                                // Not cancelled, which would also end a call that the listener has started.
                                open.remove(context);
                                super.onClose(status, trailers);
                            }
                        },
                        headers);
            }
        };
    }
}
