package dev.skein.server.admin.backup;

import dev.skein.core.NodeId;
import dev.skein.proto.backup.v1.ExportRequest;
import dev.skein.proto.backup.v1.ExportResponse;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.ExportChunk;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.ShardExport;
import dev.skein.replication.ShardReplica;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/** Reads an export of a replica on this node. All reading happens on the given executor. */
final class LocalChunks implements ChunkSource {

    private static final int CHUNK_BYTES_MAX = 512 << 10;

    private final ShardReplica replica;
    private final ExportRequest request;
    private final NodeId self;
    private final Executor reader;
    private boolean confirmed;

    // Guarded by this.
    private @Nullable ShardExport export;
    private long epoch;
    private boolean closed;

    LocalChunks(ShardReplica replica, ExportRequest request, NodeId self, Executor reader) {
        this.replica = replica;
        this.request = request;
        this.self = self;
        this.reader = reader;
        this.confirmed = request.getAllowStale();
    }

    @Override
    public CompletableFuture<ExportResponse> next() {
        CompletableFuture<Void> ready = confirmed ? CompletableFuture.completedFuture(null) : replica.confirmRead();
        confirmed = true;
        return ready.thenApplyAsync(
                done -> ExportResponse.newBuilder()
                        .setChunk(read())
                        .setNode(self.value())
                        .build(),
                reader);
    }

    @Override
    public void close() {
        try {
            reader.execute(this::release);
        } catch (RejectedExecutionException stopping) {
            release();
        }
    }

    private synchronized ExportChunk read() {
        if (closed) {
            throw unavailable("the export was closed");
        }
        if (export == null) {
            export = open();
        }
        int wanted = request.getChunkBytes();
        ExportChunk chunk = export.next(wanted <= 0 || wanted > CHUNK_BYTES_MAX ? CHUNK_BYTES_MAX : wanted);
        if (chunk.getEpoch() != epoch) {
            throw unavailable("a new epoch has begun");
        }
        return chunk;
    }

    private ShardExport open() {
        if (!replica.hasState()) {
            throw unavailable("the replica has no state yet");
        }
        // Every channel has the shard's epoch, whether or not it exists.
        epoch = replica.extent(request.getNamespace() + ":any").epoch();
        boolean continues = epoch == request.getAfterEpoch();
        long idsSinceMillis = continues ? request.getIdsSinceMs() : 0;
        return replica.export(
                continues ? request.getAfterIndex() : 0, request.hasIdsSinceMs() ? idsSinceMillis : Long.MAX_VALUE);
    }

    private synchronized void release() {
        if (!closed && export != null) {
            export.close();
        }
        closed = true;
    }

    private ReplicationException unavailable(String why) {
        return new ReplicationException(
                Reason.REASON_NO_REPLICA, "shard " + replica.shard() + " on " + self + ": " + why);
    }
}
