package dev.skein.replication.group;

import dev.skein.core.ShardId;
import dev.skein.proto.error.v1.Reason;
import dev.skein.replication.CatchUpReport;
import dev.skein.replication.DumpedMessage;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.ShardExport;
import dev.skein.replication.shard.ShardMachine;
import dev.skein.replication.shard.read.EntryMissingException;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Reads stored messages, and refuses reads of those that are still being fetched. Thread-safe. */
final class ShardHistory {
    private final ShardId shard;
    private final ReplicaState state;
    private final ShardMachine machine;
    private final MessageArchive archive;

    ShardHistory(ReplicaState state, ShardMachine machine, MessageArchive archive) {
        this.shard = state.shard;
        this.state = state;
        this.machine = machine;
        this.archive = archive;
    }

    <T> T read(Supplier<T> page) {
        state.requireRunning();
        boolean whole = isWhole();
        try {
            return page.get();
        } catch (EntryMissingException missing) {
            // Another node's snapshot may have been taken in since the first look.
            throw whole && isWhole() ? missing : stillFetching();
        }
    }

    ShardExport export(long afterIndex, long idsSinceMillis) {
        requireWhole();
        return machine.export(afterIndex, idsSinceMillis);
    }

    void dump(Consumer<DumpedMessage> rows) {
        requireWhole();
        try {
            machine.dump(rows);
        } catch (EntryMissingException missing) {
            // Another node's snapshot may have been taken in since the first look.
            requireWhole();
            throw missing;
        }
    }

    CatchUpReport catchUpReport() {
        OptionalLong oldest = state.stopped() || isWhole() ? OptionalLong.empty() : machine.oldestRetainedIndex();
        return oldest.isPresent() ? archive.progress(oldest.getAsLong()) : CatchUpReport.NONE;
    }

    boolean isFetching() {
        return !state.stopped() && !isWhole();
    }

    // Usually nothing at all is missing, which is cheaper to see than what is needed.
    boolean isWhole() {
        if (archive.isWholeFrom(0)) {
            return true;
        }
        OptionalLong oldest = machine.oldestRetainedIndex();
        return oldest.isPresent() && archive.isWholeFrom(oldest.getAsLong());
    }

    void fetchMissing() {
        if (!isWhole()) {
            machine.oldestRetainedIndex().ifPresent(oldest -> archive.fetchMissing(oldest, machine::holdsMessages));
        }
    }

    private void requireWhole() {
        state.requireRunning();
        if (!isWhole()) {
            throw stillFetching();
        }
    }

    private ReplicationException stillFetching() {
        return new ReplicationException(
                Reason.REASON_NO_REPLICA, "shard " + shard + ": older messages are still being fetched here");
    }
}
