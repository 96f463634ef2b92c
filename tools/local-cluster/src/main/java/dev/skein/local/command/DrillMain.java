package dev.skein.local.command;

import dev.skein.core.FileTree;
import dev.skein.local.check.Checkers;
import dev.skein.local.drill.Drill;
import dev.skein.local.drill.DrillPlan;
import dev.skein.local.drill.DrillRun;
import dev.skein.local.drill.OutageMode;
import dev.skein.local.process.Progress;
import dev.skein.local.report.DrillReport;
import dev.skein.local.report.TimelinePicture;
import dev.skein.local.report.VerdictTable;
import dev.skein.local.run.RunOptions;
import dev.skein.local.run.Runs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code skein drill}. */
@Command(
        name = "drill",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        usageHelpWidth = 110,
        description = {
            "Checks the guarantees while a region fails, on a local cluster.",
            "Clients publish and subscribe in every region. The drill takes the busiest home region out, restores it,"
                    + " and checks what clients, histories and replicas show. It reports the pauses, and limits them"
                    + " only if a flag says so.",
            "",
            "Exit codes: 0 all guarantees held, 1 one was violated, a given limit was missed or the drill failed,"
                    + " 2 usage, 3 the cluster did not start.",
            ""
        })
public final class DrillMain implements Callable<Integer> {

    private static final int BROKEN = 1;

    @Option(
            names = "--input",
            paramLabel = "FILE",
            description = "Recorded chat, .tsv or .tsv.gz (default: generated).")
    private @Nullable Path input;

    @Option(
            names = "--outage-mode",
            paramLabel = "MODE",
            description = "kill, pause, partition or drain (${DEFAULT-VALUE}).")
    private String mode = "kill";

    @Option(
            names = "--wan",
            paramLabel = "PROFILE",
            description = "none, close, atlantic or global (${DEFAULT-VALUE}).")
    private String wan = "global";

    @Option(names = "--rounds", paramLabel = "N", description = "Outages (${DEFAULT-VALUE}).")
    private int rounds = 1;

    @Option(names = "--report", paramLabel = "FILE", description = "Report as JSON (default: in the run's directory).")
    private @Nullable Path report;

    @Option(
            names = "--rate",
            paramLabel = "N",
            description = "Chat messages per second, besides the probes (default: what the machine can carry, up to"
                    + " 150, or up to 500 for a long input).")
    private int rate;

    @Option(
            names = "--messages",
            paramLabel = "N",
            description = "Chat messages: at most that many of the input, at least that many generated ones"
                    + " (0: all of the input, or as many as the rounds take).")
    private int messages;

    @Option(
            names = "--outage-seconds",
            paramLabel = "N",
            description = "How long the region is out, or longer until traffic resumes (${DEFAULT-VALUE}).")
    private int outageSeconds = 12;

    @Option(
            names = "--silence-ms",
            paramLabel = "N",
            description = "Cut the region's outbound traffic this long before the outage (${DEFAULT-VALUE}).")
    private int silenceMillis;

    @Option(names = "--zones", paramLabel = "N", description = "Zones per region, one node each (${DEFAULT-VALUE}).")
    private int zones = 1;

    @Option(names = "--shards", paramLabel = "N", description = "Shards of all namespaces (${DEFAULT-VALUE}).")
    private int shards = 12;

    @Option(
            names = "--publish-gap-max-ms",
            paramLabel = "N",
            description = "Allowed p99 of the publish pause in surviving regions (default: no limit).")
    private @Nullable Long publishGapMax;

    @Option(
            names = "--reattach-max-ms",
            paramLabel = "N",
            description =
                    "Allowed p99 of the time that the lost region's clients need to reconnect (default: no limit).")
    private @Nullable Long reattachMax;

    @Option(
            names = "--latency-seconds",
            paramLabel = "N",
            description = "Measure the idle delivery latency this long before the load starts (${DEFAULT-VALUE}).")
    private int latencySeconds;

    @Option(names = "--keep", description = "Leave the cluster running, and keep its data.")
    private boolean keep;

    @Mixin
    private RunOptions options = new RunOptions();

    /** Entry point. */
    public static void main(String[] args) {
        System.exit(commandLine().execute(args));
    }

    static CommandLine commandLine() {
        return Runs.commandLine(new DrillMain());
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        DrillPlan plan = plan();
        Runs.quietClients();
        Path json = report == null ? plan.data().resolve("report.json") : report;
        Path svg = options.picture(json);
        Progress progress = Progress.timed();
        progress.say("drill in " + plan.data() + ", seed " + plan.seed());
        DrillRun run = new Drill(plan, progress).run();
        progress.say("checking");
        DrillReport found = DrillReport.of(run, Checkers.check(run.history()));
        found.writeJson(json);
        TimelinePicture.write(found, svg);
        System.out.print(VerdictTable.of(found));
        System.out.println("report: " + json + "  picture: " + svg);
        if (!found.isClean()) {
            System.out.println("logs and data of the cluster: " + plan.data());
            return BROKEN;
        }
        if (!plan.keep()) {
            // Nobody needs the messages of a drill that went well.
            FileTree.delete(plan.data().resolve("data"));
        }
        return 0;
    }

    private DrillPlan plan() {
        if (input != null && !Files.isReadable(input)) {
            throw new IllegalArgumentException("input: " + input + " (expected: a readable file)");
        }
        OutageMode outage = OutageMode.named(mode);
        return new DrillPlan(
                Optional.ofNullable(input),
                messages,
                rate,
                outage,
                wan,
                rounds,
                Duration.ofSeconds(outageSeconds),
                Duration.ofMillis(silenceMillis),
                options.regions(),
                zones,
                shards,
                options.seed(),
                options.data("drill"),
                keep,
                options.mutation(),
                Duration.ofSeconds(latencySeconds),
                options.patience(),
                new DrillPlan.Bounds(limit(publishGapMax), limit(reattachMax)));
    }

    private static long limit(@Nullable Long millis) {
        return millis == null ? DrillPlan.Bounds.NONE : millis;
    }
}
