package dev.skein.server.admin.backup;

import dev.skein.proto.backup.v1.ExportResponse;
import dev.skein.server.peer.Reply;
import dev.skein.wire.Errors;
import io.grpc.stub.ServerCallStreamObserver;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Sends one export to its caller. It asks for a chunk only while the caller can take one. Thread-safe. */
final class ExportCall {

    private final ServerCallStreamObserver<ExportResponse> caller;
    private final Consumer<ExportCall> whenEnded;

    // Guarded by this.
    private @Nullable ChunkSource source;
    private boolean waitingForCaller;
    private long sentNanos;
    private boolean ended;

    /** Must be created inside the gRPC handler, where callbacks can still be set. */
    ExportCall(ServerCallStreamObserver<ExportResponse> caller, Consumer<ExportCall> whenEnded) {
        this.caller = caller;
        this.whenEnded = whenEnded;
        caller.setOnReadyHandler(this::pull);
        caller.setOnCancelHandler(this::end);
    }

    /** Asks a source for its first chunk. If that fails, another source may be tried. */
    CompletableFuture<ExportResponse> tryFrom(ChunkSource candidate) {
        synchronized (this) {
            if (ended) {
                candidate.close();
                // Nobody is left to try another source for.
                return new CompletableFuture<>();
            }
            if (source != null) {
                source.close();
            }
            source = candidate;
        }
        return candidate.next();
    }

    /** Sends the chunk that the source has delivered, or its failure. */
    void deliver(@Nullable ExportResponse response, @Nullable Throwable failure) {
        if (response == null) {
            fail(Objects.requireNonNull(failure));
        } else if (send(response)) {
            pull();
        }
    }

    synchronized boolean isStalled(Duration longerThan) {
        return waitingForCaller && System.nanoTime() - sentNanos > longerThan.toNanos();
    }

    synchronized void fail(Throwable failure) {
        if (!ended) {
            end();
            caller.onError(Errors.toStatus(Reply.asRefusal(failure).error()));
        }
    }

    /** Returns whether more chunks follow. */
    private synchronized boolean send(ExportResponse response) {
        if (ended) {
            return false;
        }
        caller.onNext(response);
        if (response.getChunk().hasEnd()) {
            end();
            caller.onCompleted();
            return false;
        }
        waitingForCaller = true;
        sentNanos = System.nanoTime();
        return true;
    }

    private void pull() {
        ChunkSource from;
        synchronized (this) {
            if (ended || !waitingForCaller || !caller.isReady()) {
                return;
            }
            waitingForCaller = false;
            from = Objects.requireNonNull(source);
        }
        CompletableFuture.completedFuture(from).thenCompose(ChunkSource::next).whenComplete(this::deliver);
    }

    private synchronized void end() {
        ended = true;
        if (source != null) {
            source.close();
            source = null;
        }
        whenEnded.accept(this);
    }
}
