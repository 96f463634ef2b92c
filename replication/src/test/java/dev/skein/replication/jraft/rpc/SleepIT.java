package dev.skein.replication.jraft.rpc;

import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.closure.ReadIndexClosure;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.entity.EnumOutter.ErrorType;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RaftException;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import dev.skein.replication.jraft.rpc.LinkedNodes.Member;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Execution(ExecutionMode.CONCURRENT)
class SleepIT {

    private static final int TIMEOUT_MILLIS = 1_000;

    private LinkedNodes nodes;
    private Member leader;
    private List<Member> followers;

    @BeforeEach
    void fallAsleep() throws IOException {
        nodes = LinkedNodes.three().connected();
        // The second group keeps the beats going, whatever happens to the first.
        start("g");
        start("other");
        leader = nodes.leader("g");
        followers = nodes.members.stream().filter(member -> member != leader).toList();
        LinkedNodes.propose(leader.replica("g"), "first");
        awaitApplied(1);
        awaitSleep("g");
        awaitSleep("other");
    }

    @AfterEach
    void stop() throws Exception {
        nodes.close();
    }

    @Test
    void aProposalAfterALongSleepNeedsNoElection() {
        long term = term(leader);
        awaitBeats(25);

        LinkedNodes.propose(leader.replica("g"), "second");

        awaitApplied(2);
        awaitSleep("g");
        assertEquals(leader, nodes.leader("g"));
        assertEquals(term, term(leader));
    }

    @Test
    void sleepingGroupsSendOnlyBeatsAndHaveNoThreads() {
        eventually("ten frames that are too small for a heartbeat", () -> {
            long frames = sent("frames");
            long bytes = sent("bytes");
            awaitBeats(10);
            return sent("bytes") - bytes < 20 * (sent("frames") - frames);
        });
        eventually(
                "no thread of a single replica",
                () -> Thread.getAllStackTraces().keySet().stream()
                        .noneMatch(thread -> thread.getName().matches("(ReadOnlyService|JRaft-RPC-Processor).*")));
    }

    @Test
    void sleepingReplicasRefusePreVotes() {
        awaitBeats(15);
        RequestVoteRequest preVote = RequestVoteRequest.newBuilder()
                .setGroupId("g")
                .setServerId(followers.get(1).peer().toString())
                .setPeerId(followers.get(0).peer().toString())
                .setPreVote(true)
                .setTerm(99)
                .setLastLogTerm(99)
                .setLastLogIndex(99)
                .build();

        for (Member voter : List.of(leader, followers.get(0))) {
            assertFalse(((RequestVoteResponse) voter.replica("g").handlePreVoteRequest(preVote)).getGranted());
        }
    }

    @Test
    void aLeaderThatCannotSendIsReplacedAndStepsDown() {
        leader.wires.values().forEach(WireProxy::silence);

        awaitSuccessor();
        leader.wires.values().forEach(WireProxy::heal);
        awaitSleep("g");
    }

    @Test
    void aLeaderWithAStalledDiskIsReplacedThoughItsLinksStayUp() {
        leader.disk.stalled = true;

        awaitSuccessor();
    }

    @Test
    void aReplicaThatNoLongerLeadsWakesItsFollowers() {
        // It steps down, and cannot tell a follower to take over.
        nodes.onlyVotes(followers.get(0));
        leader.replica("g").resetPeers(new Configuration(List.of(leader.peer(), new PeerId("absent", 1, 1))));

        eventually("a successor", () -> followers.get(0).replica("g").isLeader(false));
    }

    @Test
    void aLeaderStepsDownWhenItsFollowersStopOrFail() {
        followers.get(0).replica("g").shutdown();
        followers.get(1).replica("g").onError(new RaftException(ErrorType.ERROR_TYPE_STATE_MACHINE));

        eventually("no leader", () -> nodes.leaderNow("g").isEmpty());
    }

    @Test
    void aLeaderStepsDownWhenTheDisksOfItsFollowersStall() {
        followers.forEach(follower -> follower.disk.stalled = true);

        eventually("no leader", () -> nodes.leaderNow("g").isEmpty());
    }

    @Test
    void aLeaderStaysWhileOneFollowerIsCutOffAndTheOtherSleeps() {
        long term = term(leader);
        leader.wires.get(followers.get(1).id).silence();

        awaitBeats(30);

        assertEquals(leader, nodes.leader("g"));
        assertEquals(term, term(leader));
    }

    @Test
    void onlyResponsesConfirmARead() {
        for (int i = 0; i < 5; i++) {
            assertTrue(confirmsRead());
        }
        leader.wires.values().forEach(WireProxy::silence);

        assertFalse(confirmsRead());
    }

    private boolean confirmsRead() {
        CompletableFuture<Boolean> confirmed = new CompletableFuture<>();
        leader.replica("g").readIndex(new byte[0], new ReadIndexClosure(30_000) {
            @Override
            public void run(Status status, long index, byte[] context) {
                confirmed.complete(status.isOk());
            }
        });
        return confirmed.join();
    }

    private void start(String group) {
        nodes.group(group, TIMEOUT_MILLIS, 10).elect(nodes.member(0), group);
    }

    private void awaitSuccessor() {
        eventually(
                "a successor",
                () -> followers.stream()
                        .anyMatch(follower -> follower.replica("g").isLeader(false)));
        eventually("the leader steps down", () -> !leader.replica("g").isLeader(false));
    }

    private void awaitApplied(int entries) {
        eventually(
                "applied",
                () -> nodes.members.stream()
                        .allMatch(member -> member.machine("g").applied.size() == entries));
    }

    private void awaitSleep(String group) {
        eventually(
                "asleep",
                () -> nodes.members.stream()
                        .map(member -> member.replica(group))
                        .allMatch(node -> ((LinkedNodeOptions) node.getOptions()).isAsleep(node)));
    }

    /** About ten of them take one election timeout. */
    private void awaitBeats(int count) {
        long until = sent("frames") + count;
        eventually("beats", () -> sent("frames") >= until);
    }

    private long sent(String unit) {
        return leader.metrics
                .meter("link." + unit + "Sent{peer=" + followers.get(0).id + "}")
                .getCount();
    }

    private static long term(Member member) {
        return ((LinkedNodeOptions) member.replica("g").getOptions()).sendingTerm();
    }
}
