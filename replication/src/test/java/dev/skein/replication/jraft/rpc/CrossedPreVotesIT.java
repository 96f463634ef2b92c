package dev.skein.replication.jraft.rpc;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class CrossedPreVotesIT {

    /** An election timeout that no test lasts. */
    private static final int QUIET = 60_000;

    @Test
    void onlyOneOfTwoCrossingPreVotesSucceeds() throws Exception {
        try (LinkedNodes nodes = LinkedNodes.three().connected().group("g", QUIET, 600)) {
            LinkedNodes.Member us = nodes.member(0);
            LinkedNodes.Member eu = nodes.member(1);
            assertEquals("granted: true", preVote(us, eu).get(30, SECONDS));

            us.wires.get(eu.id).silence();
            CompletableFuture<String> crossed = preVote(us, eu);
            assertEquals("granted: true", preVote(eu, us).get(30, SECONDS));
            us.wires.get(eu.id).heal();

            assertEquals("withdrawn in favour of another candidate", crossed.get(30, SECONDS));
        }
    }

    /** Sends a pre-vote the way JRaft does, and returns what JRaft would be told. */
    private static CompletableFuture<String> preVote(LinkedNodes.Member candidate, LinkedNodes.Member voter)
            throws RemotingException {
        RequestVoteRequest request = RequestVoteRequest.newBuilder()
                .setGroupId("g")
                .setServerId(candidate.peer().toString())
                .setPeerId(voter.peer().toString())
                .setTerm(1)
                .setLastLogTerm(0)
                .setLastLogIndex(0)
                .setPreVote(true)
                .build();
        CompletableFuture<String> outcome = new CompletableFuture<>();
        InvokeCallback callback = (response, failure) -> outcome.complete(
                failure == null ? "granted: " + ((RequestVoteResponse) response).getGranted() : failure.getMessage());
        LinkRpcClient client = new LinkRpcClient();
        client.bind((LinkedNodeOptions) candidate.replica("g").getOptions());
        client.invokeAsync(voter.peer().getEndpoint(), request, null, callback, QUIET);
        return outcome;
    }
}
