package dev.skein.replication.group;

import dev.skein.core.NodeId;
import dev.skein.core.ShardId;
import dev.skein.core.TimeSource;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.replication.PublishOutcome;
import dev.skein.replication.UnsupportedFormatException;
import dev.skein.replication.disk.DiskFitness;
import dev.skein.replication.dispatch.ShardDispatch;
import dev.skein.replication.group.GroupMachine.CommittedEntries;
import dev.skein.replication.group.GroupMachine.SnapshotWrite;
import dev.skein.replication.presence.PresenceOutcome;
import dev.skein.replication.shard.ApplyBatch;
import dev.skein.replication.shard.CommandOutcome;
import dev.skein.replication.shard.ShardMachine;
import dev.skein.replication.store.StoreException;
import dev.skein.wire.Errors;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies a shard's entries, snapshots and changes of leader. Raft calls it on the group's apply thread. */
final class ShardApplier implements GroupMachine {
    private static final Logger LOG = LoggerFactory.getLogger(ShardApplier.class);

    /** Covers the time between two polls of a pattern subscription, during which it watches nothing. */
    private static final long WATCHED_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final ShardId shard;
    private final ReplicaState state;
    private final ShardMachine machine;
    private final MessageArchive archive;
    private final ShardSnapshots snapshots;
    private final Proposer proposer;
    private final HostedPresence presence;
    private final ShardLeadership leadership;
    private final ReadConfirmations confirmations;
    private final ShardDispatch dispatch;
    private final NodeId self;
    private final DiskFitness disk;
    private final Consumer<Throwable> onStorageFailure;

    private final TimeSource time;
    private volatile boolean unsupported;
    private volatile long watchedUntilNanos;

    /** The parts of the replica that entries and elections affect. */
    record Parts(
            ShardMachine machine,
            MessageArchive archive,
            ShardSnapshots snapshots,
            Proposer proposer,
            HostedPresence presence,
            ShardLeadership leadership,
            ReadConfirmations confirmations,
            ShardDispatch dispatch) {}

    ShardApplier(ReplicaState state, Parts parts, ShardEnvironment environment) {
        this.shard = state.shard;
        this.state = state;
        this.machine = parts.machine();
        this.archive = parts.archive();
        this.snapshots = parts.snapshots();
        this.proposer = parts.proposer();
        this.presence = parts.presence();
        this.leadership = parts.leadership();
        this.confirmations = parts.confirmations();
        this.dispatch = parts.dispatch();
        this.self = environment.self();
        this.disk = environment.disk();
        this.time = environment.time();
        this.watchedUntilNanos = time.nanoTime();
        this.onStorageFailure = environment.onStorageFailure();
    }

    @Override
    public void apply(CommittedEntries entries) {
        List<Applied> mine = new ArrayList<>();
        End end;
        try {
            end = apply(entries, mine);
        } catch (RuntimeException | java.lang.Error broken) {
            if (broken instanceof StoreException failed && !failed.damaged() && !state.closed) {
                onStorageFailure.accept(failed);
            }
            stopIfUnsupported(broken);
            Error unknown = Errors.of(Reason.REASON_OUTCOME_UNKNOWN, "shard " + shard + " stopped while applying");
            mine.forEach(applied -> applied.entry().failed(unknown));
            throw broken;
        }
        // Before others hear that it is committed: who publishes waits for this one only.
        mine.forEach(applied -> applied.tell().run());
        pushCommit(end);
        openIfReady();
        state.activity.note();
    }

    private void pushCommit(End end) {
        ShardLog attached = state.log;
        if (attached != null && proposer.isOpen()) {
            attached.pushCommit(end.index(), end.term());
        }
    }

    private End apply(CommittedEntries entries, List<Applied> mine) {
        long committedNanos = time.nanoTime();
        ApplyBatch batch = machine.begin();
        long index = 0;
        long term = 0;
        while (entries.next()) {
            index = entries.index();
            term = entries.term();
            var data = entries.data();
            List<PublishOutcome> outcomes = batch.apply(index, term, data);
            snapshots.applied(data.size());
            Proposal proposal = entries.proposal();
            if (proposal instanceof Proposer.ProposedEntry proposed) {
                leadership.confirmed(proposed.proposedNanos());
                long syncedNanos =
                        Math.min(committedNanos, entries.syncedNanos().orElse(committedNanos));
                mine.add(new Applied(proposed, () -> proposed.applied(outcomes, syncedNanos, committedNanos)));
            } else if (proposal instanceof Proposer.ProposedProgress proposed) {
                List<Optional<Error>> refusals = batch.consumers();
                leadership.confirmed(proposed.proposedNanos());
                mine.add(new Applied(proposed, () -> proposed.applied(refusals)));
            } else if (proposal instanceof Proposer.ProposedPresence proposed) {
                List<PresenceOutcome> changes = batch.presence();
                mine.add(new Applied(proposed, () -> proposed.applied(changes)));
            } else if (proposal instanceof Proposer.ProposedCommand proposed) {
                Optional<CommandOutcome> outcome = batch.command();
                mine.add(new Applied(proposed, () -> proposed.applied(outcome)));
            }
        }
        batch.finish();
        archive.committed(index, term);
        return new End(index, term);
    }

    // A round trip before the first entry of the term is committed: what is proposed now is committed together with it.
    @Override
    public void elected(long term) {
        if (machine.isServed()
                && state.fenced.isEmpty()
                && !state.closed
                && disk.takesRequests()
                && !proposer.isOpen()) {
            proposer.open(term);
        }
    }

    @Override
    public void notElected(long term) {
        proposer.close(term, state.notLeading());
    }

    @Override
    public void leaderStarted(long term) {
        presence.leads();
        state.leadingTerm = term;
        openIfReady();
        dispatch.tick();
    }

    // Publishes wait until the namespace's policy is in force: the first one gives the shard its epoch.
    void openIfReady() {
        long term = state.leadingTerm;
        if (term != 0 && machine.isServed() && disk.takesRequests() && !proposer.isOpen()) {
            proposer.open(term);
            if (state.leadingTerm != term || !disk.takesRequests()) {
                proposer.close(state.notLeading());
            }
        }
    }

    @Override
    public void leaderStopped() {
        state.leadingTerm = 0;
        proposer.close(state.notLeading());
        dispatch.tick();
    }

    @Override
    public void leaderKnown(Optional<NodeId> node) {
        state.leader = node;
        state.activity.note();
        if (node.isPresent()) {
            confirmations.leaderKnown();
        }
        if (node.filter(other -> !other.equals(self)).isPresent()) {
            proposer.loseElection(state.notLeading());
        }
    }

    @Override
    public void verifySnapshot(Path directory) throws IOException {
        try {
            machine.snapshots().verify(directory);
        } catch (RuntimeException failed) {
            stopIfUnsupported(failed);
            throw failed;
        }
    }

    @Override
    public SnapshotWrite captureSnapshot() {
        return snapshots.capture();
    }

    @Override
    public void loadSnapshot(Path directory, long index, long term) throws IOException {
        try {
            snapshots.load(directory, index, term, state.log == null);
        } catch (RuntimeException failed) {
            stopIfUnsupported(failed);
            throw failed;
        }
    }

    /** A format of a later release stops the whole node. It says nothing about the health of this replica. */
    private void stopIfUnsupported(Throwable failure) {
        UnsupportedFormatException.in(failure).ifPresent(found -> {
            unsupported = true;
            onStorageFailure.accept(new UnsupportedFormatException("shard " + shard + ": " + found.getMessage()));
        });
    }

    @Override
    public void failed(String reason) {
        state.fenced = Optional.of(reason);
        state.activity.note();
        archive.stopFetching();
        state.leadingTerm = 0;
        state.leader = Optional.empty();
        proposer.close(state.notLeading());
        dispatch.tick();
        machine.close();
        if (!unsupported) {
            LOG.error("shard {} is fenced on this node: {}", shard, reason);
        }
    }

    @Override
    public boolean awaitsCommits() {
        long now = time.nanoTime();
        if (machine.isWatched()) {
            watchedUntilNanos = now + WATCHED_NANOS;
        }
        return now - watchedUntilNanos < 0;
    }

    @Override
    public void woken() {
        state.activity.note();
    }

    @Override
    public long appliedIndex() {
        return machine.appliedIndex();
    }

    @Override
    public Optional<SnapshotParts> snapshotParts() {
        return Optional.of(snapshots.parts());
    }

    /** The last of the entries that were applied together. */
    private record End(long index, long term) {}

    /**
     * An entry of this replica's own, applied.
     *
     * @param tell tells its outcome, once readers may see it
     */
    private record Applied(Proposal entry, Runnable tell) {}
}
