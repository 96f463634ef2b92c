package dev.skein.replication.jraft.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import dev.skein.core.NodeId;
import dev.skein.replication.jraft.RaftPeers;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class WitnessesTest {
    private static final long TERM = 4;

    /** In the order of preference. The first one leads. */
    private static final List<PeerId> VOTERS = Stream.of("us-a", "us-b", "eu-a", "eu-b", "ap-a")
            .map(node -> RaftPeers.peer(new NodeId(node), 1))
            .toList();

    private final Witnesses witnesses = new Witnesses();

    @Test
    void aMinorityElectsNobody() {
        report(2, 10);
        report(3, 10);

        assertEquals(Optional.empty(), successor(0, 1, 4));
    }

    @Test
    void amongEqualLogsThePreferredVoterSucceeds() {
        report(4, 10);
        report(3, 10);
        report(2, 10);

        assertEquals(Optional.of(VOTERS.get(2)), successor(0, 1));
    }

    @Test
    void aVoterThatWouldLoseTheVoteIsSkipped() {
        report(2, 9);
        report(3, 10);
        report(4, 9);

        assertEquals(Optional.of(VOTERS.get(3)), successor(0, 1));
    }

    @Test
    void othersWaitForAPreferredVoterThatIsReachable() {
        report(2, 10);
        report(3, 10);
        report(4, 10);
        assertEquals(Optional.empty(), successor(0));

        report(1, 10);
        assertEquals(Optional.of(VOTERS.get(1)), successor(0));
    }

    @Test
    void aLongerLogDoesNotCompeteWithAPreferredVoterThatMayStillWin() {
        report(1, 9);
        report(2, 10);
        report(3, 9);
        assertEquals(Optional.empty(), successor(0));

        report(4, 9);
        assertEquals(Optional.of(VOTERS.get(1)), successor(0));
    }

    @Test
    void reportsExpire() {
        report(2, 10);
        report(3, 10);
        report(4, 10);

        assertEquals(Optional.empty(), witnesses.successor(VOTERS, TERM, voter -> true, Witnesses.VALID_NANOS + 1));
    }

    @Test
    void reportsOfAnotherTermOrOfStrangersDoNotCount() {
        report(2, 10);
        report(3, 10);
        witnesses.add(VOTERS.get(4), TERM - 1, new LogId(10, TERM - 1), 0);
        witnesses.add(RaftPeers.peer(new NodeId("ap-a"), 2), TERM, new LogId(10, TERM), 0);

        assertEquals(Optional.empty(), successor(0, 1, 4));
    }

    private void report(int voter, long lastIndex) {
        witnesses.add(VOTERS.get(voter), TERM, new LogId(lastIndex, TERM), 0);
    }

    private Optional<PeerId> successor(Integer... absent) {
        return witnesses.successor(VOTERS, TERM, voter -> List.of(absent).contains(VOTERS.indexOf(voter)), 0);
    }
}
