package dev.skein.server.gateway.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.core.NodeId;
import dev.skein.proto.error.v1.Reason;
import dev.skein.server.audit.Audit;
import dev.skein.server.config.EdgeConfig;
import dev.skein.server.gateway.hook.ClientRequest;
import dev.skein.server.gateway.protocol.Codec;
import dev.skein.server.gateway.protocol.Codecs;
import dev.skein.server.gateway.protocol.EdgeLimits;
import dev.skein.server.gateway.protocol.Farewell;
import dev.skein.server.loopback.LoopbackReplication;
import dev.skein.server.loopback.ManualLoop;
import dev.skein.server.messaging.MessagingServices;
import dev.skein.server.messaging.fanout.FanoutLimits;
import dev.skein.wire.Errors;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What a session does as time passes, on a clock that the test turns. */
class EdgeSessionTest {

    private static final NodeId SELF = new NodeId("n");
    private static final String CONNECT = "{\"id\":1,\"connect\":{}}";
    private static final String PING = "{}";
    private static final String PONG = "{}";

    private final ManualLoop loop = new ManualLoop();
    private final MessagingServices messaging =
            loop.messaging(SELF, new LoopbackReplication(SELF, List.of()), FanoutLimits.DEFAULT);
    private final EdgeSessions sessions = new EdgeSessions(messaging, Optional.empty(), new Audit() {
        @Override
        public <T> CompletableFuture<T> record(Action action, Supplier<CompletableFuture<T>> work) {
            return work.get();
        }
    });
    private final Client client = new Client(false);

    @AfterEach
    void stop() {

        messaging.close();
    }

    @Test
    void whoDoesNotConnectIsStale() {
        client.open();
        loop.advance(9_900);
        assertEquals(0, client.code);
        loop.advance(700);
        assertEquals(3502, client.code);
        assertEquals(0, messaging.sessions().count());
    }

    @Test
    void pingsComeInTheirIntervalAndMustBeAnswered() {
        client.open().says(CONNECT);
        assertTrue(client.taken().get(0).contains("\"ping\":25,\"pong\":true"));
        long firstAfter = millisToPing();
        assertTrue(firstAfter >= 12_500 && firstAfter <= 25_500, "" + firstAfter);
        for (int i = 0; i < 5; i++) {
            loop.advance(7_500);
            client.says(PONG);
            long after = 7_500 + millisToPing();
            assertTrue(after >= 25_000 && after <= 26_000, "" + after);
        }
        loop.advance(9_000);
        assertEquals(3012, client.code);
    }

    @Test
    void aClientThatKeepsSendingMayAnswerAPingLate() {
        client.open().says(CONNECT).taken();
        millisToPing();
        for (int i = 0; i < 5; i++) {
            loop.advance(5_000);
            client.says("{\"id\":2,\"rpc\":{\"method\":\"skein.ping\"}}");
        }
        assertEquals(0, client.code);
        loop.advance(9_000);
        assertEquals(3012, client.code);
    }

    @Test
    void aStallOfTheNodeDoesNotCountAgainstTheTimeForAPong() {
        client.open().says(CONNECT).taken();
        millisToPing();

        loop.pause(20_000);
        loop.advance(7_000);
        assertEquals(0, client.code);

        loop.advance(2_000);
        assertEquals(3012, client.code);
    }

    @Test
    void anAnswerWithoutAPingIsRefused() {
        client.open().says(CONNECT).says(PONG);
        assertEquals(3501, client.code);
    }

    @Test
    void aRepeatedPongOverHttpIsIgnored() {
        Client emulated = new Client(true).open().says(CONNECT);
        emulated.taken();
        assertTrue(sessions.emulate(emulated.session.secret(), utf8(PONG)).isPresent());
        loop.advance(100);
        assertEquals(0, emulated.code);
    }

    @Test
    void clientsWhoseCommandsComeByOtherConnectionsHaveMoreTimeToAnswerPings() {
        Client emulated = new Client(true).open().says(CONNECT);
        String connected = emulated.taken().get(0);
        assertTrue(connected.contains("\"pong\":true"), connected);
        assertTrue(connected.contains("\"node\":\"n\""), connected);
        while (emulated.taken().isEmpty()) {
            loop.advance(100);
        }
        loop.advance(18_000);
        assertTrue(sessions.emulate(emulated.session.secret(), utf8(PONG)).isPresent());
        loop.advance(7_500);
        assertEquals(List.of(PING), emulated.taken());
        loop.advance(18_000);
        assertEquals(0, emulated.code);
        loop.advance(3_000);
        assertEquals(3012, emulated.code);
    }

    @Test
    void aFrameIsTakenForASessionOnlyByItsSecret() {
        Client emulated = new Client(true).open().says(CONNECT);
        emulated.taken();
        byte[] publish = utf8("{\"id\":2,\"publish\":{\"channel\":\"c\"}}");
        assertFalse(sessions.emulate("", publish).isPresent());
        assertFalse(sessions.emulate("guessed", publish).isPresent());
        assertTrue(sessions.emulate(emulated.session.secret(), publish).isPresent());
        loop.run();
        assertTrue(emulated.taken().get(0).startsWith("{\"id\":2,\"error\":{\"code\":107"));
        emulated.session.gone();
        assertFalse(sessions.emulate(emulated.session.secret(), publish).isPresent());
    }

    @Test
    void whoTakesNothingIsCutBeforeItFillsTheMemory() {
        client.open().says(CONNECT);
        client.queued = (1 << 20) + 1;
        loop.advance(600);
        assertEquals(3008, client.code);
    }

    @Test
    void answersToPingsDoNotWaitForTheirTurn() {
        client.open().says(CONNECT);
        client.taken();
        while (client.taken().isEmpty()) {
            loop.advance(100);
        }
        client.session.received(utf8(PONG));
        client.session.received(utf8(PONG));
        assertEquals(3501, client.code, "the second is one too many, and is known to be at once");
    }

    @Test
    void framesThatWaitForTheirTurnAreLimited() {
        client.open().says(CONNECT).taken();
        int max = EdgeLimits.COMMANDS_IN_FLIGHT_MAX + EdgeConfig.SUBSCRIPTIONS_DEFAULT;
        IntStream.range(0, max).forEach(i -> client.session.received(ping(i + 2, "")));
        assertEquals(List.of(), client.taken());

        client.session.received(ping(max + 2, ""));
        assertAnsweredInOrder(max + 1);
    }

    @Test
    void aBurstOfMoreBytesThanMayWaitIsTakenAtOnce() {
        client.open().says(CONNECT).taken();
        int count = 2 * EdgeLimits.WAITING_BYTES_MAX / 3_000;
        IntStream.range(0, count).forEach(i -> client.session.received(ping(i + 2, " ".repeat(3_000))));

        assertAnsweredInOrder(count);
    }

    private static byte[] ping(int id, String padding) {
        return utf8("{\"id\":" + id + "," + padding + "\"rpc\":{\"method\":\"skein.ping\"}}");
    }

    /** Nothing is left for the loop's later turns. */
    private void assertAnsweredInOrder(int count) {
        assertEquals(
                IntStream.range(0, count).mapToObj(i -> "{\"id\":" + (i + 2)).toList(),
                client.taken().stream().map(each -> each.split(",", 2)[0]).toList());
        loop.run();
        assertEquals(List.of(), client.taken());
        assertEquals(0, client.code);
    }

    @Test
    void unansweredCommandsAreLimited() {
        client.open().says(CONNECT);
        client.taken();
        // In one frame: nobody answers before all of them are taken.
        String publishes = String.join(
                "\n",
                IntStream.range(0, EdgeLimits.COMMANDS_IN_FLIGHT_MAX + 1)
                        .mapToObj(i -> "{\"id\":" + (i + 2) + ",\"publish\":{\"channel\":\"default:c" + i % 7
                                + "\",\"data\":1}}")
                        .toList());
        client.says(publishes);
        assertEquals(EdgeLimits.COMMANDS_IN_FLIGHT_MAX + 1, client.taken().size());
        assertEquals(0, client.code);
    }

    @Test
    void unansweredReadsAreLimitedMoreThanTheRest() {
        client.open().says(CONNECT);
        client.taken();
        client.says(String.join(
                "\n",
                IntStream.range(0, EdgeLimits.READS_IN_FLIGHT_MAX + 1)
                        .mapToObj(i -> "{\"id\":" + (i + 2) + ",\"history\":{\"channel\":\"default:c\",\"limit\":9}}")
                        .toList()));
        List<String> answers = client.taken();
        List<String> refused =
                answers.stream().filter(each -> each.contains("\"code\":111")).toList();
        assertEquals(List.of(answers.get(0)), refused, answers::toString);
    }

    @Test
    void anotherSessionThanThereIsRoomForIsRefused() {
        IntStream.range(0, 3).forEach(i -> new Client(false).open());
        assertTrue(sessions.isFull());
        assertTrue(sessions.open(client, ClientRequest.NONE).isEmpty());
    }

    @Test
    void aDrainEndsAllSessionsOverItsTimeSoThatTheyComeAgainElsewhere() {
        List<Client> clients = new ArrayList<>();
        IntStream.range(0, 3).forEach(i -> clients.add(new Client(false).open().says(CONNECT)));
        messaging.sessions().drain(Duration.ofSeconds(4), List.of());
        assertTrue(sessions.isFull());
        loop.advance(4_000);
        clients.forEach(each -> assertEquals(3001, each.code));
        assertEquals(0, messaging.sessions().count());
        messaging.sessions().refuse(false);
        assertFalse(sessions.isFull());
    }

    @Test
    void aShedSessionIsToldWhetherTheNodeDrains() {
        Map<Reason, Integer> codes = Map.of(Reason.REASON_DRAINING, 3001, Reason.REASON_OVERLOADED, 3011);
        codes.forEach((reason, code) -> {
            Client shed = new Client(false).open().says(CONNECT);
            messaging.sessions().shed(Errors.of(reason, ""), Duration.ZERO, Duration.ofMillis(500), List.of(List.of()));
            loop.advance(500);
            assertEquals(code, shed.code);
        });
    }

    private long millisToPing() {
        long waited = 0;
        for (List<String> taken = client.taken(); !taken.equals(List.of(PING)); taken = client.taken()) {
            assertTrue(waited < 60_000 && taken.isEmpty(), () -> "no ping: " + client.code);
            loop.advance(100);
            waited += 100;
        }
        return waited;
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /** A client at the other end of a connection in memory. */
    private final class Client implements Transport {

        private final List<String> taken = new ArrayList<>();
        private final boolean emulated;
        private EdgeSession session;
        private long queued;
        private int code;

        Client(boolean emulated) {
            this.emulated = emulated;
        }

        Client open() {
            session = sessions.open(this, ClientRequest.NONE).orElseThrow();
            return this;
        }

        Client says(String frame) {
            session.received(utf8(frame));
            loop.run();
            return this;
        }

        List<String> taken() {
            List<String> all = List.copyOf(taken);
            taken.clear();
            return all;
        }

        @Override
        public Codec codec() {
            return Codecs.JSON;
        }

        @Override
        public boolean isReady() {
            return queued == 0;
        }

        @Override
        public long queuedBytes() {
            return queued;
        }

        @Override
        public void send(List<byte[]> replies) {
            replies.forEach(reply -> taken.add(new String(reply, StandardCharsets.UTF_8)));
        }

        @Override
        public boolean isEmulated() {
            return emulated;
        }

        @Override
        public void close(Farewell farewell) {
            code = farewell.code();
        }
    }

    /** Gossip of a cluster of one. */
}
