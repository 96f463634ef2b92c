package dev.skein.replication.jraft.patch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SnapshotOffersTest {

    private static final AppendEntriesRequest REQUEST = AppendEntriesRequest.newBuilder()
            .setGroupId("chat--0")
            .setServerId("us-a:1:1")
            .setPeerId("ap-a:1:1")
            .setTerm(4)
            .setPrevLogIndex(9)
            .setPrevLogTerm(3)
            .setCommittedIndex(9)
            .build();

    private final SnapshotOffers offers = new SnapshotOffers();

    /** What JRaft hears: an answer or a failure. */
    private final List<Object> heard = new ArrayList<>();

    @Test
    void whoseLogDiffersWhileASnapshotIsOfferedHasNotAnswered() {
        InvokeCallback asked = ask();
        offer("ap-a:1:1");
        asked.complete(answer(4, false), null);
        assertInstanceOf(RemotingException.class, heard.get(0));
    }

    @Test
    void everyOtherAnswerIsTold() {
        ask().complete(answer(4, false), null);
        InvokeCallback asked = ask();
        offer("ap-a:1:2");
        asked.complete(answer(4, false), null);
        offer("ap-a:1:1");
        asked.complete(answer(4, true), null);
        asked.complete(answer(5, false), null);
        assertEquals(List.of(answer(4, false), answer(4, false), answer(4, true), answer(5, false)), heard);
    }

    private void offer(String follower) {
        offers.offered(InstallSnapshotRequest.newBuilder()
                .setGroupId("chat--0")
                .setServerId("us-a:1:1")
                .setPeerId(follower)
                .setTerm(4)
                .setMeta(SnapshotMeta.newBuilder().setLastIncludedIndex(12).setLastIncludedTerm(4))
                .setUri("remote://us-a:1/1")
                .build());
    }

    private InvokeCallback ask() {
        return offers.filter(REQUEST).before((result, failure) -> heard.add(failure == null ? result : failure));
    }

    private static AppendEntriesResponse answer(long term, boolean agrees) {
        return AppendEntriesResponse.newBuilder()
                .setTerm(term)
                .setSuccess(agrees)
                .setLastLogIndex(9)
                .build();
    }
}
