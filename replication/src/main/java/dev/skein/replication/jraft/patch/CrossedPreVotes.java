package dev.skein.replication.jraft.patch;

import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Prevents a split vote when the pre-vote requests of two replicas cross in the network. JRaft would grant both, and
 * both would vote for themselves. Their next timeouts then start together, so across regions the split tends to repeat.
 *
 * <p>The replica with the older log, or else the later name, withdraws: it ignores further grants of its own pre-vote,
 * which to Raft is message loss. It does so only once the rival responds, because a rival that sends but receives
 * nothing cannot win. One instance per replica; thread-safe.
 */
public final class CrossedPreVotes {
    private static final Comparator<RequestVoteRequest> PRECEDENCE = Comparator.comparingLong(
                    RequestVoteRequest::getLastLogTerm)
            .thenComparingLong(RequestVoteRequest::getLastLogIndex)
            .thenComparing(RequestVoteRequest::getServerId, Comparator.reverseOrder());

    /** This term's latest request to each voter that has not responded. */
    private final Map<String, Pending> pending = new HashMap<>();

    private static final class Pending {
        final RequestVoteRequest request;
        boolean outranked;
        boolean withdrawn;

        Pending(RequestVoteRequest request) {
            this.request = request;
        }
    }

    /** Records a pre-vote request of this replica, and returns the filter for its response. */
    public synchronized AnswerFilter sent(RequestVoteRequest request) {
        pending.values().removeIf(earlier -> earlier.request.getTerm() != request.getTerm());
        Pending sent = new Pending(request);
        pending.put(request.getPeerId(), sent);
        return response -> responded(sent, response);
    }

    /** Records a rival's pre-vote request. */
    public synchronized void received(RequestVoteRequest rival) {
        Pending own = pending.get(rival.getServerId());
        if (own != null && own.request.getTerm() == rival.getTerm() && PRECEDENCE.compare(rival, own.request) > 0) {
            own.outranked = true;
        }
    }

    private synchronized Optional<String> responded(Pending sent, Object response) {
        if (pending.remove(sent.request.getPeerId(), sent) && sent.outranked) {
            sent.withdrawn = true;
            pending.values().forEach(other -> other.withdrawn = true);
        }
        // A refusal always passes, because it may carry a newer term.
        return sent.withdrawn && response instanceof RequestVoteResponse vote && vote.getGranted()
                ? Optional.of("withdrawn in favour of another candidate")
                : Optional.empty();
    }
}
