package dev.skein.cli.operate;

import dev.skein.cli.options.ClusterOptions;
import dev.skein.cli.output.Json;
import dev.skein.cli.output.Output;
import dev.skein.client.BlockingClient;
import dev.skein.client.SkeinClient;
import dev.skein.client.admin.StopCheck;
import dev.skein.core.text.Durations;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Asks whether a node may stop. */
@Command(
        name = "safe-to-stop",
        description = "Checks that every shard would keep its quorum if a node stopped now.",
        footer = {"", "Exits with 0 if it is safe, and otherwise with 1. Draining nodes count as stopped."})
public final class SafeToStopCommand implements Callable<Integer> {
    private static final long POLL_MILLIS = 500;

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Parameters(index = "0", paramLabel = "NODE", description = "The node.")
    private String node = "";

    @Option(
            names = "--wait",
            paramLabel = "DURATION",
            description = "Wait up to this long until it is safe, such as 10m.")
    private String wait = "0";

    @Override
    public Integer call() throws InterruptedException {
        Duration patience = Durations.parseLimit("--wait", wait);
        Output output = cluster.output();
        try (SkeinClient client = cluster.connect()) {
            long start = System.nanoTime();
            String shown = "";
            StopCheck check = BlockingClient.await(client.admin().checkStop(node));
            while (!check.safe()
                    && !check.unreplicated()
                    && Duration.ofNanos(System.nanoTime() - start).compareTo(patience) < 0) {
                if (!check.reason().equals(shown)) {
                    shown = check.reason();
                    output.note("Waiting: " + shown);
                }
                Thread.sleep(POLL_MILLIS);
                check = BlockingClient.await(client.admin().checkStop(node));
            }
            output.print(
                    Json.of(
                            "node",
                            node,
                            "safe",
                            check.safe(),
                            "reason",
                            check.reason(),
                            "unreplicated",
                            check.unreplicated()),
                    check.safe() ? node + " is safe to stop" : node + " is not safe to stop: " + check.reason());
            return check.safe() ? 0 : 1;
        }
    }
}
