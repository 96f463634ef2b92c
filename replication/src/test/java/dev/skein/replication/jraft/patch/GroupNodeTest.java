package dev.skein.replication.jraft.patch;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

/** A node that never started applies nothing. */
class GroupNodeTest {

    private static final int LARGE = 1 << 20;

    private final GroupNode node =
            new GroupNode("chat--0", PeerId.parsePeer("us-a:1:1"), LogId::new, LogId::new, () -> true);

    @Test
    void whoHasMuchCommittedToApplyTakesNoMore() {
        for (int index = 1; index <= 5; index++) {
            assertTrue(node.takes(entry(index, index - 1, LARGE)));
        }
        assertFalse(node.takes(entry(6, 5, 1)));
        assertTrue(node.takes(entry(6, 4, 1)), "4 MiB are not too much");
    }

    @Test
    void uncommittedEntriesKeepNobodyFromSendingMore() {
        for (int index = 1; index <= 100; index++) {
            assertTrue(node.takes(entry(index, 0, LARGE)));
        }
    }

    @Test
    void heartbeatsAreAlwaysTaken() {
        for (int index = 1; index <= 5; index++) {
            node.takes(entry(index, index - 1, LARGE));
        }
        assertTrue(node.takes(
                AppendEntriesRequest.newBuilder(entry(6, 5, 0)).clearEntries().build()));
    }

    @Test
    void whoLacksWhatOthersCountOnDoesNotVote() {
        GroupNode lacking = new GroupNode("chat--0", PeerId.parsePeer("us-a:1:1"), LogId::new, LogId::new, () -> false);
        RequestVoteRequest request = RequestVoteRequest.newBuilder()
                .setGroupId("chat--0")
                .setServerId("us-b:1:1")
                .setPeerId("us-a:1:1")
                .setTerm(2)
                .setLastLogTerm(1)
                .setLastLogIndex(1)
                .setPreVote(false)
                .build();

        assertFalse(((RequestVoteResponse) lacking.handleRequestVoteRequest(request)).getGranted());
        assertFalse(((RequestVoteResponse) lacking.handlePreVoteRequest(request)).getGranted());
    }

    private static AppendEntriesRequest entry(long index, long committed, int bytes) {
        return AppendEntriesRequest.newBuilder()
                .setGroupId("chat--0")
                .setServerId("us-b:1:1")
                .setPeerId("us-a:1:1")
                .setTerm(1)
                .setPrevLogIndex(index - 1)
                .setPrevLogTerm(1)
                .setCommittedIndex(committed)
                .addEntries(EntryMeta.newBuilder().setTerm(1).setType(EntryType.ENTRY_TYPE_DATA))
                .setData(ByteString.copyFrom(new byte[bytes]))
                .build();
    }
}
