package dev.skein.local.command;

import dev.skein.core.FileTree;
import dev.skein.local.launch.ClusterDirectory;
import dev.skein.local.launch.LocalCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Stops a cluster. */
@Command(
        name = "down",
        mixinStandardHelpOptions = true,
        description = "Stops the cluster, with SIGTERM and then SIGKILL. The data stays unless --wipe is given.")
final class DownCommand implements Callable<Integer> {

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(names = "--wipe", description = "Delete the cluster's configuration, logs and data too.")
    private boolean wipe;

    @Override
    public Integer call() throws IOException {
        ClusterDirectory directory = new ClusterDirectory(DataOption.of(spec));
        if (directory.read().isEmpty()) {
            System.err.println("no cluster in " + directory.root());
            return 0;
        }
        LocalCluster running = LocalCluster.attach(DataOption.of(spec), ClusterMain.toTerminal());
        if (running.state().isRunning()) {
            System.err.println("stopping " + running.state().nodes().size() + " nodes");
            running.stop();
        }
        if (wipe) {
            wipe(directory.root());
        }
        System.err.println(wipe ? "stopped and wiped" : "stopped; the data is in " + directory.root());
        return 0;
    }

    /** Only what a launcher makes, in case the directory holds something else too. */
    private static void wipe(Path root) throws IOException {
        for (String name : List.of("config", "logs", "data", "cluster.json", "endpoints", "lock")) {
            FileTree.delete(root.resolve(name));
        }
    }
}
