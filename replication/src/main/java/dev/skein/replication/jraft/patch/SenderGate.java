package dev.skein.replication.jraft.patch;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.google.common.collect.MapMaker;
import dev.skein.core.TimeSource;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Keeps replicas that were removed from a group from disturbing it: JRaft itself takes votes and appends from anybody.
 *
 * <p>A member of the group as this replica knows it is always let through. Somebody else may still be right: a replica that lags
 * behind membership changes doesn't know the newest members, and one with an empty configuration knows nobody. So a stranger is
 * refused only while this replica leads or hears from a leader, which is when nobody needs its vote.
 */
public final class SenderGate {

    private final TimeSource time;

    /** The leader each local replica heard from last; goes with the replica. */
    private final Map<Node, Heard> heard = new MapMaker().weakKeys().makeMap();

    private record Heard(PeerId leader, long nanos) {}

    public SenderGate(TimeSource time) {
        this.time = time;
    }

    /** A replica has accepted an append or heartbeat. */
    public void accepted(Node node, PeerId leader) {
        heard.put(node, new Heard(leader, time.nanoTime()));
    }

    /** The node of a sleeping replica's leader sent a beat this long ago. */
    public void beat(Node node, long agoNanos) {
        long nanos = time.nanoTime() - agoNanos;
        heard.computeIfPresent(node, (same, last) -> nanos - last.nanos > 0 ? new Heard(last.leader, nanos) : last);
    }

    public boolean admitsLeader(Node node, PeerId leader) {
        Heard last = heard.get(node);
        return (last != null && last.leader.equals(leader)) || admits(node, leader);
    }

    public boolean admitsCandidate(Node node, PeerId candidate) {
        return admits(node, candidate);
    }

    private boolean admits(Node node, PeerId sender) {
        Configuration members = ((NodeImpl) node).getCurrentConf();
        return members == null || members.isEmpty() || members.contains(sender) || !isLed(node);
    }

    private boolean isLed(Node node) {
        Heard last = heard.get(node);
        long leaseNanos = TimeUnit.MILLISECONDS.toNanos(node.getOptions().getElectionTimeoutMs());
        return node.isLeader(false) || (last != null && time.nanoTime() - last.nanos < leaseNanos);
    }

    /**
     * A pre-vote as JRaft must see it. JRaft refuses candidates outside its own configuration, so a voter that missed a
     * membership change could leave a majority without a leader. A follower uses the name only for that check.
     */
    public RequestVoteRequest asMember(NodeImpl node, PeerId candidate, RequestVoteRequest preVote) {
        Configuration members = node.getCurrentConf();
        if (members == null || members.isEmpty() || members.contains(candidate) || isLed(node)) {
            return preVote;
        }
        return preVote.toBuilder()
                .setServerId(members.getPeers().get(0).toString())
                .build();
    }
}
