package dev.skein.server.runtime.rpc;

import com.google.protobuf.Message;
import dev.skein.core.Checks;
import dev.skein.proto.error.v1.Reason;
import dev.skein.wire.Errors;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.InputStream;
import java.util.List;
import java.util.Objects;

/**
 * Refuses a request that is no valid protobuf message with {@code INVALID_ARGUMENT}. By itself, grpc-java reports an
 * application error to the caller, and logs a stack trace for each such request.
 */
public final class MalformedRequests {

    private MalformedRequests() {}

    /** Methods with marshallers of their own stay as they are. */
    public static ServerServiceDefinition refusedBy(ServerServiceDefinition service) {
        List<ServerMethodDefinition<?, ?>> methods = service.getMethods().stream()
                .<ServerMethodDefinition<?, ?>>map(MalformedRequests::guard)
                .toList();
        ServiceDescriptor.Builder descriptor = ServiceDescriptor.newBuilder(
                        service.getServiceDescriptor().getName())
                .setSchemaDescriptor(service.getServiceDescriptor().getSchemaDescriptor());
        methods.forEach(method -> descriptor.addMethod(method.getMethodDescriptor()));
        ServerServiceDefinition.Builder guarded = ServerServiceDefinition.builder(descriptor.build());
        methods.forEach(guarded::addMethod);
        return guarded.build();
    }

    private static <Q, A> ServerMethodDefinition<Q, A> guard(ServerMethodDefinition<Q, A> method) {
        MethodDescriptor<Q, A> descriptor = method.getMethodDescriptor();
        if (!(descriptor.getRequestMarshaller() instanceof PrototypeMarshaller<Q> parser)
                || !(parser.getMessagePrototype() instanceof Message prototype)) {
            return method;
        }
        Q malformed =
                parser.getMessageClass().cast(prototype.newBuilderForType().buildPartial());
        Parser<Q> lenient =
                new Parser<>(parser, malformed, prototype.getDescriptorForType().getFullName());
        ServerCallHandler<Q, A> handler = (call, headers) -> {
            Call<Q, A> refusable = new Call<>(call);
            return new Listener<>(method.getServerCallHandler().startCall(refusable, headers), refusable, lenient);
        };
        return ServerMethodDefinition.create(
                descriptor.toBuilder(lenient, descriptor.getResponseMarshaller())
                        .build(),
                handler);
    }

    /** @param malformed an instance that stands for every request that cannot be parsed */
    private record Parser<Q>(Marshaller<Q> strict, Q malformed, String type) implements Marshaller<Q> {

        @Override
        public InputStream stream(Q request) {
            return strict.stream(request);
        }

        @Override
        public Q parse(InputStream bytes) {
            try {
                return strict.parse(bytes);
            } catch (RuntimeException unreadable) {
                // Decompression happens while parsing, and its failures come in several types.
                return malformed;
            }
        }
    }

    /** The handler of a stream may be writing on another thread when the call is refused. */
    private static final class Call<Q, A> extends SimpleForwardingServerCall<Q, A> {
        private volatile boolean closed;
        private volatile boolean refused;

        Call(ServerCall<Q, A> call) {
            super(call);
        }

        synchronized void refuse(String type) {
            String text = Checks.text(
                    "request", "malformed", "a " + type + " whose strings are UTF-8, within the size limit");
            StatusRuntimeException error = Errors.toStatus(Errors.of(Reason.REASON_INVALID_ARGUMENT, text));
            if (!closed) {
                close(error.getStatus(), Objects.requireNonNullElseGet(error.getTrailers(), Metadata::new));
            }
            refused = true;
        }

        @Override
        public synchronized void sendHeaders(Metadata headers) {
            if (!refused) {
                super.sendHeaders(headers);
            }
        }

        @Override
        public synchronized void sendMessage(A message) {
            if (!refused) {
                super.sendMessage(message);
            }
        }

        @Override
        public synchronized void close(Status status, Metadata trailers) {
            if (!refused) {
                closed = true;
                super.close(status, trailers);
            }
        }
    }

    /** A call that was refused, or that grpc-java has closed after an exception, looks cancelled to its handler. */
    private static final class Listener<Q> extends SimpleForwardingServerCallListener<Q> {
        private final Call<Q, ?> call;
        private final Parser<Q> parser;

        Listener(ServerCall.Listener<Q> handler, Call<Q, ?> call, Parser<Q> parser) {
            super(handler);
            this.call = call;
            this.parser = parser;
        }

        @Override
        @SuppressWarnings("ReferenceEquality") // a valid request may be empty too
        public void onMessage(Q request) {
            if (request == parser.malformed) {
                call.refuse(parser.type);
            } else if (!call.refused) {
                super.onMessage(request);
            }
        }

        @Override
        public void onHalfClose() {
            if (!call.refused) {
                super.onHalfClose();
            }
        }

        @Override
        public void onComplete() {
            if (call.refused || !call.closed) {
                super.onCancel();
            } else {
                super.onComplete();
            }
        }
    }
}
