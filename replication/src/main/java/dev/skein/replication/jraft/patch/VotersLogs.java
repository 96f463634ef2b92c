package dev.skein.replication.jraft.patch;

import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import com.google.protobuf.UnknownFieldSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Where the logs of those end who voted for this node, for one group. JRaft asks each follower first whether their logs agree, which takes a round trip, and another
 * one when the follower lacks something; publishing waits for that after each failover. A voter says it with its vote, and after that its log changes only by
 * what this leader sends. So JRaft's question is answered here, where the vote leaves no doubt. Thread-safe.
 */
public final class VotersLogs {

    /** Of a vote's answer, the index and the term; JRaft knows nothing of it and leaves it alone. */
    private static final int LAST_ENTRY_FIELD = 1_000;

    /** By the voter's peer id; an entry goes when the first entries are sent. */
    private final Map<String, End> ends = new ConcurrentHashMap<>();

    /**
     * Where a voter's log ended.
     *
     * @param term of the vote
     */
    private record End(long term, LogId last) {}

    public VotersLogs() {}

    /** A vote that says which entry is the last of the voter's log. */
    public static RequestVoteResponse withLast(RequestVoteResponse vote, LogId last) {
        return vote.toBuilder()
                .setUnknownFields(UnknownFieldSet.newBuilder()
                        .addField(
                                LAST_ENTRY_FIELD,
                                UnknownFieldSet.Field.newBuilder()
                                        .addVarint(last.getIndex())
                                        .addVarint(last.getTerm())
                                        .build())
                        .build())
                .build();
    }

    /** For a request for a vote; it only listens. */
    public AnswerFilter filter(RequestVoteRequest request) {
        return answer -> {
            if (answer instanceof RequestVoteResponse vote && vote.getGranted() && !request.getPreVote()) {
                heard(request, vote);
            }
            return Optional.empty();
        };
    }

    private void heard(RequestVoteRequest request, RequestVoteResponse vote) {
        List<Long> last = vote.getUnknownFields().getField(LAST_ENTRY_FIELD).getVarintList();
        if (last.size() == 2) {
            ends.put(request.getPeerId(), new End(request.getTerm(), new LogId(last.get(0), last.get(1))));
        }
    }

    /** What a follower would answer to the question whether its log agrees; empty when only it can say. */
    public Optional<AppendEntriesResponse> answer(AppendEntriesRequest question) {
        End end = ends.get(question.getPeerId());
        if (end == null) {
            return Optional.empty();
        }
        boolean lacks = question.getPrevLogIndex() > end.last.getIndex();
        boolean agrees = end.last.equals(new LogId(question.getPrevLogIndex(), question.getPrevLogTerm()));
        if (!lacks || end.term != question.getTerm()) {
            forget(question.getPeerId());
        }
        return end.term != question.getTerm() || !lacks && !agrees
                ? Optional.empty()
                : Optional.of(AppendEntriesResponse.newBuilder()
                        .setTerm(end.term)
                        .setSuccess(agrees)
                        .setLastLogIndex(end.last.getIndex())
                        .build());
    }

    /** The follower's log changes from now on. */
    public void forget(String peer) {
        if (!ends.isEmpty()) {
            ends.remove(peer);
        }
    }
}
