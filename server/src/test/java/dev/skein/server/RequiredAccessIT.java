package dev.skein.server;

import static dev.skein.core.testing.Eventually.eventually;
import static dev.skein.server.AccessCluster.ROOT;
import static dev.skein.server.AccessCluster.publishing;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import dev.skein.core.testing.FreePorts;
import dev.skein.proto.admin.v1.AdminGrpc;
import dev.skein.proto.admin.v1.HooksGrpc;
import dev.skein.proto.client.v1.MessagingGrpc;
import dev.skein.server.config.SkeinConfig;
import dev.skein.server.runtime.startup.ExitCode;
import dev.skein.server.runtime.startup.StartException;
import dev.skein.server.testing.TestNodes;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** What the cluster requires of nodes that restart or join with other settings. */
@Timeout(240)
class RequiredAccessIT {
    private static final String NAMESPACES = "[{name: chat, shards: 1}]";
    private static final String OMITTED = "";
    private static final String NONE = "  access: none\n";
    private static final String ANN = AccessCluster.token("users", "ann", AccessCluster.caps());

    @TempDir
    private Path directory;

    private final Map<String, SkeinServer> running = new HashMap<>();
    private TestNodes nodes;
    private String controlled;

    @BeforeEach
    void writeRootKey() throws IOException {
        controlled = "  access: {rootKey: '%s', tokens: {secret: users, audience: skein}}\n"
                .formatted(Files.writeString(directory.resolve("root"), AccessCluster.bare(ROOT)));
    }

    @AfterEach
    void stop() {
        TestNodes.stopAll(running.values());
    }

    @Test
    @Tag("slow")
    void accessControlIsSwitchedOnNodeByNodeAndThenHoldsAtEveryNode() {
        found(OMITTED, "us-a", "us-b", "us-c");
        running.put("gateway", SkeinServer.start(TestNodes.gateway("gateway", "us", nodes.peer("us-a"), OMITTED)));

        restart("us-a", controlled);
        eventually("a warning", () -> status("us-b").contains("still admits everybody"));
        assertTrue(publishes("us-b", "") && publishes("gateway", ""));
        assertRefused("missing", joining(OMITTED));
        assertRefused("none", joining(NONE));
        running.remove("us-b").close();
        assertRefused("missing", config("us-b", OMITTED));
        running.put("us-b", SkeinServer.start(config("us-b", NONE)));
        assertFalse(running.get("gateway").failed().isDone());

        restart("us-b", controlled);
        restart("us-c", controlled);
        assertEquals(
                ExitCode.BAD_CONFIGURATION,
                running.get("gateway").failed().join().exitCode());
        eventually("no warning", () -> !status("us-a").contains("still admits everybody"));
        assertRefused("none", TestNodes.gateway("late", "us", nodes.peer("us-a"), NONE));

        TestNodes.stopAll(running.values());
        running.clear();
        assertRefused("missing", config("us-a", OMITTED));
        assertRefused("none", config("us-b", NONE));
    }

    @Test
    void aBrowsersProducerContinuesBetweenOpenAndProtectedNodes() {
        String edge = "  edge: {listen: '127.0.0.1:0'}\n";
        found(edge, "us-a", "us-b", "us-c");
        restart("us-a", controlled + edge);
        String token = AccessCluster.bare(ANN);
        List<String> path = List.of("us-b", "us-a", "us-b");

        for (int sequence = 1; sequence <= path.size(); sequence++) {
            String address = running.get(path.get(sequence - 1)).edgeAddress().orElseThrow();
            String publish = """
                    {"method": "skein.publish",
                     "data": {"channel": "chat:moving", "data": 1, "producer": "0123456789abcdef", "sequence": %d}}
                    """.formatted(sequence).replace("\n", "");
            int serial = sequence;
            eventually(() -> {
                try (EdgeClient client = new EdgeClient(address)) {
                    client.ask("connect", "{\"token\": \"" + token + "\"}");
                    JsonNode reply = client.ask("rpc", publish);
                    assertEquals(serial, reply.at("/rpc/data/offset").asInt(), reply::toString);
                }
            });
        }
    }

    @Test
    void theOnlyNodeWithAccessControlSwitchesItOffOnlyBySayingSo() {
        found(controlled, "us-a");
        running.remove("us-a").closeAtOnce();

        assertRefused("missing", config("us-a", OMITTED));

        running.put("us-a", SkeinServer.start(config("us-a", NONE)));
        eventually("an open node", () -> publishes("us-a", ""));
    }

    @Test
    void aHookIsRequiredUntilAnOperatorRemovesIt() throws IOException {
        try (HookServer backend = new HookServer(asked -> "{'result':{}}")) {
            String hooked = controlled
                    + "  edge: {listen: '127.0.0.1:0', hooks: [{event: publish, endpoint: '%s', timeout: 30s}]}\n"
                            .formatted(backend.url());
            found(controlled, "us-a", "us-b");
            restart("us-a", hooked);
            eventually("a refusal", () -> !publishes("us-b", ANN));
            assertTrue(publishes("us-a", ANN) && publishes("us-b", ROOT));

            running.remove("us-b").closeAtOnce();
            restart("us-a", controlled);
            assertFalse(publishes("us-a", ANN), "without a quorum");

            running.put("us-b", SkeinServer.start(config("us-b", hooked)));
            String hook = "hook {event: 'publish' channels: '*'}";
            assertTrue(call("us-b", HooksGrpc.getRemoveHookMethod(), ROOT, hook.replace("*", "chat:*"))
                    .contains("NOT_FOUND"));
            eventually(
                    "the removal",
                    () -> call("us-b", HooksGrpc.getRemoveHookMethod(), ROOT, hook)
                            .contains("<end>OK"));
            eventually("no refusal", () -> publishes("us-a", ANN));
            assertFalse(call("us-b", HooksGrpc.getListHooksMethod(), ROOT, "").contains("publish"));
        }
    }

    @Test
    @SuppressWarnings("unchecked") // generated methods carry Protobuf messages
    void aNewHookEndsTheGrpcSubscriptionsThatItHasNotApproved() throws IOException {
        found(controlled, "us-a");
        ManagedChannel channel = NettyChannelBuilder.forTarget(nodes.client("us-a"))
                .usePlaintext()
                .build();
        MethodDescriptor<?, ?> subscribe = MessagingGrpc.getSubscribeMethod();
        try (HookServer backend = new HookServer(asked -> "{'result':{}}");
                AccessProbe stream = new AccessProbe.Rpc(channel, (MethodDescriptor<Message, Message>) subscribe, ANN)
                        .send("channel: 'chat:room'")) {
            stream.await("subscribed");

            String edge = "  edge: {listen: '127.0.0.1:0', hooks: [{event: subscribe, endpoint: '%s'}]}\n"
                    .formatted(backend.url());
            running.put(
                    "gateway",
                    SkeinServer.start(TestNodes.gateway("gateway", "us", nodes.peer("us-a"), controlled + edge)));

            stream.await("PERMISSION_DENIED");
        } finally {
            channel.shutdownNow();
        }
    }

    private void found(String options, String... founders) {
        nodes = new TestNodes(directory, NAMESPACES, founders).withUniqueNames();
        List<SkeinServer> servers = TestNodes.startAll(Stream.of(founders).map(id -> nodes.text(id) + options));
        for (int i = 0; i < founders.length; i++) {
            running.put(founders[i], servers.get(i));
        }
        eventually(
                "a cluster at level 9",
                () -> status(founders[0]).contains("feature_level: 9") && publishes(founders[0], ROOT));
    }

    private void restart(String node, String options) {
        running.remove(node).closeAtOnce();
        running.put(node, SkeinServer.start(config(node, options)));
    }

    private SkeinConfig config(String founder, String options) {
        return SkeinConfig.parse(nodes.text(founder) + options, "test.yaml");
    }

    private SkeinConfig joining(String options) {
        int port = FreePorts.take();
        String text = """
                cluster: {name: %s, seeds: ['%s']}
                node:
                  id: joining
                  region: us
                  zone: d
                  peer: '127.0.0.1:%d'
                  client: '127.0.0.1:%d'
                  transport: plaintext
                  logSegmentBytes: 4MiB
                  dataDirectory: '%s'
                """.formatted(
                        TestNodes.CLUSTER, nodes.peer("us-b"), port, FreePorts.take(), directory.resolve("new" + port));
        return SkeinConfig.parse(text + options, "joining.yaml");
    }

    private static void assertRefused(String value, SkeinConfig config) {
        StartException refused = assertThrows(
                StartException.class, () -> SkeinServer.start(config).closeAtOnce());
        assertEquals(ExitCode.BAD_CONFIGURATION, refused.exitCode());
        assertTrue(refused.getMessage().contains("node.access: " + value + " (expected: "), refused::getMessage);
    }

    private String status(String node) {
        return call(node, AdminGrpc.getStatusMethod(), ROOT, "");
    }

    /** False for a denial. Any other failure is tried again. */
    private boolean publishes(String node, String credential) {
        String[] outcome = new String[1];
        eventually("a decision", () -> {
            outcome[0] = call(node, MessagingGrpc.getPublishMethod(), credential, publishing("chat:room", "1"));
            return outcome[0].matches("(?s).*(<end>OK|PERMISSION_DENIED|UNAUTHENTICATED).*");
        });
        return outcome[0].contains("<end>OK");
    }

    @SuppressWarnings("unchecked") // generated methods carry Protobuf messages
    private String call(String node, MethodDescriptor<?, ?> method, String credential, String request) {
        ManagedChannel channel = NettyChannelBuilder.forTarget(running.get(node).clientAddress())
                .usePlaintext()
                .build();
        try (AccessProbe call =
                new AccessProbe.Rpc(channel, (MethodDescriptor<Message, Message>) method, credential).send(request)) {
            return call.await(".*" + AccessProbe.END + ".*").group();
        } finally {
            channel.shutdownNow();
        }
    }
}
