package dev.skein.server.grpc;

import dev.skein.proto.client.v1.MessagingGrpc;
import dev.skein.proto.client.v1.PatternsGrpc;
import dev.skein.proto.client.v1.SubscribePatternRequest;
import dev.skein.proto.client.v1.SubscribeRequest;
import dev.skein.server.access.Caller;
import dev.skein.server.grpc.wire.FrameBytes;
import dev.skein.server.grpc.wire.FrameMarshaller;
import dev.skein.server.grpc.wire.Inbound;
import dev.skein.server.grpc.wire.InboundMarshaller;
import dev.skein.server.grpc.wire.MessagingSchema;
import dev.skein.server.messaging.MessagingServices;
import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;

/**
 * The Messaging service. Bound by hand for one reason: frames of a session are read and written as bytes and not as decoded
 * messages. The names and the schema that reflection shows are those of the generated service.
 */
public final class MessagingCalls implements BindableService {

    private static final MethodDescriptor<Inbound, FrameBytes> SESSION = MessagingGrpc.getSessionMethod().toBuilder(
                    InboundMarshaller.INSTANCE, FrameMarshaller.INSTANCE)
            .build();

    private static final MethodDescriptor<SubscribeRequest, FrameBytes> SUBSCRIBE =
            MessagingGrpc.getSubscribeMethod().toBuilder(
                            MessagingGrpc.getSubscribeMethod().getRequestMarshaller(), FrameMarshaller.INSTANCE)
                    .build();

    private static final MethodDescriptor<SubscribePatternRequest, FrameBytes> SUBSCRIBE_PATTERN =
            PatternsGrpc.getSubscribePatternMethod().toBuilder(
                            PatternsGrpc.getSubscribePatternMethod().getRequestMarshaller(), FrameMarshaller.INSTANCE)
                    .build();

    private final Sessions sessions;
    private final UnaryCalls unary;

    public MessagingCalls(MessagingServices messaging) {
        this.sessions = new Sessions(messaging);
        this.unary = new UnaryCalls(
                messaging.shards(), messaging.publishing(), messaging.fanout().reads(), messaging.loops());
    }

    UnaryCalls unary() {
        return unary;
    }

    Sessions sessions() {
        return sessions;
    }

    @Override
    public ServerServiceDefinition bindService() {
        ServiceDescriptor generated = MessagingGrpc.getServiceDescriptor();
        ServiceDescriptor descriptor = ServiceDescriptor.newBuilder(generated.getName())
                .setSchemaDescriptor(new MessagingSchema())
                .addMethod(SESSION)
                .addMethod(SUBSCRIBE)
                .addMethod(MessagingGrpc.getPublishMethod())
                .addMethod(MessagingGrpc.getHistoryMethod())
                .addMethod(MessagingGrpc.getDescribeNamespaceMethod())
                .addMethod(MessagingGrpc.getDescribeChannelMethod())
                .build();
        return ServerServiceDefinition.builder(descriptor)
                .addMethod(SESSION, ServerCalls.asyncBidiStreamingCall(this::session))
                .addMethod(SUBSCRIBE, ServerCalls.asyncServerStreamingCall(this::subscribe))
                .addMethod(MessagingGrpc.getPublishMethod(), ServerCalls.asyncUnaryCall(unary::publish))
                .addMethod(MessagingGrpc.getHistoryMethod(), ServerCalls.asyncUnaryCall(unary::history))
                .addMethod(
                        MessagingGrpc.getDescribeNamespaceMethod(),
                        ServerCalls.asyncUnaryCall(unary::describeNamespace))
                .addMethod(MessagingGrpc.getDescribeChannelMethod(), ServerCalls.asyncUnaryCall(unary::describeChannel))
                .build();
    }

    private StreamObserver<Inbound> session(StreamObserver<FrameBytes> observer) {
        ServerCallStreamObserver<FrameBytes> out = (ServerCallStreamObserver<FrameBytes>) observer;
        out.disableAutoRequest();
        SessionInlet inlet = new SessionInlet();
        out.setOnCancelHandler(inlet::gone);
        out.setOnReadyHandler(inlet::ready);
        sessions.open(new StreamTransport(out), Caller.ofCall(), Session::new).ifPresent(inlet::attach);
        return inlet;
    }

    private void subscribe(SubscribeRequest request, StreamObserver<FrameBytes> out) {
        ServerStream.open(sessions, out, admission -> new SubscribeStream(admission, request));
    }

    /** The Patterns service, whose streams count as sessions too. */
    public BindableService patterns() {
        ServiceDescriptor generated = PatternsGrpc.getServiceDescriptor();
        ServiceDescriptor descriptor = ServiceDescriptor.newBuilder(generated.getName())
                .setSchemaDescriptor(generated.getSchemaDescriptor())
                .addMethod(SUBSCRIBE_PATTERN)
                .build();
        return () -> ServerServiceDefinition.builder(descriptor)
                .addMethod(SUBSCRIBE_PATTERN, ServerCalls.asyncServerStreamingCall(this::subscribePattern))
                .build();
    }

    private void subscribePattern(SubscribePatternRequest request, StreamObserver<FrameBytes> out) {
        ServerStream.open(sessions, out, admission -> new PatternStream(admission, request));
    }
}
