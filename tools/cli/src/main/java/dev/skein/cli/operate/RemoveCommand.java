package dev.skein.cli.operate;

import dev.skein.cli.options.ClusterOptions;
import dev.skein.cli.output.Json;
import dev.skein.cli.output.Output;
import dev.skein.cli.rpc.OperatorCalls;
import dev.skein.client.BlockingClient;
import dev.skein.client.SkeinClient;
import dev.skein.client.admin.Admin;
import dev.skein.core.text.Durations;
import dev.skein.proto.admin.v1.CancelNodeRemovalRequest;
import dev.skein.proto.admin.v1.TopologyGrpc;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Takes a node out of the cluster for good. */
@Command(
        name = "remove",
        description = "Moves a node's replicas to other nodes and removes it from the cluster. Stop its process after"
                + " this command has exited with 0.")
public final class RemoveCommand implements Callable<Integer> {

    private static final Duration PAUSE = Duration.ofSeconds(1);

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Parameters(index = "0", paramLabel = "NODE", description = "The node.")
    private String node = "";

    @Option(
            names = "--wait",
            paramLabel = "DURATION",
            defaultValue = "1h",
            description = "How long to wait. The move continues afterwards. Default: 1h.")
    private String wait = "";

    @Option(names = "--cancel", description = "Keep a node whose removal has not finished.")
    private boolean cancel;

    @Override
    public Integer call() throws InterruptedException {
        Duration patience = Durations.parse("--wait", wait);
        long start = System.nanoTime();
        Output output = cluster.output();
        try (SkeinClient client = cluster.connect()) {
            if (cancel) {
                var request =
                        CancelNodeRemovalRequest.newBuilder().setNode(node).build();
                new OperatorCalls(client).call(TopologyGrpc.getCancelNodeRemovalMethod(), request);
                output.print(Json.of("node", node, "removed", false), node + " stays in the cluster");
                return 0;
            }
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
                                    ? node + " is removed; stop its process"
                                    : "still on " + node + ": " + now.shardsLeft() + " shards, " + now.sessionsLeft()
                                            + " sessions"
                                            + (now.shardsLeft() + now.sessionsLeft() == 0
                                                    ? "; waiting for the control group"
                                                    : ""));
                }
                if (now.removed()) {
                    return 0;
                }
                if (Duration.ofNanos(System.nanoTime() - start).compareTo(patience) > 0) {
                    output.note("skein: " + node + " is not removed yet; run the command again to finish");
                    return ExitCode.SOFTWARE;
                }
                Thread.sleep(PAUSE.toMillis());
            }
        }
    }
}
