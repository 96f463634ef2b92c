package dev.skein.server.messaging.publish;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.skein.core.NodeId;
import dev.skein.core.ShardId;
import dev.skein.proto.client.v1.Section;
import dev.skein.proto.error.v1.Reason;
import dev.skein.replication.PublishOutcome;
import dev.skein.server.access.PublishPermit;
import dev.skein.server.access.Writer;
import dev.skein.server.loopback.LoopbackCluster;
import dev.skein.server.loopback.ManualLoop;
import dev.skein.server.loopback.ScriptedClient;
import dev.skein.server.messaging.MessagingServices;
import dev.skein.server.messaging.fanout.FanoutLimits;
import dev.skein.wire.ReceiptRuns;
import dev.skein.wire.SectionView;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** One user's share of a node, while the shard's leader does not respond. */
class PublisherTest implements Proposals {

    private static final long EVE = 1;
    private static final long BOB = 3;
    private static final int MAX = PublishShares.PROPOSED_MAX;

    private final LoopbackCluster cluster = LoopbackCluster.start(1, 1);
    private final ManualLoop loop = new ManualLoop();
    private final MessagingServices messaging = loop.messaging(
            cluster.node(0).id(), cluster.node(0).replication(), new FanoutLimits(8, 100_000, 1 << 20, 10, 1, 1, 1));
    private final Publisher.Parts node = messaging.publishing();
    private final List<Consumer<PublishOutcome>> proposed = new ArrayList<>();
    private final List<Reason> refusals = new ArrayList<>();

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void aPublishThatTimesOutWhileItWaitsForItsTurnHasFailedAndIsNeverProposed() {
        Publisher session = newSession();
        publish(session, EVE, MAX, 5_000);
        publish(session, EVE, 1, 200);
        loop.advance(300);
        assertEquals(List.of(Reason.REASON_DEADLINE), refusals);

        acceptAll();

        assertEquals(MAX, proposed.size());
        assertEquals(0, session.inFlight());
        assertEquals(0, node.unanswered().taken());
    }

    @Test
    void shortTimeoutsDoNotPutMoreOfAUsersPublishesIntoTheShardsQueue() {
        Publisher session = newSession();
        publish(session, EVE, MAX, 200);
        loop.advance(300);
        assertEquals(Collections.nCopies(MAX, Reason.REASON_OUTCOME_UNKNOWN), refusals);

        publish(session, EVE, 1, 5_000);
        assertEquals(MAX, proposed.size());
        publish(newSession(), BOB, 1, 5_000);
        assertEquals(MAX + 1, proposed.size());

        acceptAll();
        assertEquals(MAX + 2, proposed.size());
    }

    @Test
    void theTurnsOfAClosedSessionEndEvenIfTheLeaderNeverResponds() {
        Publisher closed = newSession();
        publish(closed, EVE, MAX + 1, 5_000);
        closed.close();
        publish(newSession(), EVE, 1, 5_000);
        assertEquals(MAX, proposed.size());

        loop.advance(1_000);

        assertEquals(MAX + 1, proposed.size());
    }

    @Test
    void aUserWhoFillsTheirShareOfTheEphemeralRelayLeavesSpaceForOthers() {
        SectionView section = section("x".repeat(EphemeralRelay.USER_WAITING_BYTES_MAX / 2));
        CheckedPublish typing = new CheckedPublish(new ShardId("default", 0), section, false, 1_000);
        for (int i = 0; i < 2; i++) {
            assertInstanceOf(PublishOutcome.Accepted.class, node.relay().send(typing, EVE));
        }

        var refused =
                assertInstanceOf(PublishOutcome.Refused.class, node.relay().send(typing, EVE));

        assertEquals(Reason.REASON_OVERLOADED, refused.error().getReason());
        assertInstanceOf(PublishOutcome.Accepted.class, node.relay().send(typing, BOB));
    }

    @Override
    public void propose(
            NodeId target, ShardId shard, Sender sender, SectionView section, Consumer<PublishOutcome> whenDone) {
        proposed.add(whenDone);
    }

    @Override
    public void inquire(ShardId shard) {}

    private void acceptAll() {
        ReceiptRuns receipts = new ReceiptRuns(1);
        receipts.add(1, 1, 0, false);
        List.copyOf(proposed).forEach(attempt -> attempt.accept(new PublishOutcome.Accepted(receipts.build())));
        loop.run();
    }

    private void publish(Publisher session, long share, int count, int timeoutMs) {
        Writer writer = new Writer(share, true, channel -> false);
        for (int i = 0; i < count; i++) {
            session.publish(new PublishPermit(section("m"), "", "", writer, false, null), timeoutMs, outcome -> {
                if (outcome instanceof PublishOutcome.Refused refused) {
                    refusals.add(refused.error().getReason());
                }
            });
        }
        loop.run();
    }

    private static SectionView section(String text) {
        return SectionView.of(Section.newBuilder().addChannels(ScriptedClient.channel("room", text)));
    }

    private Publisher newSession() {
        return new Publisher(
                new Publisher.Parts(
                        node.check(),
                        this,
                        node.leaders(),
                        node.unanswered(),
                        loop,
                        node.random(),
                        node.metrics(),
                        node.moderation(),
                        node.limits(),
                        node.shares(),
                        node.relay(),
                        node.blocks()),
                loop);
    }
}
