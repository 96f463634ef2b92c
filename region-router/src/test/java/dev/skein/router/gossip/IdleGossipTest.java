package dev.skein.router.gossip;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.skein.proto.gossip.v1.ExchangeRequest;
import dev.skein.proto.gossip.v1.MemberRecord;
import dev.skein.proto.gossip.v1.ReplicaSummary;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Facts that have not really changed are not sent again. */
class IdleGossipTest {

    private final GossipWorld world = new GossipWorld(1).with(List.of("a", "b"), List.of("us"));

    @BeforeEach
    void settle() {
        say(10, 1);
        world.run(Duration.ofSeconds(5));
    }

    @Test
    void aSmallChangeOfLoadWaitsAndThenArrives() {
        say(12, 1);

        world.run(Duration.ofSeconds(5));
        assertEquals(10, known().getLoadPercent());
        world.run(Duration.ofSeconds(30));
        assertEquals(12, known().getLoadPercent());
    }

    @Test
    void aLargeChangeOfLoadArrivesSoon() {
        say(15, 1);

        world.run(Duration.ofSeconds(2));

        assertEquals(15, known().getLoadPercent());
    }

    @Test
    void anyChangeOfAReplicaArrivesSoonWithTheExactLoad() {
        say(11, 2);

        world.run(Duration.ofSeconds(2));

        assertEquals(2, known().getReplicas(0).getLastIndex());
        assertEquals(11, known().getLoadPercent());
    }

    @Test
    void aPeerThatHasLostTheFactsAsksForThemAndGetsThem() {
        GossipCore caller = world.node("us-a").core;
        world.node("us-b").killed = true;
        world.node("us-a").killed = true;
        GossipCore restarted = world.start("us-b", "us").core;

        assertEquals(0, exchange(caller, restarted).getSelf().getReplicasCount());
        exchange(caller, restarted);

        assertEquals(1, known().getReplicasCount());
        assertEquals(0, exchange(caller, restarted).getSelf().getReplicasCount());
    }

    @ParameterizedTest
    @CsvSource({"3, 60", "100, 60", "300, 20"})
    void aLargeClusterSendsChangedIndexesLessOftenAndANewLeaderAtOnce(int members, int perMinute) {
        SelfRecord self =
                new SelfRecord(new SelfIdentity("n", "us", "a", "n:1", "n:2", false), 1, Duration.ofSeconds(1));
        Set<Long> sent = new HashSet<>();
        MemberRecord.Builder facts = MemberRecord.newBuilder();
        for (int second = 0; second < 60; second++) {
            facts.clearReplicas().addReplicasBuilder().setGroup("g").setLastIndex(second);
            self.beat(new SelfFacts("c", facts.build()), List.of(), List.of(), members, second * 1_000_000_000L);
            sent.add(self.record().getFactsVersion());
        }
        assertEquals(perMinute, sent.size());

        facts.addShardsLedBuilder().setGroup("g").setTerm(2);
        self.beat(new SelfFacts("c", facts.build()), List.of(), List.of(), members, 59_001_000_000L);
        assertEquals(1, self.record().getShardsLedCount());
    }

    private ExchangeRequest exchange(GossipCore caller, GossipCore callee) {
        long now = world.nanoTime();
        caller.hurry();
        Outgoing outgoing = caller.tick(now).get(0);
        ExchangeAnswer answer = callee.onRequest(outgoing.request(), now);
        caller.onResponse(
                outgoing,
                assertInstanceOf(ExchangeAnswer.Accepted.class, answer).response(),
                0,
                now);
        return outgoing.request();
    }

    private void say(int loadPercent, long lastIndex) {
        world.node("us-a").facts = new SelfFacts(
                "cluster-1",
                MemberRecord.newBuilder()
                        .setLoadPercent(loadPercent)
                        .addReplicas(ReplicaSummary.newBuilder().setGroup("g").setLastIndex(lastIndex))
                        .build());
    }

    private MemberRecord known() {
        return world.node("us-b").member("us-a").record();
    }
}
