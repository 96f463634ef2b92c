package dev.skein.replication.shard.snapshot;

import dev.skein.core.FeatureLevel;
import dev.skein.core.ShardId;
import dev.skein.replication.shard.channel.ChannelLimits;
import dev.skein.replication.shard.read.RetainedEntries;
import dev.skein.replication.shard.row.AppliedPoint;
import dev.skein.replication.shard.row.LoadGuard;
import dev.skein.replication.shard.row.Progress;
import dev.skein.replication.store.ShardStore;
import dev.skein.replication.store.StoreView;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Writes, verifies and loads a shard's snapshots in the format of its feature level. At level 1 the {@link
 * SnapshotFile} holds everything. From level 2 on the message index is in {@link IndexFiles}. Thread-safe.
 */
public final class StateSnapshots {

    /** Replaces the content of the store. */
    public interface Load {
        void run() throws IOException;
    }

    private final SnapshotFile state;
    private final HeadBase heads;
    private final ShardStore store;
    private final LoadGuard guard;
    private final IndexUpkeep index;
    private final LongSupplier trimmedRuns;

    public StateSnapshots(
            ShardId shard, ShardStore store, LoadGuard guard, IndexFiles files, LongSupplier trimmedRuns) {
        this.state = new SnapshotFile(shard);
        this.heads = new HeadBase(state);
        this.store = store;
        this.guard = guard;
        this.index = new IndexUpkeep(files);
        this.trimmedRuns = trimmedRuns;
    }

    public IndexFiles files() {
        return index.files();
    }

    /** Whether another snapshot would free more space, even if nothing is applied first. */
    public boolean hasWork() {
        return index.isUnfinished();
    }

    /**
     * Does the upkeep that goes with a snapshot for a state that the last snapshot already holds. Blocks for the disk.
     *
     * @param snapshotIndex Raft index of the last durable snapshot
     * @return empty when the state is newer than that snapshot
     */
    public Optional<RetainedEntries> review(long snapshotIndex, long raftFirstIndex) throws IOException {
        try (StoreView view = guard.view(store)) {
            return Progress.of(view).index > snapshotIndex
                    ? Optional.empty()
                    : Optional.of(upkeep(view, raftFirstIndex));
        }
    }

    /** Whether retention may ever have removed a message. */
    public boolean mayHaveTrimmed() {
        Progress progress = Progress.of(store);
        return progress.trimmedBelow > 0 || progress.expiryWatermark > 0 || ChannelLimits.thinsLog(progress);
    }

    /** Deletes the index files that only earlier snapshots needed. Blocks for the disk. */
    public void deleteUnused() throws IOException {
        files().deleteUnused();
    }

    /** Writes a view durably, and returns the entries that it needs. */
    RetainedEntries write(Path directory, StoreView view, AppliedPoint point, long raftFirstIndex) throws IOException {
        if (Progress.of(view).hasLevel(FeatureLevel.COMBINED)) {
            state.writeOverBase(
                    directory, view, point, heads.provide(directory, files().snapshotDirectories(), view, point));
        } else if (hasSeparateIndex(view)) {
            state.writeWithoutIndex(directory, view, point);
        } else {
            state.write(directory, view, point);
        }
        return upkeep(view, raftFirstIndex);
    }

    private RetainedEntries upkeep(StoreView view, long raftFirstIndex) throws IOException {
        return hasSeparateIndex(view)
                ? index.run(view, raftFirstIndex, trimmedRuns.getAsLong())
                : RetainedEntries.of(view, Progress.of(view).index + 1);
    }

    private static boolean hasSeparateIndex(StoreView view) {
        return Progress.of(view).hasLevel(FeatureLevel.BOUNDED_STATE);
    }

    /** Reads all of the state file. */
    public AppliedPoint verify(Path directory) throws IOException {
        return state.verify(directory);
    }

    /**
     * Verifies what else a verified snapshot needs to replace a state, and changes nothing yet.
     *
     * @param applied the last index that the store has applied
     */
    public Load prepareLoad(Path directory, AppliedPoint point, long applied) throws IOException {
        if (!IndexFiles.areNeededBy(directory)) {
            return () -> {
                store.clear();
                state.load(directory, store);
            };
        }
        IndexImport load = new IndexImport(store, files(), applied, point.index());
        return () -> load.load(state, directory);
    }
}
