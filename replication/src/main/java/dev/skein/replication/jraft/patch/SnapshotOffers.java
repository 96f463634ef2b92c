package dev.skein.replication.jraft.patch;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Keeps JRaft from giving a follower up for good. A leader may offer it a snapshot while entries, or the question whether the logs agree, are still on their way there.
 * When the answer to these is that the logs differ, JRaft withdraws the offer, and then makes no other, because it believes that one is under way. An answer
 * that didn't come makes it begin anew. For one group; thread-safe.
 */
public final class SnapshotOffers {

    /** How many, by the follower's peer id: a node that lost its disk has two for a while. */
    private final Map<String, Integer> offers = new ConcurrentHashMap<>();

    public void offered(InstallSnapshotRequest snapshot) {
        offers.merge(snapshot.getPeerId(), 1, Integer::sum);
    }

    /** For entries or a question that are sent now. */
    public AnswerFilter filter(AppendEntriesRequest request) {
        int before = offersTo(request);
        return result -> {
            boolean differs = result instanceof AppendEntriesResponse answer
                    && !answer.getSuccess()
                    && answer.getTerm() <= request.getTerm();
            return differs && offersTo(request) != before
                    ? Optional.of("a snapshot was offered meanwhile")
                    : Optional.empty();
        };
    }

    private int offersTo(AppendEntriesRequest request) {
        return offers.getOrDefault(request.getPeerId(), 0);
    }
}
