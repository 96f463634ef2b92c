package dev.skein.replication.group;

import static dev.skein.replication.group.ShardLog.Status.nodes;

import com.google.protobuf.ByteString;
import dev.skein.core.NodeId;
import dev.skein.core.ShardId;
import dev.skein.core.TimeSource;
import dev.skein.proto.client.v1.UnreadCount;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.node.v1.ActivityQuery;
import dev.skein.proto.node.v1.ReadFoldedRequest;
import dev.skein.proto.node.v1.ReadFoldedResponse;
import dev.skein.proto.node.v1.ReadRoomsRequest;
import dev.skein.proto.node.v1.ReadRoomsResponse;
import dev.skein.proto.node.v1.ReadUnreadRequest;
import dev.skein.proto.replication.v1.ImportBatch;
import dev.skein.proto.replication.v1.LetterCommand;
import dev.skein.proto.replication.v1.Removal;
import dev.skein.proto.replication.v1.RemovalResult;
import dev.skein.replication.CatchUpReport;
import dev.skein.replication.ChannelExtent;
import dev.skein.replication.ChannelPage;
import dev.skein.replication.ChannelQuery;
import dev.skein.replication.DumpedMessage;
import dev.skein.replication.ListedChannel;
import dev.skein.replication.Mutation;
import dev.skein.replication.PublishOutcome;
import dev.skein.replication.ReplicaReport;
import dev.skein.replication.ReplicaRole;
import dev.skein.replication.ShardExport;
import dev.skein.replication.ShardReplica;
import dev.skein.replication.ShardReplica.Following;
import dev.skein.replication.ShardReplica.TailListener;
import dev.skein.replication.ShardScanner;
import dev.skein.replication.ShardUsage;
import dev.skein.replication.consumer.ShardGroups;
import dev.skein.replication.consumer.ShardLetters;
import dev.skein.replication.dispatch.ShardDispatch;
import dev.skein.replication.presence.ShardPresence;
import dev.skein.replication.shard.ShardMachine;
import dev.skein.replication.shard.removal.Erasure;
import dev.skein.replication.shard.row.AppliedPoint;
import dev.skein.wire.SectionView;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A shard's replica: consensus below, deterministic state above.
 *
 * <p>The machine is changed on the group's apply thread only. {@link #tick} runs on the host's one thread. Everything else may be
 * called from anywhere.
 */
public final class HostedShard implements ShardReplica {

    private static final Logger LOG = LoggerFactory.getLogger(HostedShard.class);

    private final ShardId shard;
    private final ShardMachine machine;
    private final MessageArchive archive;
    private final ClusterClock clock;
    private final Proposer proposer;
    private final HostedPresence presence;
    private final ShardSnapshots snapshots;
    private final LeaderDuties duties;
    private final ReadConfirmations confirmations;
    private final ShardDispatch dispatch;
    private final ReplicaState state;
    private final ShardWrites writes;
    private final ShardHistory history;
    private final ReplicaMembership membership;
    private final DivergenceCheck divergence;
    private final ShardApplier applier;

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
        this.state = new ReplicaState(shard);
        TimeSource time = environment.time();
        this.clock = environment.clock();
        this.proposer = new Proposer(
                state::requireLog,
                new LogClock(clock),
                time,
                environment.unapplied(),
                environment.timer(),
                () -> machine.applied().logTimeMillis());
        this.presence =
                new HostedPresence(machine, proposer, time, this::noLeases, () -> state.refusal, state::requireRunning);
        this.snapshots = new ShardSnapshots(shard, machine, archive, environment);
        this.duties = new LeaderDuties(shard, machine, proposer, presence, time, environment.transfers());
        this.confirmations =
                new ReadConfirmations(millis -> state.requireLog().confirmRead(millis), environment.timer(), time);
        ShardLeadership leadership =
                new ShardLeadership(proposer, time, this::dispatchTerm, state::notLeading, this::confirmRead);
        this.dispatch = new ShardDispatch(shard, machine, leadership, time, clock::wallMillis);
        this.writes = new ShardWrites(state, machine, proposer, clock);
        this.history = new ShardHistory(state, machine, archive);
        this.membership = new ReplicaMembership(state, machine, history, environment);
        this.divergence = new DivergenceCheck(state, machine, environment.self());
        this.applier = new ShardApplier(
                state,
                new ShardApplier.Parts(
                        machine, archive, snapshots, proposer, presence, leadership, confirmations, dispatch),
                environment);
    }

    /** After a transfer the successor delivers at once, so dispatching must not wait for a busy apply thread. */
    private long dispatchTerm() {
        ShardLog attached = state.log;
        return attached != null && attached.hasSteppedDown() ? 0 : state.leadingTerm;
    }

    /** What the shard's log calls. */
    public GroupMachine applier() {
        return applier;
    }

    /** Connects the replica to its log, once that has started. */
    public void attach(ShardLog started) {
        membership.attach(started);
        state.log = started;
    }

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
        return membership.isStranded() ? Optional.empty() : state.leader;
    }

    @Override
    public Optional<NodeId> votedFor() {
        ShardLog attached = state.log;
        return attached == null ? Optional.empty() : attached.votedFor();
    }

    @Override
    public void needLeader() {
        ShardLog attached = state.log;
        if (attached != null) {
            attached.needLeader();
        }
    }

    @Override
    public boolean isResting() {
        return state.activity.isResting();
    }

    @Override
    public boolean isFenced() {
        return state.fenced.isPresent();
    }

    @Override
    public boolean isBehind() {
        return membership.isBehind();
    }

    /** A new shard's first entry is its policy. An upgraded shard has no state to serve before its new policy. */
    @Override
    public boolean hasState() {
        return machine.isServed();
    }

    @Override
    public ReplicaReport report() {
        ShardLog attached = state.log;
        // Raft's index is read before the machine's: if it is the larger one, what lies between are Raft's own entries,
        // and the machine's digest stands for both.
        ShardLog.Status status = attached == null ? ShardLog.Status.starting(state.leader) : attached.status();
        AppliedPoint applied = machine.applied();
        return new ReplicaReport(
                shard,
                state.fenced.isPresent() ? ReplicaRole.FENCED : status.role(),
                status.term(),
                status.leader(),
                status.firstIndex(),
                status.lastIndex(),
                status.committedIndex(),
                Math.max(applied.index(), status.appliedIndex()),
                applied.digest(),
                nodes(status.voters()),
                nodes(status.learners()),
                state.fenced,
                proposer.queueBytes(),
                machine.members());
    }

    @Override
    public void publish(SectionView section, Consumer<PublishOutcome> whenDone) {
        writes.publish(section, whenDone);
    }

    @Override
    public CompletableFuture<RemovalResult> remove(Removal removal, Optional<ByteString> notice) {
        return writes.remove(removal, notice);
    }

    @Override
    public RemovalResult previewRemoval(Removal removal) {
        state.requireRunning();
        return machine.previewRemoval(removal);
    }

    @Override
    public CompletableFuture<Long> importBatch(ImportBatch batch) {
        return writes.importBatch(batch);
    }

    @Override
    public ShardLetters letters() {
        state.requireRunning();
        return machine.letters();
    }

    @Override
    public CompletableFuture<Void> changeLetters(LetterCommand command) {
        return writes.changeLetters(command);
    }

    @Override
    public ShardExport export(long afterIndex, long idsSinceMillis) {
        return history.export(afterIndex, idsSinceMillis);
    }

    /** What this replica must erase from its log. */
    public Erasure erasure() {
        return machine.erasure();
    }

    /** The clock that all shards of this node share. */
    public ClusterClock clock() {
        return clock;
    }

    @Override
    public CompletableFuture<Void> confirmRead() {
        if (Mutation.UNCONFIRMED_READS.isOn()) {
            return CompletableFuture.completedFuture(null);
        }
        if (state.stopped()) {
            return CompletableFuture.failedFuture(state.stoppedHere());
        }
        return state.log == null ? CompletableFuture.failedFuture(state.starting()) : confirmations.confirm();
    }

    @Override
    public ChannelExtent extent(String channel) {
        state.requireRunning();
        return machine.extent(channel);
    }

    @Override
    public ChannelPage read(ChannelQuery query) {
        return history.read(() -> machine.read(query));
    }

    @Override
    public ReadFoldedResponse readFolded(ReadFoldedRequest request) {
        return history.read(() -> machine.readFolded(request));
    }

    @Override
    public Optional<ReadFoldedResponse> readFoldedFromMemory(ReadFoldedRequest request) {
        state.requireRunning();
        return machine.readFoldedFromMemory(request);
    }

    @Override
    public List<UnreadCount> countUnread(ReadUnreadRequest request) {
        return history.read(() -> machine.countUnread(request));
    }

    @Override
    public ReadRoomsResponse readRooms(ReadRoomsRequest request) {
        return history.read(() -> machine.readRooms(request));
    }

    @Override
    public CompletableFuture<Void> awaitActivity(ActivityQuery query) {
        state.requireRunning();
        return machine.awaitActivity(query);
    }

    @Override
    public boolean isFollowed(String channel) {
        return machine.isFollowed(channel);
    }

    @Override
    public void relay(SectionView section) {
        state.requireRunning();
        machine.relay(section);
    }

    @Override
    public Following follow(String channel, TailListener listener) {
        state.requireRunning();
        Following following = machine.follow(channel, listener);
        if (state.stopped()) {
            following.close();
            state.requireRunning();
        }
        return following;
    }

    @Override
    public ShardScanner scanner() {
        state.requireRunning();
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
        return state.leadingTerm == 0 || !proposer.isOpen() ? Optional.of(state.turnAway()) : Optional.empty();
    }

    @Override
    public CompletableFuture<Void> transferLeadership(NodeId to) {
        ShardLog attached = state.log;
        return attached == null ? CompletableFuture.failedFuture(state.starting()) : attached.transferLeadership(to);
    }

    @Override
    public CompletableFuture<Void> snapshot() {
        ShardLog attached = state.log;
        return attached == null
                ? CompletableFuture.failedFuture(state.starting())
                : snapshots.take(attached).whenComplete((taken, failure) -> state.activity.note());
    }

    @Override
    public Optional<ShardUsage> usage() {
        AppliedPoint applied = machine.applied();
        return hasState() && !isFenced()
                ? Optional.of(new ShardUsage(applied.index(), machine.storedBytes(), applied.shardSerial()))
                : Optional.empty();
    }

    @Override
    public Map<String, ListedChannel> channels(String prefix, String after, int max) {
        state.requireRunning();
        return machine.channels(prefix, after, max);
    }

    @Override
    public void dump(Consumer<DumpedMessage> rows) {
        history.dump(rows);
    }

    @Override
    public CatchUpReport catchUpReport() {
        return history.catchUpReport();
    }

    /** Whether older messages are being fetched from other replicas. */
    public boolean isFetching() {
        return history.isFetching();
    }

    @Override
    public boolean isWhole() {
        return history.isWhole();
    }

    /** Looks after the shard: policy, members, old messages, snapshots, and where the leader should be. */
    public void tick(ShardDirective directive) {
        dispatch.tick();
        ShardLog attached = state.log;
        if (attached == null || state.fenced.isPresent()) {
            return;
        }
        history.fetchMissing();
        membership.lookBehind(attached);
        machine.housekeeping().tidy();
        machine.scanner().expire();
        snapshots.tick(attached);
        long term = state.leadingTerm;
        if (term != 0) {
            applier.openIfReady();
            duties.tick(attached, directive, term);
        }
        state.activity.visited(attached.isAsleep() && isIdle() && (term == 0 || duties.isIdle(attached, directive)));
    }

    private boolean isIdle() {
        return membership.isSettled()
                && history.isWhole()
                && !machine.housekeeping().isUntidy()
                && !snapshots.isWaiting()
                && !dispatch.needsTicks();
    }

    /** Whether {@link #tick} is needed. */
    public Activity activity() {
        return state.activity;
    }

    /**
     * Whether the shard has moved away. Once nobody speaks to this replica any more, whoever follows it must go on elsewhere. Raft itself tells only voters:
     * a learner that was let go believes in its leader for ever.
     */
    public void movedAway(boolean away) {
        membership.movedAway(away);
    }

    /** Whether the next change of members may remove or promote this replica. Its subscribers wait until it notices. */
    public boolean awaitsSwitch() {
        return membership.awaitsSwitch();
    }

    /** The log's state, while this replica leads. */
    public Optional<ShardLog.Status> leadership() {
        ShardLog attached = state.log;
        return attached == null || state.leadingTerm == 0 || state.stopped()
                ? Optional.empty()
                : Optional.of(attached.status())
                        .filter(status -> !status.voters().isEmpty());
    }

    /** Refuses publishes although this replica leads, or takes them again. */
    public void refuse(Optional<Error> why) {
        state.refusal = why;
    }

    /** Proposes nothing more as long as the disk stands still. Neither waits for the disk nor for anybody who does; any thread. */
    public void suspend() {
        proposer.close(state.notLeading());
        dispatch.tick();
    }

    /** Hands leadership, if it is here, to the first of the heirs that can take it. May wait for the group's lock; any thread. */
    public void giveUp(List<NodeId> heirs) {
        ShardLog attached = state.log;
        if (attached == null || state.leadingTerm == 0) {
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
        ShardLog attached = state.log;
        return attached == null ? Optional.empty() : attached.acknowledged(node);
    }

    /** The group's members, once a leader here has committed them. */
    public Optional<ShardLog.Settled> settled() {
        ShardLog attached = state.log;
        return attached == null || state.stopped() ? Optional.empty() : attached.settled();
    }

    public Optional<SnapshotParts> snapshotParts() {
        return Optional.of(snapshots.parts());
    }

    /** Size of the last snapshot, without index files. */
    public long snapshotBytes() {
        return snapshots.bytes();
    }

    /** Last applied index. */
    public long appliedIndex() {
        return machine.appliedIndex();
    }

    /** This replica's state at some indexes, for others to compare with theirs; any thread. */
    public Map<Long, Long> statePoints() {
        return state.fenced.isPresent() ? Map.of() : machine.statePoints();
    }

    /**
     * Compares with what another node says of its replica; stops this one if it is the odd one out.
     *
     * @return pairs compared
     */
    public int compare(NodeId node, Map<Long, Long> points) {
        return divergence.compare(node, points);
    }

    /** Stops the replica; blocks until its apply thread has left. */
    public void close() {
        state.closed = true;
        archive.stopFetching();
        proposer.close(state.notLeading());
        dispatch.tick();
        ShardLog attached = state.log;
        if (attached != null) {
            attached.close();
        }
        machine.close();
    }
}
