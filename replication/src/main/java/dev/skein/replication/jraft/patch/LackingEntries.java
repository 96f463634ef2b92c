package dev.skein.replication.jraft.patch;

import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import dev.skein.core.Limits;

/**
 * What a replica lacks of the entries that a leader sends. A leader that doesn't know how much the replica has, since answers got lost or it is new, may begin with entries that the replica's log no longer
 * holds: a snapshot stands for them. It can't compare these. JRaft refuses them, and the leader goes back entry by entry, a round trip for each, through all that it still has.
 * What a snapshot holds is committed, so it needs no comparing.
 */
final class LackingEntries {

    private LackingEntries() {}

    /**
     * The same request as if the leader had begun behind the earliest entry that can be compared.
     *
     * @param earliest which is committed
     */
    static AppendEntriesRequest of(AppendEntriesRequest request, LogId earliest) {
        long previous = request.getPrevLogIndex();
        if (previous == 0 || previous >= earliest.getIndex()) {
            return request;
        }
        int held = (int) Math.min(request.getEntriesCount(), earliest.getIndex() - previous);
        int heldBytes = request.getEntriesList().subList(0, held).stream()
                .mapToInt(entry -> (int) entry.getDataLen())
                .sum();
        Iterable<EntryMeta> lacking = request.getEntriesList().subList(held, request.getEntriesCount());
        return request.toBuilder()
                .setPrevLogIndex(earliest.getIndex())
                .setPrevLogTerm(earliest.getTerm())
                .clearEntries()
                .addAllEntries(lacking)
                .setData(request.getData().substring(heldBytes))
                .build();
    }

    /**
     * The refusal of a leader's entries because the one before them differs: this replica has a tail of an earlier leader that was never
     * committed. JRaft goes back through that, too, entry by entry. What is committed can't differ, so the leader is told that the log ends
     * there. After a restart little is known to be committed: then it goes back by as many entries as a leader may leave behind.
     *
     * @param previous the entry that differs, or that the log doesn't reach
     */
    static AppendEntriesResponse refusal(AppendEntriesResponse refusal, long previous, long committedIndex) {
        long common = Math.max(committedIndex, previous - Limits.ENTRIES_IN_FLIGHT_MAX);
        return refusal.getLastLogIndex() >= previous && common > 0 && common < previous
                ? refusal.toBuilder().setLastLogIndex(common).build()
                : refusal;
    }
}
