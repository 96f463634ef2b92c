package dev.skein.replication.jraft.timer;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.util.timer.Timeout;
import dev.skein.core.NodeId;
import dev.skein.replication.ElectionTiming;
import dev.skein.replication.LiveTiming;
import dev.skein.replication.jraft.AnswerTimes;
import dev.skein.replication.jraft.RaftPeers;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A follower's election timer, which runs from the last word of its leader. JRaft's own timer runs on from one firing to the next
 * and only looks, when it fires, whether the leader was heard in time: a leader lost just after a firing is missed for almost two
 * timeouts. Here a timeout that is due while the leader still counts as alive waits for the rest, so the loss is noticed after one
 * timeout and its spread, and a word of the leader costs one write.
 */
public final class ElectionTimer extends GroupTimer {

    /** One entry per local replica, by the node's id as text. */
    private static final Map<String, ElectionTimer> TIMERS = new ConcurrentHashMap<>();

    private final String node;
    private final LiveTiming timing;
    /** How often a timer that is held back looks again. */
    static final long HELD_BACK_NANOS = 100_000_000L;

    private final LongSupplier nanoTime;
    private final BooleanSupplier mayStand;
    private final AnswerTimes answers;
    private final TimerParking sleep;
    private volatile long heardNanos;

    /** Who was heard last. */
    private volatile @Nullable PeerId leader;

    ElectionTimer(String node, Elections elections, ScheduledExecutorService threads, LongSupplier nanoTime) {
        super(threads, elections.asFollower());
        this.node = node;
        this.timing = elections.timing();
        this.nanoTime = nanoTime;
        this.mayStand = elections.mayStand();
        this.answers = elections.answers();
        this.sleep = elections.asFollower();
        this.heardNanos = nanoTime.getAsLong();
    }

    /** The timer of a replica that is being started, found by {@link #heard} until it is stopped. */
    static ElectionTimer register(String node, Elections elections, ScheduledExecutorService threads) {
        ElectionTimer timer = new ElectionTimer(node, elections, threads, System::nanoTime);
        TIMERS.put(node, timer);
        return timer;
    }

    /** A message of the sender was handled; if it is the leader that the replica follows, the timer starts anew. */
    public static void heard(NodeImpl node, PeerId sender) {
        ElectionTimer timer = TIMERS.get(node.getNodeId().toString());
        if (timer != null && sender.equals(node.getLeaderId())) {
            timer.heard(sender);
        }
    }

    /** How long a replica has not heard the leader that it follows; 0 for a replica that was stopped. */
    public static long silentNanos(NodeImpl node) {
        ElectionTimer timer = TIMERS.get(node.getNodeId().toString());
        if (timer == null) {
            return 0;
        }
        timer.sleep.creditBeats();
        return timer.nanoTime.getAsLong() - timer.heardNanos;
    }

    /** The leader's node sent a beat at this time. */
    public static void beat(NodeImpl node, long nanos) {
        ElectionTimer timer = TIMERS.get(node.getNodeId().toString());
        if (timer != null) {
            timer.heardAt(nanos);
        }
    }

    private synchronized void heardAt(long nanos) {
        if (nanos - heardNanos > 0) {
            heardNanos = nanos;
        }
    }

    void heard(PeerId speaker) {
        if (!speaker.equals(leader)) {
            leader = speaker;
        }
        heardAt(nanoTime.getAsLong());
    }

    @Override
    long firstNanos(long delayNanos) {
        return silenceNanos(timing.now(), delayNanos);
    }

    private long silenceNanos(ElectionTiming present, long delayNanos) {
        int silence = answers.silenceMillis(present.timeoutMillis(), leaderNode());
        return TimeUnit.MILLISECONDS.toNanos(silence) + afterTimeoutNanos(present, delayNanos);
    }

    /** The spread and the patience. */
    private long afterTimeoutNanos(ElectionTiming present, long delayNanos) {
        NodeId last = leaderNode();
        boolean alone = last != null && present.soleHeirOf().contains(last);
        return present.electionNanos(timing.rebasedNanos(delayNanos, present), alone)
                - TimeUnit.MILLISECONDS.toNanos(present.timeoutMillis());
    }

    private @Nullable NodeId leaderNode() {
        PeerId last = leader;
        return last == null ? null : RaftPeers.node(last);
    }

    @Override
    long postponedNanos(long delayNanos) {
        if (!mayStand.getAsBoolean()) {
            // With a sick disk JRaft would wait for it on a thread that all groups' timers share.
            return HELD_BACK_NANOS;
        }
        long silentNanos = nanoTime.getAsLong() - heardNanos;
        NodeId last = leaderNode();
        long graceNanos = last == null ? 0 : answers.overloadGraceNanos(last, silentNanos);
        ElectionTiming present = timing.now();
        // The spread and the patience follow the grace period too, so that the voters stand in their usual order.
        long afterGraceNanos = afterTimeoutNanos(present, delayNanos);
        return Math.max(silenceNanos(present, delayNanos), graceNanos + afterGraceNanos) - silentNanos;
    }

    @Override
    public Set<Timeout> stop() {
        TIMERS.remove(node, this);
        return super.stop();
    }
}
