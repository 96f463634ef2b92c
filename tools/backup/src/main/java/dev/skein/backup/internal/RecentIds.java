package dev.skein.backup.internal;

import dev.skein.backup.internal.format.ChunkReader;
import dev.skein.backup.internal.format.ShardFile;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.replication.v1.RememberedId;
import java.util.List;
import java.util.function.Consumer;

/**
 * Reads the message ids of a shard that were within the deduplication window at a time. They include the ids of removed
 * messages, whose retries must not store them again.
 *
 * @param expiredMillis ids of this log time or earlier had left the window
 * @param untilMillis ids after this log time are left out, like their messages
 */
record RecentIds(long expiredMillis, long untilMillis) {

    static RecentIds at(long timeMillis, NamespaceSpec spec, long untilMillis) {
        return new RecentIds(timeMillis - spec.getDedupWindowMs(), untilMillis);
    }

    /** Passes on the ids of each chunk. */
    void read(List<ShardFile> files, Consumer<List<RememberedId>> target) {
        List<ShardFile> recent = files.stream()
                .filter(file -> file.record().hasAfterIds() && file.record().getTimeMs() > expiredMillis)
                .toList();
        ChunkReader.forEach(
                recent,
                ShardFile::ids,
                chunk -> target.accept(chunk.content().getIdsList().stream()
                        .filter(this::covers)
                        .toList()));
    }

    private boolean covers(RememberedId id) {
        return id.getTimeMs() > expiredMillis && id.getTimeMs() <= untilMillis;
    }
}
