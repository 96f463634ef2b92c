package dev.skein.replication.jraft.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.skein.replication.jraft.stream.CommitPush;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CommitNoticesTest {

    private static final PeerId LEADER = new PeerId("us-a", 1, 1);
    private static final PeerId FOLLOWER = new PeerId("us-b", 1, 1);

    private final List<CommitPush> sent = new ArrayList<>();
    private final CommitNotices leader = new CommitNotices(sent::add);
    private final CommitNotices follower = new CommitNotices(push -> {});

    @Test
    void aFollowerThatSaysNothingGetsEachCommitAtOnce() throws Exception {
        leader.tellVoter(commit(1, 5));
        respond(1);
        leader.tellVoter(commit(1, 6));

        assertEquals(List.of(commit(1, 5), commit(1, 6)), sent);
    }

    @Test
    void commitsArePiggybackedOnlyToAVoterWithoutSubscribers() throws Exception {
        follower.awaitedWhile(() -> false);
        respond(1);
        CommitPush toAnother = new CommitPush("g", LEADER, new PeerId("us-c", 1, 1), 1, 5, 1);

        leader.tellVoter(commit(1, 5));
        leader.tellVoter(toAnother);
        leader.tellLearner(commit(1, 6));

        assertEquals(List.of(commit(1, 5).piggybacked(), toAnother, commit(1, 6)), sent);
    }

    @Test
    void aNewSubscriberGetsTheCommitThatWasHeldBack() throws Exception {
        follower.awaitedWhile(() -> false);
        respond(1);
        leader.tellVoter(commit(1, 5));
        leader.tellVoter(commit(1, 6));
        sent.clear();

        follower.awaitedWhile(() -> true);
        respond(1);
        respond(1);
        leader.tellVoter(commit(1, 7));

        assertEquals(List.of(commit(1, 6), commit(1, 7)), sent);
    }

    @Test
    void aResponseOfAnEarlierTermDelaysNothing() throws Exception {
        follower.awaitedWhile(() -> false);
        respond(1);
        leader.tellVoter(commit(2, 5));
        respond(1);
        leader.tellVoter(commit(2, 6));

        assertEquals(List.of(commit(2, 5), commit(2, 6)), sent);
    }

    private void respond(long term) throws InvalidProtocolBufferException {
        AppendEntriesRequest request = commit(term, 1).request();
        AppendEntriesResponse response = AppendEntriesResponse.newBuilder()
                .setTerm(term)
                .setSuccess(true)
                .build();
        leader.filter(request)
                .withheld(
                        AppendEntriesResponse.parseFrom(follower.mark(response).toByteString()));
    }

    private static CommitPush commit(long term, long index) {
        return new CommitPush("g", LEADER, FOLLOWER, term, index, term);
    }
}
