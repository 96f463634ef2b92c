package dev.skein.replication.shard.snapshot;

import dev.skein.replication.shard.row.AppliedPoint;
import dev.skein.replication.shard.snapshot.SnapshotFile.SnapshotRows;
import dev.skein.replication.store.StoreReader;
import dev.skein.replication.store.StoreView;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a snapshot cost the heads that changed, and not all of them. Its {@link SnapshotFile#HEADS} is a hard link to that
 * of the snapshot before, until the changes have added up to the cost of a new one. Thread-safe.
 */
final class HeadBase {

    private static final Logger LOG = LoggerFactory.getLogger(HeadBase.class);

    /** Bounds the heap that the keys take. */
    private static final int CHANGES_MAX = 100_000;

    private final SnapshotFile file;

    // Of the last base that this process wrote.
    private long index;
    private long version;
    private long changesLeft;

    /** The keys of the heads that may differ from a base. */
    record Changes(long baseIndex, List<byte[]> keys) {

        void forEach(StoreReader view, SnapshotRows rows) throws IOException {
            for (byte[] key : keys) {
                byte[] row = view.get(key);
                // A head may be newer than the view.
                if (row != null) {
                    rows.row(key, row);
                }
            }
        }
    }

    HeadBase(SnapshotFile file) {
        this.file = file;
    }

    /** Gives a snapshot's directory its base, from one of the earlier directories if possible. */
    synchronized Changes provide(Path directory, List<Path> earlier, StoreView view, AppliedPoint point)
            throws IOException {
        Optional<List<byte[]>> changed = changesLeft > 0 && view.version() >= version
                ? view.headsChangedSince(version, (int) Math.min(CHANGES_MAX, changesLeft / 2))
                : Optional.empty();
        if (changed.isPresent() && earlier.stream().anyMatch(snapshot -> link(snapshot, directory))) {
            changesLeft -= changed.get().size();
            return new Changes(index, changed.get());
        }
        // Writing through a link would change an earlier snapshot.
        Files.deleteIfExists(directory.resolve(SnapshotFile.HEADS));
        changesLeft = file.writeHeads(directory, view, point);
        index = point.index();
        version = view.version();
        return new Changes(index, List.of());
    }

    private boolean link(Path earlier, Path directory) {
        try {
            file.verifyHeads(earlier, index);
            Files.createLink(directory.resolve(SnapshotFile.HEADS), earlier.resolve(SnapshotFile.HEADS));
            return true;
        } catch (IOException | UnsupportedOperationException unusable) {
            LOG.debug("the heads of {} are not reused: {}", earlier, unusable.toString());
            return false;
        }
    }
}
