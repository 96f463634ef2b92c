package dev.skein.replication.shard;

import dev.skein.core.Checks;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.ExportChunk;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.ShardExport;
import dev.skein.replication.shard.consumer.BacklogExport;
import dev.skein.wire.Errors;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Supplier;

/** A shard's open exports. Each pins a view, which would keep the store from closing. Thread-safe. */
final class OpenExports {

    static final int OPEN_MAX = 8;

    private final Set<ShardExport> open = new HashSet<>();
    private boolean closed;

    synchronized ShardExport add(Supplier<ShardExport> opener, Supplier<BacklogExport> backlogs) {
        if (closed) {
            throw new ReplicationException(Reason.REASON_SHARD_FENCED, "export: the replica has stopped");
        }
        if (open.size() == OPEN_MAX) {
            throw new ReplicationException(
                    Errors.overloaded(Checks.text("exports of a replica", OPEN_MAX + 1, "at most " + OPEN_MAX), 1_000));
        }
        BacklogExport progress = backlogs.get();
        ShardExport export = opener.get();
        open.add(export);
        return new ShardExport() {
            private volatile boolean runsFollow;

            @Override
            public ExportChunk next(int bytesMax) {
                ExportChunk chunk = export.next(runsFollow ? bytesMax : bytesMax / (1 + progress.groups()));
                runsFollow = chunk.getThroughIndex() < chunk.getLastIndex();
                return progress.addTo(chunk);
            }

            @Override
            public void close() {
                export.close();
                forget(export);
            }
        };
    }

    /** Closes them all, and waits for chunks that are being read. */
    synchronized void close() {
        closed = true;
        open.forEach(ShardExport::close);
        open.clear();
    }

    private synchronized void forget(ShardExport export) {
        open.remove(export);
    }
}
