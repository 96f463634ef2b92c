package dev.skein.client.internal.grpc;

import dev.skein.client.Reason;
import dev.skein.client.SkeinException;
import dev.skein.client.internal.core.Failures;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ClientResponseObserver;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Responses that one blocking thread reads. It asks for one response ahead, so a slow reader slows the server. */
public final class EncodedStream implements AutoCloseable {

    /** At most one response and one failure. Each returns the response, or throws what ended the stream. */
    private final BlockingQueue<Supplier<byte[]>> events = new LinkedBlockingQueue<>();

    private final CompletableFuture<Boolean> opened;
    private volatile @Nullable ClientCallStreamObserver<byte[]> call;

    EncodedStream(Requests requests, MethodDescriptor<byte[], byte[]> method, byte[] request, Duration retryFor) {
        opened = requests.send(
                retryFor,
                true,
                (channel, _, first) -> ClientCalls.asyncServerStreamingCall(
                        channel.newCall(method, CallOptions.DEFAULT), request, attempt(first)));
    }

    /** Completes with true at the first response, or fails with the last attempt's {@link SkeinException}. */
    public CompletableFuture<Boolean> opened() {
        return opened;
    }

    /**
     * Waits for the next response; empty after the timeout. The reader must know which response is the last.
     *
     * @throws SkeinException if the stream has ended
     */
    public Optional<byte[]> next(Duration timeout) throws InterruptedException {
        Supplier<byte[]> event = events.poll(timeout.toMillis(), TimeUnit.MILLISECONDS);
        if (event == null) {
            return Optional.empty();
        }
        byte[] response = event.get();
        Objects.requireNonNull(call).request(1);
        return Optional.of(response);
    }

    @Override
    public void close() {
        opened.cancel(true);
        ClientCallStreamObserver<byte[]> open = call;
        if (open != null) {
            open.cancel("the client has stopped reading", null);
        }
    }

    /** Observes one attempt to open the stream. Until the first response, a failure goes to {@code first}. */
    private StreamObserver<byte[]> attempt(StreamObserver<Boolean> first) {
        return new ClientResponseObserver<byte[], byte[]>() {
            private boolean begun;

            @Override
            public void beforeStart(ClientCallStreamObserver<byte[]> started) {
                started.disableAutoRequestWithInitial(1);
                call = started;
            }

            @Override
            public void onNext(byte[] response) {
                events.add(() -> response);
                if (!begun) {
                    begun = true;
                    first.onNext(true);
                }
            }

            @Override
            public void onError(Throwable failure) {
                if (begun) {
                    events.add(() -> {
                        throw Failures.of(failure);
                    });
                } else {
                    first.onError(failure);
                }
            }

            @Override
            public void onCompleted() {
                onError(new SkeinException(Reason.UNAVAILABLE, "the stream ended early", false));
            }
        };
    }
}
