package dev.skein.cli.erasure;

import dev.skein.cli.output.Json;
import dev.skein.cli.output.Output;
import dev.skein.client.BlockingClient;
import dev.skein.client.erasure.Erasure;
import dev.skein.client.erasure.ErasureReport;
import dev.skein.core.text.Durations;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;

/** The {@code --wait} options of a command that deletes, as a mixin. */
public final class ErasureWait {

    @Option(
            names = "--wait",
            description = "Erase now, and return when the data has left the files of every node. If some still have"
                    + " it after --wait-timeout, name them and exit with 1.")
    private boolean wanted;

    private Duration timeout = Duration.ofMinutes(2);

    /** Parsed with the arguments, so that a bad value is refused before anything is deleted. */
    @Option(names = "--wait-timeout", paramLabel = "DURATION", description = "Limit of --wait. Default: 2m.")
    void timeout(String text) {
        timeout = Durations.parse("--wait-timeout", text);
    }

    /** Waits for a channel's shard if {@code --wait} was given. Returns the exit code. */
    public int forChannel(Erasure erasure, String channel, Output output) {
        return await(progress -> erasure.awaitChannel(channel, timeout, progress), output);
    }

    /** Waits for a namespace if {@code --wait} was given. Returns the exit code. */
    public int forNamespace(Erasure erasure, String namespace, Output output) {
        return await(progress -> erasure.awaitNamespace(namespace, timeout, progress), output);
    }

    private int await(Function<Consumer<ErasureReport>, CompletableFuture<ErasureReport>> start, Output output) {
        if (!wanted) {
            return ExitCode.OK;
        }
        ErasureReport report = BlockingClient.await(start.apply(new Progress(output)));
        var json = Json.of(
                "erased",
                report.erased(),
                "pending",
                report.pending().stream().map(ErasureWait::json).toList());
        if (report.erased()) {
            output.print(json, "erased on every node");
            return ExitCode.OK;
        }
        Output.Table table = new Output.Table("NODE", "SHARD", "REASON");
        report.pending().forEach(each -> table.row(each.node(), each.shard(), each.reason()));
        output.print(json, table);
        output.note("skein: deleted, but not yet erased on " + String.join(", ", nodes(report))
                + "; the erasure continues");
        return ExitCode.SOFTWARE;
    }

    static Map<String, Object> json(ErasureReport.Pending replica) {
        return Json.of("node", replica.node(), "shard", replica.shard(), "reason", replica.reason());
    }

    private static List<String> nodes(ErasureReport report) {
        return report.pending().stream()
                .map(ErasureReport.Pending::node)
                .distinct()
                .toList();
    }

    /** Prints a line whenever the set of nodes that are waited for changes. */
    private static final class Progress implements Consumer<ErasureReport> {
        private final Output output;
        private volatile List<String> printed = List.of();

        Progress(Output output) {
            this.output = output;
        }

        @Override
        public void accept(ErasureReport report) {
            List<String> nodes = nodes(report);
            if (!nodes.equals(printed)) {
                printed = nodes;
                output.note("erasing on " + String.join(", ", nodes));
            }
        }
    }
}
