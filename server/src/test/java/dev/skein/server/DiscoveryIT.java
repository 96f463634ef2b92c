package dev.skein.server;

import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.core.FileTree;
import dev.skein.core.testing.FreePorts;
import dev.skein.proto.admin.v1.AdminGrpc;
import dev.skein.proto.admin.v1.NamespaceStatus;
import dev.skein.proto.admin.v1.NodeStatus;
import dev.skein.proto.admin.v1.StatusRequest;
import dev.skein.proto.admin.v1.StatusResponse;
import dev.skein.server.config.SkeinConfig;
import dev.skein.server.runtime.startup.ExitCode;
import dev.skein.server.runtime.startup.StartException;
import dev.skein.server.testing.TestNodes;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes whose files do not describe their cluster, or no longer do. */
class DiscoveryIT {

    private static final String CHAT = "namespaces: [{name: chat, shards: 1}]";

    @TempDir
    private Path directory;

    private final List<Integer> ports = FreePorts.take(10);
    private final List<Integer> metricsPorts = FreePorts.take(3);
    private final Map<Integer, SkeinServer> running = new ConcurrentHashMap<>();
    private String host = "localhost";

    @AfterEach
    void stopAll() {
        TestNodes.stopAll(running.values());
    }

    @Test
    void namedFoundersFoundOneClusterThatAWipedFirstFounderJoins() throws IOException {
        String cluster = "{name: test, regions: [us], seeds: [%s, %s], founders: [%s, %s, %s], %s}"
                .formatted(peer(0), peer(1), id(0), id(1), id(2), CHAT);
        List.of(starting(2, cluster), starting(1, cluster), starting(0, cluster))
                .forEach(CompletableFuture::join);
        String clusterId = status(0).getClusterId();
        assertEquals(clusterId, status(2).getClusterId());
        awaitRemembered(1);

        stop(0);
        FileTree.delete(data(0));
        start(0, cluster);

        assertEquals(clusterId, status(0).getClusterId());
        awaitAlive(0, 3);
    }

    @Test
    void aNodeJoinsWithANameAndASeedAndRestartsWithoutTheSeed() {
        CompletableFuture<Void> early = starting(1, "{name: test, seeds: [%s]}".formatted(peer(0)));
        eventually("the waiting node is healthy", () -> probe(1, "/health") == 200);
        assertEquals(503, probe(1, "/ready"));
        start(0, founding(0));
        early.join();
        awaitAlive(1, 2);
        StatusResponse status = status(1);
        assertEquals(status(0).getClusterId(), status.getClusterId());
        assertEquals(
                List.of("chat"),
                status.getNamespacesList().stream()
                        .map(NamespaceStatus::getName)
                        .toList());
        assertTrue(status.getNodesList().stream()
                .map(NodeStatus::getEndpoint)
                .anyMatch(("localhost:" + ports.get(3))::equals));

        stop(1);
        start(1, "{name: test, seeds: [%s]}".formatted(peer(4)));

        awaitAlive(1, 2);
    }

    @Test
    void aFounderKeepsItsClusterWhenItsClusterPartIsEdited() {
        start(0, founding(0));
        String clusterId = status(0).getClusterId();
        awaitRemembered(0);
        stop(0);

        host = "127.0.0.1";
        start(0, founding(0).replace("[us]", "[us, eu], timing: global").replace("chat", "other"));

        assertEquals(clusterId, status(0).getClusterId());
        assertEquals(1, status(0).getNamespacesCount());
        eventually(
                "the new address is reported",
                () -> status(0).getNodes(0).getEndpoint().equals("127.0.0.1:" + ports.get(1)));
    }

    @Test
    void anotherClusterIsRefusedByNameAndById() throws IOException {
        start(1, founding(1));
        String otherId = status(1).getClusterId();
        stop(1);
        Files.deleteIfExists(data(1).resolve("cluster.pb"));
        start(0, founding(0));
        assertNotEquals(otherId, status(0).getClusterId());

        StartException byId = refusal(1, "{name: test, seeds: [%s]}".formatted(peer(0)));
        StartException byName = refusal(2, "{name: other, seeds: [%s]}".formatted(peer(0)));

        assertEquals(ExitCode.DATA_DIRECTORY_REFUSED, byId.exitCode());
        assertTrue(byId.getMessage().contains("of cluster " + otherId), byId.getMessage());
        assertEquals(ExitCode.BAD_CONFIGURATION, byName.exitCode());
        assertTrue(byName.getMessage().contains("cluster.name: other (expected: test"), byName.getMessage());
    }

    private String founding(int node) {
        return "{name: test, regions: [us], nodes: [{id: %s, region: us, zone: z%d, peer: %s, client: %s}], %s}"
                .formatted(id(node), node, peer(node), client(node), CHAT);
    }

    /** Each node advertises a name and binds an address. */
    private SkeinConfig config(int node, String cluster) {
        return SkeinConfig.parse(
                """
                cluster: %s
                node:
                  id: %s
                  region: us
                  zone: z%d
                  peer: %s
                  client: %s
                  listen: {peer: "127.0.0.1:%d", client: "127.0.0.1:%d"}
                  metrics: "127.0.0.1:%d"
                  transport: plaintext
                  dataDirectory: %s
                  logSegmentBytes: 4MiB
                """.formatted(
                                cluster,
                                id(node),
                                node,
                                peer(node),
                                client(node),
                                ports.get(2 * node),
                                ports.get(2 * node + 1),
                                metricsPorts.get(node),
                                data(node)),
                "test.yaml");
    }

    private String id(int node) {
        return "n" + ports.get(2 * node);
    }

    private String peer(int node) {
        return "'" + host + ":" + ports.get(2 * node) + "'";
    }

    private String client(int node) {
        return "'" + host + ":" + ports.get(2 * node + 1) + "'";
    }

    private Path data(int node) {
        return directory.resolve(id(node));
    }

    private void start(int node, String cluster) {
        running.put(node, SkeinServer.start(config(node, cluster)));
    }

    private CompletableFuture<Void> starting(int node, String cluster) {
        return CompletableFuture.runAsync(() -> start(node, cluster), task -> new Thread(task).start());
    }

    private StartException refusal(int node, String cluster) {
        return assertThrows(StartException.class, () -> start(node, cluster));
    }

    private void stop(int node) {
        running.remove(node).closeAtOnce();
    }

    private void awaitRemembered(int node) {
        eventually("the node stores its cluster", () -> Files.exists(data(node).resolve("cluster.pb")));
    }

    private void awaitAlive(int asked, int nodes) {
        eventually(
                nodes + " nodes are alive",
                () -> status(asked).getNodesList().stream()
                                .filter(node -> node.getState().equals("alive"))
                                .count()
                        == nodes);
    }

    /** The HTTP status, or 0 if nothing listens. */
    private int probe(int node, String path) {
        try {
            URI page = URI.create("http://127.0.0.1:" + metricsPorts.get(node) + path);
            return ((HttpURLConnection) page.toURL().openConnection()).getResponseCode();
        } catch (IOException closed) {
            return 0;
        }
    }

    private StatusResponse status(int node) {
        ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", ports.get(2 * node + 1))
                .usePlaintext()
                .build();
        try {
            return AdminGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(30, TimeUnit.SECONDS)
                    .status(StatusRequest.getDefaultInstance());
        } finally {
            channel.shutdownNow();
        }
    }
}
