package dev.skein.replication.jraft.rpc;

import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.google.protobuf.Message;
import dev.skein.replication.disk.DiskFitness;
import dev.skein.replication.jraft.patch.GroupNode;
import dev.skein.replication.jraft.patch.SenderGate;
import dev.skein.replication.jraft.stream.HeartbeatReceiver;
import dev.skein.replication.jraft.stream.RaftResponses;
import dev.skein.replication.jraft.timer.ElectionTimer;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hands a merged heartbeat to its replica in the usual case: the disk works, and the replica follows the sender. JRaft
 * checks term and log as for any other. {@link RaftRequests} handles all other cases.
 */
record LocalFollowers(PeerId self, SenderGate gate, DiskFitness disk) implements HeartbeatReceiver.Followers {

    private static final Logger LOG = LoggerFactory.getLogger(LocalFollowers.class);

    /** JRaft returns the response to a heartbeat and does not use the closure. */
    private static final RpcRequestClosure UNUSED = new RpcRequestClosure(new FrameReply("", response -> {}));

    @Override
    public Optional<Message> tryHeartbeat(PeerId sender, AppendEntriesRequest request) {
        if (!disk.takesRequests()
                || !request.getServerId().equals(sender.toString())
                || !request.getPeerId().equals(self.toString())
                || !(NodeManager.getInstance().get(request.getGroupId(), self) instanceof NodeImpl node)
                || (node instanceof GroupNode replica && replica.isLocked())) {
            return Optional.empty();
        }
        try {
            return sender.equals(node.getLeaderId()) ? Optional.of(handle(node, sender, request)) : Optional.empty();
        } catch (RuntimeException e) {
            LOG.debug("a merged heartbeat of group {} failed and is handled again", request.getGroupId(), e);
            return Optional.empty();
        }
    }

    private Message handle(NodeImpl node, PeerId leader, AppendEntriesRequest request) {
        Message response = node.handleAppendEntriesRequest(request, UNUSED);
        if (RaftResponses.accepts(response, request.getTerm())) {
            gate.accepted(node, leader);
        }
        ElectionTimer.heard(node, leader);
        return response;
    }
}
