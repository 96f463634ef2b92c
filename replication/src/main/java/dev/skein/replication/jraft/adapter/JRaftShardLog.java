package dev.skein.replication.jraft.adapter;

import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.closure.ReadIndexClosure;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.entity.EnumOutter.ErrorType;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.error.RaftException;
import com.lmax.disruptor.dsl.Disruptor;
import dev.skein.core.Limits;
import dev.skein.core.NodeId;
import dev.skein.core.TimeSource;
import dev.skein.proto.error.v1.Reason;
import dev.skein.replication.Mutation;
import dev.skein.replication.ReplicaRole;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.group.GroupMachine;
import dev.skein.replication.group.Proposal;
import dev.skein.replication.group.ShardLog;
import dev.skein.replication.jraft.GroupNames;
import dev.skein.replication.jraft.Members;
import dev.skein.replication.jraft.RaftPeers;
import dev.skein.replication.jraft.patch.GroupNode;
import dev.skein.replication.jraft.patch.GroupThreads;
import dev.skein.replication.jraft.rpc.CommitNotices;
import dev.skein.replication.jraft.rpc.LinkedNodeOptions;
import dev.skein.replication.jraft.stream.CommitPush;
import dev.skein.replication.jraft.timer.ElectionTimer;
import dev.skein.replication.nodelog.GroupLog;
import dev.skein.replication.nodelog.NodeLogDamagedException;
import dev.skein.wire.Errors;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A {@link ShardLog} over one JRaft node. */
public final class JRaftShardLog implements ShardLog {

    /** A change of members that takes longer may be waiting for an entry. */
    private static final long CHANGE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final Logger LOG = LoggerFactory.getLogger(JRaftShardLog.class);

    private static final byte[] NO_CONTEXT = new byte[0];

    /** Publishing stands still while a transfer waits for the target to catch up, so only a near one is asked. */
    private static final long TRANSFER_LAG_MAX = 64;

    private final String group;
    private final PeerId self;
    private final GroupNode node;
    private final MachineAdapter adapter;
    private final JRaftRuntime runtime;
    private final GroupLog log;
    private final AtomicBoolean changing = new AtomicBoolean();

    /** When the change under way began, or last waited for an entry. */
    private volatile long changedNanos;

    /** Learners that had nearly everything and are about to vote; while they change from the one to the other nobody hears from them. */
    private final Set<PeerId> ready = ConcurrentHashMap.newKeySet();

    /** Guarded by {@link #changing}. */
    private final EarlierEnd earlierEnd = new EarlierEnd();

    /** Changed under {@link #changing}. */
    private final SettledMembers settled = new SettledMembers();

    private JRaftShardLog(String group, PeerId self, GroupNode node, MachineAdapter adapter, JRaftRuntime runtime) {
        this.group = group;
        this.self = self;
        this.node = node;
        this.adapter = adapter;
        this.runtime = runtime;
        this.log = runtime.nodeLog().group(group);
    }

    /**
     * Starts a group's replica on this node.
     *
     * @throws ReplicationException when its storage is damaged or JRaft refuses it
     */
    public static JRaftShardLog start(JRaftRuntime runtime, GroupSetup setup, GroupMachine machine) {
        PeerId self = runtime.self();
        NodeManager.getInstance().addAddress(self.getEndpoint());
        MachineAdapter adapter = new MachineAdapter(
                setup.group(), RaftPeers.node(self), machine, runtime.snapshotWriter(), TimeSource.system());
        BooleanSupplier mayVote = () -> setup.tombstone().isEmpty()
                || setup.tombstone().get().isReachedBy(endOf(runtime, setup.group(), adapter.installed()))
                || committedOf(runtime, setup.group())
                        >= setup.tombstone().get().endIndex();
        GroupNode node = new GroupNode(
                setup.group(),
                self,
                () -> earliestOf(runtime, setup.group(), adapter.installed()),
                () -> lastOf(runtime, setup.group()),
                mayVote);
        if (!initialised(node, runtime, setup, adapter, mayVote)) {
            node.shutdown();
            throw new ReplicationException(
                    Reason.REASON_SHARD_FENCED, "group " + setup.group() + ": storage refused, see the log");
        }
        if (isFirstVoterOfNewShard(runtime, setup)) {
            runtime.links().standFirst(node);
        }
        return new JRaftShardLog(setup.group(), self, node, adapter, runtime);
    }

    /** A new shard has no leader whose silence it would have to wait out. */
    private static boolean isFirstVoterOfNewShard(JRaftRuntime runtime, GroupSetup setup) {
        return !setup.group().equals(GroupNames.CONTROL)
                && setup.tombstone().isEmpty()
                && setup.birthVoters().size() > 1
                && RaftPeers.node(runtime.self())
                        .equals(Members.node(setup.birthVoters().get(0)))
                && lastOf(runtime, setup.group()).getIndex() == 0;
    }

    /** The earliest entry that can be compared with a leader's, and is committed: the snapshot's that the state came from, or the first of the log if later snapshots have cut that. */
    private static LogId earliestOf(JRaftRuntime runtime, String group, LogId installed) {
        // JRaft forgets the installed snapshot's term with the next snapshot, which leaves the first index unchanged.
        long uncut = Math.max(1, installed.getIndex());
        return runtime.nodeLog()
                .find(group)
                .filter(log -> log.firstIndex() > uncut && log.firstIndex() <= log.committedIndex())
                .map(log -> new LogId(log.firstIndex(), log.termAt(log.firstIndex())))
                .orElse(installed);
    }

    /** Tells how far a replica is when its snapshots have emptied its log. */
    private static long committedOf(JRaftRuntime runtime, String group) {
        return runtime.nodeLog().find(group).map(GroupLog::committedIndex).orElse(0L);
    }

    private static LogId lastOf(JRaftRuntime runtime, String group) {
        return runtime.nodeLog()
                .find(group)
                .map(log -> new LogId(log.lastIndex(), log.termAt(log.lastIndex())))
                .orElseGet(LogId::new);
    }

    /** The last entry that this replica has, in its log or in the state that it installed. */
    private static LogId endOf(JRaftRuntime runtime, String group, LogId installed) {
        LogId last = lastOf(runtime, group);
        return last.compareTo(installed) > 0 ? last : installed;
    }

    /**
     * The node begins to send in a new term, under locks of its own: it was elected, and its machine would hear of it a round trip later.
     * With a long tail that its predecessors left uncommitted it does wait for that: it would only make the tail longer.
     */
    private static void elected(GroupNode node, LinkedNodeOptions options, MachineAdapter adapter, long term) {
        BooleanSupplier stillLeads = () -> node.isLeader() && options.sendingTerm() == term;
        GroupThreads.run(node.getGroupId(), () -> {
            if (node.uncommitted() <= Limits.ENTRIES_IN_FLIGHT_MAX) {
                adapter.elected(term, stillLeads);
            }
        });
    }

    private static boolean initialised(
            GroupNode node, JRaftRuntime runtime, GroupSetup setup, MachineAdapter adapter, BooleanSupplier mayVote) {
        try {

            LinkedNodeOptions options = runtime.nodeOptions(setup, adapter);
            options.commitNotices().awaitedWhile(adapter.machine()::awaitsCommits);
            options.whenWoken(adapter.machine()::woken);
            options.whenSending(term -> elected(node, options, adapter, term));
            boolean started =
                    Disruptor.logOn(runtime.nodeLog().writer(), () -> options.start(node, setup.timing(), mayVote));
            adapter.started();
            return started;
        } catch (NodeLogDamagedException damaged) {
            runtime.onStorageFailure().accept(damaged);
            return false;
        } catch (RuntimeException failed) {
            LOG.error("group {}: not started", setup.group(), failed);
            return false;
        }
    }

    @Override
    public Status status() {
        GroupNode.Sight sight = node.look();
        Configuration members = sight.members();
        long leadingTerm = adapter.leadingTerm();
        return new Status(
                adapter.failure() == null
                        ? ToldRole.of(node.getNodeState(), leadingTerm, members.contains(self))
                        : ReplicaRole.FENCED,
                leadingTerm != 0 ? leadingTerm : adapter.lastTerm(),
                adapter.leader(),
                log.firstIndex(),
                sight.lastIndex(),
                sight.committedIndex(),
                sight.appliedIndex(),
                Members.texts(members.listPeers()),
                Members.texts(members.listLearners()));
    }

    @Override
    public void propose(ByteBuffer entry, long expectedTerm, Proposal proposal) {
        ProposalClosure closure = new ProposalClosure(proposal);
        try {
            options().loopSteps().submit(entry.remaining(), () -> node.apply(new Task(entry, closure, expectedTerm)));
        } catch (RuntimeException stopped) {
            closure.run(new com.alipay.sofa.jraft.Status(RaftError.EBUSY, "%s", stopped.getMessage()));
        }
    }

    @Override
    public CompletableFuture<Void> confirmRead(long millisMax) {
        needLeader();
        if (Mutation.LEASE_READS.isOn() && adapter.believesToLead()) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> confirmed = new CompletableFuture<>();
        try {
            ReadIndexClosure closure = new ReadIndexClosure(millisMax) {
                @Override
                public void run(com.alipay.sofa.jraft.Status status, long index, byte[] context) {
                    if (status.isOk()) {
                        confirmed.complete(null);
                    } else {
                        confirmed.completeExceptionally(notConfirmed(status.getErrorMsg()));
                    }
                }
            };
            options().loopSteps().submit(0, () -> node.readIndex(NO_CONTEXT, closure));
        } catch (RuntimeException stopped) {
            confirmed.completeExceptionally(notConfirmed(String.valueOf(stopped.getMessage())));
        }
        return confirmed;
    }

    @Override
    public boolean isAsleep() {
        return options().isAsleep(node);
    }

    @Override
    public boolean hasSteppedDown() {
        return !node.isLeader(false);
    }

    @Override
    public boolean isBehind() {
        return node.isBehind();
    }

    private LinkedNodeOptions options() {
        return (LinkedNodeOptions) node.getOptions();
    }

    private ReplicationException notConfirmed(String why) {
        return new ReplicationException(
                Errors.of(Reason.REASON_READ_NOT_CONFIRMED, "group " + group + ": " + why).toBuilder()
                        .setRetryAfterMs(50)
                        .build());
    }

    @Override
    public CompletableFuture<Void> transferLeadership(NodeId to) {
        GroupNode.Sight sight = node.look();
        Optional<PeerId> target = sight.members().listPeers().stream()
                .filter(peer -> RaftPeers.node(peer).equals(to))
                .findFirst();
        if (target.isEmpty()) {
            return CompletableFuture.failedFuture(new ReplicationException(
                    Reason.REASON_NOT_FOUND, "node: " + to + " (expected: a voter of " + group + ")"));
        }
        if (target.get().equals(self) && adapter.leadingTerm() != 0) {
            return CompletableFuture.completedFuture(null);
        }
        long nextIndex = options().nextIndexOf(target.get());
        if (nextIndex + TRANSFER_LAG_MAX < sight.lastIndex()) {
            return CompletableFuture.failedFuture(new ReplicationException(
                    Reason.REASON_NOT_LEADER,
                    "group " + group + ": " + to + " is at entry " + nextIndex + " of " + sight.lastIndex()
                            + " (expected: caught up)"));
        }
        long term = adapter.leadingTerm();
        com.alipay.sofa.jraft.Status status = node.transferLeadershipTo(target.get());
        if (!status.isOk()) {
            return CompletableFuture.failedFuture(
                    new ReplicationException(Reason.REASON_NOT_LEADER, "group " + group + ": " + status.getErrorMsg()));
        }
        if (term != 0) {
            // JRaft asks the heir to stand when it has heard that the heir has everything: a round trip later than the
            // heir knows.
            runtime.links().handOver(group, self, target.get(), term, node.getLastLogIndex());
        }
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public boolean stepTowards(List<String> voters, List<String> learners) {
        long term = adapter.leadingTerm();
        if (term == 0) {
            return false;
        }
        if (!changing.compareAndSet(false, true)) {
            boolean waits = System.nanoTime() - changedNanos > CHANGE_NANOS;
            changedNanos = waits ? System.nanoTime() : changedNanos;
            return waits;
        }
        changedNanos = System.nanoTime();
        try {
            long lastIndex = node.look().lastIndex();
            long earlierIndex = earlierEnd.at(System.nanoTime(), lastIndex);
            Configuration present = node.getCurrentConf();
            ready.removeAll(present.getPeers());
            Optional<Configuration> next = MembershipStep.next(
                    present,
                    Members.peers(voters),
                    Members.peers(learners),
                    peer -> isReady(peer, lastIndex, earlierIndex));
            if (next.isEmpty()) {
                settle(present, term);
                changing.set(false);
                return false;
            }
            settled.none();
            LOG.info("group {}: members change to {}", group, next.get());
            node.changePeers(next.get(), this::membersChanged);
        } catch (RuntimeException refused) {
            changing.set(false);
            LOG.warn("group {}: cannot start a membership change: {}", group, refused.getMessage());
        }
        return false;
    }

    private void settle(Configuration present, long term) {
        if (settled.isKnown(present, term)) {
            return;
        }
        long lastIndex = node.getLastLogIndex();
        long appliedIndex = node.look().appliedIndex();
        if (adapter.leadingTerm() == term) {
            settled.see(present, term, lastIndex, appliedIndex);
        }
    }

    @Override
    public Optional<Settled> settled() {
        return adapter.leadingTerm() == 0 ? Optional.empty() : settled.get();
    }

    /** What it still lacks when it becomes a voter must arrive within an election timeout. */
    private boolean isReady(PeerId peer, long lastIndex, long earlierIndex) {
        long nextIndex = options().nextIndexOf(peer);
        if (nextIndex > lastIndex || nextIndex > earlierIndex) {
            ready.add(peer);
        }
        return ready.contains(peer);
    }

    private void membersChanged(com.alipay.sofa.jraft.Status status) {
        changing.set(false);
        if (!status.isOk()) {
            ready.clear();
            LOG.info("group {}: membership change failed: {}", group, status.getErrorMsg());
        }
    }

    @Override
    public CompletableFuture<Void> snapshot() {
        CompletableFuture<Void> taken = new CompletableFuture<>();
        node.snapshot(status -> {
            if (status.isOk()) {
                taken.complete(null);
            } else {
                taken.completeExceptionally(new ReplicationException(
                        Reason.REASON_INTERNAL, "group " + group + ": " + status.getErrorMsg()));
            }
        });
        return taken;
    }

    @Override
    public void pushCommit(long index, long indexTerm) {
        long term = adapter.electedTerm();
        if (term == 0) {
            return;
        }
        Configuration configuration = node.look().members();
        CommitNotices notices = options().commitNotices();
        for (PeerId voter : configuration.getPeers()) {
            if (!voter.equals(self)) {
                notices.tellVoter(new CommitPush(group, self, voter, term, index, indexTerm));
            }
        }
        for (PeerId learner : configuration.getLearners()) {
            if (!learner.equals(self)) {
                notices.tellLearner(new CommitPush(group, self, learner, term, index, indexTerm));
            }
        }
    }

    @Override
    public Optional<NodeId> votedFor() {
        return node.votedFor();
    }

    @Override
    public void needLeader() {
        options().needLeader(node);
    }

    @Override
    public long silentNanos() {
        return ElectionTimer.silentNanos(node);
    }

    /** Bytes of an applied entry that may not have reached the node log yet; empty when it isn't in memory either. */
    public Optional<ByteBuffer> recentEntry(long index) {
        try {
            var entry = node.readCommittedUserLog(index);
            return entry.getIndex() == index ? Optional.of(entry.getData()) : Optional.empty();
        } catch (RuntimeException gone) {
            return Optional.empty();
        }
    }

    @Override
    public Optional<Acknowledged> acknowledged(NodeId member) {
        long term = adapter.leadingTerm();
        GroupNode.Sight sight = node.look();
        if (term == 0) {
            return Optional.empty();
        }
        LinkedNodeOptions options = options();
        return Stream.concat(sight.members().listPeers().stream(), sight.members().listLearners().stream())
                .filter(peer -> RaftPeers.node(peer).equals(member) && !peer.equals(self))
                .map(peer ->
                        new Acknowledged(peer.getIdx(), term, options.nextIndexOf(peer) - 1, sight.committedIndex()))
                .filter(known -> known.index() > 0)
                .findFirst();
    }

    @Override
    public void fence(String reason) {
        node.onError(new Fence(reason));
    }

    /** A group that JRaft has nothing to say against is stopped all the same. */
    static final class Fence extends RaftException {

        private static final long serialVersionUID = 1;

        Fence(String reason) {
            super(ErrorType.ERROR_TYPE_STATE_MACHINE, RaftError.ESTATEMACHINE, "%s", reason);
        }
    }

    @Override
    public void close() {
        node.shutdown();
        try {
            node.join();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
