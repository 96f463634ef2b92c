package dev.skein.server;

import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.core.TimeSource;
import dev.skein.proto.client.v1.Receipt;
import dev.skein.proto.client.v1.Receipts;
import dev.skein.proto.client.v1.Start;
import dev.skein.server.loopback.ScriptedClient;
import dev.skein.server.testing.TestNodes;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Three real nodes, each with a wall clock that an operator sets wrong while clients publish and subscribe. */
@Execution(ExecutionMode.CONCURRENT)
class ClockJumpIT {

    private static final long HOUR = Duration.ofHours(1).toMillis();
    private static final int BURST = 20;

    /** A jump must not reach the times of messages; smoothing may move them a little, and a slow machine takes its time. */
    private static final long NEAR = HOUR / 4;

    @TempDir
    private Path directory;

    private final Map<String, SteppedClock> clocks =
            Map.of("us", new SteppedClock(), "eu", new SteppedClock(), "ap", new SteppedClock());
    private final List<Receipt> receipts = new ArrayList<>();
    private List<SkeinServer> servers = List.of();
    private TestNodes nodes;
    private ManagedChannel channel;
    private ScriptedClient client;

    @BeforeEach
    void start() {
        nodes = new TestNodes(directory, "[{name: default, shards: 1}]", "us", "eu", "ap").withUniqueNames();
        startNodes();
    }

    private void startNodes() {
        servers = nodes.start(clocks::get).servers();
        servers.forEach(server -> eventually("the other clocks are known", () -> clockPeers(server) == 2));
        channel = NettyChannelBuilder.forTarget("dns:///" + servers.get(2).clientAddress())
                .usePlaintext()
                .build();
        client = new ScriptedClient(channel);
        client.hello();
        client.subscribe(1, Start.newBuilder().setSerial(1), Integer.MAX_VALUE);
    }

    @AfterEach
    void stop() {
        client.close();
        channel.shutdownNow();
        TestNodes.stopAll(servers);
    }

    @Test
    void publishingAndDeliveryGoOnThroughJumpsOfEveryNodesClockAndTheyAreCounted() {
        publishBurst();
        for (String region : List.of("us", "eu", "ap")) {
            clocks.get(region).step(HOUR);
            publishBurst();
            clocks.get(region).step(-2 * HOUR);
            publishBurst();
        }

        assertInOrder();
        servers.forEach(server -> eventually("a jump is counted", () -> jumps(server) >= 1));
    }

    @Test
    void aNewLeaderWhoseClockIsADayAheadIsNotBelieved() {
        publishBurst();
        clocks.get("eu").step(24 * HOUR);
        clocks.get("ap").step(24 * HOUR);

        servers.get(0).closeAtOnce();
        publishBurst();

        assertInOrder();
    }

    @Test
    void aMessageHasThePresentTimeAfterARestartOfAQuietShard() {
        publishBurst();
        stop();
        clocks.values().forEach(clock -> clock.step(HOUR));
        startNodes();

        assertNextMessageHasThePresentTime();
    }

    @Test
    void aMessageHasThePresentTimeAfterAllMachinesWereSuspended() {
        publishBurst();
        clocks.values().forEach(clock -> clock.step(8 * HOUR));

        assertNextMessageHasThePresentTime();
    }

    private void assertNextMessageHasThePresentTime() {
        int next = receipts.size() + 1;
        long sent = clocks.get("us").wallMillis();
        client.publish(ScriptedClient.sequenced(next, next, "fresh").setTimeoutMs(30_000));
        long time = ScriptedClient.receiptsOf(client.receipts(next)).get(0).getTimeMs();

        assertTrue(Math.abs(time - sent) < NEAR, "stamped " + (time - sent) + " ms after it was sent");
    }

    private void publishBurst() {
        int first = receipts.size() + 1;
        for (int i = first; i < first + BURST; i++) {
            client.publish(ScriptedClient.sequenced(i, i, "m" + i).setTimeoutMs(30_000));
        }
        for (int i = first; i < first + BURST; i++) {
            Receipts answer = client.receipts(i);
            receipts.addAll(ScriptedClient.receiptsOf(answer));
        }
    }

    /** Every message once, in order, at a time that never goes back and never follows a wrong clock. */
    private void assertInOrder() {
        List<Long> all = LongStream.rangeClosed(1, receipts.size()).boxed().toList();
        assertEquals(all, receipts.stream().map(Receipt::getSerial).toList());
        assertEquals(
                all,
                client.messages(1, receipts.size()).stream()
                        .map(message -> message.getSerial())
                        .toList());
        List<Long> times = receipts.stream().map(Receipt::getTimeMs).toList();
        assertEquals(times.stream().sorted().toList(), times);
        long now = TimeSource.system().wallMillis();
        assertTrue(times.stream().allMatch(time -> Math.abs(now - time) < NEAR), times::toString);
    }

    private static int clockPeers(SkeinServer server) {
        return (Integer) server.metrics().getGauges().get("clock.peers").getValue();
    }

    private static long jumps(SkeinServer server) {
        return server.metrics().counter("clock.jumps").getCount();
    }

    /** The machine's clocks, the wall clock set wrong. */
    private static final class SteppedClock implements TimeSource {

        private final AtomicLong wrongBy = new AtomicLong();

        void step(long millis) {
            wrongBy.addAndGet(millis);
        }

        @Override
        public long wallMillis() {
            return TimeSource.system().wallMillis() + wrongBy.get();
        }

        @Override
        public long nanoTime() {
            return TimeSource.system().nanoTime();
        }
    }
}
