package dev.skein.systemtests.cluster;

import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.skein.client.HistoryQuery;
import dev.skein.client.Message;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.Receipt;
import dev.skein.client.SkeinClient;
import dev.skein.client.SkeinClientBuilder;
import dev.skein.client.SubscribeOptions;
import dev.skein.local.launch.ClusterPlan;
import dev.skein.local.launch.LocalCluster;
import dev.skein.local.launch.NodeLaunch;
import dev.skein.local.launch.NodeRecord;
import dev.skein.local.process.Progress;
import dev.skein.local.wan.Cut;
import dev.skein.local.wan.LinkChange;
import dev.skein.local.wan.WanRemote;
import dev.skein.proto.client.v1.MessagingGrpc;
import dev.skein.proto.client.v1.PublishRequest;
import dev.skein.proto.client.v1.PublishResponse;
import dev.skein.wire.ChannelHash;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The Java client and one region of three nodes, on slow links and with a node that has lost its peers. */
@Timeout(240)
@Tag("slow")
@Tag("long")
class BadNetworkSystemTest {

    private static final Cut CLIENTS = Cut.off("clients/us");
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    @TempDir
    private static Path directory;

    private static LocalCluster cluster;

    private final Random random = new Random(1);
    private final List<Long> serials = new CopyOnWriteArrayList<>();

    @BeforeAll
    static void start() throws IOException {
        ClusterPlan plan = ClusterPlan.of(List.of("us"), 3, "none", 3).withLaunch(NodeLaunch.small());
        cluster = LocalCluster.start(plan, directory.resolve("cluster"), Progress.silent());
    }

    @AfterEach
    void heal() throws IOException {
        try (WanRemote wan = cluster.wan()) {
            wan.healAll();
            wan.reset(Cut.off("*"));
        }
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void aBacklogAPageAndALargePublishCompleteAt100KilobitsOnOneSession() throws IOException {
        try (SkeinClient writer = builder().build();
                SkeinClient phone =
                        builder().httpConnectProxy(cluster.clientProxy("us")).build()) {
            for (int i = 0; i < 3; i++) {
                writer.publish("backlog", noise(25_000)).join();
            }
            phone.publish("warm", noise(1)).join();
            try (WanRemote wan = cluster.wan()) {
                wan.change(CLIENTS, new LinkChange(100, 0, 0, 12_500));
            }
            long sessions = phone.stats().sessions();

            CompletableFuture<Receipt> upload = phone.publish("upload", noise(75_000));
            subscribe(phone, "backlog");
            eventually(PATIENCE, () -> assertEquals(List.of(1L, 2L, 3L), serials));
            assertEquals(1, upload.join().serial());
            assertEquals(
                    3,
                    phone.history(HistoryQuery.newestFirst("backlog"))
                            .join()
                            .messages()
                            .size());

            assertEquals(sessions, phone.stats().sessions());
        }
    }

    @Test
    void pagesThatWaitForEachOtherAllArriveAt100Kilobits() throws IOException {
        try (SkeinClient phone =
                builder().httpConnectProxy(cluster.clientProxy("us")).build()) {
            phone.publish("pages", noise(40_000)).join();
            try (WanRemote wan = cluster.wan()) {
                wan.change(CLIENTS, new LinkChange(100, 0, 0, 12_500));
            }

            var pages = Stream.generate(() -> phone.history(HistoryQuery.newestFirst("pages")))
                    .limit(5)
                    .toList();
            pages.forEach(page -> assertEquals(1, page.join().messages().size()));
        }
    }

    @Test
    void aReceiptOvertakesABacklogAt100Kilobits() throws IOException {
        try (SkeinClient writer = builder().build();
                SkeinClient phone =
                        builder().httpConnectProxy(cluster.clientProxy("us")).build()) {
            for (int i = 0; i < 200; i++) {
                writer.publish("overtaken", noise(4_000)).join();
            }
            phone.publish("overtaking", noise(1)).join();
            try (WanRemote wan = cluster.wan()) {
                wan.change(CLIENTS, new LinkChange(100, 0, 0, 12_500));
            }
            subscribe(phone, "overtaken");
            eventually(PATIENCE, () -> assertTrue(serials.size() > 1));

            phone.publish("overtaking", noise(1)).join();
            assertTrue(serials.size() < 100, () -> serials.size() + " messages came first");

            heal();
            eventually(
                    PATIENCE,
                    () -> assertEquals(LongStream.rangeClosed(1, 200).boxed().toList(), serials));
        }
    }

    @Test
    void aLargePublishIsForwardedOverASlowLinkAtTheFirstAttempt() throws IOException {
        String leader;
        try (SkeinClient client = builder().build()) {
            client.publish("forwarded", noise(1)).join();
            leader = client.admin().status(true).join().namespaces().stream()
                    .flatMap(namespace -> namespace.shardStatus().stream())
                    .filter(shard -> shard.shard() == ChannelHash.shardOf("default:forwarded", 3))
                    .findFirst()
                    .orElseThrow()
                    .leader();
        }
        NodeRecord follower = cluster.state().nodes().stream()
                .filter(node -> !node.id().equals(leader))
                .findFirst()
                .orElseThrow();
        try (WanRemote wan = cluster.wan()) {
            wan.change(Cut.off(follower.id()), LinkChange.narrow(80_000));
        }

        ManagedChannel connection =
                NettyChannelBuilder.forTarget(follower.client()).usePlaintext().build();
        try {
            PublishResponse response = MessagingGrpc.newBlockingStub(connection).publish(request("forwarded", 250_000));
            assertEquals(2, response.getReceipts(0).getSerial());
        } finally {
            connection.shutdownNow();
        }
    }

    /**
     * Each takes longer than one attempt, so the client retries it. A copy crosses the node's links twice: to two
     * followers, or to the leader and back. The slow node may lose its leaderships, and each new leader may need a
     * copy. So may a retry that arrives just after the commit.
     */
    @Test
    void largePublishesThroughANodeOnASlowLinkAreStoredOnce() throws IOException {
        try (SkeinClient client = builder().build()) {
            client.publish("warm", noise(1)).join();
            String node = client.stats().node().orElseThrow();
            long termsBefore = sumOfTerms(client);
            long before = bytesOfLinks(node);
            try (WanRemote wan = cluster.wan()) {
                wan.change(Cut.off(node), LinkChange.narrow(40_000));
            }

            // Between them, these channels have leaders on the other nodes too.
            for (String channel : channelPerShard()) {
                assertEquals(1, client.publish(channel, noise(250_000)).join().serial());
                assertEquals(2, client.publish(channel, noise(1)).join().serial());
            }
            long bytes = bytesOfLinks(node) - before;
            long copies = 3 + 1 + sumOfTerms(client) - termsBefore;
            assertTrue(bytes < 1.2 * copies * 2 * 250_000, () -> bytes + " bytes for " + copies + " copies");
        }
    }

    @Test
    void clientsLeaveANodeThatHasLostItsPeers() throws IOException {
        try (SkeinClient client = builder().build()) {
            subscribe(client, "room");
            client.publish("room", noise(1)).join();
            String lost = client.stats().node().orElseThrow();

            try (WanRemote wan = cluster.wan()) {
                wan.cut(Cut.off(lost));
            }

            assertEquals(2, client.publish("room", noise(1)).join().serial());
            eventually(() -> assertEquals(List.of(1L, 2L), serials));
            assertNotEquals(lost, client.stats().node().orElseThrow());
        }
    }

    private static long sumOfTerms(SkeinClient client) {
        return client.admin().status(true).join().namespaces().stream()
                .flatMap(namespace -> namespace.shardStatus().stream())
                .mapToLong(shard -> shard.term())
                .sum();
    }

    private static long bytesOfLinks(String node) throws IOException {
        try (WanRemote wan = cluster.wan()) {
            return wan.paths()
                    .path("paths")
                    .valueStream()
                    .filter(path -> List.of(
                                    path.path("from").asString(),
                                    path.path("to").asString())
                            .contains(node))
                    .mapToLong(path -> path.path("bytes").asLong())
                    .sum();
        }
    }

    private static List<String> channelPerShard() {
        Map<Integer, String> channels = new HashMap<>();
        for (int i = 0; channels.size() < 3; i++) {
            channels.putIfAbsent(ChannelHash.shardOf("default:large" + i, 3), "large" + i);
        }
        return List.copyOf(channels.values());
    }

    private void subscribe(SkeinClient client, String channel) {
        client.subscribe(channel, SubscribeOptions.fromEarliest(), event -> {
            if (event instanceof Message message) {
                serials.add(message.serial());
            }
        });
    }

    /** Without a proxy, a client is not subject to the emulator. */
    private static SkeinClientBuilder builder() throws IOException {
        return SkeinClient.builder()
                .endpoints(cluster.endpoints())
                .publishTimeout(PATIENCE)
                .requestTimeout(PATIENCE);
    }

    private PublishRequest request(String channel, int size) {
        PublishRequest.Builder request = PublishRequest.newBuilder();
        request.getPublishBuilder()
                .setTimeoutMs(30_000)
                .getSectionBuilder()
                .addChannelsBuilder()
                .setChannel(channel)
                .addMessagesBuilder()
                .setPayload(ByteString.copyFrom(randomBytes(size)));
        return request.build();
    }

    private OutgoingMessage noise(int size) {
        return OutgoingMessage.of(randomBytes(size));
    }

    private byte[] randomBytes(int size) {
        byte[] bytes = new byte[size];
        random.nextBytes(bytes);
        return bytes;
    }
}
