package dev.skein.server.admin.backup;

import dev.skein.proto.backup.v1.BackupPeerGrpc;
import dev.skein.proto.backup.v1.ExportRequest;
import dev.skein.proto.backup.v1.ExportResponse;
import dev.skein.proto.error.v1.Reason;
import dev.skein.replication.ReplicationException;
import dev.skein.server.peer.Peer;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Reads an export from another node, one chunk at a time. Thread-safe. */
final class RemoteChunks implements ChunkSource, ClientResponseObserver<ExportRequest, ExportResponse> {

    /** Longer than a confirmed read may take, and shorter than a client waits. */
    private static final long SILENCE_SECONDS_MAX = 30;

    private volatile @Nullable ClientCallStreamObserver<ExportRequest> call;
    private volatile CompletableFuture<ExportResponse> pending = new CompletableFuture<>();
    private volatile @Nullable ReplicationException ended;

    private RemoteChunks() {}

    static RemoteChunks open(Peer replica, ExportRequest request) {
        RemoteChunks chunks = new RemoteChunks();
        BackupPeerGrpc.newStub(replica.channel()).export(request, chunks);
        return chunks;
    }

    @Override
    public CompletableFuture<ExportResponse> next() {
        CompletableFuture<ExportResponse> answer = new CompletableFuture<>();
        pending = answer;
        ReplicationException failure = ended;
        if (failure == null) {
            Objects.requireNonNull(call).request(1);
        } else {
            answer.completeExceptionally(failure);
        }
        return answer.orTimeout(SILENCE_SECONDS_MAX, TimeUnit.SECONDS).exceptionally(broken -> {
            throw broken instanceof ReplicationException refused ? refused : unavailable("stopped sending");
        });
    }

    @Override
    public void close() {
        Objects.requireNonNull(call).cancel("the export was closed", null);
    }

    @Override
    public void beforeStart(ClientCallStreamObserver<ExportRequest> started) {
        started.disableAutoRequestWithInitial(0);
        call = started;
    }

    @Override
    public void onNext(ExportResponse response) {
        pending.complete(response);
    }

    @Override
    public void onError(Throwable failure) {
        ReplicationException refused = Replicas.ofPeer(failure);
        end(refused.error().getReason() == Reason.REASON_OUTCOME_UNKNOWN ? unavailable("is unreachable") : refused);
    }

    @Override
    public void onCompleted() {
        end(unavailable("ended the export early"));
    }

    private void end(ReplicationException failure) {
        ended = failure;
        pending.completeExceptionally(failure);
    }

    private static ReplicationException unavailable(String what) {
        return new ReplicationException(Reason.REASON_NO_REPLICA, "the node with the shard's replica " + what);
    }
}
