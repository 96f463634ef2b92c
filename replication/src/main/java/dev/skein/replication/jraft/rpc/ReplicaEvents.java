package dev.skein.replication.jraft.rpc;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.Replicator;
import com.alipay.sofa.jraft.entity.PeerId;
import dev.skein.replication.jraft.patch.GroupNode;
import dev.skein.replication.jraft.sleep.FollowerSleep;
import dev.skein.replication.jraft.sleep.LeaderSleep;

/** Passes a replica's events to its links and its sleep. Any thread; never blocks. */
record ReplicaEvents(GroupNode node, RaftLinks links, FollowerSleep asFollower, LeaderSleep asLeader, LoopSteps steps)
        implements GroupNode.Listener, Replicator.ReplicatorStateListener {

    @Override
    public void readRequested() {
        links.flushHeartbeats();
    }

    @Override
    public void preVoteRequested() {
        asFollower.creditBeats();
    }

    @Override
    public void stopped() {
        asFollower.wake();
        links.earlyElections().remove(node);
    }

    @Override
    public void onDestroyed(PeerId follower) {
        steps.forget(follower.toString());
        asLeader.stopped(follower.toString());
    }

    @Override
    public void onCreated(PeerId follower) {}

    @Override
    public void onError(PeerId follower, Status status) {}
}
