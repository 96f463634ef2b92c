package dev.skein.replication.erasure;

import dev.skein.core.FeatureLevel;
import dev.skein.replication.shard.ShardMachine;
import dev.skein.replication.shard.change.GoneQueue;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Erases from one replica's live records what is unreadable when this begins: Raft releases the entries, those that
 * retention has removed become dead records, and the others are redacted. Owned by the erasure thread.
 */
final class ReplicaErasure {

    private final ErasableReplica replica;
    private final Optional<Duration> snapshotPause;

    /** Whose presence is erased too; empty: nobody's. */
    private final String user;

    private @Nullable CompletableFuture<Void> confirmation;
    private @Nullable Target target;
    private boolean trimsReleased;
    private final GoneQueue goneQueue = new GoneQueue();
    private long goneMillis;
    private int orphanRounds;

    /**
     * What to erase.
     *
     * @param applied everything that entries up to here made unreadable
     * @param release Raft must release the entries up to here; 0 if there is nothing to erase
     * @param queued the queue must be finished up to here
     */
    private record Target(long applied, long release, long queued, ErasableReplica.Trimmed trimmed) {}

    /**
     * An erasure that has not begun.
     *
     * @param snapshotPause empty if somebody waits. Then it also covers all that the shard has committed so far,
     *     which takes a quorum
     */
    ReplicaErasure(ErasableReplica replica, Optional<Duration> snapshotPause, String user) {
        this.user = user;
        this.replica = replica;
        this.snapshotPause = snapshotPause;
    }

    boolean isOf(ErasableReplica other) {
        return replica == other;
    }

    /** Does a bounded piece of work. */
    Step step() throws IOException {
        if (snapshotPause.isEmpty() && !isConfirmed()) {
            return Step.waiting("waiting for the shard's leader, or catching up with it");
        }
        // Loading a snapshot replaces the queue by a scan, which is due at the snapshot's index.
        if (snapshotPause.isEmpty() && target == null && hasOrphans()) {
            return Step.waiting("removing the changes of deleted messages");
        }
        if (target == null || replica.loadedIndex() > target.applied()) {
            if (!user.isEmpty() && !replica.machine().erasure().queuePresence(user)) {
                return Step.waiting("the user is still a member of a channel");
            }
            target = newTarget();
            trimsReleased = false;
        }
        return target.release() == 0 ? Step.DONE : work(target);
    }

    private boolean isConfirmed() {
        if (confirmation == null || confirmation.isCompletedExceptionally()) {
            confirmation = replica.shard().confirmRead();
        }
        return confirmation.isDone() && !confirmation.isCompletedExceptionally();
    }

    private Target newTarget() {
        ErasableReplica.Trimmed trimmed = replica.trimmed();
        long due = replica.dueThrough().orElse(0);
        // Read last, so that it covers the entries that caused the trims and the due work.
        long applied = replica.machine().appliedIndex();
        boolean erases = replica.machine().featureLevel() >= FeatureLevel.DELETION;
        long release = trimmed.below() > 0 ? Math.max(applied, due) : due;
        return new Target(Math.max(applied, due), erases ? release : 0, due, trimmed);
    }

    private Step work(Target wanted) throws IOException {
        Optional<String> held = replica.release().through(wanted.release(), snapshotPause);
        if (held.isPresent()) {
            return Step.waiting(held.get());
        }
        if (!trimsReleased) {
            replica.releaseTrimmed(wanted.trimmed());
            trimsReleased = true;
        }
        // Messages keep expiring, so the queue need not become empty.
        boolean onlyExpiries = replica.machine().erasure().erasedThrough() >= wanted.queued();
        ErasableReplica.Batch batch = replica.redactBatch(wanted.release());
        if (replica.loadedIndex() > wanted.applied()) {
            return Step.working("catching up");
        }
        if (onlyExpiries && batch != ErasableReplica.Batch.FULL) {
            return Step.DONE;
        }
        if (batch == ErasableReplica.Batch.NONE) {
            // Retention has taken over a part of a deletion, and queued it at a later index.
            target = new Target(wanted.applied(), replica.machine().appliedIndex(), wanted.queued(), wanted.trimmed());
            return Step.waiting("taking snapshots");
        }
        return Step.working("rewriting entries");
    }

    /** Waits for the changes of what was gone at the start, and then for those that trimming a purge has queued. */
    private boolean hasOrphans() {
        ShardMachine machine = replica.machine();
        for (; machine.policy().getChanges() && orphanRounds < 2; orphanRounds++, goneMillis = 0) {
            goneMillis = goneMillis == 0
                    ? Math.max(machine.logTimeMillis(), replica.shard().clock().wallMillis())
                    : goneMillis;
            if (machine.housekeeping().hasOrphans(goneQueue, goneMillis)) {
                return true;
            }
        }
        return false;
    }
}
