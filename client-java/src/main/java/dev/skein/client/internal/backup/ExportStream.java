package dev.skein.client.internal.backup;

import dev.skein.client.Reason;
import dev.skein.client.SkeinException;
import dev.skein.client.internal.backup.format.FileThreads;
import dev.skein.client.internal.core.Failures;
import dev.skein.core.text.Durations;
import dev.skein.proto.backup.v1.ExportRequest;
import dev.skein.proto.backup.v1.ExportResponse;
import dev.skein.proto.replication.v1.ExportChunk;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** An Export call, read by a blocking thread. It asks for one chunk ahead, so a slow reader slows the server. */
final class ExportStream implements AutoCloseable {

    private final Duration silenceMax;

    /** At most one chunk and one failure. */
    private final BlockingQueue<Event> events = new LinkedBlockingQueue<>();

    private volatile @Nullable ClientCallStreamObserver<ExportRequest> call;

    ExportStream(Duration silenceMax) {
        this.silenceMax = silenceMax;
    }

    /** Observes one attempt to open the stream. Until the first chunk, a failure goes to {@code opened}. */
    StreamObserver<ExportResponse> attempt(StreamObserver<Boolean> opened) {
        return new ClientResponseObserver<ExportRequest, ExportResponse>() {
            private boolean begun;

            @Override
            public void beforeStart(ClientCallStreamObserver<ExportRequest> started) {
                started.disableAutoRequestWithInitial(1);
                call = started;
            }

            @Override
            public void onNext(ExportResponse response) {
                events.add(response::getChunk);
                if (!begun) {
                    begun = true;
                    opened.onNext(true);
                }
            }

            @Override
            public void onError(Throwable failure) {
                if (begun) {
                    events.add(() -> {
                        throw Failures.of(failure);
                    });
                } else {
                    opened.onError(failure);
                }
            }

            @Override
            public void onCompleted() {
                onError(new SkeinException(Reason.UNAVAILABLE, "the export ended early", false));
            }
        };
    }

    /** The call has no deadline, so a node that accepts it and stays silent is noticed here. */
    void awaitOpen(CompletableFuture<Boolean> opened) {
        long millis = silenceMax.multipliedBy(2).toMillis();
        if (!FileThreads.await(opened.completeOnTimeout(false, millis, TimeUnit.MILLISECONDS))) {
            throw silent();
        }
    }

    /** Waits for the next chunk. The one with {@code end} is the last. */
    ExportChunk next() {
        Event event;
        try {
            event = events.poll(silenceMax.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException interrupted) {
            throw FileThreads.cancelled();
        }
        if (event == null) {
            throw silent();
        }
        ExportChunk chunk = event.chunk();
        Objects.requireNonNull(call).request(1);
        return chunk;
    }

    @Override
    public void close() {
        ClientCallStreamObserver<ExportRequest> open = call;
        if (open != null) {
            open.cancel("the backup has stopped reading", null);
        }
    }

    private SkeinException silent() {
        return new SkeinException(
                Reason.DEADLINE, "the export sent nothing for " + Durations.format(silenceMax), false);
    }

    /** Returns a chunk, or throws what ended the stream. */
    private interface Event {
        ExportChunk chunk();
    }
}
