package dev.skein.replication.jraft.rpc;

import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.Meter;
import dev.skein.replication.ElectionTiming;
import dev.skein.replication.LiveTiming;
import dev.skein.replication.RaftTiming;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** No election timeout ends during these tests, so every election after the first is an early one. */
class EarlyElectionsIT {
    private static final int NEVER_MILLIS = 3_600_000;

    private LinkedNodes nodes;
    private LinkedNodes.Member us;
    private LinkedNodes.Member eu;
    private LinkedNodes.Member ap;

    @BeforeEach
    void connect() throws IOException {
        nodes = LinkedNodes.three().connected();
        us = nodes.member(0);
        eu = nodes.member(1);
        ap = nodes.member(2);
    }

    @AfterEach
    void stop() throws Exception {
        nodes.close();
    }

    @Test
    void thePreferredVoterSucceedsALeaderWhoseConnectionsBreak() {
        start(60_000);

        between(us, eu, WireProxy::close);
        between(us, ap, WireProxy::close);

        eventually("eu leads", () -> eu.replica("g").isLeader());
        assertEquals(List.of(1L, 0L), List.of(earlyElections(eu), earlyElections(ap)));
    }

    @Test
    void aVoterWithALongerLogComesBeforeThePreferredOne() {
        start(60_000);
        between(us, eu, WireProxy::close);
        LinkedNodes.propose(us.replica("g"), "without eu");
        eventually("ap has the entry", () -> ap.replica("g").getLastLogIndex() == 2);

        between(us, ap, WireProxy::close);

        eventually("ap leads", () -> ap.replica("g").isLeader());
        assertEquals(0, earlyElections(eu));
    }

    @Test
    void oneWitnessStartsNoElection() {
        start(60_000);

        between(us, ap, WireProxy::close);

        // Besides the reports, only a few pings a second pass between followers.
        Meter frames = eu.metrics.meter("link.framesReceived{peer=" + ap.id + "}");
        long before = frames.getCount();
        eventually("repeated reports", () -> frames.getCount() > before + 20);
        assertEquals(List.of(0L, 0L), List.of(earlyElections(eu), earlyElections(ap)));
        assertTrue(us.replica("g").isLeader());
    }

    @Test
    void aSleepingLeaderThatFallsSilentIsSucceeded() {
        start(500);
        eventually(
                "the group sleeps",
                () -> nodes.members.stream()
                        .map(member -> member.replica("g"))
                        .allMatch(node -> ((LinkedNodeOptions) node.getOptions()).isAsleep(node)));

        between(us, eu, WireProxy::silence);
        between(us, ap, WireProxy::silence);

        eventually("eu leads", () -> eu.replica("g").isLeader());
    }

    @Test
    void aBusyLeaderThatFallsSilentIsSucceeded() {
        start(500);
        eventually("both followers expect beats", () -> {
            LinkedNodes.propose(us.replica("g"), "keeps the group awake");
            return expectsBeats(eu) && expectsBeats(ap);
        });

        between(us, eu, WireProxy::silence);
        between(us, ap, WireProxy::silence);

        eventually(
                "another leader",
                () -> eu.replica("g").isLeader() || ap.replica("g").isLeader());
    }

    @Test
    void aLeaderThatCannotReceiveIsSucceededOnceItHasSteppedDown() {
        // Its followers would tolerate a minute of silence, and it sends until its links time out.
        LiveTiming hasty = LiveTiming.fixed(new RaftTiming(500, 200, 2));
        nodes.group("g", member -> member == us ? hasty : timing(60_000), 5);
        assertEquals(us, nodes.leader("g"));
        awaitLeadersEntry();

        for (LinkedNodes.Member follower : List.of(eu, ap)) {
            us.wires.get(follower.id).dropResponses();
            follower.wires.get(us.id).silence();
        }

        eventually("eu leads", () -> eu.replica("g").isLeader());
    }

    private boolean expectsBeats(LinkedNodes.Member follower) {
        return follower.links.link(us.id).detector().untilSuspectNanos(System.nanoTime(), 0) != Long.MAX_VALUE;
    }

    private void start(int configuredMillis) {
        nodes.group("g", timing(configuredMillis), configuredMillis / 250);
        nodes.elect(us, "g");
        awaitLeadersEntry();
    }

    /** @param configuredMillis the election timeout before distance has lengthened it */
    private LiveTiming timing(int configuredMillis) {
        ElectionTiming distant = new ElectionTiming(NEVER_MILLIS, 200, 0, Set.of(), List.of(us.id, eu.id, ap.id));
        return new LiveTiming(new RaftTiming(configuredMillis, 200, 2), () -> distant);
    }

    private void awaitLeadersEntry() {
        eventually(
                "all have the leader's entry",
                () -> nodes.members.stream()
                        .allMatch(member -> member.replica("g").getLastLogIndex() >= 1));
    }

    private static void between(LinkedNodes.Member one, LinkedNodes.Member other, Consumer<WireProxy> fault) {
        fault.accept(one.wires.get(other.id));
        fault.accept(other.wires.get(one.id));
    }

    private static long earlyElections(LinkedNodes.Member member) {
        return member.metrics.meter("link.earlyElections").getCount();
    }
}
