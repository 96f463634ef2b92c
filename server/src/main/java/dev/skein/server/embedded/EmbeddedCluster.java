package dev.skein.server.embedded;

import dev.skein.core.Checks;
import dev.skein.core.TimeSource;
import dev.skein.server.SkeinServer;
import dev.skein.server.config.SkeinConfig;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/** The nodes of one cluster, running in this JVM. A stopped node keeps its data directory and can start again. */
public final class EmbeddedCluster implements AutoCloseable {

    private static final long CANCEL_SECONDS_MAX = 30;

    private final Map<String, SkeinConfig> configs = new LinkedHashMap<>();
    private final Map<String, SkeinServer> running = new ConcurrentHashMap<>();
    private final Function<SkeinConfig, TimeSource> clocks;

    private EmbeddedCluster(List<SkeinConfig> nodes, Function<SkeinConfig, TimeSource> clocks) {
        this.clocks = clocks;
        nodes.forEach(config -> configs.put(config.node().self().id().value(), config));
    }

    /**
     * Starts every node, and returns when all serve clients. If one cannot start, none is left running.
     *
     * @throws dev.skein.server.runtime.startup.StartException of the first node that fails
     */
    public static EmbeddedCluster start(List<SkeinConfig> nodes) {
        return start(nodes, TimeSource.system());
    }

    /** The same on other clocks than the machine's. */
    public static EmbeddedCluster start(List<SkeinConfig> nodes, TimeSource time) {
        return start(nodes, node -> time);
    }

    /** The same with a clock for each node. */
    public static EmbeddedCluster start(List<SkeinConfig> nodes, Function<SkeinConfig, TimeSource> clocks) {
        EmbeddedCluster cluster = new EmbeddedCluster(nodes, clocks);
        try {
            cluster.start(cluster.configs.keySet());
            return cluster;
        } catch (RuntimeException | Error failed) {
            cluster.close();
            throw failed;
        }
    }

    /** Starts stopped nodes, all at once, because a new node waits for the others. */
    public void start(Collection<String> ids) {
        for (String id : ids) {
            Checks.check(configs.containsKey(id), "node", id, "one of " + configs.keySet());
            Checks.check(!running.containsKey(id), "node", id, "a stopped node");
        }
        inParallel(ids, id -> {
            SkeinConfig config = Objects.requireNonNull(configs.get(id));
            running.put(id, SkeinServer.start(config, clocks.apply(config)));
        });
    }

    /** Starts a node that joins the running cluster. */
    public void add(SkeinConfig config) {
        String id = config.node().self().id().value();
        Checks.check(configs.putIfAbsent(id, config) == null, "node", id, "a new id");
        start(List.of(id));
    }

    /** Replaces the configuration with which a node starts next time. */
    public void reconfigure(SkeinConfig config) {
        String id = config.node().self().id().value();
        Checks.check(configs.replace(id, config) != null, "node", id, "one of " + configs.keySet());
    }

    /** The ids of the nodes that run now, in the order of their configurations. */
    public List<String> running() {
        return configs.keySet().stream().filter(running::containsKey).toList();
    }

    /** The nodes that run now, in the same order. */
    public List<SkeinServer> servers() {
        return running().stream().map(this::server).toList();
    }

    /** Their client addresses. */
    public List<String> endpoints() {
        return servers().stream().map(SkeinServer::clientAddress).toList();
    }

    /** A running node. */
    public SkeinServer server(String id) {
        SkeinServer server = running.get(id);
        Checks.check(server != null, "node", id, "one of the running nodes " + running());
        return Objects.requireNonNull(server);
    }

    /** Stops nodes after they have handed over their leaderships and sessions. */
    public void stop(Collection<String> ids) {
        end(ids, SkeinServer::close);
    }

    /** Stops nodes without a handover. The other nodes and the clients see a failure. */
    public void crash(Collection<String> ids) {
        end(ids, SkeinServer::closeAtOnce);
    }

    /** Stops all running nodes without a handover. */
    @Override
    public void close() {
        crash(running());
    }

    private void end(Collection<String> ids, Consumer<SkeinServer> how) {
        List<SkeinServer> servers = ids.stream().map(this::server).toList();
        ids.forEach(running::remove);
        inParallel(servers, how);
    }

    /** The first failure interrupts the other actions, which may be waiting for the one that failed. */
    private static <T> void inParallel(Collection<T> items, Consumer<T> action) {
        ExecutorService threads = Executors.newCachedThreadPool(task -> new Thread(task, "skein-embedded"));
        try {
            ExecutorCompletionService<T> results = new ExecutorCompletionService<>(threads);
            items.forEach(item -> results.submit(() -> action.accept(item), item));
            for (int i = 0; i < items.size(); i++) {
                results.take().get();
            }
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof RuntimeException cause) {
                throw cause;
            }
            throw new IllegalStateException(failed.getCause());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while nodes start or stop", interrupted);
        } finally {
            cancel(threads);
        }
    }

    /** Waits even on an interrupted thread, so that no node finishes starting after its cluster has closed. */
    private static void cancel(ExecutorService threads) {
        boolean interrupted = Thread.interrupted();
        threads.shutdownNow();
        try {
            threads.awaitTermination(CANCEL_SECONDS_MAX, TimeUnit.SECONDS);
        } catch (InterruptedException again) {
            interrupted = true;
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
