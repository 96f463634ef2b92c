package dev.skein.replication.jraft.patch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class VotersLogsTest {

    private final VotersLogs logs = new VotersLogs();

    @Test
    void whoLacksEntriesGetsThemWithoutBeingAsked() throws InvalidProtocolBufferException {
        vote(3, 184);
        AppendEntriesResponse first = logs.answer(question(3, 185)).orElseThrow();
        assertFalse(first.getSuccess());
        assertEquals(184, first.getLastLogIndex());
        assertEquals(3, first.getTerm());
        assertTrue(logs.answer(question(3, 184)).orElseThrow().getSuccess());
        assertEquals(Optional.empty(), logs.answer(question(3, 184)), "its log changes from then on");
    }

    /** An answer counts as an acknowledgement elsewhere, so it must be true. */
    @Test
    void whoseLastEntryIsAnotherOneOrNotTheLastIsAskedItself() throws InvalidProtocolBufferException {
        vote(3, 184);
        assertEquals(
                Optional.empty(),
                logs.answer(question(3, 184).toBuilder().setPrevLogTerm(1).build()));
        vote(3, 184);
        assertEquals(Optional.empty(), logs.answer(question(3, 183)));
    }

    @Test
    void whatWasSaidInAnotherTermIsForgotten() throws InvalidProtocolBufferException {
        vote(3, 184);
        assertEquals(Optional.empty(), logs.answer(question(4, 184)));
        assertEquals(Optional.empty(), logs.answer(question(3, 184)));
    }

    @Test
    void whoWasSentSomethingIsAskedAgain() throws InvalidProtocolBufferException {
        vote(3, 184);
        logs.forget("ap-a:1:1");
        assertEquals(Optional.empty(), logs.answer(question(3, 184)));
    }

    @Test
    void aVoteThatSaysNothingOfTheLogHelpsNobody() {
        logs.filter(request(3, false)).withheld(granted(3));
        assertEquals(Optional.empty(), logs.answer(question(3, 184)));
    }

    /** As it comes off the wire. */
    private void vote(long term, long lastIndex) throws InvalidProtocolBufferException {
        RequestVoteResponse vote = RequestVoteResponse.parseFrom(
                VotersLogs.withLast(granted(term), new LogId(lastIndex, 2)).toByteString());
        logs.filter(request(term, false)).withheld(vote);
        // A vote that is only a promise may be followed by entries of the present leader.
        logs.filter(request(term, true)).withheld(VotersLogs.withLast(granted(term), new LogId(lastIndex + 7, 2)));
    }

    private static RequestVoteResponse granted(long term) {
        return RequestVoteResponse.newBuilder().setTerm(term).setGranted(true).build();
    }

    private static RequestVoteRequest request(long term, boolean preVote) {
        return RequestVoteRequest.newBuilder()
                .setGroupId("chat--0")
                .setServerId("eu-a:1:1")
                .setPeerId("ap-a:1:1")
                .setTerm(term)
                .setLastLogIndex(185)
                .setLastLogTerm(2)
                .setPreVote(preVote)
                .build();
    }

    private static AppendEntriesRequest question(long term, long previous) {
        return AppendEntriesRequest.newBuilder()
                .setGroupId("chat--0")
                .setServerId("eu-a:1:1")
                .setPeerId("ap-a:1:1")
                .setTerm(term)
                .setPrevLogIndex(previous)
                .setPrevLogTerm(2)
                .setCommittedIndex(0)
                .build();
    }
}
