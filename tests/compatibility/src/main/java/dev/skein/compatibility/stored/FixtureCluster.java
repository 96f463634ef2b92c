package dev.skein.compatibility.stored;

import static dev.skein.core.testing.Eventually.eventually;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.skein.client.Credential;
import dev.skein.client.SkeinClient;
import dev.skein.core.TimeSource;
import dev.skein.proto.admin.v1.NamespaceStatus;
import dev.skein.proto.admin.v1.SnapshotRequest;
import dev.skein.proto.admin.v1.StatusResponse;
import dev.skein.server.SkeinServer;
import dev.skein.server.config.SkeinConfig;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/**
 * Three real nodes running on a fixture. Their wall clock continues from where the fixture's last run ended, so TTLs,
 * deduplication windows, producers and keys do not expire as the calendar advances.
 */
final class FixtureCluster implements AutoCloseable {
    private static final int DOWNTIME_MILLIS = 1_000;

    private final Fixture fixture;
    private final FileChannel portsLock;
    private final TimeSource clock;
    private final List<SkeinServer> servers = new ArrayList<>();
    private final List<FixtureNode> nodes = new ArrayList<>();

    private FixtureCluster(Fixture fixture) throws IOException {
        this.fixture = fixture;
        long startMillis = Long.parseLong(Files.readString(fixture.clock())) + DOWNTIME_MILLIS;
        this.clock = new ShiftedClock(startMillis, System.nanoTime());
        String lockName = "skein-fixture-" + System.getProperty("user.name") + ".lock";
        this.portsLock = FileChannel.open(Path.of(System.getProperty("java.io.tmpdir"), lockName), CREATE, WRITE);
    }

    /** Returns when every shard has a leader. The ports are part of the cluster id, so concurrent builds take turns. */
    static FixtureCluster start(Fixture fixture) throws IOException {
        return start(fixture, Fixture.NODES);
    }

    /** Waits for leaders only if the nodes are a majority. */
    static FixtureCluster start(Fixture fixture, List<String> ids) throws IOException {
        FixtureCluster cluster = new FixtureCluster(fixture);
        try {
            cluster.portsLock.lock();
            cluster.startNodes(ids);
            if (ids.size() > Fixture.NODES.size() / 2) {
                cluster.awaitLeaders();
            }
            return cluster;
        } catch (IOException | RuntimeException | AssertionError failure) {
            cluster.close();
            throw failure;
        }
    }

    List<FixtureNode> nodes() {
        return List.copyOf(nodes);
    }

    FixtureNode first() {
        return nodes.get(0);
    }

    /** A Java client with the root key, which the caller closes. */
    SkeinClient connect() throws IOException {
        return SkeinClient.builder()
                .endpoints(servers.get(0).clientAddress())
                .credential(Credential.apiKey(Files.readString(fixture.rootKey())))
                .requestTimeout(Duration.ofSeconds(30))
                .build();
    }

    void awaitLeaders() {
        eventually(() -> {
            for (FixtureNode node : nodes) {
                StatusResponse status = node.status();
                if (status.getNamespacesCount() == 0
                        || !status.getNamespacesList().stream().allMatch(FixtureCluster::isLed)) {
                    throw new AssertionError("a shard has no leader: " + status);
                }
            }
        });
    }

    /** Waits until the cluster has committed the highest feature level of its nodes. */
    void awaitFeatureLevel() {
        eventually(() -> {
            for (FixtureNode node : nodes) {
                StatusResponse status = node.status();
                if (status.getNodesList().stream()
                        .anyMatch(each -> each.getFeatureLevel() != status.getFeatureLevel())) {
                    throw new AssertionError("the feature level was not raised: " + status);
                }
            }
        });
    }

    /** Takes a snapshot of every replica. */
    void snapshot() {
        nodes.forEach(node -> node.admin().snapshot(SnapshotRequest.getDefaultInstance()));
    }

    void saveClock() throws IOException {
        Files.writeString(fixture.clock(), Long.toString(clock.wallMillis()));
    }

    @Override
    public void close() throws IOException {
        try (portsLock) {
            servers.stream()
                    .map(server -> CompletableFuture.runAsync(server::closeAtOnce, FixtureCluster::onNewThread))
                    .toList()
                    .forEach(CompletableFuture::join);
            nodes.forEach(FixtureNode::disconnect);
            saveClock();
        }
    }

    /** Founding nodes wait for each other, so each starts on its own thread. */
    private void startNodes(List<String> ids) throws IOException {
        String template = Files.readString(fixture.configuration())
                .replace("$FIXTURE", fixture.directory().toString());
        List<CompletableFuture<SkeinServer>> starting = ids.stream()
                .map(id -> SkeinConfig.parse(template.replace("$NODE", id), "node.yaml"))
                .map(config ->
                        CompletableFuture.supplyAsync(() -> startServer(config, clock), FixtureCluster::onNewThread))
                .toList();
        List<CompletionException> failures = new ArrayList<>();
        for (CompletableFuture<SkeinServer> each : starting) {
            try {
                servers.add(each.orTimeout(1, TimeUnit.MINUTES).join());
            } catch (CompletionException failure) {
                failures.add(failure);
            }
        }
        if (!failures.isEmpty()) {
            throw failures.get(0);
        }
        String rootKey = Files.readString(fixture.rootKey());
        servers.forEach(server -> nodes.add(new FixtureNode(server.clientAddress(), rootKey)));
    }

    private static void onNewThread(Runnable task) {
        new Thread(task, "fixture-node").start();
    }

    private static boolean isLed(NamespaceStatus namespace) {
        return namespace.getShardsLed() == namespace.getShards();
    }

    /** Reflection, because the first release offers the clock seam only inside its package. */
    private static SkeinServer startServer(SkeinConfig config, TimeSource clock) {
        try {
            Method start = SkeinServer.class.getDeclaredMethod("start", SkeinConfig.class, TimeSource.class);
            start.setAccessible(true);
            return (SkeinServer) start.invoke(null, config, clock);
        } catch (ReflectiveOperationException failure) {
            throw new IllegalStateException("the node does not start: " + failure.getCause(), failure);
        }
    }

    private record ShiftedClock(long startMillis, long startNanos) implements TimeSource {
        @Override
        public long wallMillis() {
            return startMillis + TimeUnit.NANOSECONDS.toMillis(nanoTime() - startNanos);
        }

        @Override
        public long nanoTime() {
            return System.nanoTime();
        }
    }
}
