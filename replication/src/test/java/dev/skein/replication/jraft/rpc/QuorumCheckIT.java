package dev.skein.replication.jraft.rpc;

import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.alipay.sofa.jraft.entity.PeerId;
import dev.skein.replication.jraft.AnswerTimes;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** When a leader steps down for lack of responses. */
class QuorumCheckIT {

    private LinkedNodes nodes;
    private LinkedNodes.Member leader;

    @BeforeEach
    void elect() throws IOException {
        nodes = LinkedNodes.three().connected().group("g", 400, 2);
        leader = nodes.leader("g");
        // As on a server. JRaft's default is 90 %.
        leader.replica("g").getOptions().setLeaderLeaseTimeRatio(100);
    }

    @AfterEach
    void close() throws Exception {
        nodes.close();
    }

    @Test
    void theLeaseIsLongOnlyWhileAQuorumOfNodesResponds() {
        silence(followers().get(0));
        eventually(() -> assertEquals(AnswerTimes.TIMEOUT_MILLIS_MAX, leaseMillis()));

        silence(followers().get(1));
        eventually("a short lease", () -> leaseMillis() < AnswerTimes.TIMEOUT_MILLIS_MAX);
        eventually("it steps down", () -> !leader.replica("g").isLeader(false));
    }

    @Test
    void respondingNodesDoNotKeepALeaderWhoseReplicasHaveStopped() {
        followers().forEach(follower -> follower.replica("g").shutdown());

        eventually("it steps down", () -> !leader.replica("g").isLeader(false));
    }

    @Test
    void aNodeOutsideTheGroupDoesNotCount() {
        LinkedNodes.Member voter = followers().get(0);
        silence(voter);

        eventually("no quorum", () -> !leader.links.isQuorumResponsive(List.of(leader.peer(), voter.peer())));
    }

    @Test
    void aLeaderWithAStalledDiskGetsNoExtension() {
        List<PeerId> voters =
                nodes.members.stream().map(LinkedNodes.Member::peer).toList();
        eventually("a quorum", () -> leader.links.isQuorumResponsive(voters));

        leader.disk.stalled = true;
        assertFalse(leader.links.isQuorumResponsive(voters));
    }

    private int leaseMillis() {
        return leader.replica("g").getOptions().getLeaderLeaseTimeoutMs();
    }

    private List<LinkedNodes.Member> followers() {
        return nodes.members.stream().filter(member -> !member.equals(leader)).toList();
    }

    private void silence(LinkedNodes.Member follower) {
        leader.wires.get(follower.id).silence();
        eventually("unreachable", () -> !leader.links.hears(follower.id));
    }
}
