package dev.skein.client.internal.grpc;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;

/** Replaces gRPC's description of a transport failure by the diagnosis. A node's own refusals pass unchanged. */
final class ExplainedCalls implements ClientInterceptor {

    private static final Metadata.Key<byte[]> ERROR_DETAILS =
            Metadata.Key.of("grpc-status-details-bin", Metadata.BINARY_BYTE_MARSHALLER);

    private final ConnectionDiagnosis diagnosis;

    ExplainedCalls(ConnectionDiagnosis diagnosis) {
        this.diagnosis = diagnosis;
    }

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
            @Override
            public void start(Listener<A> listener, Metadata headers) {
                super.start(explaining(this, listener), headers);
            }
        };
    }

    private <A> ClientCall.Listener<A> explaining(ClientCall<?, A> call, ClientCall.Listener<A> listener) {
        return new SimpleForwardingClientCallListener<>(listener) {
            @Override
            public void onClose(Status status, Metadata trailers) {
                boolean explained = status.isOk() || trailers.containsKey(ERROR_DETAILS);
                super.onClose(explained ? status : explain(call, status), trailers);
            }
        };
    }

    private Status explain(ClientCall<?, ?> call, Status status) {
        try {
            // A call has a remote address only once the TLS and HTTP/2 handshakes of its connection have succeeded.
            boolean connected = call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) != null;
            return diagnosis.explain(status, connected);
        } catch (RuntimeException | Error thrown) {
            // gRPC would swallow this, and the call would never end.
            return status.withCause(thrown);
        }
    }
}
