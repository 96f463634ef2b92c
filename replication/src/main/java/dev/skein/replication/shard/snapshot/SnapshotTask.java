package dev.skein.replication.shard.snapshot;

import dev.skein.replication.Mutation;
import dev.skein.replication.shard.read.RetainedEntries;
import dev.skein.replication.shard.row.AppliedPoint;
import dev.skein.replication.store.ShardStore;
import dev.skein.replication.store.StoreView;
import java.io.IOException;
import java.nio.file.Path;

/** A consistent picture of the state, waiting to be written. Made on the apply thread, written on any one thread. */
public final class SnapshotTask implements AutoCloseable {

    private final StateSnapshots snapshots;
    private final ShardStore store;
    private final StoreView view;
    private final AppliedPoint point;
    private RetainedEntries retained = RetainedEntries.from(0);

    public SnapshotTask(StateSnapshots snapshots, ShardStore store, AppliedPoint point) {
        this.snapshots = snapshots;
        this.store = store;
        this.view = store.view();
        this.point = point;
    }

    /** The point that the snapshot holds. */
    public AppliedPoint point() {
        return point;
    }

    /**
     * The entries that the snapshot's state still needs; known after {@link #write}. Once the snapshot is durable,
     * others may go from the
     * log; not by a later state's word, because after a crash this snapshot may be what the replica starts from.
     */
    public RetainedEntries retained() {
        return retained;
    }

    /**
     * Writes the file {@value SnapshotFile#NAME} and makes it durable, and the state with it: whoever starts after a
     * crash would have to read the snapshot if its state were older. Blocks for the disk.
     *
     * @param raftFirstIndex gaps are sought from here on; the log has released what it could below it
     * @return its bytes
     */
    public long write(Path directory, long raftFirstIndex) throws IOException {
        retained = snapshots.write(directory, view, point, raftFirstIndex);
        // These defects show only in who starts from a snapshot.
        if (!Mutation.SNAPSHOT_WITHOUT_DEDUP.isOn() && !Mutation.SNAPSHOT_LACKS_A_RUN.isOn()) {
            store.persist();
        }
        return SnapshotFile.bytes(directory);
    }

    /** Lets go of the picture. */
    @Override
    public void close() {
        view.close();
    }
}
