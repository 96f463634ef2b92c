package dev.skein.replication.jraft.stream;

import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import dev.skein.proto.replication.v1.LinkFrame;

/**
 * "Committed up to here", from a leader to one follower: what a heartbeat would say, without waiting for it.
 *
 * @param urgent whether it is sent at once; otherwise it travels with the link's next message
 */
public record CommitPush(
        String group, PeerId leader, PeerId follower, long term, long index, long indexTerm, boolean urgent) {

    /** An urgent push. */
    public CommitPush(String group, PeerId leader, PeerId follower, long term, long index, long indexTerm) {
        this(group, leader, follower, term, index, indexTerm, true);
    }

    /** The same push, not urgent. */
    public CommitPush piggybacked() {
        return new CommitPush(group, leader, follower, term, index, indexTerm, false);
    }

    public AppendEntriesRequest request() {
        return AppendEntriesRequest.newBuilder()
                .setGroupId(group)
                .setServerId(leader.toString())
                .setPeerId(follower.toString())
                .setTerm(term)
                .setPrevLogIndex(index)
                .setPrevLogTerm(indexTerm)
                .setCommittedIndex(index)
                .build();
    }

    LinkFrame frame() {
        return new RaftMessage(LinkFrame.Kind.COMMIT_PUSH, group, request().toByteString()).frame(0);
    }
}
