package dev.skein.replication.jraft.patch;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import org.junit.jupiter.api.Test;

class CrossedPreVotesTest {
    private final CrossedPreVotes preVotes = new CrossedPreVotes();

    @Test
    void withEqualLogsOnlyTheLaterNameWithdraws() {
        assertTrue(continuesAfterCrossing(request("a", "b"), request("b", "a")));
        assertFalse(continuesAfterCrossing(request("b", "a"), request("a", "b")));
    }

    @Test
    void theNewerLogTakesPrecedenceOverTheName() {
        RequestVoteRequest longer =
                request("b", "a").toBuilder().setLastLogIndex(11).build();
        RequestVoteRequest laterTerm = request("b", "a").toBuilder()
                .setLastLogIndex(9)
                .setLastLogTerm(4)
                .build();

        assertTrue(continuesAfterCrossing(longer, request("a", "b")));
        assertTrue(continuesAfterCrossing(laterTerm, request("a", "b")));
        assertFalse(continuesAfterCrossing(request("a", "b"), longer));
    }

    @Test
    void aRivalInAnEarlierTermIsIgnored() {
        assertTrue(continuesAfterCrossing(
                request("b", "a"), request("a", "b").toBuilder().setTerm(4).build()));
    }

    @Test
    void otherGrantsCountUntilTheRivalResponds() {
        AnswerFilter rival = preVotes.sent(request("b", "a"));
        AnswerFilter early = preVotes.sent(request("b", "c"));
        AnswerFilter late = preVotes.sent(request("b", "d"));
        preVotes.received(request("a", "b"));

        assertTrue(passes(early, true));
        assertTrue(passes(rival, false));
        assertFalse(passes(late, true));
    }

    @Test
    void aRivalThatStartsAfterItsResponseIsIgnored() {
        AnswerFilter near = preVotes.sent(request("b", "a"));
        AnswerFilter far = preVotes.sent(request("b", "c"));
        assertTrue(passes(near, true));
        preVotes.received(request("a", "b"));

        assertTrue(passes(far, true));
    }

    @Test
    void aWithdrawalLastsForOneAttempt() {
        assertFalse(continuesAfterCrossing(request("b", "a"), request("a", "b")));
        assertTrue(passes(preVotes.sent(request("b", "a")), true));
    }

    private boolean continuesAfterCrossing(RequestVoteRequest own, RequestVoteRequest rival) {
        AnswerFilter filter = preVotes.sent(own);
        preVotes.received(rival);
        return passes(filter, true);
    }

    private static boolean passes(AnswerFilter filter, boolean granted) {
        RequestVoteResponse response =
                RequestVoteResponse.newBuilder().setTerm(4).setGranted(granted).build();
        return filter.withheld(response).isEmpty();
    }

    private static RequestVoteRequest request(String candidate, String voter) {
        return RequestVoteRequest.newBuilder()
                .setGroupId("g")
                .setServerId(candidate)
                .setPeerId(voter)
                .setTerm(5)
                .setLastLogTerm(3)
                .setLastLogIndex(10)
                .setPreVote(true)
                .build();
    }
}
