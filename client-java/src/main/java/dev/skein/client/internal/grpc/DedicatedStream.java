package dev.skein.client.internal.grpc;

import dev.skein.client.internal.core.Failures;
import dev.skein.client.internal.core.StreamLink;
import dev.skein.wire.SocketBytes;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/** A stream on its own connection, so that it can finish its work after the session has moved to another node. */
public final class DedicatedStream<Q, R> extends ClientCall.Listener<R> implements StreamLink<Q> {
    private final ManagedChannel channel;
    private final ClientCall<Q, R> call;
    private final LongSupplier received;
    private final Executor loop;
    private final Events<R> events;
    private boolean finished;
    private boolean over;

    private DedicatedStream(
            Transport transport, String endpoint, MethodDescriptor<Q, R> method, Executor loop, Events<R> events) {
        this.channel = transport.openPaced(endpoint);
        this.received = SocketBytes.counter(channel);
        this.call = channel.newCall(method, CallOptions.DEFAULT);
        this.loop = loop;
        this.events = events;
    }

    /** Opens streams whose responses are left to the receiver to decode. */
    public static <Q> Opener<Q, byte[]> opener(Transport transport, MethodDescriptor<Q, ?> method, Executor loop) {
        MethodDescriptor<Q, byte[]> encoded = Responses.encoded(method);
        return (endpoint, events) -> {
            DedicatedStream<Q, byte[]> stream = new DedicatedStream<>(transport, endpoint, encoded, loop, events);
            stream.call.start(stream, new Metadata());
            stream.call.request(1);
            return stream;
        };
    }

    @Override
    public void send(Q frame) {
        if (!over && !finished) {
            call.sendMessage(frame);
        }
    }

    @Override
    public long receivedBytes() {
        return received.getAsLong();
    }

    @Override
    public void finish() {
        if (!over && !finished) {
            finished = true;
            call.halfClose();
        }
    }

    @Override
    public void close() {
        if (!over) {
            over = true;
            call.cancel("the client leaves this stream", null);
            channel.shutdownNow();
        }
    }

    @Override
    public void onMessage(R frame) {
        call.request(1);
        loop.execute(() -> {
            if (!over) {
                events.frame(frame);
            }
        });
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        channel.shutdownNow();
        loop.execute(() -> {
            if (!over) {
                over = true;
                events.ended(Failures.ofStream(status, trailers));
            }
        });
    }
}
