package dev.skein.cli.operate;

import dev.skein.cli.options.ClusterOptions;
import dev.skein.cli.output.Json;
import dev.skein.client.BlockingClient;
import dev.skein.client.SkeinClient;
import dev.skein.client.admin.Admin;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Drains a node, or takes it back. */
@Command(name = "drain", description = "Moves a node's sessions and leaderships to other nodes.")
public final class DrainCommand implements Callable<Integer> {

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Parameters(index = "0", paramLabel = "NODE", description = "The node.")
    private String node = "";

    @Option(names = "--undo", description = "Return the node to service.")
    private boolean undo;

    @Override
    public Integer call() {
        try (SkeinClient client = cluster.connect()) {
            Admin admin = client.admin();
            Admin.DrainProgress progress = BlockingClient.await(undo ? admin.undoDrain(node) : admin.drain(node));
            cluster.output()
                    .print(
                            Json.of("node", node, "shardsLed", progress.shardsLed(), "sessions", progress.sessions()),
                            node + (undo ? " is back in service" : " is draining") + ": leads " + progress.shardsLed()
                                    + " shards, " + progress.sessions() + " sessions");
        }
        return 0;
    }
}
