package dev.skein.server;

import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.proto.admin.v1.AuditGrpc;
import dev.skein.proto.admin.v1.AuditRecord;
import dev.skein.proto.admin.v1.ReadAuditRequest;
import dev.skein.server.access.Tokens;
import dev.skein.server.testing.TestNodes;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** What the console tells, and to whom, at nodes that control access. */
@Timeout(120)
class ConsoleIT {

    private static final String ROOT = "root.0123456789abcdef0123456789abcdef";

    @TempDir
    private static Path directory;

    private static List<SkeinServer> nodes = List.of();

    @BeforeAll
    static void start() throws IOException {
        Path root = Files.writeString(directory.resolve("root"), ROOT);
        Path jwks = Files.writeString(directory.resolve("jwks"), new Tokens().jwks());
        nodes = new TestNodes(directory, "[{name: default, shards: 2}]", "us", "eu", "ap")
                .withNodeOptions("  access:\n    rootKey: " + root + "\n    tokens: {jwks: " + jwks + ", audience: "
                        + Tokens.AUDIENCE
                        + "}\n  edge: {listen: \"127.0.0.1:0\", origins: [\"https://app.example\"]}\n")
                .startAll();
    }

    @AfterAll
    static void stop() {
        TestNodes.stopAll(nodes);
    }

    @Test
    void tellsTheWholeClusterToWhoMayOperateIt() {
        eventually("all is known", () -> {
            JsonNode state = state();
            return state.path("regions").size() == 3
                    && state.path("links").size() == 3
                    && state.at("/namespaces/0/shardsLed").asInt() == 2;
        });
        JsonNode state = state();
        assertEquals("us-a", state.path("node").asString());
        assertEquals(
                List.of("ap", "eu", "us"),
                state.path("regions").findValuesAsString("name").stream()
                        .filter(name -> !name.contains("-"))
                        .toList());
        for (JsonNode region : state.path("regions")) {
            assertEquals("healthy", region.path("health").asString(), state::toString);
            assertTrue(region.at("/nodes/0/edge").asString().startsWith("127.0.0.1:"), region::toString);
        }
        assertEquals("region", state.at("/namespaces/0/survivalGoal").asString());
        assertEquals("always", state.at("/namespaces/0/fsync").asString());
        assertEquals(3, state.at("/namespaces/0/losses").size());
        eventually(
                "figures of a few looks",
                () -> state().at("/lines/publishedPerSecond").size() > 1);
    }

    @Test
    void showsTheDiskAndVersionOfOtherNodesAndTheBalancer() {
        eventually(() -> {
            JsonNode state = state();
            JsonNode remote = state.at("/regions/0/nodes/0");
            assertEquals("ap-a", remote.path("name").asString());
            assertTrue(remote.path("diskTotalBytes").asLong() > 0, remote::toString);
            assertTrue(!remote.path("version").asString().isEmpty(), remote::toString);
            assertTrue(state.at("/lines/sessions").size() > 0);
            assertEquals("balanced", state.at("/balancer/state").asString());
        });
    }

    @Test
    void anOperatorDrainsAnotherNodeAndTheAuditLogRecordsIt() {
        eventually("eu-a is known", () -> health(1).equals("healthy"));

        assertEquals(200, drain("node=eu-a", "origin", "http://" + edge()).statusCode());
        eventually("eu-a drains", () -> health(1).equals("draining"));
        assertEquals(200, drain("node=eu-a&undo=true").statusCode());
        eventually("the drain has ended", () -> health(1).equals("healthy"));

        List<String> recorded = audited("eu-a").stream()
                .map(record -> record.getAction() + " " + record.getAddress() + " " + record.getDetails())
                .sorted()
                .toList();
        assertEquals(
                List.of(
                        "node.drain 127.0.0.1 node=eu-a undo=true via=console",
                        "node.drain 127.0.0.1 node=eu-a via=console"),
                recorded);
    }

    @Test
    void aDrainNeedsAnOperatorTheConsolesOwnPageAndAKnownNode() {
        assertEquals(
                401, EdgeHttpCall.post(edge(), "/console/drain?node=ap-a", "").statusCode());
        assertEquals(403, drain("node=ap-a", "origin", "https://app.example").statusCode());
        assertEquals(405, get("/console/drain?node=ap-a", "apikey " + ROOT).statusCode());
        assertEquals("node: missing (expected: the id of a node)", drain("").body());
        assertEquals(400, drain("node=Not+A+Name").statusCode());
        assertEquals(400, drain("node=ap-a&undo=perhaps").statusCode());
        assertEquals(404, drain("node=nobody").statusCode());
        assertEquals(List.of(), audited("ap-a"));
    }

    @Test
    void nobodyElseSeesTheState() {
        assertEquals(401, EdgeHttpCall.get(edge(), "/console/state").statusCode());
        assertEquals(401, get("/console/state", "apikey root.wrong").statusCode());
    }

    @Test
    void thePagesAreForEverybody() {
        HttpResponse<String> page = EdgeHttpCall.get(edge(), "/console");
        assertEquals(200, page.statusCode());
        assertEquals(
                "text/html; charset=utf-8",
                page.headers().firstValue("content-type").orElse(""));
        assertEquals(404, EdgeHttpCall.get(edge(), "/console/../secret").statusCode());
        assertEquals(404, EdgeHttpCall.get(edge(), "/console/nothing.js").statusCode());
        assertEquals(405, EdgeHttpCall.post(edge(), "/console", "").statusCode());
    }

    private static String health(int region) {
        return state().at("/regions/" + region + "/health").asString();
    }

    private static HttpResponse<String> drain(String query, String... headers) {
        String[] all = Stream.concat(Stream.of("authorization", "apikey " + ROOT), Stream.of(headers))
                .toArray(String[]::new);
        return EdgeHttpCall.post(edge(), "/console/drain?" + query, "", all);
    }

    private static List<AuditRecord> audited(String target) {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "apikey " + ROOT);
        ManagedChannel channel = NettyChannelBuilder.forTarget(nodes.get(0).clientAddress())
                .usePlaintext()
                .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
                .build();
        try {
            return AuditGrpc.newBlockingStub(channel)
                    .readAudit(ReadAuditRequest.newBuilder().setTarget(target).build())
                    .getRecordsList();
        } finally {
            channel.shutdownNow();
        }
    }

    private static JsonNode state() {
        HttpResponse<String> response = get("/console/state", "apikey " + ROOT);
        assertEquals(200, response.statusCode(), response::body);
        return EdgeHttpCall.parsed(response.body());
    }

    private static HttpResponse<String> get(String path, String authorization) {
        return EdgeHttpCall.get(edge(), path, "authorization", authorization);
    }

    private static String edge() {
        return nodes.get(0).edgeAddress().orElseThrow();
    }
}
