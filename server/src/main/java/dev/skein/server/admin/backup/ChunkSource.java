package dev.skein.server.admin.backup;

import dev.skein.proto.backup.v1.ExportResponse;
import java.util.concurrent.CompletableFuture;

/** An open export, on this node or another. */
interface ChunkSource extends AutoCloseable {

    /** Asks for the next chunk, after the previous one has arrived. Does not block. */
    CompletableFuture<ExportResponse> next();

    /** May be called at any time, and more than once. Does not block. */
    @Override
    void close();
}
