package dev.skein.server;

import static dev.skein.core.testing.Eventually.eventually;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.proto.admin.v1.AdminGrpc;
import dev.skein.proto.admin.v1.AlterNamespaceRequest;
import dev.skein.proto.admin.v1.DrainRequest;
import dev.skein.proto.admin.v1.PayloadFormat;
import dev.skein.server.access.Tokens;
import dev.skein.server.config.Address;
import dev.skein.server.testing.TestNodes;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** The gateway and metrics ports of three real nodes, as browsers, backends, proxies and probes use them. */
@Timeout(120)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class GatewayIT {
    private static final Tokens ISSUER = new Tokens();
    private static final String ROOT = "root.0123456789abcdef0123456789abcdef";
    private static final String PAGE = "https://app.example";
    private static final String UPGRADE = """
            GET /connection/websocket HTTP/1.1\r
            Host: x\r
            Connection: Upgrade\r
            Upgrade: websocket\r
            Sec-WebSocket-Version: 13\r
            Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r
            \r
            """;

    @TempDir
    private static Path directory;

    private static List<SkeinServer> nodes = List.of();
    private static ManagedChannel grpc;

    @BeforeAll
    static void start() throws IOException {
        Path root = Files.writeString(directory.resolve("root"), ROOT);
        Path jwks = Files.writeString(directory.resolve("jwks"), ISSUER.jwks());
        nodes = new TestNodes(
                        directory,
                        "[{name: default, shards: 1}, {name: web, shards: 1, payload: JSON}]",
                        "us",
                        "eu",
                        "ap")
                .withNodeOptions("  metrics: \"127.0.0.1:0\"\n  access:\n    rootKey: " + root + "\n    tokens: {jwks: "
                        + jwks + ", audience: " + Tokens.AUDIENCE + "}\n  edge: {listen: \"127.0.0.1:0\", origins: [\""
                        + PAGE + "\"]}\n")
                .startAll();
        Metadata key = new Metadata();
        key.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "apikey " + ROOT);
        grpc = NettyChannelBuilder.forTarget(node().clientAddress())
                .usePlaintext()
                .intercept(MetadataUtils.newAttachHeadersInterceptor(key))
                .build();
        eventually(
                "both namespaces have a leader",
                () -> List.of("warm", "web:warm").stream()
                        .allMatch(channel ->
                                publish(channel, "{}".getBytes(UTF_8)).has("result")));
    }

    @AfterAll
    static void stop() {
        grpc.shutdownNow();
        TestNodes.stopAll(nodes);
    }

    @Test
    void aPermanentRefusalOfAnEventSourceIsA4xxThatThePageCanRead() {
        Map.of(
                        "channel=nowhere:x&token=" + token(),
                        404,
                        "channel=$private&token=" + token(),
                        403,
                        "channel=x&token=bad",
                        401,
                        "channel=x&after=nonsense",
                        400,
                        "channel=web:&token=" + token(),
                        400)
                .forEach((query, status) -> {
                    HttpResponse<String> response = EdgeHttpCall.get(edge(), "/events?" + query, "Origin", PAGE);
                    assertEquals(status, response.statusCode(), response::body);
                    assertEquals(
                            PAGE,
                            response.headers()
                                    .firstValue("access-control-allow-origin")
                                    .orElse(""));
                });
    }

    @Test
    void jsonWithAnyLineEndsIsAnOrdinaryEventAndOtherBytesAreKept() {
        try (EdgeEvents events = new EdgeEvents(edge(), "lines&token=" + token(), "")) {
            assertEquals("open", events.next().get("event"));
            for (String end : List.of("\r\n", "\r", "\n")) {
                publish("lines", ("{" + end + "\"a\":1" + end + "}" + end).getBytes(UTF_8));
                Map<String, String> event = events.next();
                assertFalse(event.containsKey("event"), event::toString);
                assertEquals("{\n\"a\":1\n}\n", event.get("data"));
            }
            for (byte[] bytes : List.of(new byte[] {-1, 0}, "a\rb".getBytes(UTF_8))) {
                publish("lines", bytes);
                Map<String, String> event = events.next();
                assertEquals("base64", event.get("event"));
                assertEquals(Base64.getEncoder().encodeToString(bytes), event.get("data"));
            }
        }
    }

    @Test
    void aTextFrameThatIsNotUtf8ClosesWith1007() throws IOException {
        // Masked with zeros: one whole frame, and one in two fragments.
        for (String frames : List.of("\u0081\u0081\0\0\0\0\u00ff", "\1\u0081\0\0\0\0\u00c3\u0080\u0081\0\0\0\0(")) {
            try (Socket socket = open(UPGRADE)) {
                assertTrue(head(socket).startsWith("HTTP/1.1 101"));
                socket.getOutputStream().write(frames.getBytes(ISO_8859_1));
                byte[] close = socket.getInputStream().readNBytes(4);
                assertEquals(1007, (close[2] & 0xff) << 8 | (close[3] & 0xff));
            }
        }
    }

    @Test
    void theApiTakesWhatTheNamespaceAllowsAndNamesEachLimit() {
        assertTrue(publish("large", new byte[255 << 10]).has("result"));
        assertTrue(publish("large", new byte[257 << 10])
                .at("/error/message")
                .asString()
                .contains("262144"));

        HttpResponse<String> huge = post("/api/publish", "x".repeat(9 << 20));
        assertEquals(413, huge.statusCode());
        assertEquals("request body: 9437184 bytes (expected: at most 8388608 bytes)", huge.body());
        HttpResponse<String> frame = post("/emulation", "x".repeat(70_000));
        assertEquals(413, frame.statusCode());
        assertTrue(frame.body().contains("at most 65536 bytes"), frame::body);
    }

    @Test
    void aLargeBodyIsRefusedBeforeItIsSent() throws IOException {
        String request = "POST /api/publish HTTP/1.1\r\nHost: x\r\nContent-Length: ";
        try (Socket keyless = open(request + "1000000\r\n\r\n");
                Socket huge = open(request + "9000000000\r\nExpect: 100-continue\r\n\r\n")) {
            assertTrue(head(keyless).startsWith("HTTP/1.1 401"));
            assertTrue(head(huge).startsWith("HTTP/1.1 413"));
        }
    }

    @Test
    void aChunkedBodyHasTheSameLimit() throws IOException {
        try (Socket socket = open("POST /emulation HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n11000\r\n"
                + "x".repeat(0x11000))) {
            assertTrue(head(socket).startsWith("HTTP/1.1 413"));
        }
    }

    @Test
    void aBodyWithoutAKeyHasALimitedNumberOfChunks() throws IOException {
        String request = "POST /emulation HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n";
        try (Socket most = open(request + "1\r\nx\r\n".repeat(256) + "0\r\n\r\n");
                Socket more = open(request + "1\r\nx\r\n".repeat(1_000))) {
            assertTrue(head(most).startsWith("HTTP/1.1 400"));
            assertTrue(head(more).startsWith("HTTP/1.1 413"));
        }
    }

    @Test
    void chunkExtensionsCountTowardsALimit() throws IOException {
        String chunk = "1" + ";a".repeat(30_000) + "\r\nx\r\n";
        try (Socket socket =
                open("POST /emulation HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n" + chunk.repeat(6))) {
            assertTrue(head(socket).startsWith("HTTP/1.1 413"));
        }
    }

    @Test
    void headerAndTrailerLinesAreLimited() throws IOException {
        String get = "GET /ready HTTP/1.1\r\nHost: x\r\n";
        String post = "POST /ready HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n";
        try (Socket most = open(get + "a:\r\n".repeat(127) + "\r\n");
                Socket headers = open(get + "a:\r\n".repeat(200));
                Socket trailers = open(post + "a:\r\n".repeat(200))) {
            assertTrue(head(most).startsWith("HTTP/1.1 200"));
            for (Socket refused : List.of(headers, trailers)) {
                String response = new String(refused.getInputStream().readAllBytes(), ISO_8859_1);
                assertTrue(response.endsWith("header lines: more than 128 (expected: at most 128)"), response);
            }
        }
    }

    @Test
    void onlyAFewRequestsMayBePipelined() throws IOException {
        String request = "HEAD /ready HTTP/1.1\r\nHost: x\r\n\r\n";
        try (Socket socket = open(request.repeat(8))) {
            for (int i = 0; i < 8; i++) {
                assertTrue(head(socket).startsWith("HTTP/1.1 200"));
            }
            socket.getOutputStream().write(request.repeat(20).getBytes(ISO_8859_1));

            String rest = new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
            assertTrue(rest.lines().filter(line -> line.startsWith("HTTP/")).count() < 20, rest);
        }
    }

    @Test
    void aClientThatKeepsWritingToItsHttpStreamIsDisconnected() throws IOException {
        String connect = "{\"id\":1,\"connect\":{\"token\":\"" + token() + "\"}}";
        try (Socket socket = open("POST /connection/http_stream HTTP/1.1\r\nHost: x\r\nContent-Length: "
                + connect.length() + "\r\n\r\n" + connect + "\r\n")) {
            assertTrue(head(socket).startsWith("HTTP/1.1 200"));
            socket.getOutputStream()
                    .write("GET /ready HTTP/1.1\r\nHost: x\r\n\r\n".repeat(40).getBytes(ISO_8859_1));

            String rest = new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
            assertFalse(rest.endsWith("0\r\n\r\n"), rest);
        }
    }

    @Test
    void aBroadcastMayBeLargerThanWhatOnePublisherHasInFlight() {
        String channels =
                IntStream.range(0, 80).mapToObj(i -> "\"wide" + i + "\"").collect(Collectors.joining(","));

        JsonNode responses = api(
                        "broadcast", "{\"channels\":[" + channels + "],\"data\":\"" + "x".repeat(250_000) + "\"}")
                .at("/result/responses");

        assertEquals(80, responses.size(), responses::toString);
        for (int i = 0; i < 80; i++) {
            // A slow disk makes the shard shed load, whoever publishes. No other refusal is right.
            if (responses.get(i).at("/error/message").asString().startsWith("shard: commits take")) {
                String channel = "wide" + i;
                eventually(() -> assertEquals(
                        1,
                        publish(channel, "{}".getBytes(UTF_8))
                                .at("/result/offset")
                                .asLong()));
            } else {
                assertEquals(1, responses.get(i).at("/result/offset").asLong(), responses::toString);
            }
        }
    }

    @Test
    void deeplyNestedJsonIsRefusedWithTheLimit() {
        String deep = "[".repeat(20_000) + "]".repeat(20_000);
        for (String path : List.of("/api", "/api/publish", "/api/batch", "/emulation")) {
            String body = switch (path) {
                case "/api/publish" -> "{\"data\":" + deep + "}";
                case "/api/batch" -> "{\"commands\":[{\"publish\":" + deep + "}]}";
                default -> "{\"params\":" + deep + "}";
            };
            HttpResponse<String> response = post(path, body);
            assertEquals(400, response.statusCode());
            assertTrue(response.body().endsWith("JSON nested deeper than 128 levels"), response::body);
        }
        try (EdgeClient client = connected()) {
            client.send("{\"id\":9,\"publish\":{\"channel\":\"x\",\"data\":" + deep + "}}");
            assertEquals(3501, client.closeCode());
        }
    }

    @Test
    void channelsHaveTheNamesThatClientsWrote() {
        try (EdgeClient client = connected()) {
            client.ask("subscribe", "{\"channel\":\"room\"}");
            client.ask("subscribe", "{\"channel\":\"default:room2\"}");

            assertEquals("{\"room\":{\"num_clients\":1}}", channels("room*").toString());
            assertTrue(channels("").has("room") && channels("").has("default:room2"));
            assertTrue(channels("default:room*").has("default:room"));
            assertEquals("{}", channels("def*m").toString());
        }
    }

    @Test
    void aPayloadThatIsNotJsonReachesAJsonClientInATag() {
        try (EdgeClient client = connected()) {
            client.ask("subscribe", "{\"channel\":\"text\"}");
            publish("text", "hello".getBytes(UTF_8));
            publish("text", "1".getBytes(UTF_8));

            JsonNode text = client.publication();
            assertEquals("{}", text.path("data").toString());
            assertEquals("aGVsbG8=", text.at("/tags/skein-edge-base64").asString());
            assertEquals(1, client.publication().path("data").asInt());
        }
    }

    @Test
    void everyResponseSaysWhetherItMayBeStoredOrTransformed() throws IOException {
        String never = "no-store, no-transform";
        Map<String, String> expected = Map.of(
                "GET /health HTTP/1.1",
                never,
                "GET /unknown HTTP/1.1",
                never,
                "GET /events?channel=x&token=" + token() + " HTTP/1.1",
                never,
                "POST /connection/http_stream HTTP/1.1",
                never,
                "POST /emulation HTTP/1.1\r\nContent-Length: 99999999",
                never,
                "GET /console/chat HTTP/1.1",
                "no-cache, no-transform");
        for (var each : expected.entrySet()) {
            try (Socket socket = open(each.getKey() + "\r\nHost: x\r\n\r\n")) {
                String head = head(socket);
                assertTrue(head.contains("cache-control: " + each.getValue() + "\r\n"), head);
            }
        }
        assertEquals(
                List.of(never),
                EdgeHttpCall.get(metricsPort(), "/metrics").headers().allValues("cache-control"));
    }

    @Test
    void theRootPassesALoadBalancersHealthCheck() {
        assertEquals(200, EdgeHttpCall.get(edge(), "/").statusCode());
    }

    @Test
    void aLongPollWorksAtAnyNodeCanBeRepeatedAndEndsWithTheDisconnectCode() {
        String other = nodes.get(1).edgeAddress().orElseThrow();
        String greeting = EdgeHttpCall.post(
                        edge(), "/connection/http_poll", "{\"id\":1,\"connect\":{\"token\":\"" + token() + "\"}}")
                .body();
        JsonNode session = EdgeHttpCall.parsed(greeting).path("connect");
        int position = greeting.length();

        toSession(other, "/emulation", session, "{\"id\":2,\"subscribe\":{\"channel\":\"polled\"}}");
        String subscribed = poll(other, session, position).body();
        assertTrue(EdgeHttpCall.parsed(subscribed).has("subscribe"), subscribed);
        assertEquals(subscribed, poll(edge(), session, position).body());
        position += subscribed.length();

        toSession(edge(), "/emulation", session, "not a command");
        String last = poll(other, session, position).body();
        assertEquals(3501, EdgeHttpCall.parsed(last).at("/push/disconnect/code").asInt(), last);
        assertEquals(404, poll(edge(), session, position + last.length()).statusCode());
        assertEquals(
                400,
                toSession(edge(), "/connection/http_poll/next", session, "x").statusCode());
    }

    private static HttpResponse<String> poll(String address, JsonNode session, int position) {
        return toSession(address, "/connection/http_poll/next", session, Integer.toString(position));
    }

    private static HttpResponse<String> toSession(String address, String path, JsonNode session, String data) {
        String body = "{\"node\":%s,\"session\":%s,\"data\":\"%s\"}"
                .formatted(session.get("node"), session.get("session"), data.replace("\"", "\\\""));
        return EdgeHttpCall.post(address, path, body);
    }

    @Test
    void emptyFieldsArePresent() {
        JsonNode history = api("history", "{\"channel\":\"empty\",\"limit\":5}").path("result");
        assertEquals("[]", history.path("publications").toString());
        assertTrue(history.has("offset") && history.has("epoch"), history::toString);

        JsonNode info = api("info", "").at("/result/nodes/0");
        List.of("uid", "name", "version", "num_clients", "num_users", "num_subs", "num_channels", "uptime")
                .forEach(field -> assertTrue(info.has(field), field));

        publish("binary", new byte[] {-1});
        JsonNode binary = api("history", "{\"channel\":\"binary\",\"limit\":1}").at("/result/publications/0");
        assertTrue(binary.path("data").isNull() && binary.has("b64data"), binary::toString);
    }

    @Test
    void oneRequestToApiRunsItsCommandsInOrderWithOneLineEach() {
        String body = """
                \uFEFF{"method":"publish","params":{"channel":"old","data":{"n":1}}}\r
                \r
                {"params":{"channel":"old","data":2},"id":7,"method":"PUBLISH"}
                {"method":6,"params":{"channel":"old","limit":-1}}
                {"method":"info","params":[]}
                {"method":"magic"}
                {"method":"publish","params":{"channel":1}}
                """;

        List<JsonNode> replies =
                post("/api", body).body().lines().map(EdgeHttpCall::parsed).toList();

        assertEquals(6, replies.size());
        assertFalse(replies.get(0).has("id"));
        assertEquals(7, replies.get(1).path("id").asInt());
        assertEquals(2, replies.get(1).at("/result/offset").asInt());
        assertEquals(1, replies.get(2).at("/result/publications/0/data/n").asInt());
        assertEquals(3, replies.get(3).at("/result/nodes").size());
        assertEquals(104, replies.get(4).at("/error/code").asInt());
        assertEquals(107, replies.get(5).at("/error/code").asInt());
    }

    @Test
    void aMalformedRequestToApiRunsNothing() {
        String good = "{\"method\":\"publish\",\"params\":{\"channel\":\"never\",\"data\":1}}\n";
        for (String body : List.of("", good + "{", good + "[]", good + "{\"id\":-1}", good.repeat(101))) {
            assertEquals(400, post("/api", body).statusCode(), body);
        }
        assertEquals(401, EdgeHttpCall.post(edge(), "/api", good).statusCode());
        assertEquals(
                0,
                api("history", "{\"channel\":\"never\"}").at("/result/offset").asInt(-1));
    }

    @Test
    void aJsonNamespaceRefusesOtherPayloadsFromEveryPublisher() {
        JsonNode refused = publish("web:strict", "hello".getBytes(UTF_8)).path("error");
        assertEquals(107, refused.path("code").asInt());
        assertTrue(refused.path("message").asString().endsWith("(expected: JSON, which namespace web requires)"));
        assertEquals(
                107,
                api("publish", "{\"channel\":\"web:strict\",\"b64data\":\"/w==\",\"skip_history\":true}")
                        .at("/error/code")
                        .asInt());
        assertTrue(publish("web:strict", "7".getBytes(UTF_8)).has("result"));

        setPayload(PayloadFormat.PAYLOAD_FORMAT_JSON_OBJECT);
        try (EdgeClient client = connected()) {
            assertEquals(
                    107,
                    client.ask("publish", "{\"channel\":\"web:strict\",\"data\":7}")
                            .at("/error/code")
                            .asInt());
            assertTrue(client.ask("publish", "{\"channel\":\"web:strict\",\"data\":{}}")
                    .has("publish"));
        }
        setPayload(PayloadFormat.PAYLOAD_FORMAT_ANY);
        assertEquals(
                3,
                publish("web:strict", "hello".getBytes(UTF_8))
                        .at("/result/offset")
                        .asInt());
    }

    private static void setPayload(PayloadFormat format) {
        AdminGrpc.newBlockingStub(grpc)
                .alterNamespace(AlterNamespaceRequest.newBuilder()
                        .setName("web")
                        .setPayload(format)
                        .build());
    }

    @Test
    void theConsoleWorksBehindAnHttpsProxy() throws IOException {
        String request = "GET /console/console.js HTTP/1.1\r\nHost: skein.example\r\nOrigin: https://";
        try (Socket own = open(request + "skein.example\r\n\r\n");
                Socket foreign = open(request + "other.example\r\n\r\n")) {
            assertTrue(head(own).startsWith("HTTP/1.1 200"));
            assertTrue(head(foreign).startsWith("HTTP/1.1 403"));
        }
        new EdgeClient(edge(), "Origin", "https://skein.example", "X-Forwarded-Host", "skein.example").close();
    }

    @Test
    void onlyReleasedNamesBreakThePrometheusRules() throws IOException {
        try (EdgeClient client = connected()) {
            client.ask("subscribe", "{\"channel\":\"web:counted\"}");
            publish("web:counted", "{}".getBytes(UTF_8));
            client.publication();
        }
        publish("unknown:counted", "{}".getBytes(UTF_8));
        eventually("the goal is met", () -> metrics().contains("skein_namespace_goal_met{namespace=\"web\"} 1.0"));
        eventually("replicas have gauges", () -> metrics().contains("skein_shard_role{"));
        String page = metrics();

        assertEquals(
                List.of(),
                PrometheusRules.violations(page).stream()
                        .filter(line -> !line.matches("skein_jvm_(threads|gc)_\\w*count: suffix reserved.*"))
                        .toList());
        assertTrue(page.contains("skein_namespace_publish_messages_total{namespace=\"web\"}"), page);
        assertTrue(page.contains("skein_namespace_deliver_messages_total{namespace=\"web\"}"), page);
        assertTrue(page.contains("skein_nodelog_fsync_duration_seconds_bucket{le=\"+Inf\"}"), page);
        assertFalse(page.contains("namespace=\"unknown\""), page);
    }

    @Test
    @Order(Integer.MAX_VALUE - 1)
    void aDrainingNodeIsNotReadyAndTellsEventSourcesToRetry() {
        assertReady("ok");
        drain(true);
        assertReady("draining");
        assertEquals(200, EdgeHttpCall.head(metricsPort(), "/health").statusCode());
        for (String path : List.of("/events?channel=x&token=" + token(), "/connection/uni_sse", "/connection/sse")) {
            HttpResponse<String> response = EdgeHttpCall.get(edge(), path);
            assertEquals(200, response.statusCode());
            assertTrue(response.headers().firstValue("content-type").orElse("").startsWith("text/event-stream"));
            assertTrue(response.body().matches("(?s).*\nretry: \\d+\n\n"), response::body);
        }
        drain(false);
        assertReady("ok");
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void anIsolatedNodeIsNotReadyAndReportsItsGoalsAsUnmet() {
        TestNodes.stopAll(nodes.subList(1, 3));
        nodes = nodes.subList(0, 1);

        assertReady("isolated");
        eventually("the goal is not met", () -> metrics().contains("skein_namespace_goal_met{namespace=\"web\"} 0.0"));
    }

    private static void assertReady(String cause) {
        eventually(cause, () -> EdgeHttpCall.get(metricsPort(), "/ready").body().startsWith(cause));
        boolean ready = cause.equals("ok");
        for (String address : List.of(metricsPort(), edge())) {
            assertTrue(EdgeHttpCall.get(address, "/ready").body().startsWith(cause));
            assertEquals(ready ? 200 : 503, EdgeHttpCall.head(address, "/ready").statusCode());
        }
        assertEquals(
                ready ? ServingStatus.SERVING : ServingStatus.NOT_SERVING,
                HealthGrpc.newBlockingStub(grpc)
                        .check(HealthCheckRequest.getDefaultInstance())
                        .getStatus());
        assertTrue(metrics().contains("\nskein_node_ready " + (ready ? "1.0" : "0.0")));
    }

    private static void drain(boolean on) {
        AdminGrpc.newBlockingStub(grpc)
                .drain(DrainRequest.newBuilder().setNode("us-a").setUndo(!on).build());
    }

    private static JsonNode channels(String pattern) {
        return api("channels", "{\"pattern\":\"" + pattern + "\"}").at("/result/channels");
    }

    private static JsonNode publish(String channel, byte[] payload) {
        String data = Base64.getEncoder().encodeToString(payload);
        return api("publish", "{\"channel\":\"" + channel + "\",\"b64data\":\"" + data + "\"}");
    }

    private static JsonNode api(String method, String body) {
        HttpResponse<String> response = post("/api/" + method, body);
        assertEquals(200, response.statusCode(), response::body);
        return EdgeHttpCall.parsed(response.body());
    }

    private static HttpResponse<String> post(String path, String body) {
        return EdgeHttpCall.post(edge(), path, body, "Authorization", "apikey " + ROOT);
    }

    private static EdgeClient connected() {
        EdgeClient client = new EdgeClient(edge());
        assertTrue(client.ask("connect", "{\"token\":\"" + token() + "\"}").has("connect"));
        return client;
    }

    private static String token() {
        Map<String, String> claims = Tokens.claims(System.currentTimeMillis());
        claims.put("caps", "[{\"channels\":\"*\",\"permissions\":[\"publish\",\"subscribe\"]}]");
        return ISSUER.token("es", claims);
    }

    private static Socket open(String request) throws IOException {
        Socket socket = new Socket();
        socket.connect(Address.socket(edge()));
        socket.setSoTimeout(30_000);
        socket.getOutputStream().write(request.getBytes(ISO_8859_1));
        return socket;
    }

    /** Reads a response's status line and headers. */
    private static String head(Socket socket) throws IOException {
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            int next = socket.getInputStream().read();
            assertTrue(next >= 0, head::toString);
            head.append((char) next);
        }
        return head.toString();
    }

    private static String metrics() {
        return EdgeHttpCall.get(metricsPort(), "/metrics").body();
    }

    private static String metricsPort() {
        return node().metricsAddress().orElseThrow();
    }

    private static String edge() {
        return node().edgeAddress().orElseThrow();
    }

    private static SkeinServer node() {
        return nodes.get(0);
    }
}
