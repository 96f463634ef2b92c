package dev.skein.replication.jraft.rpc;

import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.core.Replicator;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.util.ThreadId;
import dev.skein.replication.LiveTiming;
import dev.skein.replication.jraft.AnswerTimes;
import dev.skein.replication.jraft.GroupNames;
import dev.skein.replication.jraft.patch.CrossedPreVotes;
import dev.skein.replication.jraft.patch.GroupNode;
import dev.skein.replication.jraft.patch.PushedCommit;
import dev.skein.replication.jraft.sleep.FollowerSleep;
import dev.skein.replication.jraft.sleep.LeaderSleep;
import dev.skein.replication.jraft.timer.ElectionTimer;
import dev.skein.replication.jraft.timer.ElectionTurn;
import dev.skein.replication.jraft.timer.Elections;
import dev.skein.replication.jraft.timer.RaftTimers;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Options of a Raft node whose messages travel over a node's {@link RaftLinks}. JRaft hands a node's options to the transport
 * factory, which is how a node among several in one process finds its own links.
 */
public final class LinkedNodeOptions extends NodeOptions {

    private final RaftLinks links;
    private final LoopSteps loopSteps;
    private final CommitNotices commitNotices;
    private final PushedCommit pushedCommit = new PushedCommit();
    private final FollowerSleep followerSleep = new FollowerSleep();
    private final LeaderSleep leaderSleep = new LeaderSleep();
    private final CrossedPreVotes preVotes = new CrossedPreVotes();
    private volatile @Nullable ReplicatorGroup replicators;
    private volatile @Nullable GroupNode node;
    private volatile @Nullable LiveTiming timing;
    private volatile LongConsumer whenSending = term -> {};
    private volatile long sendingTerm;

    public LinkedNodeOptions(RaftLinks links) {
        this.links = links;
        this.loopSteps = new LoopSteps(links.disk(), pushedCommit);
        this.commitNotices = new CommitNotices(links::pushCommit);
        setAppendEntriesExecutors(links.responseExecutors());
        setDisableCli(true);
    }

    /**
     * Initialises a node with these options and with the election timers of {@link RaftTimers}.
     *
     * @param mayVote while false the node does not stand for election, because that is a vote for itself
     * @return whether JRaft started it
     */
    public boolean start(GroupNode node, LiveTiming timing, BooleanSupplier mayVote) {
        this.node = node;
        this.timing = timing;
        boolean isControl = node.getGroupId().equals(GroupNames.CONTROL);
        BooleanSupplier mayStand = () -> links.disk().mayStand()
                && mayVote.getAsBoolean()
                && (isControl
                        || node.turn()
                                .hasCome(links.earlyElections().replicas(), () -> ElectionTimer.silentNanos(node)));
        ReplicaEvents events = new ReplicaEvents(node, links, followerSleep, leaderSleep, loopSteps);
        loopSteps.start(node::isLocked);
        node.listen(events);
        node.addReplicatorStateListener(events);
        boolean started = RaftTimers.withElections(
                new Elections(timing, mayStand, links.answerTimes(), followerSleep, leaderSleep),
                () -> node.init(this));
        if (started) {
            links.earlyElections().add(node, timing, mayStand);
        }
        return started;
    }

    /** Ends the wait of the group's voters for their {@link ElectionTurn}. */
    public void needLeader(GroupNode own) {
        own.turn().used();
        if (own.turn().isTimeToAsk(() -> ElectionTimer.silentNanos(own))) {
            links.earlyElections().askVoters(own);
        }
    }

    /** Whether the node that has these options exchanges no heartbeats of its own. */
    public boolean isAsleep(NodeImpl node) {
        return node.isLeader(false) ? leaderSleep.isAsleep() : followerSleep.isAsleep();
    }

    /** Sets what runs when {@link #isAsleep} may have become false. It must not block. */
    public void whenWoken(Runnable action) {
        followerSleep.whenResumed(action);
        leaderSleep.whenResumed(action);
    }

    FollowerSleep followerSleep() {
        return followerSleep;
    }

    LeaderSleep leaderSleep() {
        return leaderSleep;
    }

    /** The time between heartbeats, as JRaft computes it. */
    int heartbeatMillis() {
        return Math.max(super.getElectionTimeoutMs() / getRaftOptions().getElectionHeartbeatFactor(), 10);
    }

    /** Whether the voters are so far apart that the election timeout is longer than within a region. */
    boolean isDistant() {
        LiveTiming live = timing;
        return live != null && live.isDistant();
    }

    PushedCommit pushedCommit() {
        return pushedCommit;
    }

    CrossedPreVotes preVotes() {
        return preVotes;
    }

    /** Tells this group's followers of its commits. */
    public CommitNotices commitNotices() {
        return commitNotices;
    }

    /** Where the short steps of this group run. */
    public LoopSteps loopSteps() {
        return loopSteps;
    }

    RaftLinks links() {
        return links;
    }

    /**
     * To be told of each term in which the node begins to send to followers, as it does when it was elected; to be said before it is
     * initialised. Called under JRaft's locks, so it must not look at the node.
     */
    public void whenSending(LongConsumer told) {
        whenSending = told;
    }

    /** The latest term in which the node has sent to followers, 0 before the first. */
    public long sendingTerm() {
        return sendingTerm;
    }

    void sends(long term) {
        if (term > sendingTerm) {
            begins(term);
        }
    }

    private synchronized void begins(long term) {
        if (term > sendingTerm) {
            sendingTerm = term;
            whenSending.accept(term);
        }
    }

    void replicators(ReplicatorGroup group) {
        replicators = group;
    }

    /**
     * How long a leader counts as alive without a word, and a vote may take: longer than was set while other nodes answer late. JRaft has
     * made its timers of what was set by the time that it has replicators; {@link RaftTimers} lengthens those.
     */
    @Override
    public int getElectionTimeoutMs() {
        return replicators == null
                ? super.getElectionTimeoutMs()
                : links.answerTimes().silenceMillis(timeoutMillis(), null);
    }

    /** The group's present election timeout, before it is lengthened for slow responses. */
    int timeoutMillis() {
        LiveTiming live = timing;
        return live == null ? super.getElectionTimeoutMs() : live.now().timeoutMillis();
    }

    /**
     * How long a leader waits for a quorum's responses before it steps down. While a quorum's nodes respond to
     * anything, the group's responses are probably only queued, and an election would lengthen the pause. A burst of
     * load delays them before any average shows it. No read relies on this lease.
     */
    @Override
    public int getLeaderLeaseTimeoutMs() {
        // JRaft holds the node's lock already.
        Configuration members = node == null ? null : node.getCurrentConf();
        int leaseMillis = members != null && links.isQuorumResponsive(members.getPeers())
                ? Math.max(timeoutMillis(), AnswerTimes.TIMEOUT_MILLIS_MAX)
                : links.leaseMillis(timeoutMillis());
        return leaseMillis * getLeaderLeaseTimeRatio() / 100;
    }

    /**
     * The next index that this node, as leader, would send to a peer; 0 when it has not heard from the peer in this term.
     */
    public long nextIndexOf(PeerId peer) {
        ReplicatorGroup group = replicators;
        ThreadId replicator = group == null ? null : group.getReplicator(peer);
        return replicator == null ? 0 : Replicator.getNextIndex(replicator);
    }

    /** Not supported: JRaft never copies the options of a node, and a copy would lose the links. */
    @Override
    public NodeOptions copy() {
        throw new UnsupportedOperationException("LinkedNodeOptions.copy");
    }
}
