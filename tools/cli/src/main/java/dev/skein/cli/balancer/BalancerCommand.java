package dev.skein.cli.balancer;

import dev.skein.cli.options.ClusterOptions;
import dev.skein.cli.options.CommandGroup;
import dev.skein.cli.output.Output;
import dev.skein.cli.rpc.OperatorCalls;
import dev.skein.client.SkeinClient;
import dev.skein.core.Checks;
import dev.skein.core.text.Durations;
import dev.skein.proto.admin.v1.BalancerGrpc;
import dev.skein.proto.admin.v1.BalancerState;
import dev.skein.proto.admin.v1.BalancerStatus;
import dev.skein.proto.admin.v1.ConfigureBalancerRequest;
import dev.skein.proto.admin.v1.GetBalancerRequest;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Shows, pauses and configures the balancer. */
@Command(
        name = "balancer",
        description = "Shows, pauses and configures the balancer, which moves replicas and leaders between nodes.",
        synopsisSubcommandLabel = "COMMAND")
public final class BalancerCommand extends CommandGroup {

    private static final long POLL_MILLIS = 500;

    /** A status from before a change may still be shown for two rounds of the balancer. */
    private static final Duration STEADY = Duration.ofSeconds(3);

    @Command(name = "status", description = "Prints the settings, the moves under way and the unreachable nodes.")
    int status(
            @Mixin ClusterOptions cluster,
            @Option(
                            names = "--wait",
                            arity = "0..1",
                            fallbackValue = "1h",
                            paramLabel = "DURATION",
                            description = "Wait until the cluster is balanced, and exit with 1 if that takes longer"
                                    + " (default: 1h).")
                    @Nullable
                    String wait)
            throws InterruptedException {
        if (wait == null) {
            call(cluster, BalancerCommand::fetch);
            return ExitCode.OK;
        }
        Duration timeout = Durations.parse("--wait", wait);
        try (SkeinClient client = cluster.connect()) {
            BalancerStatus last = awaitBalance(new OperatorCalls(client), timeout, cluster.output());
            print(cluster.output(), last);
            if (last.getState() == BalancerState.BALANCER_STATE_BALANCED) {
                return ExitCode.OK;
            }
            cluster.output().note("skein: the cluster is not balanced");
            return ExitCode.SOFTWARE;
        }
    }

    /** Returns the last status. Does not wait for a balancer that is paused. */
    private static BalancerStatus awaitBalance(OperatorCalls calls, Duration timeout, Output output)
            throws InterruptedException {
        long start = System.nanoTime();
        long unbalanced = start;
        String shown = "";
        while (true) {
            BalancerStatus status = fetch(calls);
            long now = System.nanoTime();
            if (status.getState() != BalancerState.BALANCER_STATE_BALANCED) {
                unbalanced = now;
            }
            if (now - unbalanced >= STEADY.toNanos()
                    || Duration.ofNanos(now - start).compareTo(timeout) >= 0
                    || status.getState() == BalancerState.BALANCER_STATE_PAUSED) {
                return status;
            }
            String summary = BalancerFormat.summary(status);
            if (unbalanced == now && !summary.equals(shown)) {
                shown = summary;
                output.note(summary);
            }
            Thread.sleep(POLL_MILLIS);
        }
    }

    @Command(
            name = "pause",
            description = "Starts no more moves, except for the removal of a node or region. Moves under way finish.")
    void pause(@Mixin ClusterOptions cluster) {
        configure(cluster, ConfigureBalancerRequest.newBuilder().setPaused(true));
    }

    @Command(name = "resume", description = "Ends a pause.")
    void resume(@Mixin ClusterOptions cluster) {
        configure(cluster, ConfigureBalancerRequest.newBuilder().setPaused(false));
    }

    @Command(name = "set", description = "Changes settings for the whole cluster.")
    void set(
            @Mixin ClusterOptions cluster,
            @Option(
                            names = "--moves-max",
                            paramLabel = "N",
                            description = "The most shards that move at a time, 1 to 256. Initially 8.")
                    @Nullable
                    Integer movesMax,
            @Option(
                            names = "--dead-after",
                            paramLabel = "DURATION",
                            description = "Replace the replicas of a node that has been unreachable for so long, 5s to"
                                    + " 30d. Initially 10m.")
                    @Nullable
                    String deadAfter) {
        Checks.check(movesMax != null || deadAfter != null, "options", "none given", "--moves-max or --dead-after");
        ConfigureBalancerRequest.Builder change = ConfigureBalancerRequest.newBuilder();
        if (movesMax != null) {
            change.setMovesMax(movesMax);
        }
        if (deadAfter != null) {
            change.setDeadAfterMs(TimeUnit.MILLISECONDS.convert(Durations.parse("--dead-after", deadAfter)));
        }
        configure(cluster, change);
    }

    private static BalancerStatus fetch(OperatorCalls calls) {
        return calls.call(BalancerGrpc.getGetBalancerMethod(), GetBalancerRequest.getDefaultInstance());
    }

    private static void configure(ClusterOptions cluster, ConfigureBalancerRequest.Builder change) {
        call(cluster, calls -> calls.call(BalancerGrpc.getConfigureBalancerMethod(), change.build()));
    }

    private static void call(ClusterOptions cluster, Function<OperatorCalls, BalancerStatus> request) {
        try (SkeinClient client = cluster.connect()) {
            print(cluster.output(), request.apply(new OperatorCalls(client)));
        }
    }

    private static void print(Output output, BalancerStatus status) {
        if (output.json()) {
            output.print(BalancerFormat.json(status), "");
            return;
        }
        output.line(BalancerFormat.settings(status.getSettings()));
        BalancerFormat.lines(status).forEach(output::line);
    }
}
