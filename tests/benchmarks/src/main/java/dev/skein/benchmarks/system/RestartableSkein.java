package dev.skein.benchmarks.system;

import dev.skein.benchmarks.harness.ServerProcess;
import dev.skein.benchmarks.harness.TargetClient;
import dev.skein.client.SkeinClient;
import dev.skein.local.launch.ClusterDirectory;
import dev.skein.local.launch.ClusterPlan;
import dev.skein.local.launch.ClusterState;
import dev.skein.local.launch.NodeRecord;
import dev.skein.local.wan.WanRemote;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Three Skein nodes that can be stopped and started again on the same data, with or without the WAN emulator between
 * them. Clients always connect directly. Used by one thread.
 */
public final class RestartableSkein implements AutoCloseable {

    /** The namespace that the plan must have. */
    public static final String NAMESPACE = SkeinTarget.NAMESPACE;

    private final ClusterFiles files;
    private final ClusterDirectory directory;
    private final ClusterState state;
    private final List<ServerProcess> servers = new ArrayList<>();
    private final RunningSkein running;
    private @Nullable ServerProcess wan;

    /** Writes the configuration and starts nothing. */
    public RestartableSkein(ClusterPlan plan, Path root) throws IOException {
        files = ClusterFiles.write(plan, root, false);
        directory = files.directory();
        state = files.state();
        running = new RunningSkein(servers, files, SkeinJvm.c1(List.of()));
    }

    /** Launches the nodes without delay between them. Does not wait for them. */
    public void start(List<String> jvmFlags) throws IOException {
        for (NodeRecord node : state.nodes()) {
            servers.add(SkeinJvm.c1(jvmFlags).launch(node, directory));
        }
    }

    /** Launches the emulator with the plan's profile, and the nodes behind it. */
    public WanRemote startOverWan(List<String> jvmFlags) throws IOException {
        wan = files.startWan();
        for (NodeRecord node : state.nodes()) {
            servers.add(SkeinJvm.c1(jvmFlags).behindWan(node).launch(node, directory));
        }
        return new WanRemote(state.controlPort());
    }

    /** In the order of {@link #nodes}. */
    public List<ServerProcess> servers() {
        return running.servers();
    }

    public List<NodeRecord> nodes() {
        return state.nodes();
    }

    public Path data(NodeRecord node) {
        return directory.root().resolve("data").resolve(node.id());
    }

    /** Waits until every shard has all its replicas and is led in the first region. */
    public void awaitLedAtHome() throws IOException {
        String home = state.nodes().get(0).region();
        running.awaitLeaders(node -> node.startsWith(home + "-"));
    }

    /** A client of the first node. */
    public TargetClient connect(int inFlightMax) {
        return running.connectTo(state.nodes().get(0).client(), inFlightMax);
    }

    /** A client of one node, for administration and single publishes. */
    public SkeinClient client(NodeRecord node) {
        return SkeinClient.builder()
                .endpoints(node.client())
                .followRoutes(false)
                .agent("skein-bench")
                .build();
    }

    /** Ends every process with SIGKILL. */
    public void kill() throws IOException {
        for (ServerProcess server : servers) {
            server.kill();
        }
        servers.clear();
        if (wan != null) {
            wan.kill();
            wan = null;
        }
    }

    @Override
    public void close() throws IOException {
        kill();
    }
}
