package dev.skein.replication.jraft.patch;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.core.State;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.error.RaftException;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import com.alipay.sofa.jraft.rpc.RpcResponseClosure;
import com.alipay.sofa.jraft.util.RpcFactoryHelper;
import com.google.protobuf.Message;
import dev.skein.core.NodeId;
import dev.skein.replication.jraft.RaftPeers;
import dev.skein.replication.jraft.timer.ElectionTurn;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A group's Raft node that can be looked at without waiting, and that takes no more entries than it can apply. JRaft holds the node's lock while it writes terms and votes, and nearly every
 * getter takes that lock, so that they stand still together with the disk; whoever reports how this node is must not.
 */
public final class GroupNode extends NodeImpl {

    /**
     * Bytes of committed entries that wait for being applied. Reached: the leader is told to come again later. JRaft's own limit counts
     * uncommitted entries too, and would keep a new leader from ever committing them.
     */
    private static final long LAG_BYTES_MAX = 4L << 20;

    /** Of no term, so that it says nothing but no. */
    private static final Message NO_VOTE =
            RequestVoteResponse.newBuilder().setTerm(0).setGranted(false).build();

    private static final ThreadLocal<Boolean> CONFIRMING_READ = ThreadLocal.withInitial(() -> false);

    private final Supplier<LogId> earliest;
    private final Supplier<LogId> stored;
    private final BooleanSupplier mayVote;
    private final Unapplied unapplied = new Unapplied();
    private final CatchUp catchUp = new CatchUp(System.nanoTime());
    private final ElectionTurn turn;
    private volatile Sight last = new Sight(new Configuration(), 0, 0, 0);
    private volatile @Nullable Vote lastVote;

    private volatile Listener listener = new Listener() {};

    /** Must not block. */
    public interface Listener {

        /** A leader has queued the heartbeats that confirm a read. */
        default void readRequested() {}

        /** The node is about to decide on a pre-vote. */
        default void preVoteRequested() {}

        /** The node has shut down or failed. */
        default void stopped() {}
    }

    private record Vote(NodeId candidate, long nanos) {}

    /**
     * A node at one moment.
     *
     * @param members voters and learners; to be read only
     * @param lastIndex of the log, 0 when the node is not active
     * @param committedIndex the last entry known to be committed
     * @param appliedIndex the last entry applied
     */
    public record Sight(Configuration members, long lastIndex, long committedIndex, long appliedIndex) {}

    /**
     * A node that is still to be started.
     *
     * @param earliest a committed entry that can still be compared with a leader's, while those before it can't; 0 when all can
     * @param stored the last entry that its log has on disk; of term 0 when it has none
     * @param mayVote whether it has everything that others may count on by its name
     */
    public GroupNode(
            String group, PeerId self, Supplier<LogId> earliest, Supplier<LogId> stored, BooleanSupplier mayVote) {
        super(group, self);
        this.turn = new ElectionTurn(group, System::nanoTime);
        this.earliest = earliest;
        this.stored = stored;
        this.mayVote = mayVote;
    }

    /** Starts, and is seen a first time: from then on there is something to show, whoever holds the lock. */
    @Override
    public boolean init(NodeOptions options) {
        boolean started = super.init(options);
        JRaftFields.stopReadScanner(this);
        JRaftFields.replaceResponsePool(this, GroupThreads.newResponsePool());
        readLock.lock();
        try {
            last = sight();
        } finally {
            readLock.unlock();
        }
        return started;
    }

    @Override
    public Message handleAppendEntriesRequest(AppendEntriesRequest sent, RpcRequestClosure done) {
        AppendEntriesRequest request = LackingEntries.of(sent, earliest.get());
        catchUp.told(request.getCommittedIndex(), () -> look().appliedIndex, System.nanoTime());
        if (!takes(request)) {
            return RpcFactoryHelper.responseFactory()
                    .newResponse(
                            AppendEntriesResponse.getDefaultInstance(),
                            RaftError.EBUSY,
                            "%s has more than %d bytes to apply",
                            getNodeId(),
                            LAG_BYTES_MAX);
        }
        Message response = super.handleAppendEntriesRequest(request, done);
        return response instanceof AppendEntriesResponse answer && !answer.getSuccess() && answer.hasLastLogIndex()
                ? LackingEntries.refusal(answer, request.getPrevLogIndex(), look().committedIndex)
                : response;
    }

    /** When it may stand for election. */
    public ElectionTurn turn() {
        return turn;
    }

    /** Sets the listener, before the node starts. */
    public void listen(Listener told) {
        listener = told;
    }

    /** Whether the heartbeats that this thread sends now confirm a read. */
    public static boolean isConfirmingRead() {
        return CONFIRMING_READ.get();
    }

    @Override
    public void shutdown(Closure done) {
        super.shutdown(done);
        listener.stopped();
    }

    @Override
    public void onError(RaftException error) {
        super.onError(error);
        listener.stopped();
    }

    @Override
    public void handleReadIndexRequest(ReadIndexRequest request, RpcResponseClosure<ReadIndexResponse> done) {
        CONFIRMING_READ.set(true);
        readLock.lock();
        try {
            if (isLeader(false) && JRaftFields.isJoint(this)) {
                // JRaft would ask only the new voters, although the old ones alone may have elected another leader.
                done.run(new Status(RaftError.EAGAIN, "the voters are changing"));
            } else {
                super.handleReadIndexRequest(request, done);
            }
        } finally {
            readLock.unlock();
            CONFIRMING_READ.set(false);
        }
        if (isLeader(false)) {
            listener.readRequested();
        }
    }

    @Override
    public Message handlePreVoteRequest(RequestVoteRequest request) {
        listener.preVoteRequested();
        // The other voter may have the shorter log, and would then wait for this one.
        turn.used();
        if (isLeader(false)) {
            // JRaft renews a leader's own timestamp in the check for a quorum, which does not run during a sleep.
            JRaftFields.leaderSeen(this, System.nanoTime());
        }
        return mayVote.getAsBoolean() ? super.handlePreVoteRequest(request) : NO_VOTE;
    }

    /** JRaft votes when all of its log is on disk. */
    @Override
    public Message handleRequestVoteRequest(RequestVoteRequest request) {
        if (!mayVote.getAsBoolean()) {
            return NO_VOTE;
        }
        Message response = super.handleRequestVoteRequest(request);
        if (!(response instanceof RequestVoteResponse vote && vote.getGranted())) {
            return response;
        }
        lastVote = new Vote(RaftPeers.node(RaftPeers.parse(request.getServerId())), System.nanoTime());
        LogId end = stored.get();
        return end.getTerm() > 0 ? VotersLogs.withLast(vote, end) : response;
    }

    /** The candidate that got this replica's vote, for as long as an election may take. Never waits. */
    public Optional<NodeId> votedFor() {
        Vote vote = lastVote;
        long electionNanos = TimeUnit.MILLISECONDS.toNanos(getOptions().getElectionTimeoutMs());
        return vote != null && System.nanoTime() - vote.nanos < electionNanos
                ? Optional.of(vote.candidate)
                : Optional.empty();
    }

    /** Whether there is room for a request's entries; they count from then on. */
    boolean takes(AppendEntriesRequest request) {
        int count = request.getEntriesCount();
        long before = request.getPrevLogIndex();
        if (count > 0 && lags(Math.min(before, request.getCommittedIndex()))) {
            return false;
        }
        if (count > 0) {
            turn.used();
            unapplied.received(before + 1, before + count, request.getData().size());
        }
        return true;
    }

    /** By the leader's word of what is committed: JRaft's own is that of the batch being applied. */
    private boolean lags(long committedIndex) {
        return unapplied.bytes() > LAG_BYTES_MAX && unapplied.lag(look().appliedIndex, committedIndex) > LAG_BYTES_MAX;
    }

    /** Entries of the log that aren't known to be committed. Waits for the node's lock. */
    public long uncommitted() {
        readLock.lock();
        try {
            return getNodeState().isActive() ? getLastLogIndex() - getLastCommittedIndex() : 0;
        } finally {
            readLock.unlock();
        }
    }

    /** Whether something that was committed a while ago isn't applied here yet. */
    public boolean isBehind() {
        return catchUp.isLate(look().appliedIndex, System.nanoTime());
    }

    /**
     * A voter that follows a leader.
     *
     * @param last the last entry of its log
     */
    public record Following(PeerId leader, long term, LogId last, List<PeerId> voters) {}

    /**
     * Empty unless this is a voter that follows a leader. Also empty while its configuration is changing or may be
     * out of date, and while somebody holds the node's lock.
     */
    public Optional<Following> following() {
        if (!readLock.tryLock()) {
            return Optional.empty();
        }
        try {
            PeerId leader = getLeaderId();
            if (getNodeState() != State.STATE_FOLLOWER || leader == null) {
                return Optional.empty();
            }
            List<PeerId> voters = getCurrentConf().getPeers();
            return voters.contains(getNodeId().getPeerId())
                            && !JRaftFields.isJoint(this)
                            && !JRaftFields.isInstalling(this)
                    ? Optional.of(new Following(leader, JRaftFields.term(this), JRaftFields.lastEntry(this), voters))
                    : Optional.empty();
        } finally {
            readLock.unlock();
        }
    }

    /** The other voters, if this voter is in that term and knows no leader of it. Empty while the lock is held. */
    public List<PeerId> otherVotersIfLeaderless(long term) {
        if (!readLock.tryLock()) {
            return List.of();
        }
        try {
            PeerId leader = getLeaderId();
            if (getNodeState() != State.STATE_FOLLOWER || leader != null || JRaftFields.term(this) != term) {
                return List.of();
            }
            List<PeerId> voters = new ArrayList<>(getCurrentConf().getPeers());
            return voters.remove(getNodeId().getPeerId()) ? voters : List.of();
        } finally {
            readLock.unlock();
        }
    }

    /** Whether a request would have to wait for the node's lock now. */
    public boolean isLocked() {
        if (!readLock.tryLock()) {
            return true;
        }
        readLock.unlock();
        return false;
    }

    /** The node now; as it was seen last while somebody holds its lock. */
    public Sight look() {
        if (readLock.tryLock()) {
            try {
                last = sight();
            } finally {
                readLock.unlock();
            }
        }
        return last;
    }

    private Sight sight() {
        Configuration present = getCurrentConf();
        Configuration members = present == null ? new Configuration() : present;
        return getNodeState().isActive()
                ? new Sight(members, getLastLogIndex(), getLastCommittedIndex(), getLastAppliedLogIndex())
                : new Sight(members, 0, 0, 0);
    }
}
