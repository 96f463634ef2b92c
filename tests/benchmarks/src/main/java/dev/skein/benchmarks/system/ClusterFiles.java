package dev.skein.benchmarks.system;

import dev.skein.benchmarks.harness.ServerProcess;
import dev.skein.client.ClientTls;
import dev.skein.local.launch.Certificates;
import dev.skein.local.launch.ClusterDirectory;
import dev.skein.local.launch.ClusterPlan;
import dev.skein.local.launch.ClusterState;
import dev.skein.local.launch.Layout;
import dev.skein.local.launch.NamespacePlan;
import dev.skein.local.wan.WanEmulatorMain;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;

/**
 * The configuration of a Skein cluster, written to its directory.
 *
 * @param clientTls empty for a plaintext cluster
 */
record ClusterFiles(ClusterState state, ClusterDirectory directory, Optional<ClientTls> clientTls) {

    private static final int USUAL_VOTERS = 3;

    /** Assigns free ports, and writes every node's files. */
    static ClusterFiles write(ClusterPlan plan, Path root, boolean tls) throws IOException {
        ClusterDirectory directory = new ClusterDirectory(root);
        directory.create();
        ClusterState state = Layout.assign(plan, new Random());
        Layout.write(state, directory);
        if (!tls) {
            return new ClusterFiles(state, directory, Optional.empty());
        }
        Certificates certificates = new Certificates(directory.root());
        certificates.secure(state, directory);
        return new ClusterFiles(state, directory, Optional.of(ClientTls.trusting(certificates.trust())));
    }

    int shards() {
        return namespace().shards();
    }

    int voters() {
        return namespace().more().get("voters") instanceof Integer voters ? voters : USUAL_VOTERS;
    }

    private NamespacePlan namespace() {
        return state.plan().namespaces().get(0);
    }

    /** Starts the WAN emulator with the plan's profile, and waits until it listens. */
    ServerProcess startWan() throws IOException {
        return startWan(
                WanEmulatorMain.class,
                List.of("--plan", wanPlan(), "--control-port", Integer.toString(state.controlPort())));
    }

    /** The same for another main class, which prints "ready" as the emulator's own does. */
    ServerProcess startWan(Class<?> main, List<String> arguments) throws IOException {
        List<String> command =
                ServerProcess.java(SkeinRegionsTarget.WAN_FLAGS, SkeinTarget.classPath(), main.getName(), arguments);
        ServerProcess wan = ServerProcess.start(
                "wan", command, Map.of(), directory.root().resolve("logs").resolve("wan.log"));
        try {
            wan.awaitLogged(DistancesMain.READY);
            return wan;
        } catch (IOException e) {
            wan.stop();
            throw e;
        }
    }

    String wanPlan() {
        return directory.root().resolve("config").resolve("wan.json").toString();
    }
}
