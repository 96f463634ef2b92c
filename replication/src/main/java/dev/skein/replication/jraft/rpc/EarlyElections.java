package dev.skein.replication.jraft.rpc;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.google.protobuf.ByteString;
import dev.skein.core.NodeId;
import dev.skein.proto.replication.v1.LinkFrame;
import dev.skein.proto.replication.v1.Suspicion;
import dev.skein.replication.LiveTiming;
import dev.skein.replication.jraft.AnswerTimes;
import dev.skein.replication.jraft.RaftPeers;
import dev.skein.replication.jraft.patch.GroupNode;
import dev.skein.replication.jraft.patch.GroupNode.Following;
import dev.skein.replication.jraft.stream.FailureDetector;
import dev.skein.replication.jraft.stream.LinkSetup;
import dev.skein.replication.jraft.stream.PeerLink;
import dev.skein.replication.jraft.stream.RaftMessage;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts elections before the election timeout when a majority of voters suspects the leader's node.
 *
 * <p>A voter whose {@link FailureDetector} suspects its leader reports that to the other voters. The reports replace the
 * pre-vote, and the {@linkplain Witnesses successor} stands at once. One witness never suffices. This changes only when
 * an election starts: the vote itself is Raft's, and the election timers keep running as the fallback.
 *
 * <p>A leader that can send but not receive is never silent. When it has stepped down for lack of a quorum, it tells
 * the voters, who then suspect it.
 *
 * <p>Runs on the links' timer and never blocks.
 */
final class EarlyElections {
    private static final Logger log = LoggerFactory.getLogger(EarlyElections.class);

    /** By then the election timers have fired, and a dead peer should not cost a look at every group. */
    private static final long SILENCE_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

    /** Has a replica stand for election, unless its term has changed by then. */
    interface Candidacy {
        void stand(NodeImpl node, PeerId leader, long term);
    }

    private static final class Replica {
        final GroupNode node;
        final LiveTiming timing;
        final BooleanSupplier mayStand;
        final Witnesses witnesses = new Witnesses();
        long stoodInTerm = -1;

        /** The last term whose leader has reported that it stepped down. */
        long steppedDownTerm = -1;

        Replica(GroupNode node, LiveTiming timing, BooleanSupplier mayStand) {
            this.node = node;
            this.timing = timing;
            this.mayStand = mayStand;
        }
    }

    private final LinkSetup setup;
    private final Map<NodeId, PeerLink> peers;
    private final Candidacy candidacy;
    private final Map<String, Replica> replicas = new ConcurrentHashMap<>();

    /** The shortest grace period of any group so far. */
    private final AtomicLong graceNanosMin = new AtomicLong(SILENCE_NANOS_MAX);

    /** When a delay of elections may be logged again. */
    private long logAgainNanos;

    EarlyElections(LinkSetup setup, Map<NodeId, PeerLink> peers, Candidacy candidacy) {
        this.setup = setup;
        this.peers = peers;
        this.candidacy = candidacy;
        logAgainNanos = setup.time().nanoTime();
    }

    /** Adds a replica that has started, from any thread. */
    void add(GroupNode node, LiveTiming timing, BooleanSupplier mayStand) {
        graceNanosMin.accumulateAndGet(timing.graceNanos(), Math::min);
        replicas.put(node.getGroupId(), new Replica(node, timing, mayStand));
    }

    /** Removes a replica that has stopped, from any thread. */
    void remove(GroupNode node) {
        replicas.computeIfPresent(node.getGroupId(), (group, replica) -> replica.node == node ? null : replica);
    }

    /** How many replicas run on this node. */
    int replicas() {
        return replicas.size();
    }

    /** Reports each suspected leader. Returns the time until the next peer may become suspect. */
    long check() {
        long now = setup.time().nanoTime();
        boolean anySuspect = false;
        boolean anyUnanswered = false;
        long nextNanos = Long.MAX_VALUE;
        for (PeerLink link : peers.values()) {
            long untilNanos = link.detector().untilSuspectNanos(now, graceNanosMin.get());
            anySuspect |= untilNanos == 0 && link.detector().silentNanos(now) < SILENCE_NANOS_MAX;
            anyUnanswered |= link.isUp() && link.isUnheard(now);
            nextNanos = untilNanos == 0 ? nextNanos : Math.min(nextNanos, untilNanos);
        }
        if (anySuspect) {
            logIfDelayed(now);
            replicas.values().forEach(replica -> reportIfSuspect(replica, now));
        }
        if (anyUnanswered) {
            replicas.values().forEach(this::reportIfSteppedDown);
        }
        return nextNanos;
    }

    /** Tells an operator why a failover is slow. */
    private void logIfDelayed(long now) {
        if (setup.answerTimes().isOverloaded() && now - logAgainNanos >= 0) {
            logAgainNanos = now + SILENCE_NANOS_MAX;
            log.info(
                    "a node is silent after slow responses between nodes; elections wait for up to {} ms",
                    AnswerTimes.TIMEOUT_MILLIS_MAX);
        }
    }

    private void reportIfSuspect(Replica replica, long now) {
        suspecting(replica, now).ifPresent(own -> {
            report(replica, own);
            standIfSuccessor(replica, own, now);
        });
    }

    private void reportIfSteppedDown(Replica replica) {
        long ledTerm = ((LinkedNodeOptions) replica.node.getOptions()).sendingTerm();
        if (ledTerm > 0) {
            for (PeerId voter : replica.node.otherVotersIfLeaderless(ledTerm)) {
                tell(voter, replica, Suspicion.newBuilder().setTerm(ledTerm).setSteppedDown(true));
            }
        }
    }

    /** A learner cannot stand, so it tells the voters that somebody waits, by a report of no term. Any thread. */
    void askVoters(GroupNode node) {
        Replica replica = replicas.get(node.getGroupId());
        Configuration members = node.look().members();
        if (replica != null && members.getLearners().contains(node.getNodeId().getPeerId())) {
            members.getPeers().forEach(voter -> tell(voter, replica, Suspicion.newBuilder()));
        }
    }

    /** Takes another voter's report. */
    void reported(String group, PeerId witness, Suspicion report) {
        Replica replica = replicas.get(group);
        long now = setup.time().nanoTime();
        if (replica != null && report.getTerm() == 0) {
            replica.node.turn().used();
        } else if (replica != null && report.getSteppedDown()) {
            replica.steppedDownTerm = Math.max(replica.steppedDownTerm, report.getTerm());
            reportIfSuspect(replica, now);
        } else if (replica != null) {
            LogId last = new LogId(report.getLastIndex(), report.getLastTerm());
            replica.witnesses.add(witness, report.getTerm(), last, now);
            suspecting(replica, now).ifPresent(own -> standIfSuccessor(replica, own, now));
        }
    }

    private Optional<Following> suspecting(Replica replica, long now) {
        if (!replica.mayStand.getAsBoolean()) {
            return Optional.empty();
        }
        return replica.node
                .following()
                .filter(own -> own.term() == replica.steppedDownTerm || isSuspect(own.leader(), replica, now));
    }

    private boolean isSuspect(PeerId voter, Replica replica, long now) {
        PeerLink link = voter.isEmpty() ? null : peers.get(RaftPeers.node(voter));
        return link != null && link.detector().untilSuspectNanos(now, graceNanos(replica)) == 0;
    }

    /** During an overload, silence says nothing until the longest election timeout. */
    private long graceNanos(Replica replica) {
        return setup.answerTimes().isOverloaded()
                ? Math.max(replica.timing.graceNanos(), TimeUnit.MILLISECONDS.toNanos(AnswerTimes.TIMEOUT_MILLIS_MAX))
                : replica.timing.graceNanos();
    }

    private void report(Replica replica, Following own) {
        Suspicion.Builder report = Suspicion.newBuilder()
                .setTerm(own.term())
                .setLastIndex(own.last().getIndex())
                .setLastTerm(own.last().getTerm());
        for (PeerId voter : own.voters()) {
            if (!voter.equals(own.leader())) {
                tell(voter, replica, report);
            }
        }
    }

    private void tell(PeerId voter, Replica replica, Suspicion.Builder report) {
        PeerLink link = peers.get(RaftPeers.node(voter));
        if (link != null) {
            ByteString body = report.setVoter(voter.toString()).build().toByteString();
            link.tell(new RaftMessage(LinkFrame.Kind.SUSPICION, replica.node.getGroupId(), body).frame(0));
        }
    }

    private void standIfSuccessor(Replica replica, Following own, long now) {
        PeerId self = replica.node.getNodeId().getPeerId();
        replica.witnesses.add(self, own.term(), own.last(), now);
        Optional<PeerId> successor = replica.witnesses.successor(
                byPreference(own.voters(), replica.timing.now().voters()),
                own.term(),
                voter -> voter.equals(own.leader()) || isAbsent(voter, replica, now),
                now);
        if (successor.equals(Optional.of(self)) && replica.stoodInTerm != own.term()) {
            replica.stoodInTerm = own.term();
            setup.metrics().earlyElection();
            candidacy.stand(replica.node, own.leader(), own.term());
        }
    }

    /** A voter that was lost together with the leader has promised no beats, unless it led another group. */
    private boolean isAbsent(PeerId voter, Replica replica, long now) {
        PeerLink link = peers.get(RaftPeers.node(voter));
        return link == null || !link.isUp() || link.detector().silentNanos(now) > replica.timing.graceNanos();
    }

    private static List<PeerId> byPreference(List<PeerId> voters, List<NodeId> order) {
        Comparator<PeerId> byRank = Comparator.comparingInt(voter -> {
            int rank = order.indexOf(RaftPeers.node(voter));
            return rank < 0 ? order.size() : rank;
        });
        return voters.stream().sorted(byRank.thenComparing(PeerId::toString)).toList();
    }
}
