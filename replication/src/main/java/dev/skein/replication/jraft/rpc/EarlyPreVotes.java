package dev.skein.replication.jraft.rpc;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import com.google.protobuf.Message;
import dev.skein.replication.jraft.stream.LinkThreads;
import dev.skein.replication.jraft.timer.ElectionTimer;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Delays a pre-vote that arrives shortly before this replica's own election timeout. The leader's last message reaches
 * the voters at different times. JRaft refuses while the leader counts as alive, and the candidate then loses a whole
 * timeout. To Raft, the delay is no different from one in the network. Thread-safe.
 */
final class EarlyPreVotes {

    /** JRaft's clock counts whole milliseconds. */
    private static final long MARGIN_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private final LinkThreads threads;

    EarlyPreVotes(LinkThreads threads) {
        this.threads = threads;
    }

    /** Returns the response, or null if it will be sent through the closure. */
    @Nullable
    Message handle(NodeImpl node, RequestVoteRequest request, RpcRequestClosure done) {
        long timeoutNanos = TimeUnit.MILLISECONDS.toNanos(node.getOptions().getElectionTimeoutMs());
        long leftNanos = timeoutNanos - ElectionTimer.silentNanos(node);
        Message response = node.handlePreVoteRequest(request);
        boolean refused = response instanceof RequestVoteResponse vote && !vote.getGranted();
        if (!refused || leftNanos <= 0 || leftNanos > timeoutNanos / 2) {
            return response;
        }
        Runnable again = () -> done.sendResponse(node.handlePreVoteRequest(request));
        threads.timer.schedule(
                () -> threads.controlLanes.execute(node.getGroupId().hashCode(), again),
                leftNanos + MARGIN_NANOS,
                TimeUnit.NANOSECONDS);
        return null;
    }
}
