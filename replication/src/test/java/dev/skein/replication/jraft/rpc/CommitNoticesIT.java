package dev.skein.replication.jraft.rpc;

import static dev.skein.core.testing.Eventually.eventually;

import com.alipay.sofa.jraft.core.NodeImpl;
import dev.skein.replication.jraft.stream.CommitPush;
import org.junit.jupiter.api.Test;

class CommitNoticesIT {

    /** Heartbeats come too rarely to tell any follower of a commit during the test. */
    private static final int ELECTION_TIMEOUT_MILLIS = 60_000;

    @Test
    void aPiggybackedCommitArrivesWithTheMessagesOfAnotherGroup() throws Exception {
        try (LinkedNodes nodes = LinkedNodes.three()
                .connected()
                .group("g", ELECTION_TIMEOUT_MILLIS, 2)
                .group("other", ELECTION_TIMEOUT_MILLIS, 2)) {
            LinkedNodes.Member leader = nodes.member(0);
            LinkedNodes.Member follower = nodes.member(1);
            notices(follower.replica("g")).awaitedWhile(() -> false);
            nodes.elect(leader, "g");
            nodes.elect(leader, "other");
            nodes.leader("g");
            nodes.leader("other");
            NodeImpl node = leader.replica("g");
            LinkedNodes.propose(node, "entry");
            eventually("committed", () -> leader.machine("g").applied.size() == 1);
            long index = node.getLastLogIndex();
            eventually(
                    "acknowledged", () -> ((LinkedNodeOptions) node.getOptions()).nextIndexOf(follower.peer()) > index);

            notices(node).tellVoter(new CommitPush("g", leader.peer(), follower.peer(), 1, index, 1));
            LinkedNodes.propose(leader.replica("other"), "entry");

            eventually("applied", () -> follower.machine("g").applied.size() == 1);
        }
    }

    private static CommitNotices notices(NodeImpl node) {
        return ((LinkedNodeOptions) node.getOptions()).commitNotices();
    }
}
