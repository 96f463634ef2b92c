package dev.skein.replication.host;

import dev.skein.core.FileTree;
import dev.skein.replication.group.ShardLog.Settled;
import dev.skein.replication.jraft.GroupNames;
import dev.skein.replication.jraft.adapter.CheckedSnapshotStorage;
import dev.skein.replication.jraft.storage.SavedTerm;
import dev.skein.replication.jraft.storage.Tombstone;
import dev.skein.replication.jraft.storage.Tombstone.Stage;
import dev.skein.replication.nodelog.GroupLog;
import dev.skein.replication.nodelog.NodeLog;
import dev.skein.replication.shard.snapshot.IndexFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Deletes what this node has of shards that live elsewhere now. Term and vote stay, and a {@link Tombstone} is added: Raft knows a later replica of the same group by the same name. On the host
 * thread; blocks for the disk.
 */
record ReplicaDeletion(Path groups, NodeLog log, NodeStore store) {

    Path directory(String group) {
        return groups.resolve(group);
    }

    /** Whether the node still has a replica that its shard may need; ends a deletion that was cut off. */
    boolean isHere(String group) {
        return SavedTerm.isThere(directory(group)) && !isDeleted(group);
    }

    private boolean isDeleted(String group) {
        Optional<Tombstone> found = tombstone(group);
        found.filter(tombstone -> tombstone.stage() == Stage.DELETING).ifPresent(begun -> finish(group, begun));
        return found.filter(tombstone -> tombstone.stage() != Stage.REPLACED).isPresent();
    }

    /** Whether a stopped replica has nothing that came after it was no member any more: it hasn't become one again. */
    boolean isLeftOver(String group, Settled without) {
        GroupLog entries = log.group(group);
        long last = entries.lastIndex();
        long term = entries.termAt(last);
        return last <= without.index() ? term <= without.term() : term > 0 && term < without.term();
    }

    /**
     * Deletes a stopped replica that is left over.
     *
     * @param without the group's members without it
     * @throws UncheckedIOException when the disk fails; the rest is deleted later
     */
    void delete(String group, Settled without) {
        try {
            long term = SavedTerm.of(directory(group));
            Tombstone tombstone = new Tombstone(Stage.DELETING, term, without.term(), without.index());
            tombstone.write(directory(group));
            finish(group, tombstone);
        } catch (IOException failed) {
            throw new UncheckedIOException("group " + group + ": not deleted", failed);
        }
    }

    private void finish(String group, Tombstone begun) {
        try {
            for (String name : List.of("snapshot", IndexFiles.DIRECTORY, CheckedSnapshotStorage.INCOMING_DIRECTORY)) {
                FileTree.delete(directory(group).resolve(name));
            }
            store.drop(List.of(GroupNames.shardOf(group)));
            log.find(group).ifPresent(GroupLog::drop);
            begun.at(Stage.DELETED).write(directory(group));
        } catch (IOException failed) {
            throw new UncheckedIOException("group " + group + ": some files could not be deleted", failed);
        }
    }

    /** The node is about to have a replica of the shard: what a deleted one leaves to it. */
    Optional<Tombstone> replace(String group) {
        Optional<Tombstone> found = tombstone(group);
        if (isDeleted(group)) {
            try {
                found.orElseThrow().at(Stage.REPLACED).write(directory(group));
            } catch (IOException failed) {
                throw new UncheckedIOException("group " + group + ": not replaced", failed);
            }
        }
        return found;
    }

    private Optional<Tombstone> tombstone(String group) {
        try {
            return Tombstone.read(directory(group));
        } catch (IOException failed) {
            throw new UncheckedIOException("group " + group + ": tombstone not read", failed);
        }
    }
}
