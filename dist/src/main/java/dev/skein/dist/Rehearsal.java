package dev.skein.dist;

import dev.skein.core.FileTree;
import dev.skein.local.launch.ClusterDirectory;
import dev.skein.local.launch.ClusterPlan;
import dev.skein.local.launch.ClusterState;
import dev.skein.local.launch.Layout;
import dev.skein.server.config.SkeinConfig;
import dev.skein.server.embedded.EmbeddedCluster;
import dev.skein.server.startup.NativeLibraries;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Runs three nodes and a few commands in this process. {@code bin/skein} lists the classes that they load, and puts
 * them into its class data archives.
 */
public final class Rehearsal {

    private static final int SECONDS_MAX = 180;
    private static final List<String> COMMANDS = List.of(
            "publish rehearsal one two",
            "subscribe rehearsal --last 2 --count 2",
            "history rehearsal --json",
            "status");

    private Rehearsal() {}

    /** Ends with 0 when every command succeeded, and with 1 when one failed or it takes too long. */
    public static void main(String[] arguments) throws IOException {
        // Nobody's build may wait for it.
        CompletableFuture.delayedExecutor(SECONDS_MAX, TimeUnit.SECONDS)
                .execute(() -> Runtime.getRuntime().halt(1));
        Path root = Files.createTempDirectory("skein-rehearsal");
        boolean succeeded;
        try {
            succeeded = run(new ClusterDirectory(root));
        } finally {
            FileTree.delete(root);
        }
        System.exit(succeeded ? 0 : 1);
    }

    private static boolean run(ClusterDirectory directory) throws IOException {
        ClusterState state = Layout.assign(ClusterPlan.of(List.of("us", "eu", "ap"), 1, "none", 2), new Random());
        directory.create();
        Layout.write(state, directory);
        List<SkeinConfig> nodes = state.nodes().stream()
                .map(node -> SkeinConfig.read(directory.config(node.id())))
                .toList();
        NativeLibraries.load(nodes.get(0));
        String options = " --timeout=60s --endpoints=" + state.nodes().get(0).client();
        try (EmbeddedCluster cluster = EmbeddedCluster.start(nodes)) {
            return COMMANDS.stream()
                    .allMatch(command -> SkeinMain.commandLine().execute((command + options).split(" ")) == 0);
        }
    }
}
