package dev.skein.server.gateway.hook;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.core.FeatureLevel;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.server.access.AccessControl;
import dev.skein.server.access.keys.AccessFileException;
import dev.skein.server.config.EdgeConfig;
import dev.skein.server.gateway.protocol.Codec;
import dev.skein.server.gateway.protocol.Codecs;
import dev.skein.server.gateway.protocol.Farewell;
import dev.skein.server.gateway.session.EdgeSession;
import dev.skein.server.gateway.session.EdgeSessions;
import dev.skein.server.gateway.session.Transport;
import dev.skein.server.loopback.LoopbackCluster;
import dev.skein.server.loopback.ManualLoop;
import dev.skein.server.messaging.MessagingServices;
import dev.skein.server.messaging.fanout.FanoutLimits;
import dev.skein.server.messaging.session.SessionLimits;
import dev.skein.server.testing.RecordingAudit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Work that a session has piled up runs in its user's time slices. Hooks decide when it is released. Each reply uses up
 * a slice, and {@link ManualLoop#run} starts no new round, so the replies after it show what others had to wait for.
 */
class SessionFairnessTest {

    private static final int CHANNELS_MAX = 100;
    private static final int HELD_PER_STEP = 8;
    private static final String CONNECT = "{'id':1,'connect':{}}";

    private final ManualLoop loop = new ManualLoop();
    private final LoopbackCluster cluster = LoopbackCluster.start(1, 1);
    private final MessagingServices messaging = loop.messaging(
            cluster.node(0).id(),
            cluster.node(0).replication(),
            new FanoutLimits(16, 1 << 20, 1 << 20, CHANNELS_MAX, 16, 1 << 16, 16),
            new SessionLimits(1_000, 10, 500, 3, 30_000));
    private final FakeBackend backend =
            new FakeBackend(loop, "event: connect, allow: ['subscribe=default:*']", "event: subscribe");
    private AccessControl access;
    private EdgeSessions sessions;

    @BeforeEach
    void start() throws AccessFileException {
        access = new AccessControl(backend.node.access().orElseThrow(), loop, backend.metrics);
        access.update(ControlState.newBuilder()
                .setFeatureLevel(FeatureLevel.SERVED)
                .setVersion(1)
                .build());
        sessions = new EdgeSessions(
                messaging, Optional.of(access), new RecordingAudit(), backend.hooks, EdgeConfig.SUBSCRIPTIONS_DEFAULT);
    }

    @AfterEach
    void stop() {
        access.close();
        messaging.close();
        cluster.close();
    }

    @Test
    void commandsThatWaitedForTheConnectRunInStepsAndInOrder() {
        Client eve = new Client();
        eve.say(CONNECT + "\n" + lines(200, i -> "{'id':" + (i + 2) + ",'rpc':{'method':'skein.ping'}}"));
        eve.slow = true;
        backend.respond("{'result':{'user':'eve'}}");
        loop.run();
        assertTrue(eve.replies.size() <= 1 + HELD_PER_STEP, eve.replies::toString);

        eve.say("{'id':202,'rpc':{'method':'skein.ping'}}");
        loop.advance(1_000);
        assertEquals(IntStream.rangeClosed(1, 202).boxed().toList(), eve.ids());
    }

    @Test
    void commandsThatWaitedForASubscribeRunInStepsAndInOrder() {
        Client eve = connect("eve");
        IntFunction<String> unsubscribe = i -> "{'id':" + (i + 3) + ",'unsubscribe':{'channel':'default:c'}}";
        eve.say("{'id':2,'subscribe':{'channel':'default:c'}}\n" + lines(200, unsubscribe));
        eve.slow = true;
        backend.respond("{'error':{'code':403,'message':'no'}}");
        loop.run();
        assertTrue(eve.replies.size() <= 2 + HELD_PER_STEP, eve.replies::toString);

        eve.say(unsubscribe.apply(200));
        loop.advance(1_000);
        assertEquals(IntStream.rangeClosed(1, 203).boxed().toList(), eve.ids());
    }

    @Test
    void subscriptionsThatExpireTogetherEndInSteps() {
        Client eve = connect("eve");
        subscribe(eve, "c", 60, "'expire_at':5");
        eve.replies.clear();
        eve.slow = true;
        List<Integer> seenByOthers = new ArrayList<>();
        eve.atFirstReply = () -> loop.execute(() -> seenByOthers.add(eve.replies.size()));

        loop.advance(5_000);

        assertEquals(60, eve.count("\"unsubscribe\""), eve.replies::toString);
        assertTrue(seenByOthers.get(0) <= 16, seenByOthers::toString);
    }

    @Test
    void aHeavyUserLosesOnlyTheSessionsInExcess() {
        List<Client> eves = IntStream.range(0, 8).mapToObj(i -> connect("eve")).toList();
        IntStream.range(0, 8).forEach(i -> subscribe(eves.get(i), "eve" + i + "-", 10, ""));
        Client ann = connect("ann");
        subscribe(ann, "ann", 8, "");
        // Eve's slice is used up when the sweep evicts her sessions.
        IntStream.range(0, 1_500).forEach(i -> eves.get(0).session.readInSlice(() -> loop.pause(1)));

        loop.advance(2_000);

        // She may hold four times what is free: 70 of 4 * (22 + 1).
        assertEquals(1, eves.stream().filter(eve -> eve.code != 0).count());
        assertEquals(0, ann.code);
    }

    private Client connect(String user) {
        Client client = new Client();
        client.say(CONNECT);
        backend.respond("{'result':{'user':'" + user + "'}}");
        loop.run();
        return client;
    }

    private void subscribe(Client client, String prefix, int count, String result) {
        for (int i = 0; i < count; i++) {
            client.say("{'id':" + (i + 2) + ",'subscribe':{'channel':'default:" + prefix + i + "'}}");
            backend.respond("{'result':{" + result + "}}");
            for (int passes = 0; passes < 20 && client.count("\"subscribe\"") == i; passes++) {
                loop.advance(1);
                cluster.shard().settle();
            }
        }
        assertEquals(count, client.count("\"subscribe\""), client.replies::toString);
    }

    private static String lines(int count, IntFunction<String> line) {
        return IntStream.range(0, count).mapToObj(line).collect(Collectors.joining("\n"));
    }

    private final class Client implements Transport {

        private final List<String> replies = new ArrayList<>();
        private final EdgeSession session =
                sessions.open(this, ClientRequest.NONE).orElseThrow();
        private Runnable atFirstReply = () -> {};
        private boolean slow;
        private int code;

        void say(String frame) {
            session.received(frame.replace('\'', '"').getBytes(UTF_8));
            loop.run();
        }

        long count(String text) {
            return replies.stream().filter(reply -> reply.contains(text)).count();
        }

        List<Integer> ids() {
            return replies.stream()
                    .map(reply -> Integer.valueOf(reply.replaceFirst("^\\{\"id\":(\\d+).*", "$1")))
                    .toList();
        }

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
            if (replies.isEmpty()) {
                atFirstReply.run();
            }
            sent.forEach(reply -> replies.add(new String(reply, UTF_8)));
            loop.pause(slow ? 1 : 0);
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
