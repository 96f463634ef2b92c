package dev.skein.server;

import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.core.TimeSource;
import dev.skein.proto.admin.v1.AdminGrpc;
import dev.skein.proto.admin.v1.AlterNamespaceRequest;
import dev.skein.proto.admin.v1.Presence;
import dev.skein.server.access.Tokens;
import dev.skein.server.testing.TestNodes;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Browsers at two gateway-only nodes in front of three storage nodes. */
@Timeout(180)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class GatewayBrowsersIT {

    private static final Tokens ISSUER = new Tokens();
    private static final String ROOT = "root.0123456789abcdef0123456789abcdef";

    /** Added to the gateways' monotonic clock. */
    private static final AtomicLong SKIPPED_NANOS = new AtomicLong();

    @TempDir
    private static Path directory;

    private static final List<SkeinServer> running = new ArrayList<>();
    private static String options;
    private static SkeinServer storage;
    private static SkeinServer first;
    private static SkeinServer second;

    @BeforeAll
    static void start() throws IOException {
        Path root = Files.writeString(directory.resolve("root"), ROOT);
        Path jwks = Files.writeString(directory.resolve("jwks"), ISSUER.jwks());
        options = "  access: {rootKey: " + root + ", tokens: {jwks: " + jwks + ", audience: " + Tokens.AUDIENCE + "}}\n"
                + "  edge: {listen: \"127.0.0.1:0\"}\n";
        String chat = "[{name: chat, shards: 1, presence: {enabled: true}}]";
        running.addAll(new TestNodes(directory, chat, "us", "eu", "ap")
                .withNodeOptions(options)
                .startAll());
        storage = running.get(0);
        first = startGateway("gw-1");
        second = startGateway("gw-2");
        for (SkeinServer node : List.of(storage, first, second)) {
            eventually(
                    "all nodes are known",
                    () -> api(node, "info", "{}").path("nodes").size() == 5);
        }
    }

    @AfterAll
    static void stop() {
        TestNodes.stopAll(running);
    }

    @Test
    void messagesHistoryAndPresenceAreSharedBetweenGateways() {
        try (EdgeClient reader = client(first);
                EdgeClient writer = client(second)) {
            reader.ask("subscribe", "{\"channel\":\"chat:room\"}");

            writer.ask("publish", "{\"channel\":\"chat:room\",\"data\":7}");

            assertEquals(7, reader.publication().path("data").asInt());
            JsonNode history = api(second, "history", "{\"channel\":\"chat:room\",\"limit\":10}");
            assertEquals(7, history.at("/publications/0/data").asInt());
            eventually(
                    "the reader is present",
                    () -> api(second, "presence_stats", "{\"channel\":\"chat:room\"}")
                                    .path("num_clients")
                                    .asInt()
                            == 1);
        }
    }

    @Test
    void theServerApiOfEveryNodeReachesSessionsAtAGateway() {
        try (EdgeClient client = client(first)) {
            client.ask("subscribe", "{\"channel\":\"chat:listed\"}");

            for (SkeinServer node : List.of(storage, second)) {
                assertTrue(api(node, "channels", "{}").path("channels").has("chat:listed"));
            }
        }
    }

    @Test
    void theConsoleOfAGatewayDrainsAnotherGateway() {
        assertEquals(200, drain("node=gw-2"));
        assertEquals(503, EdgeHttpCall.get(edge(second), "/ready").statusCode());

        assertEquals(200, drain("node=gw-2&undo=true"));
        assertEquals(200, EdgeHttpCall.get(edge(second), "/ready").statusCode());
        assertEquals(404, drain("node=nobody"));
    }

    @Test
    @Order(Integer.MAX_VALUE - 1)
    void aGatewayFollowsAnotherRegionOnceTheStorageNodeOfItsOwnIsLost() {
        try (EdgeClient client = client(first)) {
            client.ask("subscribe", "{\"channel\":\"chat:failover\"}");
            assertTrue(client.ask("presence_stats", "{\"channel\":\"chat:failover\"}")
                    .has("presence_stats"));
            running.remove(storage);
            storage.closeAtOnce();

            eventually(
                    "a publish succeeds",
                    () -> api(second, "publish", "{\"channel\":\"chat:failover\",\"data\":1,\"idempotency_key\":\"k\"}")
                            .has("offset"));
            assertEquals(1, client.publication().path("offset").asInt());

            eventually("the change is committed", () -> turnPresenceOff(running.get(0)));
            eventually(
                    "the gateway knows it",
                    () -> !client.ask("presence_stats", "{\"channel\":\"chat:failover\"}")
                            .has("presence_stats"));
        }
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void aGatewayThatReachesNoStorageNodeIsNotReady() {
        List<SkeinServer> stored = running.stream()
                .filter(node -> !List.of(first, second).contains(node))
                .toList();
        running.removeAll(stored);
        TestNodes.stopAll(stored);

        eventually("the gateway says why", () -> {
            SKIPPED_NANOS.addAndGet(TimeUnit.SECONDS.toNanos(1));
            return EdgeHttpCall.get(edge(first), "/ready").body().contains("cannot reach any storage node");
        });
    }

    private static boolean turnPresenceOff(SkeinServer at) {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "apikey " + ROOT);
        ManagedChannel channel =
                NettyChannelBuilder.forTarget(at.clientAddress()).usePlaintext().build();
        try {
            AdminGrpc.newBlockingStub(channel)
                    .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                    .alterNamespace(AlterNamespaceRequest.newBuilder()
                            .setName("chat")
                            .setPresence(Presence.getDefaultInstance())
                            .build());
            return true;
        } catch (StatusRuntimeException noLeaderYet) {
            return false;
        } finally {
            channel.shutdownNow();
        }
    }

    private static JsonNode api(SkeinServer node, String method, String body) {
        return EdgeHttpCall.parsed(EdgeHttpCall.post(edge(node), "/api/" + method, body, "X-API-Key", ROOT)
                        .body())
                .path("result");
    }

    private static int drain(String query) {
        return EdgeHttpCall.post(edge(first), "/console/drain?" + query, "", "Authorization", "apikey " + ROOT)
                .statusCode();
    }

    private static EdgeClient client(SkeinServer at) {
        Map<String, String> claims = Tokens.claims(System.currentTimeMillis());
        claims.put("caps", "[{\"channels\":\"chat:*\",\"permissions\":[\"publish\",\"subscribe\",\"presence\"]}]");
        EdgeClient client = new EdgeClient(edge(at));
        JsonNode reply = client.ask("connect", "{\"token\":\"" + ISSUER.token("es", claims) + "\"}");
        assertTrue(reply.has("connect"), reply::toString);
        return client;
    }

    private static String edge(SkeinServer node) {
        return node.edgeAddress().orElseThrow();
    }

    private static SkeinServer startGateway(String id) {
        SkeinServer gateway =
                SkeinServer.start(TestNodes.gateway(id, "us", running.get(1).peerAddress(), options), new TimeSource() {
                    @Override
                    public long wallMillis() {
                        return System.currentTimeMillis();
                    }

                    @Override
                    public long nanoTime() {
                        return System.nanoTime() + SKIPPED_NANOS.get();
                    }
                });
        running.add(gateway);
        return gateway;
    }
}
