package dev.skein.server.runtime.rpc;

import dev.skein.proto.error.v1.Error;
import dev.skein.wire.Errors;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.Objects;

/**
 * A call that an interceptor can end while its handler writes on another thread. The handler then sees a cancellation,
 * as it does when grpc-java has closed the call after an exception. Thread-safe.
 */
public class EndableCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
    private volatile boolean closed;
    private volatile boolean ended;

    public EndableCall(ServerCall<Q, A> call) {
        super(call);
    }

    /** Does nothing if the call is closed. */
    public final synchronized void end(Error error) {
        if (!closed) {
            ended = true;
            StatusRuntimeException status = Errors.toStatus(error);
            close(status.getStatus(), Objects.requireNonNullElseGet(status.getTrailers(), Metadata::new));
        }
    }

    /** Wraps the handler's listener. */
    public final ServerCall.Listener<Q> guard(ServerCall.Listener<Q> handler) {
        return new SimpleForwardingServerCallListener<>(handler) {
            @Override
            public void onMessage(Q request) {
                if (!ended) {
                    super.onMessage(request);
                }
            }

            @Override
            public void onHalfClose() {
                if (!ended) {
                    super.onHalfClose();
                }
            }

            @Override
            public void onReady() {
                drained();
                super.onReady();
            }

            @Override
            public void onComplete() {
                released();
                if (ended || !closed) {
                    super.onCancel();
                } else {
                    super.onComplete();
                }
            }

            @Override
            public void onCancel() {
                released();
                super.onCancel();
            }
        };
    }

    /** The transport takes more responses. */
    protected void drained() {}

    /** The transport has sent or dropped everything, and has forgotten the call. */
    protected void released() {}

    @Override
    public synchronized void sendHeaders(Metadata headers) {
        if (!ended) {
            super.sendHeaders(headers);
        }
    }

    @Override
    public synchronized void sendMessage(A message) {
        if (!ended) {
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
        return ended || super.isCancelled();
    }
}
