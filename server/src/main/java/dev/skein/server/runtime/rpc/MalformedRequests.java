package dev.skein.server.runtime.rpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import dev.skein.core.Checks;
import dev.skein.proto.client.v1.PublishRequest;
import dev.skein.proto.error.v1.Reason;
import dev.skein.wire.Errors;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;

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
        Parser<Q> lenient = new Parser<>(parser, malformed, prototype.getDescriptorForType());
        ServerCallHandler<Q, A> handler = (call, headers) -> {
            EndableCall<Q, A> refusable = new EndableCall<>(call);
            return new Listener<>(method.getServerCallHandler().startCall(refusable, headers), refusable, lenient);
        };
        return ServerMethodDefinition.create(
                descriptor.toBuilder(lenient, descriptor.getResponseMarshaller())
                        .build(),
                handler);
    }

    /** @param malformed an instance that stands for every request that cannot be parsed */
    private record Parser<Q>(Marshaller<Q> strict, Q malformed, Descriptor type) implements Marshaller<Q> {

        @Override
        public InputStream stream(Q request) {
            return strict.stream(request);
        }

        @Override
        public Q parse(InputStream bytes) {
            try {
                CallBytes.Listener limit = CallBytes.decodingLimit();
                if (limit == null) {
                    return strict.parse(bytes);
                }
                ByteString request = UnsafeByteOperations.unsafeWrap(bytes.readAllBytes());
                DecodedSize size = DecodedSize.of(request, type);
                if (!limit.admitDecoded(size.heapBytes())) {
                    return malformed;
                }
                return size.unknownFields() == 0 || malformed instanceof PublishRequest
                        ? strict.parse(request.newInput())
                        : parseKnownFields(request);
            } catch (IOException | RuntimeException unreadable) {
                // Decompression happens while parsing, and its failures come in several types.
                return malformed;
            }
        }

        /** A user's request may be forwarded to other nodes. Only messages need their unknown fields. */
        @SuppressWarnings("unchecked") // it is the parser of that class
        private Q parseKnownFields(ByteString request) throws IOException {
            return (Q) DiscardUnknownFieldsParser.wrap(((Message) malformed).getParserForType())
                    .parseFrom(request);
        }
    }

    private static final class Listener<Q> extends SimpleForwardingServerCallListener<Q> {
        private final EndableCall<Q, ?> call;
        private final Parser<Q> parser;

        Listener(ServerCall.Listener<Q> handler, EndableCall<Q, ?> call, Parser<Q> parser) {
            super(call.guard(handler));
            this.call = call;
            this.parser = parser;
        }

        @Override
        @SuppressWarnings("ReferenceEquality") // a valid request may be empty too
        public void onMessage(Q request) {
            if (request == parser.malformed) {
                String expected = "a " + parser.type.getFullName() + " whose strings are UTF-8, within the size limit";
                call.end(Errors.of(Reason.REASON_INVALID_ARGUMENT, Checks.text("request", "malformed", expected)));
            } else {
                super.onMessage(request);
            }
        }
    }
}
