package dev.skein.replication.group;

import static dev.skein.replication.group.ShardLog.Status.nodes;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import dev.skein.core.Checks;
import dev.skein.core.FeatureLevel;
import dev.skein.core.NodeId;
import dev.skein.core.ShardId;
import dev.skein.core.TimeSource;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.ImportBatch;
import dev.skein.proto.replication.v1.LetterCommand;
import dev.skein.proto.replication.v1.Removal;
import dev.skein.proto.replication.v1.RemovalResult;
import dev.skein.proto.replication.v1.ShardEntry;
import dev.skein.replication.CatchUpReport;
import dev.skein.replication.ChannelExtent;
import dev.skein.replication.ChannelPage;
import dev.skein.replication.ChannelQuery;
import dev.skein.replication.DumpedMessage;
import dev.skein.replication.Mutation;
import dev.skein.replication.PublishOutcome;
import dev.skein.replication.ReplicaReport;
import dev.skein.replication.ReplicaRole;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.ShardExport;
import dev.skein.replication.ShardReplica;
import dev.skein.replication.ShardReplica.Following;
import dev.skein.replication.ShardReplica.TailListener;
import dev.skein.replication.ShardScanner;
import dev.skein.replication.UnsupportedFormatException;
import dev.skein.replication.consumer.ShardGroups;
import dev.skein.replication.consumer.ShardLetters;
import dev.skein.replication.disk.DiskFitness;
import dev.skein.replication.dispatch.ShardDispatch;
import dev.skein.replication.group.GroupMachine.CommittedEntries;
import dev.skein.replication.group.GroupMachine.SnapshotWrite;
import dev.skein.replication.presence.PresenceOutcome;
import dev.skein.replication.presence.ShardPresence;
import dev.skein.replication.shard.ApplyBatch;
import dev.skein.replication.shard.CommandOutcome;
import dev.skein.replication.shard.ImportEntries;
import dev.skein.replication.shard.ShardMachine;
import dev.skein.replication.shard.read.EntryMissingException;
import dev.skein.replication.shard.removal.Erasure;
import dev.skein.replication.shard.row.AppliedPoint;
import dev.skein.replication.shard.row.Refusals;
import dev.skein.replication.store.StoreException;
import dev.skein.wire.Errors;
import dev.skein.wire.SectionView;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A shard's replica: consensus below, deterministic state above.
 *
 * <p>The machine is changed on the group's apply thread only. {@link #tick} runs on the host's one thread. Everything else may be
 * called from anywhere.
 */
public final class HostedShard implements ShardReplica, GroupMachine {

    private static final Logger LOG = LoggerFactory.getLogger(HostedShard.class);

    /** A replica whose shard has moved away, and that hears nothing for so long, was let go. */
    private static final long STRANDED_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Longer than the log takes to notice that a replica lags. */
    private static final long JOINING_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final ShardId shard;
    private final ShardMachine machine;
    private final MessageArchive archive;
    private final TimeSource time;
    private final ClusterClock clock;
    private final DiskFitness disk;
    private final Consumer<Throwable> onStorageFailure;
    private final Proposer proposer;
    private final HostedPresence presence;
    private final ShardSnapshots snapshots;
    private final LeaderDuties duties;
    private final NodeId self;
    private final StateJury jury = new StateJury();
    private final ReadConfirmations confirmations;
    private final ShardLeadership leadership;
    private final ShardDispatch dispatch;

    private volatile @Nullable ShardLog log;
    private volatile Optional<NodeId> leader = Optional.empty();
    private volatile boolean stranded;
    private volatile boolean behind;
    private volatile Optional<String> fenced = Optional.empty();
    private volatile boolean closed;
    private volatile boolean unsupported;
    // A replica that was added to a running group counts as behind until it has caught up, or subscriptions would move
    // to it and wait. Owned by the host's thread.
    private boolean joining;

    /** The shard is placed elsewhere, but this replica is still a member. Owned by the host thread. */
    private boolean retiring;

    private long laggedNanos;

    // Why publishes are refused here although this replica leads; told by the host's thread.
    private volatile Optional<Error> refusal = Optional.empty();
    // The term in which this replica leads; 0 when it doesn't. Written by the apply thread.
    private volatile long leadingTerm;

    /**
     * A replica whose log isn't attached yet.
     *
     * @param machine the shard's state
     * @param archive where old entries are kept
     * @param environment what all shards of a node share
     */
    public HostedShard(ShardId shard, ShardMachine machine, MessageArchive archive, ShardEnvironment environment) {
        this.shard = shard;
        this.machine = machine;
        this.archive = archive;
        this.time = environment.time();
        this.clock = environment.clock();
        this.self = environment.self();
        this.disk = environment.disk();
        this.onStorageFailure = environment.onStorageFailure();
        this.proposer = new Proposer(
                this::requireLog,
                new LogClock(clock),
                time,
                environment.unapplied(),
                environment.timer(),
                () -> machine.applied().logTimeMillis());
        this.presence =
                new HostedPresence(machine, proposer, time, this::noLeases, () -> refusal, this::requireRunning);
        this.snapshots = new ShardSnapshots(shard, machine, archive, environment);
        this.duties = new LeaderDuties(shard, machine, proposer, presence, time);
        this.confirmations =
                new ReadConfirmations(millis -> requireLog().confirmRead(millis), environment.timer(), time);
        this.leadership = new ShardLeadership(proposer, time, () -> leadingTerm, this::notLeading, this::confirmRead);
        this.dispatch = new ShardDispatch(shard, machine, leadership, time, clock::wallMillis);
    }

    /** Connects the replica to its log, once that has started. */
    public void attach(ShardLog started) {
        joining = !hasState() && started.status().voters().isEmpty();
        behind = joining;
        laggedNanos = time.nanoTime();
        log = started;
    }

    private ShardLog requireLog() {
        ShardLog attached = log;
        if (attached == null) {
            throw new IllegalStateException("shard " + shard + " has no log yet");
        }
        return attached;
    }

    // -------------------------------------------------------------------------------------------------- for the server

    @Override
    public ShardId shard() {
        return shard;
    }

    @Override
    public boolean isLeader() {
        return proposer.isOpen();
    }

    @Override
    public Optional<NodeId> leader() {
        return stranded ? Optional.empty() : leader;
    }

    @Override
    public Optional<NodeId> votedFor() {
        ShardLog attached = log;
        return attached == null ? Optional.empty() : attached.votedFor();
    }

    @Override
    public boolean isFenced() {
        return fenced.isPresent();
    }

    @Override
    public boolean isBehind() {
        return behind;
    }

    /** The shard's first entry is its policy. */
    @Override
    public boolean hasState() {
        return machine.policyVersion() > 0;
    }

    @Override
    public ReplicaReport report() {
        ShardLog attached = log;
        // Raft's index is read before the machine's: if it is the larger one, what lies between are Raft's own entries,
        // and the machine's digest stands for both.
        ShardLog.Status status = attached == null ? ShardLog.Status.starting(leader) : attached.status();
        AppliedPoint applied = machine.applied();
        return new ReplicaReport(
                shard,
                fenced.isPresent() ? ReplicaRole.FENCED : status.role(),
                status.term(),
                status.leader(),
                status.firstIndex(),
                status.lastIndex(),
                status.committedIndex(),
                Math.max(applied.index(), status.appliedIndex()),
                applied.digest(),
                nodes(status.voters()),
                nodes(status.learners()),
                fenced,
                proposer.queueBytes(),
                machine.members());
    }

    @Override
    public void publish(SectionView section, Consumer<PublishOutcome> whenDone) {
        if (LeaderDefects.ACTIVE.isPresent() && isLeader()) {
            LeaderDefects.ACTIVE
                    .get()
                    .propose(machine, section, whenDone)
                    .ifPresent(told -> proposer.publish(section, told, this::notLeading));
            return;
        }
        Optional<Error> refused = refusal.or(this::clockInDoubt);
        if (refused.isPresent() && proposer.isOpen()) {
            whenDone.accept(new PublishOutcome.Refused(refused.get()));
        } else {
            if (refused.isEmpty() && !proposer.isOpen() && isCandidate()) {
                proposer.awaitElection(this::notLeading);
            }
            proposer.publish(section, whenDone, this::notLeading);
        }
    }

    private boolean isCandidate() {
        ShardLog attached = log;
        return attached != null && !stopped() && hasState() && attached.status().role() == ReplicaRole.CANDIDATE;
    }

    // A leader that refuses publishes for lack of space still deletes, which frees some.
    @Override
    public CompletableFuture<RemovalResult> remove(Removal removal, Optional<ByteString> notice) {
        // Apply stops at a field that it does not know, so a caller's unknown fields must not reach the log.
        ShardEntry.Builder entry = ShardEntry.newBuilder()
                .setRemoval(removal.toBuilder().setUnknownFields(UnknownFieldSet.getDefaultInstance()));
        notice.ifPresent(body -> entry.addSectionsBuilder()
                .addChannelsBuilder()
                .setChannel(removal.getChannel())
                .addMessages(body));
        Optional<Error> refused = notice.isPresent() ? refusal.or(this::clockInDoubt) : clockInDoubt();
        return command(entry, refused, outcome -> ((CommandOutcome.Removed) outcome).result());
    }

    @Override
    public RemovalResult previewRemoval(Removal removal) {
        requireRunning();
        return machine.previewRemoval(removal);
    }

    @Override
    public CompletableFuture<Long> importBatch(ImportBatch batch) {
        Optional<Error> invalid = ImportEntries.refusal(batch, clock.wallMillis());
        if (invalid.isPresent()) {
            return CompletableFuture.failedFuture(new ReplicationException(invalid.get()));
        }
        return command(ImportEntries.entry(batch), refusal.or(this::clockInDoubt), outcome -> ((CommandOutcome.Imported)
                        outcome)
                .through());
    }

    @Override
    public ShardLetters letters() {
        requireRunning();
        return machine.letters();
    }

    @Override
    public CompletableFuture<Void> changeLetters(LetterCommand command) {
        Optional<Error> refused = machine.featureLevel() < FeatureLevel.COMBINED
                ? Optional.of(Errors.of(
                        Reason.REASON_FEATURE_LEVEL_TOO_LOW,
                        Checks.text("feature level of the shard", machine.featureLevel(), "7 or more")))
                : clockInDoubt();
        ShardEntry.Builder entry = ShardEntry.newBuilder()
                .setLetters(command.toBuilder().setUnknownFields(UnknownFieldSet.getDefaultInstance()));
        return command(entry, refused, Function.identity()).thenAccept(applied -> {});
    }

    private <T> CompletableFuture<T> command(
            ShardEntry.Builder entry, Optional<Error> refused, Function<CommandOutcome, T> result) {
        // Below the level, another replica may be of a release that stops at such an entry.
        Optional<Error> why = machine.featureLevel() < FeatureLevel.DELETION
                ? Optional.of(Refusals.level(machine.featureLevel()))
                : refused;
        if (why.isPresent()) {
            return CompletableFuture.failedFuture(new ReplicationException(isLeader() ? why.get() : notLeading()));
        }
        CompletableFuture<T> done = new CompletableFuture<>();
        Consumer<CommandOutcome> whenDone = outcome -> {
            if (outcome instanceof CommandOutcome.Refused failure) {
                done.completeExceptionally(new ReplicationException(failure.error()));
            } else {
                done.complete(result.apply(outcome));
            }
        };
        proposer.command(entry.build().toByteString(), whenDone, this::notLeading);
        return done;
    }

    @Override
    public ShardExport export(long afterIndex) {
        requireWhole();
        return machine.export(afterIndex);
    }

    /** What this replica must erase from its log. */
    public Erasure erasure() {
        return machine.erasure();
    }

    private Optional<Error> clockInDoubt() {
        if (!clock.awaitsConfirmation()) {
            return Optional.empty();
        }
        String text = "shard " + shard + ": the leader's clock has stepped and is being checked with the other nodes";
        return Optional.of(Errors.of(Reason.REASON_NO_LEADER, text).toBuilder()
                .setRetryAfterMs(100)
                .build());
    }

    /** The clock that all shards of this node share. */
    public ClusterClock clock() {
        return clock;
    }

    private Error notLeading() {
        Optional<String> stopped = fenced;
        if (stopped.isPresent()) {
            return Errors.of(Reason.REASON_SHARD_FENCED, "shard " + shard + ": " + stopped.get());
        }
        Optional<NodeId> known = leader;
        if (known.isPresent() && leadingTerm == 0) {
            return Errors.of(
                    Reason.REASON_NOT_LEADER,
                    "shard " + shard + " is led by " + known.get(),
                    Map.of("leader", known.get().value()));
        }
        return Errors.of(Reason.REASON_NO_LEADER, "shard " + shard + " has no leader now").toBuilder()
                .setRetryAfterMs(50)
                .build();
    }

    @Override
    public CompletableFuture<Void> confirmRead() {
        if (Mutation.UNCONFIRMED_READS.isOn()) {
            return CompletableFuture.completedFuture(null);
        }
        if (stopped()) {
            return CompletableFuture.failedFuture(stoppedHere());
        }
        return log == null ? CompletableFuture.failedFuture(starting()) : confirmations.confirm();
    }

    @Override
    public ChannelExtent extent(String channel) {
        requireRunning();
        return machine.extent(channel);
    }

    @Override
    public ChannelPage read(ChannelQuery query) {
        requireRunning();
        boolean whole = isWhole();
        try {
            return machine.read(query);
        } catch (EntryMissingException missing) {
            // Another node's snapshot may have been taken in since the first look.
            throw whole && isWhole() ? missing : stillFetching();
        }
    }

    @Override
    public Following follow(String channel, TailListener listener) {
        requireRunning();
        Following following = machine.follow(channel, listener);
        if (stopped()) {
            following.close();
            requireRunning();
        }
        return following;
    }

    @Override
    public ShardScanner scanner() {
        requireRunning();
        return machine.scanner();
    }

    @Override
    public ShardGroups groups() {
        return dispatch;
    }

    @Override
    public ShardPresence presence() {
        return presence;
    }

    // A lease begins when everything that was committed before is applied: until then there are holders that aren't
    // known here.
    private Optional<Error> noLeases() {
        return leadingTerm == 0 || !proposer.isOpen() ? Optional.of(notLeading()) : Optional.empty();
    }

    private boolean stopped() {
        return closed || fenced.isPresent();
    }

    private void requireRunning() {
        if (stopped()) {
            throw stoppedHere();
        }
    }

    private ReplicationException stoppedHere() {
        return new ReplicationException(Reason.REASON_SHARD_FENCED, "shard " + shard + ": stopped on this node");
    }

    @Override
    public CompletableFuture<Void> transferLeadership(NodeId to) {
        ShardLog attached = log;
        return attached == null ? CompletableFuture.failedFuture(starting()) : attached.transferLeadership(to);
    }

    @Override
    public CompletableFuture<Void> snapshot() {
        ShardLog attached = log;
        return attached == null ? CompletableFuture.failedFuture(starting()) : snapshots.take(attached);
    }

    @Override
    public Map<String, ChannelExtent> channels(String prefix, String after, int max) {
        requireRunning();
        return machine.channels(prefix, after, max);
    }

    @Override
    public void dump(Consumer<DumpedMessage> rows) {
        requireWhole();
        try {
            machine.dump(rows);
        } catch (EntryMissingException missing) {
            // Another node's snapshot may have been taken in since the first look.
            requireWhole();
            throw missing;
        }
    }

    private void requireWhole() {
        requireRunning();
        if (!isWhole()) {
            throw stillFetching();
        }
    }

    private ReplicationException stillFetching() {
        return new ReplicationException(
                Reason.REASON_NO_REPLICA, "shard " + shard + ": older messages are still being fetched here");
    }

    @Override
    public CatchUpReport catchUpReport() {
        OptionalLong oldest = stopped() || isWhole() ? OptionalLong.empty() : machine.oldestRetainedIndex();
        return oldest.isPresent() ? archive.progress(oldest.getAsLong()) : CatchUpReport.NONE;
    }

    /** Whether older messages are being fetched from other replicas. */
    public boolean isFetching() {
        return !stopped() && !isWhole();
    }

    // Usually nothing at all is missing, which is cheaper to see than what is needed.
    @Override
    public boolean isWhole() {
        if (archive.isWholeFrom(0)) {
            return true;
        }
        OptionalLong oldest = machine.oldestRetainedIndex();
        return oldest.isPresent() && archive.isWholeFrom(oldest.getAsLong());
    }

    private ReplicationException starting() {
        return new ReplicationException(Reason.REASON_STARTING, "shard " + shard + " is starting");
    }

    // -------------------------------------------------------------------------------------------------- on the host's
    // thread

    /** Looks after the shard: policy, members, old messages, snapshots, and where the leader should be. */
    public void tick(ShardDirective directive) {
        dispatch.tick();
        ShardLog attached = log;
        if (attached == null || fenced.isPresent()) {
            return;
        }
        if (!isWhole()) {
            machine.oldestRetainedIndex().ifPresent(oldest -> archive.fetchMissing(oldest, machine::holdsMessages));
        }
        lookBehind(attached);
        machine.housekeeping().tidy();
        machine.scanner().expire();
        snapshots.tick(attached);
        long term = leadingTerm;
        if (term != 0) {
            openIfReady();
            duties.tick(attached, directive, term);
        }
    }

    /** Whoever follows a replica that falls behind hears more elsewhere. */
    private void lookBehind(ShardLog attached) {
        boolean before = behind;
        boolean lags = attached.isBehind();
        joining = joining && isStillJoining(attached, lags);
        behind = lags || joining;
        if (behind && !before) {
            LOG.info("shard {}: this replica is lagging; its subscriptions move to another replica", shard);
            machine.loseFollowers();
        }
    }

    /** A replica is made a voter only once it has caught up; a learner has to show that it keeps up. */
    private boolean isStillJoining(ShardLog attached, boolean lags) {
        long now = time.nanoTime();
        if (lags || !hasState()) {
            laggedNanos = now;
            return true;
        }
        return now - laggedNanos < JOINING_NANOS
                && !nodes(attached.status().voters()).contains(self);
    }

    /**
     * Whether the shard has moved away. Once nobody speaks to this replica any more, whoever follows it must go on elsewhere. Raft itself tells only voters:
     * a learner that was let go believes in its leader for ever.
     */
    public void movedAway(boolean away) {
        ShardLog attached = log;
        stranded = away && leadingTerm == 0 && (leader.isEmpty() || attached != null && wasLetGo(attached));
        retiring = away && !stranded;
        if (stranded) {
            machine.loseFollowers();
        }
    }

    /** Whether the next change of members may remove or promote this replica. Its subscribers wait until it notices. */
    public boolean awaitsSwitch() {
        ShardLog attached = log;
        return retiring || (joining && attached != null && hasState() && isWhole() && !attached.isBehind());
    }

    /** A removed member usually receives the configuration that removes it. */
    private boolean wasLetGo(ShardLog attached) {
        ShardLog.Status status = attached.status();
        boolean member = nodes(status.voters()).contains(self)
                || nodes(status.learners()).contains(self);
        return !member || attached.silentNanos() > STRANDED_NANOS;
    }

    /** The log's state, while this replica leads. */
    public Optional<ShardLog.Status> leadership() {
        ShardLog attached = log;
        return attached == null || leadingTerm == 0 || stopped()
                ? Optional.empty()
                : Optional.of(attached.status())
                        .filter(status -> !status.voters().isEmpty());
    }

    /** Refuses publishes although this replica leads, or takes them again. */
    public void refuse(Optional<Error> why) {
        refusal = why;
    }

    /** Proposes nothing more as long as the disk stands still. Neither waits for the disk nor for anybody who does; any thread. */
    public void suspend() {
        proposer.close(notLeading());
        dispatch.tick();
    }

    /** Hands leadership, if it is here, to the first of the heirs that can take it. May wait for the group's lock; any thread. */
    public void giveUp(List<NodeId> heirs) {
        ShardLog attached = log;
        if (attached == null || leadingTerm == 0) {
            return;
        }
        for (NodeId heir : heirs) {
            if (!attached.transferLeadership(heir).isCompletedExceptionally()) {
                LOG.info("shard {}: transferring leadership to {}: the local disk is stalled", shard, heir);
                return;
            }
        }
        LOG.info("shard {}: none of {} can take over leadership; an election follows", shard, heirs);
    }

    /** What a node's replica has acknowledged to this one; see {@link ShardLog#acknowledged}. */
    public Optional<ShardLog.Acknowledged> acknowledged(NodeId node) {
        ShardLog attached = log;
        return attached == null ? Optional.empty() : attached.acknowledged(node);
    }

    /** The group's members, once a leader here has committed them. */
    public Optional<ShardLog.Settled> settled() {
        ShardLog attached = log;
        return attached == null || stopped() ? Optional.empty() : attached.settled();
    }

    @Override
    public Optional<SnapshotParts> snapshotParts() {
        return snapshots.parts();
    }

    /** Size of the last snapshot, without index files. */
    public long snapshotBytes() {
        return snapshots.bytes();
    }

    /** Last applied index. */
    @Override
    public long appliedIndex() {
        return machine.appliedIndex();
    }

    /** This replica's state at some indexes, for others to compare with theirs; any thread. */
    public Map<Long, Long> statePoints() {
        return fenced.isPresent() ? Map.of() : machine.statePoints();
    }

    /**
     * Compares with what another node says of its replica; stops this one if it is the odd one out.
     *
     * @return pairs compared
     */
    public int compare(NodeId node, Map<Long, Long> points) {
        ShardLog attached = log;
        if (attached == null || stopped()) {
            return 0;
        }
        jury.hear(node, points);
        ShardLog.Status status = attached.status();
        List<NodeId> others = Stream.concat(nodes(status.voters()).stream(), nodes(status.learners()).stream())
                .filter(other -> !other.equals(self))
                .toList();
        StateJury.Verdict verdict = jury.judge(machine.statePoints(), others);
        verdict.difference().ifPresent(difference -> differs(attached, difference));
        return verdict.compared();
    }

    private void differs(ShardLog attached, StateJury.Difference difference) {
        String text = "shard " + shard + ": " + difference.text();
        if (difference.isMost()) {
            attached.fence(text);
        } else {
            LOG.warn("{}; no majority shows which replica is correct", text);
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

    // -------------------------------------------------------------------------------------------------- on the apply
    // thread

    @Override
    public void apply(CommittedEntries entries) {
        List<Applied> mine = new ArrayList<>();
        End end;
        try {
            end = apply(entries, mine);
        } catch (RuntimeException | java.lang.Error broken) {
            if (broken instanceof StoreException failed && !failed.damaged() && !closed) {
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
    }

    private void pushCommit(End end) {
        ShardLog attached = log;
        if (attached != null && proposer.isOpen()) {
            attached.pushCommit(end.index(), end.term());
        }
    }

    private End apply(CommittedEntries entries, List<Applied> mine) {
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
                mine.add(new Applied(proposed, () -> proposed.applied(outcomes)));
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
        if (machine.policyVersion() > 0 && fenced.isEmpty() && !closed && disk.takesRequests() && !proposer.isOpen()) {
            proposer.open(term);
        }
    }

    @Override
    public void notElected(long term) {
        proposer.close(term, notLeading());
    }

    @Override
    public void leaderStarted(long term) {
        presence.leads();
        leadingTerm = term;
        openIfReady();
        dispatch.tick();
    }

    // Publishes wait until the namespace's policy is in force: the first one gives the shard its epoch.
    private void openIfReady() {
        long term = leadingTerm;
        if (term != 0 && machine.policyVersion() > 0 && disk.takesRequests() && !proposer.isOpen()) {
            proposer.open(term);
            if (leadingTerm != term || !disk.takesRequests()) {
                proposer.close(notLeading());
            }
        }
    }

    @Override
    public void leaderStopped() {
        leadingTerm = 0;
        proposer.close(notLeading());
        dispatch.tick();
    }

    @Override
    public void leaderKnown(Optional<NodeId> node) {
        leader = node;
        if (node.isPresent()) {
            confirmations.leaderKnown();
        }
        if (node.filter(other -> !other.equals(self)).isPresent()) {
            proposer.loseElection(notLeading());
        }
    }

    @Override
    public SnapshotWrite captureSnapshot() {
        return snapshots.capture();
    }

    @Override
    public void loadSnapshot(Path directory, long index, long term) throws IOException {
        try {
            snapshots.load(directory, index, term, log == null);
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
        fenced = Optional.of(reason);
        archive.stopFetching();
        leadingTerm = 0;
        leader = Optional.empty();
        proposer.close(notLeading());
        dispatch.tick();
        machine.close();
        if (!unsupported) {
            LOG.error("shard {} is fenced on this node: {}", shard, reason);
        }
    }

    /** Stops the replica; blocks until its apply thread has left. */
    public void close() {
        closed = true;
        archive.stopFetching();
        proposer.close(notLeading());
        dispatch.tick();
        ShardLog attached = log;
        if (attached != null) {
            attached.close();
        }
        machine.close();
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
