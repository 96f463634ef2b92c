package dev.skein.replication.jraft.rpc;

import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.closure.ReadIndexClosure;
import com.alipay.sofa.jraft.core.NodeImpl;
import dev.skein.replication.jraft.rpc.LinkedNodes.Member;
import dev.skein.replication.jraft.timer.RaftTimers;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Groups share the frames of their heartbeats, and nothing else: each still notices its own failures. */
@Execution(ExecutionMode.CONCURRENT)
class MergedHeartbeatsIT {

    private static final int HEARTBEAT_MILLIS = 80;
    private static final int NEVER_MILLIS = 60_000;
    private static final int STEADY_GROUPS = 8;

    @BeforeAll
    static void alignHeartbeats() {
        RaftTimers.heartbeatEvery(HEARTBEAT_MILLIS);
    }

    @Test
    void idleGroupsShareOneSmallFrameAlsoAfterAReconnect() throws Exception {
        try (LinkedNodes nodes = LinkedNodes.three().connected()) {
            Member leader = nodes.member(0);
            steadyGroups(nodes, leader);
            awaitMerged(leader, nodes.member(1));

            leader.wires.values().forEach(WireProxy::reset);

            awaitMerged(leader, nodes.member(1));
        }
    }

    @Test
    void aNodeOfAnEarlierReleaseGetsSingleHeartbeats() throws Exception {
        try (LinkedNodes nodes = LinkedNodes.three()) {
            Member leader = nodes.member(0);
            Member earlier = nodes.member(1);
            earlier.announcesMerging = false;
            steadyGroups(nodes.connected(), leader);
            AtomicLong heartbeats = new AtomicLong();
            earlier.onHeartbeat = group -> heartbeats.incrementAndGet();

            eventually("heartbeats arrive", () -> heartbeats.get() > 10 * STEADY_GROUPS);

            long handled = heartbeats.get();
            assertTrue(received(earlier, "frames", leader) >= handled);
            awaitMerged(leader, nodes.member(2));
        }
    }

    @Test
    void followersReplaceAStoppedLeaderWhoseNodeStillLeadsOtherGroups() throws Exception {
        try (LinkedNodes nodes = LinkedNodes.three().connected()) {
            Member leader = leaderOfAll(nodes);

            leader.replica("g").shutdown();

            eventually("another leader", () -> others(nodes, leader).stream()
                    .anyMatch(member -> member.replica("g").isLeader(false)));
        }
    }

    @Test
    void aLeaderStepsDownWithoutItsFollowersThoughTheirNodesRespond() throws Exception {
        try (LinkedNodes nodes = LinkedNodes.three().connected()) {
            Member leader = leaderOfAll(nodes);

            others(nodes, leader).forEach(member -> member.replica("g").shutdown());

            eventually("it steps down", () -> !leader.replica("g").isLeader(false));
        }
    }

    @Test
    void aLeaderStepsDownWhenItsFollowersDisksStall() throws Exception {
        try (LinkedNodes nodes = LinkedNodes.three().connected()) {
            Member leader = leaderOfAll(nodes);

            others(nodes, leader).forEach(member -> member.disk.stalled = true);

            eventually("it steps down", () -> !leader.replica("g").isLeader(false));
        }
    }

    @Test
    void aReplicaThatBlocksDoesNotStopTheHeartbeatsOfTheOthers() throws Exception {
        try (LinkedNodes nodes = LinkedNodes.three().connected()) {
            Member follower = nodes.member(1);
            steadyGroups(nodes, nodes.member(0));
            awaitMerged(nodes.member(0), follower);
            CompletableFuture<Void> released = new CompletableFuture<>();
            AtomicBoolean blocked = new AtomicBoolean();
            AtomicLong meanwhile = new AtomicLong();
            follower.onHeartbeat = group -> {
                if (blocked.compareAndSet(false, true)) {
                    released.join();
                } else {
                    meanwhile.incrementAndGet();
                }
            };

            try {
                eventually("several more rounds", () -> meanwhile.get() > 5 * STEADY_GROUPS);
            } finally {
                released.complete(null);
            }
        }
    }

    @Test
    void aReadIsConfirmedByARoundTripOfItsOwn() throws Exception {
        try (LinkedNodes nodes = LinkedNodes.three().connected()) {
            Member leader = nodes.member(0);
            steadyGroups(nodes, leader);
            awaitMerged(leader, nodes.member(1));
            eventually("a read is confirmed", () -> confirmsRead(leader.replica("steady0")));

            leader.wires.values().forEach(WireProxy::silence);

            assertFalse(confirmsRead(leader.replica("steady0")));
            assertEquals(leader, nodes.leader("steady0"));
        }
    }

    private static boolean confirmsRead(NodeImpl leader) {
        CompletableFuture<Boolean> confirmed = new CompletableFuture<>();
        leader.readIndex(new byte[0], new ReadIndexClosure() {
            @Override
            public void run(Status status, long index, byte[] context) {
                confirmed.complete(status.isOk());
            }
        });
        return confirmed.orTimeout(20, TimeUnit.SECONDS).join();
    }

    /** Starts the group "g", which has a short timeout, and steady groups on the node that leads it at first. */
    private static Member leaderOfAll(LinkedNodes nodes) {
        Member leader = nodes.group("g", 10 * HEARTBEAT_MILLIS, 10).leader("g");
        steadyGroups(nodes, leader);
        others(nodes, leader).forEach(follower -> awaitMerged(leader, follower));
        return leader;
    }

    private static void steadyGroups(LinkedNodes nodes, Member leader) {
        for (int i = 0; i < STEADY_GROUPS; i++) {
            nodes.group("steady" + i, NEVER_MILLIS, NEVER_MILLIS / HEARTBEAT_MILLIS);
            nodes.elect(leader, "steady" + i);
        }
    }

    private static List<Member> others(LinkedNodes nodes, Member one) {
        return nodes.members.stream().filter(member -> member != one).toList();
    }

    /** Waits for a few rounds that take fewer frames than half their heartbeats, and a few bytes for each. */
    private static void awaitMerged(Member leader, Member follower) {
        AtomicLong heartbeats = new AtomicLong();
        follower.onHeartbeat = group -> heartbeats.incrementAndGet();
        long[] before = {received(follower, "frames", leader), received(follower, "bytes", leader)};
        eventually("merged heartbeats", () -> {
            if (heartbeats.get() < 3 * STEADY_GROUPS) {
                return false;
            }
            long count = heartbeats.getAndSet(0);
            long frames = received(follower, "frames", leader) - before[0];
            long bytes = received(follower, "bytes", leader) - before[1];
            before[0] += frames;
            before[1] += bytes;
            return frames < count / 2 && bytes < count * 15;
        });
    }

    private static long received(Member member, String what, Member from) {
        return member.metrics
                .meter("link." + what + "Received{peer=" + from.id + "}")
                .getCount();
    }
}
