package dev.skein.server.grpc;

import dev.skein.proto.client.v1.ConsumeRequest;
import dev.skein.proto.client.v1.ConsumersGrpc;
import dev.skein.server.access.Caller;
import dev.skein.server.consumer.ConsumerGroups;
import dev.skein.server.grpc.wire.FrameBytes;
import dev.skein.server.grpc.wire.FrameMarshaller;
import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.util.Optional;
import java.util.function.Consumer;

/** The Consumers service. It is bound by hand so that messages are sent as the bytes that are stored. Thread-safe. */
public final class ConsumerCalls implements BindableService {
    private static final MethodDescriptor<ConsumeRequest, FrameBytes> CONSUME =
            ConsumersGrpc.getConsumeMethod().toBuilder(
                            ConsumersGrpc.getConsumeMethod().getRequestMarshaller(), FrameMarshaller.INSTANCE)
                    .build();

    private final Sessions sessions;
    private final ConsumerGroups groups;

    /** @param messaging its sessions and these streams are counted and limited together */
    public ConsumerCalls(MessagingCalls messaging, ConsumerGroups groups) {
        this.sessions = messaging.sessions();
        this.groups = groups;
    }

    @Override
    public ServerServiceDefinition bindService() {
        ServiceDescriptor generated = ConsumersGrpc.getServiceDescriptor();
        return ServerServiceDefinition.builder(ServiceDescriptor.newBuilder(generated.getName())
                        .setSchemaDescriptor(generated.getSchemaDescriptor())
                        .addMethod(CONSUME)
                        .build())
                .addMethod(CONSUME, ServerCalls.asyncBidiStreamingCall(this::consume))
                .build();
    }

    private StreamObserver<ConsumeRequest> consume(StreamObserver<FrameBytes> observer) {
        ServerCallStreamObserver<FrameBytes> out = (ServerCallStreamObserver<FrameBytes>) observer;
        out.disableAutoRequest();
        Inlet inlet = new Inlet();
        out.setOnCancelHandler(() -> inlet.onLoop(ConsumeStream::lost));
        out.setOnReadyHandler(() -> inlet.onLoop(ConsumeStream::ready));
        inlet.stream = sessions.open(
                new StreamTransport(out), Caller.ofCall(), admission -> new ConsumeStream(admission, groups));
        return inlet;
    }

    /** Carries a call's events to its stream's loop. */
    private static final class Inlet implements StreamObserver<ConsumeRequest> {
        /** Empty if the call was refused. */
        private volatile Optional<ConsumeStream> stream = Optional.empty();

        @Override
        public void onNext(ConsumeRequest frame) {
            onLoop(open -> open.received(frame));
        }

        @Override
        public void onError(Throwable failure) {
            onLoop(ConsumeStream::lost);
        }

        @Override
        public void onCompleted() {
            onLoop(ConsumeStream::finished);
        }

        void onLoop(Consumer<ConsumeStream> event) {
            stream.ifPresent(open -> open.loop().execute(() -> event.accept(open)));
        }
    }
}
