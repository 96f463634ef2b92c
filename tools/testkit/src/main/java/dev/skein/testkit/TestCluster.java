package dev.skein.testkit;

import dev.skein.client.BlockingClient;
import dev.skein.client.Credential;
import dev.skein.client.SkeinClient;
import dev.skein.client.SkeinClientBuilder;
import dev.skein.client.SkeinException;
import dev.skein.client.admin.ClusterStatus;
import dev.skein.client.admin.NamespaceSpec;
import dev.skein.testkit.ClusterFiles.Node;
import dev.skein.testkit.internal.Nodes;
import dev.skein.testkit.internal.ServerClassLoader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The running nodes of one extension, with their files and a client. */
final class TestCluster implements AutoCloseable {

    private static final int START_ATTEMPTS = 3;
    private static final Duration READY_TIMEOUT = Duration.ofSeconds(60);
    private static final long POLL_MILLIS = 25;

    private final ClusterFiles files;
    private final Nodes nodes;
    private final SkeinClient client;
    private final Set<Node> stopped = new HashSet<>();

    /** The namespaces that every node must know. */
    private final Set<String> namespaces = new HashSet<>(Set.of("default"));

    private TestCluster(ClusterFiles files, Nodes nodes) {
        this.files = files;
        this.nodes = nodes;
        this.client = clientBuilder().closeTimeout(Duration.ZERO).build();
    }

    static TestCluster start(ClusterSettings settings) {
        try {
            TestCluster cluster = startNodes(settings, START_ATTEMPTS);
            try {
                cluster.create(settings.namespaces());
            } catch (RuntimeException failed) {
                cluster.close();
                throw failed;
            }
            return cluster;
        } catch (IOException failed) {
            throw new UncheckedIOException("cannot start Skein: " + failed.getMessage(), failed);
        }
    }

    /** Another process may take a port between its choice and its use. */
    private static TestCluster startNodes(ClusterSettings settings, int attempts) throws IOException {
        Nodes nodes = ServerClassLoader.newNodes();
        ClusterFiles files = new ClusterFiles(settings);
        try {
            nodes.start(files.nodes().stream().map(files::configuration).toList());
        } catch (BindException | RuntimeException failed) {
            files.delete();
            if (failed instanceof BindException && attempts > 1) {
                return startNodes(settings, attempts - 1);
            }
            throw failed;
        }
        return new TestCluster(files, nodes);
    }

    private void create(List<NamespaceSpec> specs) {
        awaitLeaders();
        for (NamespaceSpec spec : specs) {
            BlockingClient.await(client.admin().createNamespace(spec));
            namespaces.add(spec.name());
        }
        awaitLeaders();
    }

    List<Node> nodes() {
        return files.nodes();
    }

    Optional<String> apiKey() {
        return files.apiKey();
    }

    SkeinClient client() {
        return client;
    }

    SkeinClientBuilder clientBuilder() {
        SkeinClientBuilder builder = SkeinClient.builder()
                .endpoints(nodes().stream().map(Node::client).toList());
        apiKey().map(Credential::apiKey).ifPresent(builder::credential);
        return builder;
    }

    synchronized boolean isRunning(Node node) {
        return !stopped.contains(node);
    }

    synchronized void stop(Node node) {
        if (stopped.add(node)) {
            nodes.crash(node.id());
        }
    }

    synchronized void restore(List<Node> wanted) {
        List<Node> starting = wanted.stream().filter(stopped::contains).toList();
        if (starting.isEmpty()) {
            return;
        }
        nodes.restart(starting.stream().map(Node::id).toList());
        starting.forEach(stopped::remove);
        if (stopped.isEmpty()) {
            awaitLeaders();
        }
    }

    @Override
    public synchronized void close() throws IOException {
        try (nodes) {
            client.close();
        }
        files.delete();
    }

    private void awaitLeaders() {
        long deadline = System.nanoTime() + READY_TIMEOUT.toNanos();
        for (Node node : nodes()) {
            for (Optional<String> problem = problem(node); problem.isPresent(); problem = problem(node)) {
                if (System.nanoTime() - deadline > 0) {
                    throw new IllegalStateException("region %s is not ready after %d s: %s"
                            .formatted(node.region(), READY_TIMEOUT.toSeconds(), problem.get()));
                }
                pause();
            }
        }
    }

    /** Empty when the node knows a leader for every shard. */
    private Optional<String> problem(Node node) {
        try {
            ClusterStatus status =
                    BlockingClient.await(client.adminAt(node.client()).status(false));
            List<String> led = status.namespaces().stream()
                    .filter(namespace -> namespace.shardsLed() == namespace.shards())
                    .map(ClusterStatus.NamespaceHealth::name)
                    .toList();
            boolean ready = !status.control().leader().isEmpty()
                    && led.size() == status.namespaces().size()
                    && led.containsAll(namespaces);
            return ready ? Optional.empty() : Optional.of(status.toString());
        } catch (SkeinException unavailable) {
            return Optional.of(unavailable.toString());
        }
    }

    private static void pause() {
        try {
            Thread.sleep(POLL_MILLIS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for Skein", interrupted);
        }
    }
}
