package dev.skein.server.grpc;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.proto.client.v1.ClientFrame;
import dev.skein.proto.client.v1.Hello;
import dev.skein.proto.client.v1.Ping;
import dev.skein.proto.client.v1.ServerFrame;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.server.grpc.wire.FrameBytes;
import dev.skein.server.grpc.wire.Inbound;
import dev.skein.server.loopback.LoopbackCluster;
import dev.skein.server.loopback.ManualLoop;
import dev.skein.server.messaging.MessagingServices;
import dev.skein.server.messaging.fanout.FanoutLimits;
import dev.skein.server.messaging.session.SessionLimits;
import dev.skein.wire.Errors;
import io.grpc.stub.ServerCallStreamObserver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The heartbeats of many sessions, on one event loop with a virtual clock. */
final class SessionHeartbeatTest {
    private final LoopbackCluster cluster = LoopbackCluster.start(1, 1);
    private final ManualLoop loop = new ManualLoop();
    private final MessagingServices messaging = loop.messaging(
            cluster.node(0).id(), cluster.node(0).replication(), FanoutLimits.DEFAULT, SessionLimits.DEFAULT);
    private final Sessions sessions = new Sessions(messaging);

    @AfterEach
    void close() {
        messaging.close();
        cluster.close();
    }

    @ParameterizedTest
    @CsvSource({"1, 0, 500", "1, 1000, 500", "1, 1001, 1000", "4, 4000, 500", "4, 10000, 1500", "1, 50000, 5000"})
    void theIntervalGrowsWithTheSessionsPerLoop(int loops, int count, long millis) {
        HeartbeatIntervals intervals = new HeartbeatIntervals(500, loops);
        for (int i = 0; i < count; i++) {
            intervals.opened();
        }
        assertEquals(millis, intervals.currentMillis());
    }

    @Test
    void eachSessionGetsHeartbeatsAtTheIntervalOfItsWelcome() {
        List<Client> clients = connect(1_001);
        loop.advance(2_000);

        assertEquals(500, clients.get(999).heartbeatMillis());
        assertEquals(4, clients.get(999).pongs());
        assertEquals(1_000, clients.get(1_000).heartbeatMillis());
        assertEquals(2, clients.get(1_000).pongs());
    }

    @Test
    void anEarlySessionMayBeSilentForAsLongAsALateOne() {
        List<Client> clients = connect(1_001);
        loop.advance(3_000);
        clients.forEach(client -> assertNull(client.advice()));

        loop.advance(250);
        clients.forEach(client ->
                assertEquals(Reason.REASON_HEARTBEAT_TIMEOUT, client.advice().getReason()));
    }

    @Test
    void aLateSessionKeepsItsIntervalWhenTheOthersLeave() {
        List<Client> others = connect(1_000);
        Client late = new Client();
        others.forEach(client -> client.session.end());
        Client next = new Client();
        assertEquals(500, next.heartbeatMillis());

        loop.advance(1_750);
        assertEquals(Reason.REASON_HEARTBEAT_TIMEOUT, next.advice().getReason());
        loop.advance(1_250);
        assertNull(late.advice());
        loop.advance(250);
        assertTrue(late.advice().getText().contains("a frame every 1000 ms"), late.advice()::getText);
    }

    @Test
    void aSilentSessionEndsOnlyAfterThirtySeconds() {
        Client silent = new Client();
        Client delayed = new Client();

        loop.advance(30_000);
        assertNull(silent.error);
        assertEquals(1, silent.frames.stream().filter(ServerFrame::hasGoAway).count());
        delayed.session.received(new Inbound.Framed(
                ClientFrame.newBuilder().setPing(Ping.getDefaultInstance()).build()));
        loop.advance(250);

        assertEquals(Reason.REASON_HEARTBEAT_TIMEOUT, silent.error.getReason());
        assertNull(delayed.error);
    }

    @Test
    void anIsolatedNodeAdvisesSessionsToMoveAndStillAdmitsThem() {
        Client before = new Client();

        messaging.sessions().isolated(true);
        messaging.sessions().suggestMove(Duration.ofMillis(300));
        loop.advance(250);
        assertEquals(Reason.REASON_NO_LEADER, before.advice().getReason());
        loop.advance(20_000);

        assertNull(before.error);
        assertTrue(new Client().frames.get(0).getWelcome().getIsolated());
    }

    private List<Client> connect(int count) {
        return Stream.generate(Client::new).limit(count).toList();
    }

    /** Sends Hello and nothing more. */
    private final class Client extends ServerCallStreamObserver<FrameBytes> {
        private final List<ServerFrame> frames = new ArrayList<>();
        private final Session session;
        private Error error;

        Client() {
            session =
                    sessions.open(new StreamTransport(this), null, Session::new).orElseThrow();
            session.received(new Inbound.Framed(ClientFrame.newBuilder()
                    .setHello(Hello.newBuilder().setVersion(1))
                    .build()));
        }

        int heartbeatMillis() {
            return frames.get(0).getWelcome().getHeartbeatMs();
        }

        /** The reason of the first GoAway, if one has come. */
        Error advice() {
            return frames.stream()
                    .filter(ServerFrame::hasGoAway)
                    .map(frame -> frame.getGoAway().getReason())
                    .findFirst()
                    .orElse(null);
        }

        long pongs() {
            return frames.stream().filter(ServerFrame::hasPong).count();
        }

        @Override
        public void onNext(FrameBytes frame) {
            frames.add(assertDoesNotThrow(() -> ServerFrame.parseFrom(frame.bytes())));
        }

        @Override
        public void onError(Throwable failure) {
            error = Errors.fromThrowable(failure);
        }

        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public void onCompleted() {}

        @Override
        public void request(int count) {}

        @Override
        public void setOnCancelHandler(Runnable handler) {}

        @Override
        public void setOnReadyHandler(Runnable handler) {}

        @Override
        public void setCompression(String name) {}

        @Override
        public void setMessageCompression(boolean enabled) {}

        @Override
        public void disableAutoInboundFlowControl() {}
    }
}
