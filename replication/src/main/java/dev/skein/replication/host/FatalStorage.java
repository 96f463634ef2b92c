package dev.skein.replication.host;

import dev.skein.replication.ReplicationConfig;
import dev.skein.replication.UnsupportedFormatException;
import dev.skein.replication.nodelog.NodeLogDamagedException;
import dev.skein.replication.nodelog.datadir.NodeStorage;
import dev.skein.replication.shard.snapshot.SnapshotDamagedException;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What happens when the storage fails under a running node: damage marks it as quarantined, so that it stays out after a restart, and
 * in every case the process stops. Called from the thread that met the failure.
 */
record FatalStorage(NodeStorage storage, ReplicationConfig config) {

    private static final Logger LOG = LoggerFactory.getLogger(FatalStorage.class);

    void failed(Throwable failure) {
        Optional<UnsupportedFormatException> unsupported = UnsupportedFormatException.in(failure);
        if (unsupported.isPresent()) {
            LOG.error("the node stops: {}", unsupported.get().advice());
            config.onUnsupported().accept(unsupported.get().advice());
            return;
        }
        LOG.error("the storage of this node failed; the node stops", failure);
        try {
            for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
                if (cause instanceof NodeLogDamagedException damaged && !damaged.isInIndex()
                        || cause instanceof SnapshotDamagedException) {
                    storage.quarantine(String.valueOf(cause.getMessage()));
                    break;
                }
            }
        } finally {
            // Also when the mark can't be written.
            config.onFatal().accept("storage: " + failure.getMessage());
        }
    }
}
