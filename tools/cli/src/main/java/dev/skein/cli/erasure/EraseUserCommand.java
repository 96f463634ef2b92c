package dev.skein.cli.erasure;

import dev.skein.cli.options.ClusterOptions;
import dev.skein.cli.options.Confirmation;
import dev.skein.cli.output.Json;
import dev.skein.cli.output.Output;
import dev.skein.client.BlockingClient;
import dev.skein.client.SkeinClient;
import dev.skein.client.erasure.ErasureReport;
import dev.skein.client.erasure.UserErasureReport;
import dev.skein.core.text.Durations;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code skein erase-user}. */
@Command(
        name = "erase-user",
        description = "Erases a user's messages, changes, read markers and presence from every node.")
public final class EraseUserCommand implements Callable<Integer> {
    private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(5);

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Parameters(index = "0", paramLabel = "USER", description = "The subject of their tokens.")
    private String user = "";

    @Option(
            names = "--namespace",
            paramLabel = "NAME",
            description = "Only in this namespace. Default: in all that the credential manages.")
    private @Nullable String namespace;

    @Option(
            names = "--resume",
            paramLabel = "CURSOR",
            description = "Continue where an interrupted run stopped. Starting again is also safe.")
    private String resume = "";

    @Option(
            names = "--wait-timeout",
            paramLabel = "DURATION",
            description = "If a node takes longer to erase a namespace, name it and exit with 1. Default: 2m.")
    private String timeout = "2m";

    @Mixin
    private Confirmation confirmation = new Confirmation();

    private volatile String cursor = "";
    private volatile long printedNanos = System.nanoTime() - PROGRESS_NANOS;

    @Override
    public Integer call() {
        Duration patience = Durations.parse("--wait-timeout", timeout);
        Output output = cluster.output();
        confirmation.require(
                List.of(),
                "Revoke the tokens of " + user + " and erase their messages in "
                        + (namespace == null ? "all namespaces" : namespace) + "?");
        cursor = resume;
        Thread interrupted = new Thread(() -> offerResume(output));
        Runtime.getRuntime().addShutdownHook(interrupted);
        try (SkeinClient client = cluster.connect()) {
            return print(
                    BlockingClient.await(
                            namespace == null
                                    ? client.erasure().eraseUser(user, resume, patience, step -> progress(step, output))
                                    : client.erasure()
                                            .eraseUserIn(
                                                    namespace, user, resume, patience, step -> progress(step, output))),
                    output);
        } finally {
            Runtime.getRuntime().removeShutdownHook(interrupted);
            offerResume(output);
        }
    }

    private void progress(UserErasureReport step, Output output) {
        cursor = step.cursor();
        if (System.nanoTime() - printedNanos >= PROGRESS_NANOS) {
            printedNanos = System.nanoTime();
            List<String> nodes = step.pending().stream()
                    .map(ErasureReport.Pending::node)
                    .distinct()
                    .toList();
            output.note("searched " + step.shardsDone() + " of " + step.shards() + " shards, " + counts(step)
                    + (nodes.isEmpty() ? "" : "; erasing on " + String.join(", ", nodes)));
        }
    }

    private int print(UserErasureReport report, Output output) {
        cursor = report.cursor();
        output.print(
                Json.of(
                        "user",
                        user,
                        "erased",
                        report.erased(),
                        "deleted",
                        report.deleted(),
                        "scanned",
                        report.scanned(),
                        "cursor",
                        report.cursor(),
                        "pending",
                        report.pending().stream().map(ErasureWait::json).toList(),
                        "notReached",
                        report.notReached()),
                counts(report) + (report.erased() ? "; erased on every node. Not reached:" : "; not yet erased on:"));
        if (!output.json()) {
            report.notReached().forEach(place -> output.line("  " + place));
            report.pending()
                    .forEach(each ->
                            output.line("  " + (each.node() + " " + each.shard()).strip() + ": " + each.reason()));
        }
        return report.erased() ? ExitCode.OK : ExitCode.SOFTWARE;
    }

    private void offerResume(Output output) {
        if (!cursor.isEmpty()) {
            output.note("skein: the erasure is not complete; continue with --resume " + cursor);
        }
    }

    private static String counts(UserErasureReport report) {
        return "deleted " + report.deleted() + " of " + report.scanned() + " messages";
    }
}
