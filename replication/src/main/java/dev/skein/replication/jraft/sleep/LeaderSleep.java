package dev.skein.replication.jraft.sleep;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.util.ThreadId;
import dev.skein.replication.jraft.patch.AnswerFilter;
import dev.skein.replication.jraft.patch.JRaftFields;
import dev.skein.replication.jraft.stream.RaftMessage;
import dev.skein.replication.jraft.stream.Sleep;
import dev.skein.replication.jraft.timer.TimerParking;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * A leader's side of its followers' sleep. Each follower sleeps on its own, once it has confirmed that it has the whole
 * committed log. The leader's timer is parked while all of them do.
 */
public final class LeaderSleep extends TimerParking {

    /** Confirmed heartbeats without an append in between, after which a follower is asked to sleep. */
    private static final int IDLE_HEARTBEATS = 2;

    /** One for each running replicator, by peer id. */
    private final Map<String, Follower> followers = new ConcurrentHashMap<>();

    /** Notes an append or a heartbeat, also one that cannot be sent. */
    public void sends(AppendEntriesRequest request) {
        Follower follower = followers.get(request.getPeerId());
        if (follower == null) {
            followers.putIfAbsent(request.getPeerId(), new Follower());
            resume();
        } else if (!RaftMessage.isHeartbeat(request)) {
            follower.idleHeartbeats.set(0);
        }
    }

    /** Counts the response to a periodic heartbeat. It withholds nothing. */
    public AnswerFilter filter(AppendEntriesRequest heartbeat) {
        Follower follower = followers.get(heartbeat.getPeerId());
        return response -> {
            if (follower != null) {
                follower.idleHeartbeats.updateAndGet(
                        count -> isIdle(heartbeat, response) ? Math.min(count + 1, IDLE_HEARTBEATS) : 0);
            }
            return Optional.empty();
        };
    }

    /** Whether a follower's log ends at the leader's commit index. */
    public static boolean isIdle(AppendEntriesRequest heartbeat, @Nullable Object response) {
        return response instanceof AppendEntriesResponse accepted
                && accepted.getSuccess()
                && accepted.getLastLogIndex() == heartbeat.getPrevLogIndex()
                && heartbeat.getCommittedIndex() == heartbeat.getPrevLogIndex();
    }

    /** Whether this periodic heartbeat should ask the follower to sleep. */
    public boolean isDue(AppendEntriesRequest heartbeat) {
        Follower follower = followers.get(heartbeat.getPeerId());
        return follower != null && follower.idleHeartbeats.compareAndSet(IDLE_HEARTBEATS, 0);
    }

    /** A follower was asked to sleep. The caller holds the replicator's lock, so {@link #stopped} comes later. */
    public void began(String peer, ThreadId replicator, Sleep sleep, int electionTimeoutMillis) {
        Sleeping sleeping = new Sleeping(replicator, sleep);
        sleep.listen(sleeping, electionTimeoutMillis);
        Follower follower = followers.computeIfAbsent(peer, unknown -> new Follower());
        Sleeping earlier = follower.last;
        follower.last = sleeping;
        if (earlier != null) {
            earlier.sleep.end();
        }
        if (!follower.equals(followers.get(peer))) {
            sleep.end();
        }
    }

    /** A replicator has ended: the follower was removed, or this replica no longer leads. */
    public void stopped(String peer) {
        Follower follower = followers.remove(peer);
        Sleeping sleeping = follower == null ? null : follower.last;
        if (sleeping != null) {
            sleeping.sleep.end();
        }
    }

    @Override
    public boolean isAsleep() {
        for (Follower follower : followers.values()) {
            Sleeping sleeping = follower.last;
            if (sleeping == null || !sleeping.sleep.isSound()) {
                return false;
            }
        }
        return true;
    }

    @Override
    public void creditBeats() {
        for (Follower follower : followers.values()) {
            Sleeping sleeping = follower.last;
            if (sleeping != null) {
                JRaftFields.followerSeen(sleeping.replicator, sleeping.sleep.lastBeatNanos());
            }
        }
    }

    private static final class Follower {
        final AtomicInteger idleHeartbeats = new AtomicInteger();
        /** The latest sleep, which may have ended. */
        volatile @Nullable Sleeping last;
    }

    private final class Sleeping implements Sleep.Listener {
        private final ThreadId replicator;
        private final Sleep sleep;

        Sleeping(ThreadId replicator, Sleep sleep) {
            this.replicator = replicator;
            this.sleep = sleep;
        }

        @Override
        public void overdue() {
            resume();
        }

        @Override
        public void ended() {
            resume();
        }
    }
}
