package dev.skein.server.gateway.hook;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.core.NodeId;
import dev.skein.proto.admin.v1.TokenRevocation;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.server.access.AccessControl;
import dev.skein.server.access.keys.AccessFileException;
import dev.skein.server.audit.Audit;
import dev.skein.server.config.EdgeConfig;
import dev.skein.server.gateway.protocol.Codec;
import dev.skein.server.gateway.protocol.Codecs;
import dev.skein.server.gateway.protocol.Farewell;
import dev.skein.server.gateway.session.EdgeSession;
import dev.skein.server.gateway.session.EdgeSessions;
import dev.skein.server.gateway.session.Transport;
import dev.skein.server.loopback.LoopbackReplication;
import dev.skein.server.loopback.ManualLoop;
import dev.skein.server.messaging.MessagingServices;
import dev.skein.server.messaging.fanout.FanoutLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How a connection that the connect hook admitted expires, on a clock that starts at second 1. */
class HookRefreshTest {

    private static final NodeId SELF = new NodeId("n");
    private static final String REFRESH = "event: refresh, includeConnectionMeta: true";

    private final ManualLoop loop = new ManualLoop();
    private final MessagingServices messaging =
            loop.messaging(SELF, new LoopbackReplication(SELF, List.of()), FanoutLimits.DEFAULT);
    private final Client client = new Client();
    private FakeBackend backend;
    private AccessControl access;
    private EdgeSession session;

    @AfterEach
    void stop() {
        access.close();
        messaging.close();
    }

    @Test
    void withoutARefreshHookTheClientIsNotAskedForATokenButReconnects() throws AccessFileException {
        connect("event: rpc");
        assertFalse(client.replies.get(0).contains("ttl"), client.replies::toString);

        loop.advance(99_000);
        assertEquals(0, client.code);
        loop.advance(1_600);

        assertEquals(3005, client.code);
    }

    @Test
    void theRefreshHookIsAskedBeforeTheExpiryWithTheLatestMeta() throws AccessFileException {
        connect(REFRESH);
        loop.advance(89_000);
        assertEquals(List.of(), backend.open);

        loop.advance(5_000);
        assertTrue(onlyRequest().endsWith("'user':'ann','meta':{'v':1}}"), onlyRequest());
        backend.respond("{'result':{'expire_at':201,'meta':{'v':2}}}");
        loop.advance(100_000);

        assertTrue(onlyRequest().endsWith("'meta':{'v':2}}"), onlyRequest());
        assertEquals(0, client.code);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "{'result':{'expired':true,'expire_at':500}} | 3005",
                "{'result':{'expire_at':2}} | 3005",
                "{} | 3005",
                "{'error':{'code':403}} | 3005",
                "{'disconnect':{'code':4503}} | 4503"
            })
    void theRefreshHookEndsTheConnection(String response, int code) throws AccessFileException {
        connect(REFRESH);
        loop.advance(95_000);

        backend.respond(response);
        loop.run();

        assertEquals(code, client.code);
    }

    @Test
    void anUnchangedExpiryIsAskedAboutOnceMoreWhenItIsReached() throws AccessFileException {
        connect(REFRESH);
        loop.advance(92_000);
        backend.respond("{'result':{'expire_at':101}}");

        loop.advance(7_000);
        assertEquals(List.of(), backend.open);
        loop.advance(2_000);
        backend.respond("{'result':{'expire_at':101}}");
        loop.run();

        assertEquals(3005, client.code);
    }

    @Test
    void aBackendThatDoesNotRespondExtendsNothing() throws AccessFileException {
        connect(REFRESH, "event: rpc");
        int attempts = failRefreshes(102);

        say("{'id':2,'rpc':{}}");
        assertTrue(client.replies.get(client.replies.size() - 1).contains("\"code\":109"), client.replies::toString);
        assertEquals(0, client.code);
        attempts += failRefreshes(25);

        assertEquals(3005, client.code);
        assertTrue(attempts >= 8 && attempts <= 37, "attempts: " + attempts);
    }

    @Test
    void aBackendThatReturnsWithinTheGracePeriodSavesTheConnection() throws AccessFileException {
        connect(REFRESH);
        failRefreshes(110);
        loop.advance(4_000);

        backend.respond("{'result':{'expire_at':1000}}");
        loop.advance(60_000);

        assertEquals(0, client.code);
    }

    @Test
    void revokingTheUserEndsTheConnection() throws AccessFileException {
        connect(REFRESH);

        access.update(ControlState.newBuilder()
                .setVersion(2)
                .addTokenRevocations(
                        TokenRevocation.newBuilder().setSubject("ann").setBeforeMs(loop.wallMillis() + 1))
                .build());
        loop.advance(1_000);

        assertEquals(3507, client.code);
    }

    /** The connection expires at second 101. */
    private void connect(String... otherHooks) throws AccessFileException {
        List<String> hooks = new ArrayList<>(List.of(otherHooks));
        hooks.add("event: connect");
        backend = new FakeBackend(loop, hooks.toArray(String[]::new));
        access = new AccessControl(backend.node.access().orElseThrow(), loop, backend.metrics);
        Audit audit = new Audit() {
            @Override
            public <T> CompletableFuture<T> record(Action action, Supplier<CompletableFuture<T>> work) {
                return work.get();
            }
        };
        session = new EdgeSessions(
                        messaging, Optional.of(access), audit, backend.hooks, EdgeConfig.SUBSCRIPTIONS_DEFAULT)
                .open(client, ClientRequest.NONE)
                .orElseThrow();
        say("{'id':1,'connect':{}}");
        backend.respond("{'result':{'user':'ann','expire_at':101,'meta':{'v':1}}}");
        loop.run();
    }

    private int failRefreshes(int seconds) {
        int attempts = 0;
        for (int i = 0; i < seconds; i++) {
            loop.advance(1_000);
            if (!backend.open.isEmpty()) {
                attempts++;
                backend.timeOut();
            }
        }
        return attempts;
    }

    private void say(String frame) {
        session.received(frame.replace('\'', '"').getBytes(UTF_8));
        loop.run();
    }

    private String onlyRequest() {
        assertEquals(1, backend.open.size());
        return backend.open.get(0).body();
    }

    private static final class Client implements Transport {

        private final List<String> replies = new ArrayList<>();
        private int code;

        @Override
        public Codec codec() {
            return Codecs.JSON;
        }

        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public long queuedBytes() {
            return 0;
        }

        @Override
        public void send(List<byte[]> sent) {
            sent.forEach(reply -> replies.add(new String(reply, UTF_8)));
        }

        @Override
        public boolean isEmulated() {
            return false;
        }

        @Override
        public boolean answersPings() {
            return false;
        }

        @Override
        public void close(Farewell farewell) {
            code = farewell.code();
        }
    }
}
