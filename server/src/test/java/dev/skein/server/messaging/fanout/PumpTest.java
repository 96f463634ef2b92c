package dev.skein.server.messaging.fanout;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.skein.proto.client.v1.GapCause;
import dev.skein.proto.client.v1.Start;
import dev.skein.proto.client.v1.Subscribe;
import dev.skein.proto.error.v1.Error;
import dev.skein.replication.TailMessage;
import dev.skein.server.loopback.LoopbackCluster;
import dev.skein.server.loopback.ManualLoop;
import dev.skein.server.loopback.ScriptedClient;
import dev.skein.server.messaging.MessagingServices;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** More subscriptions catch up than may read at a time, on a loop that the test turns. */
class PumpTest {

    private static final int MESSAGES = 6;
    private static final int SUBSCRIPTIONS = 10;
    private static final int READS = 3;

    /** One message fills a page. */
    private static final FanoutLimits LIMITS = new FanoutLimits(8, 100_000, 1 << 20, 10, 1, 1, READS);

    private final LoopbackCluster cluster = LoopbackCluster.start(1, 1);
    private final ManualLoop loop = new ManualLoop();
    private final MessagingServices messaging =
            loop.messaging(cluster.node(0).id(), cluster.node(0).replication(), LIMITS);
    private final Fanout fanout = messaging.fanout();
    private final List<Subscription> subscriptions = new ArrayList<>();

    /** Serials, of all subscriptions. */
    private final List<Long> sent = new ArrayList<>();

    /** Messages that the transport takes in all. */
    private int room;

    private long sentBytes;
    private Pump pump = fanout.pump(loop, () -> sent.size() < room);

    @BeforeEach
    void subscribe() {
        // Subscriptions of one channel would share their reads.
        ScriptedClient client = cluster.connect(0);
        String[] texts = Collections.nCopies(MESSAGES, "m").toArray(String[]::new);
        for (int id = 0; id < SUBSCRIPTIONS; id++) {
            var messages = ScriptedClient.channel("room" + id, texts);
            client.publish(ScriptedClient.plain(id + 1, "", section -> section.setChannels(0, messages)));
            assertFalse(client.receipts(id + 1).hasError());
        }
        // A confirmation would come from another thread, which the manual loop does not allow.
        cluster.replica(0).refuseToConfirm(true);
        for (int id = 0; id < SUBSCRIPTIONS; id++) {
            open(1);
        }
        loop.run();
    }

    private void open(long fromSerial) {
        Subscribe request = Subscribe.newBuilder()
                .setSubscriptionId(subscriptions.size())
                .setChannel("room" + subscriptions.size() % SUBSCRIPTIONS)
                .setStart(Start.newBuilder().setSerial(fromSerial))
                .setDemand(MESSAGES)
                .build();
        subscriptions.add(fanout.open(request, loop, new Sending(), error -> fail(error.getText())));
    }

    @AfterEach
    void stop() {
        messaging.close();
        cluster.close();
    }

    @Test
    void nobodyReadsAgainWhileOthersWait() {
        sendUpTo(Integer.MAX_VALUE);

        assertEquals(SUBSCRIPTIONS * MESSAGES, sent.size());
        assertEquals(sent.stream().sorted().toList(), sent);
    }

    @Test
    void aFullTransportGetsNoMoreThanTheReadsUnderWay() {
        sendUpTo(1);

        assertEquals(READS, sent.size());
    }

    @Test
    void smallPagesDoNotWaitForTheTransportsFlush() {
        usePagesOf(100_000);
        sendUpTo(1);

        assertEquals(Collections.nCopies(SUBSCRIPTIONS, 1L), sent, "one page for each subscription that waited");
    }

    @Test
    void smallPagesStopAtTheSizeOfTheFullPagesAllowed() {
        int pageBytes = 1_000;
        for (int i = 0; i < 1_000; i++) {
            open(1);
        }
        loop.run();
        usePagesOf(pageBytes);

        sendUpTo(1);
        int untilFlush = sent.size();
        assertTrue(untilFlush > READS, "pages: " + untilFlush);
        assertTrue(sentBytes <= READS * pageBytes, "bytes: " + sentBytes);

        sendUpTo(untilFlush + 1);
        assertEquals(2 * untilFlush, sent.size(), "a flush renews the allowance");
    }

    private void usePagesOf(int bytes) {
        pump.close();
        pump = new Pump(loop::execute, () -> sent.size() < room, READS, bytes);
        subscriptions.forEach(pump::add);
    }

    @Test
    void thoseWhoEndLeaveTheirTurnToOthers() {
        sendUpTo(1);
        for (Subscription ended : subscriptions.subList(0, SUBSCRIPTIONS - 1)) {
            ended.close();
            pump.forget(ended);
        }

        sendUpTo(Integer.MAX_VALUE);

        assertEquals(READS + MESSAGES, sent.size());
    }

    @Test
    void thoseWhoNeedNoReadAnyMoreLeaveTheirTurnToOthers() {
        sendUpTo(1);
        subscriptions.subList(0, SUBSCRIPTIONS - 1).forEach(Subscription::close);

        sendUpTo(Integer.MAX_VALUE);

        assertEquals(READS + MESSAGES, sent.size());
    }

    @Test
    void aFinishedReadStartsTheNextWithoutAnotherTurn() {
        room = Integer.MAX_VALUE;
        pump.go();

        // One turn; then each read takes a pass to run and a pass to be sent.
        passes(1 + 2 * 3);

        assertEquals(3 * READS, sent.size());
    }

    @Test
    void subscriptionsWithNothingToSendDoNotUseUpTheTurn() {
        subscriptions.forEach(pump::forget);
        for (int i = 0; i < 1_000; i++) {
            open(MESSAGES + 1);
        }
        open(1);
        loop.run();
        room = Integer.MAX_VALUE;
        pump.go();

        passes(1 + 2);

        assertEquals(List.of(1L), sent);
    }

    private void passes(int count) {
        for (int i = 0; i < count; i++) {
            loop.runOnePass();
        }
    }

    private void sendUpTo(int messages) {
        room = messages;
        pump.go();
        loop.run();
    }

    private final class Sending implements Outlet {
        @Override
        public void messages(Subscription subscription, long epoch, List<TailMessage> messages) {
            messages.forEach(message -> sent.add(message.serial()));
            messages.forEach(message -> sentBytes += message.encoded().size());
        }

        @Override
        public void wantsToSend(Subscription subscription) {
            pump.add(subscription);
        }

        @Override
        public String participant() {
            return null;
        }

        @Override
        public void started(Subscription subscription, long epoch, long serial, long lastSerial) {}

        @Override
        public void caughtUp(Subscription subscription, long epoch, long serial) {}

        @Override
        public void gap(Subscription subscription, long epoch, long first, long last, GapCause cause) {}

        @Override
        public void ended(Subscription subscription, @Nullable Error error) {}
    }
}
