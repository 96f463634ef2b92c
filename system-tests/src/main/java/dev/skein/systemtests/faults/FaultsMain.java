package dev.skein.systemtests.faults;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import dev.skein.core.Checks;
import dev.skein.core.FileTree;
import dev.skein.local.check.Recovers;
import dev.skein.local.process.Progress;
import dev.skein.systemtests.faults.plan.FaultPlan;
import dev.skein.systemtests.faults.plan.MachineScenarios;
import dev.skein.systemtests.faults.plan.Scenario;
import dev.skein.systemtests.faults.result.FaultPicture;
import dev.skein.systemtests.faults.result.FaultReport;
import dev.skein.systemtests.faults.result.FaultRun;
import dev.skein.systemtests.faults.result.FaultTable;
import dev.skein.systemtests.faults.result.SurvivedLedger;
import dev.skein.systemtests.release.ReleasedBuild;
import dev.skein.systemtests.rig.Need;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The command behind {@code scripts/faults}. Exit codes: 0 every promise kept, 1 a promise broke or the run failed, 2 usage, 3 the cluster did
 * not start, 4 nothing of it can be done here.
 */
@Command(
        name = "faults",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        usageHelpWidth = 110,
        description = {
            "Proves the guarantees under faults: a cluster of real processes with clients of every kind, rounds of faults"
                    + " that overlap, then healing, reading everything back from every replica, and checking.",
            "",
            "Exit codes: 0 every promise kept, 1 a promise broke or the run failed, 2 usage, 3 the cluster did not start,"
                    + " 4 nothing of it can be done here.",
            ""
        })
public final class FaultsMain implements Callable<Integer> {

    private static final int BROKEN = 1;
    private static final int USAGE = 2;
    private static final int NOT_STARTED = 3;
    private static final int NOT_HERE = 4;

    @Option(names = "--list", description = "Names the scenarios, and stops.")
    private boolean list;

    @Option(names = "--scenario", split = ",", paramLabel = "NAME", description = "They take turns (random).")
    private List<String> scenarios = List.of("random");

    @Option(names = "--seed", paramLabel = "N", description = "Of everything random (default: from the clock).")
    private @Nullable Long seed;

    @Option(names = "--minutes", paramLabel = "M", description = "How long; parts are fine (${DEFAULT-VALUE}).")
    private double minutes = 5;

    @Option(names = "--rounds", paramLabel = "N", description = "At most that many rounds (0: as many as fit).")
    private int rounds;

    @Option(
            names = "--wan",
            paramLabel = "PROFILE",
            description = "none, close, atlantic or global (${DEFAULT-VALUE}).")
    private String wan = "close";

    @Option(names = "--regions", split = ",", paramLabel = "NAME", description = "In order of preference (us,eu,ap).")
    private List<String> regions = List.of("us", "eu", "ap");

    @Option(
            names = "--zones",
            paramLabel = "N",
            description = "Zones a region, one node each (default: as few as the scenarios allow).")
    private int zones;

    @Option(names = "--shards", paramLabel = "N", description = "Shards of all namespaces (${DEFAULT-VALUE}).")
    private int shards = 8;

    @Option(names = "--rate", paramLabel = "N", description = "Chat messages a second (${DEFAULT-VALUE}).")
    private int rate = 80;

    @Option(names = "--disks", description = "Each node has a disk of its own, as for power cuts; needs root.")
    private boolean disks;

    @Option(names = "--messages", paramLabel = "N", description = "Held when a blackout comes (${DEFAULT-VALUE}).")
    private int messages = 1_000_000;

    @Option(names = "--json", paramLabel = "FILE", description = "Report as JSON (default: in the run's directory).")
    private @Nullable Path json;

    @Option(names = "--picture", paramLabel = "FILE", description = "Timeline as SVG (default: beside the report).")
    private @Nullable Path picture;

    @Option(names = "--ledger", paramLabel = "FILE", description = "Adds the run to this file, if it was clean.")
    private @Nullable Path ledger;

    @Option(
            names = "--recovery-max-ms",
            paramLabel = "N",
            description = "From the end of a round's faults until receipts and deliveries come (${DEFAULT-VALUE}).")
    private long recoveryMax = 10_000;

    @Option(
            names = "--standstill-max-ms",
            paramLabel = "N",
            description = "Longest standstill under a fault that publishing has to survive (${DEFAULT-VALUE}).")
    private long standstillMax = 10_000;

    @Option(
            names = "--patience-seconds",
            paramLabel = "N",
            description = "How long to wait for subscribers and replicas in the end (${DEFAULT-VALUE}).")
    private int patienceSeconds = 90;

    @Option(names = "--data", paramLabel = "DIR", description = "The run's directory (default: .skein/faults/TIME).")
    private @Nullable Path data;

    @Option(
            names = "--mutation",
            paramLabel = "NAME",
            description = "A deliberate defect, to test the checkers; scripts/mutations --list names them.")
    private String mutation = "";

    @Option(
            names = "--released-build",
            paramLabel = "DIR",
            description = "A built tree that upgrade starts from (default: commit " + ReleasedBuild.COMMIT
                    + " of the git history, built once in .skein/releases).")
    private @Nullable Path releasedBuild;

    /** Entry point. */
    public static void main(String[] args) {
        System.exit(commandLine().execute(args));
    }

    static CommandLine commandLine() {
        CommandLine commandLine = new CommandLine(new FaultsMain());
        commandLine.setExecutionExceptionHandler((failure, command, result) -> {
            if (failure instanceof IOException || failure instanceof IllegalArgumentException) {
                System.err.println("faults: " + failure.getMessage());
                boolean notStarted = failure instanceof Conductor.NotStarted;
                return notStarted ? NOT_STARTED : failure instanceof IOException ? BROKEN : USAGE;
            }
            throw failure;
        });
        return commandLine;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (list) {
            System.out.print(listed());
            return 0;
        }
        Progress progress = timed();
        List<Scenario> possible = possible(progress);
        if (possible.isEmpty()) {
            System.err.println("faults: nothing of it can be done here");
            return NOT_HERE;
        }
        FaultPlan plan = plan(possible);
        quieten();
        progress.say("faults in " + plan.data() + ", seed " + plan.seed() + ", scenarios " + plan.scenarioNames());
        FaultRun run = new Conductor(plan, progress).run();
        progress.say("checking");
        FaultReport report = FaultReport.of(run);
        return finish(report);
    }

    private int finish(FaultReport report) throws IOException {
        FaultPlan plan = report.run().plan();
        Path file = json == null ? plan.data().resolve("report.json") : json;
        Path svg = picture == null ? beside(file) : picture;
        report.writeJson(file);
        FaultPicture.write(report, svg);
        System.out.print(FaultTable.of(report));
        System.out.println("report: " + file + "  picture: " + svg);
        if (!report.isClean()) {
            System.out.println("logs and data of the cluster: " + plan.data());
            return BROKEN;
        }
        if (ledger != null) {
            SurvivedLedger.add(report, ledger);
            System.out.println("added to " + ledger);
        }
        FileTree.delete(plan.data().resolve("data"));
        FileTree.delete(plan.data().resolve("disks"));
        return 0;
    }

    private static String listed() {
        StringBuilder text = new StringBuilder();
        Scenario.all()
                .forEach(scenario -> text.append(String.format(
                        "%-16s %s%s%n",
                        scenario.name(),
                        scenario.line(),
                        scenario.zones() > 1 ? " (" + scenario.zones() + " zones)" : "")));
        text.append(String.format("%n%-16s %s%n", Scenario.UPGRADE.name(), Scenario.UPGRADE.line()));
        text.append(String.format("%nneed something of the machine, most of them root:%n"));
        Scenario.ofTheMachine()
                .forEach(scenario -> text.append(String.format(
                        "%-16s %s%n%16s %s%n",
                        scenario.name(),
                        scenario.line(),
                        "",
                        scenario.missing()
                                .map(missing -> "(not here: " + missing + ")")
                                .orElse("(can run here)"))));
        text.append(String.format(
                "%nall: each of the first list that --zones is enough for; machine: each of the second that can run here, but"
                        + " blackout and netns%n"));
        return text.toString();
    }

    /** Those that were asked for and can be done here; the others are told. */
    private List<Scenario> possible(Progress progress) {
        List<Scenario> possible = new ArrayList<>();
        for (Scenario scenario : wanted()) {
            scenario.missing()
                    .ifPresentOrElse(
                            missing -> progress.say("SKIPPED " + scenario.name() + ": " + missing),
                            () -> possible.add(scenario));
        }
        return possible;
    }

    private List<Scenario> wanted() {
        List<Scenario> wanted = new ArrayList<>();
        for (String name : scenarios) {
            switch (name) {
                case "all" ->
                    Scenario.all().stream()
                            .filter(scenario -> scenario.zones() <= Math.max(1, zones))
                            .forEach(wanted::add);
                case "machine" -> wanted.addAll(MachineScenarios.together());
                default -> wanted.add(Scenario.named(name));
            }
        }
        return wanted;
    }

    private FaultPlan plan(List<Scenario> possible) throws IOException, InterruptedException {
        return new FaultPlan(
                possible,
                seed == null ? System.nanoTime() : seed,
                Duration.ofMillis((long) (minutes * 60_000)),
                rounds,
                wan,
                regions,
                zones == 0 ? possible.stream().mapToInt(Scenario::zones).max().orElse(1) : zones,
                shards,
                rate,
                data == null ? freshDirectory() : data,
                mutation,
                Duration.ofSeconds(patienceSeconds),
                new Recovers.Bounds(recoveryMax, standstillMax),
                disks ? Set.of(Need.DISKS) : Set.of(),
                messages,
                released(possible));
    }

    private Optional<ReleasedBuild> released(List<Scenario> possible) throws IOException, InterruptedException {
        if (!possible.contains(Scenario.UPGRADE)) {
            Checks.check(
                    releasedBuild == null,
                    "released-build",
                    String.valueOf(releasedBuild),
                    "only with --scenario upgrade");
            return Optional.empty();
        }
        Checks.check(possible.size() == 1, "scenario", scenarios, "upgrade alone");
        Checks.check(mutation.isEmpty(), "mutation", mutation, "none with --scenario upgrade");
        Path repository = Path.of(System.getenv().getOrDefault("SKEIN_ROOT", "."));
        return Optional.of(
                releasedBuild == null
                        ? ReleasedBuild.fromHistory(repository, timed())
                        : ReleasedBuild.at(releasedBuild));
    }

    /** Clients report each lost connection, which is what a run is made of. */
    static void quieten() {
        if (LoggerFactory.getLogger("dev.skein.client") instanceof Logger clients) {
            clients.setLevel(Level.ERROR);
        }
    }

    private static Path freshDirectory() {
        String time =
                DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss", Locale.ROOT).format(LocalDateTime.now());
        return Path.of(".skein", "faults", time);
    }

    private static Path beside(Path json) {
        String name = String.valueOf(json.getFileName());
        String stem = name.endsWith(".json") ? name.substring(0, name.length() - 5) : name;
        return json.resolveSibling(stem + ".svg");
    }

    static Progress timed() {
        long start = System.nanoTime();
        return line -> System.err.printf(Locale.ROOT, "%7.1f s  %s%n", (System.nanoTime() - start) / 1e9, line);
    }
}
