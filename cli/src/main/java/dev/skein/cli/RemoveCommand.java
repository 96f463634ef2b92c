package dev.skein.cli;

import dev.skein.client.BlockingClient;
import dev.skein.client.SkeinClient;
import dev.skein.client.admin.Admin;
import dev.skein.core.text.Durations;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Takes a node out of the cluster for good. */
@Command(
        name = "remove",
        description =
                "Moves what a node holds to others and takes it out of the cluster. Stop its process when this has ended with exit code 0.")
final class RemoveCommand implements Callable<Integer> {

    private static final Duration PAUSE = Duration.ofSeconds(1);

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Parameters(index = "0", paramLabel = "NODE", description = "The node.")
    private String node = "";

    @Option(
            names = "--wait",
            paramLabel = "DURATION",
            defaultValue = "1h",
            description = "How long the move may take; what has not moved by then goes on; default 1h.")
    private String wait = "";

    @Override
    public Integer call() throws InterruptedException {
        long end = System.nanoTime() + Durations.parse("--wait", wait).toNanos();
        Output output = cluster.output();
        try (SkeinClient client = cluster.connect()) {
            Admin admin = client.admin();
            Admin.RemovalProgress told = null;
            while (true) {
                Admin.RemovalProgress now = BlockingClient.await(admin.removeNode(node));
                if (!now.equals(told)) {
                    told = now;
                    output.print(
                            Json.of(
                                    "node", node,
                                    "removed", now.removed(),
                                    "shardsLeft", now.shardsLeft(),
                                    "sessionsLeft", now.sessionsLeft()),
                            now.removed()
                                    ? node + " is no member any more: stop its process"
                                    : "still on " + node + ": " + now.shardsLeft() + " shards, " + now.sessionsLeft()
                                            + " sessions");
                }
                if (now.removed()) {
                    return 0;
                }
                if (System.nanoTime() - end > 0) {
                    return SkeinCli.FAILED;
                }
                Thread.sleep(PAUSE.toMillis());
            }
        }
    }
}
