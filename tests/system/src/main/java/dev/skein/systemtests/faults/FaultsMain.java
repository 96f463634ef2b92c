package dev.skein.systemtests.faults;

import dev.skein.core.Checks;
import dev.skein.core.FileTree;
import dev.skein.local.check.Recovers;
import dev.skein.local.process.Progress;
import dev.skein.local.run.ReleasedBuild;
import dev.skein.local.run.RunOptions;
import dev.skein.local.run.Runs;
import dev.skein.systemtests.faults.browsers.BrowserRun;
import dev.skein.systemtests.faults.participants.ParticipantsRun;
import dev.skein.systemtests.faults.plan.ChangeScenarios;
import dev.skein.systemtests.faults.plan.FaultPlan;
import dev.skein.systemtests.faults.plan.MachineScenarios;
import dev.skein.systemtests.faults.plan.Scenario;
import dev.skein.systemtests.faults.recovery.RecoveryRun;
import dev.skein.systemtests.faults.result.FaultPicture;
import dev.skein.systemtests.faults.result.FaultReport;
import dev.skein.systemtests.faults.result.FaultRun;
import dev.skein.systemtests.faults.result.FaultTable;
import dev.skein.systemtests.faults.result.RunReport;
import dev.skein.systemtests.faults.result.SurvivedLedger;
import dev.skein.systemtests.faults.soak.SoakRun;
import dev.skein.systemtests.rig.Need;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command behind {@code scripts/faults}. */
@Command(
        name = "faults",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        usageHelpWidth = 110,
        description = {
            "Checks the guarantees under rounds of overlapping faults, on a cluster of real processes. After the last"
                    + " round it reads everything back from every replica.",
            "",
            "Exit codes: 0 all guarantees held, 1 one was violated or the run failed, 2 usage, 3 the cluster did not"
                    + " start, 4 this machine can run none of the scenarios.",
            ""
        })
public final class FaultsMain implements Callable<Integer> {

    private static final int BROKEN = 1;
    private static final int NOT_HERE = 4;

    @Option(names = "--list", description = "List the scenarios and exit.")
    private boolean list;

    @Option(names = "--scenario", split = ",", paramLabel = "NAME", description = "Scenarios, run in turn (random).")
    private List<String> scenarios = List.of("random");

    @Option(names = "--minutes", paramLabel = "M", description = "Duration; may be a fraction (${DEFAULT-VALUE}).")
    private double minutes = 5;

    @Option(names = "--rounds", paramLabel = "N", description = "At most that many rounds (0: as many as fit).")
    private int rounds;

    @Option(
            names = "--wan",
            paramLabel = "PROFILE",
            description = "none, close, atlantic or global (close; global for follow and browsers).")
    private @Nullable String wan;

    @Option(
            names = "--zones",
            paramLabel = "N",
            description = "Zones per region, one node each (default: as few as the scenarios allow).")
    private int zones;

    @Option(names = "--shards", paramLabel = "N", description = "Shards of all namespaces (${DEFAULT-VALUE}).")
    private int shards = 8;

    @Option(names = "--rate", paramLabel = "N", description = "Chat messages per second (${DEFAULT-VALUE}).")
    private int rate = 80;

    @Option(
            names = "--input",
            paramLabel = "FILE",
            description = "Recorded chat for consume, browsers and soak, .tsv or .tsv.gz (default: generated).")
    private @Nullable Path input;

    @Option(names = "--disks", description = "Each node has a disk of its own, as for power cuts; needs root.")
    private boolean disks;

    @Option(
            names = "--messages",
            paramLabel = "N",
            description = "Messages stored before a blackout (${DEFAULT-VALUE}).")
    private int messages = 1_000_000;

    @Option(names = "--json", paramLabel = "FILE", description = "Report as JSON (default: in the run's directory).")
    private @Nullable Path json;

    @Option(names = "--ledger", paramLabel = "FILE", description = "Adds the run to this file, if it was clean.")
    private @Nullable Path ledger;

    @Option(
            names = "--recovery-max-ms",
            paramLabel = "N",
            description = "Allowed time from the end of a round's faults until traffic resumes (${DEFAULT-VALUE}).")
    private long recoveryMax = 10_000;

    @Option(
            names = "--standstill-max-ms",
            paramLabel = "N",
            description = "Allowed pause under a fault that publishing has to survive (${DEFAULT-VALUE}).")
    private long standstillMax = 10_000;

    @Option(
            names = "--slack",
            paramLabel = "FACTOR",
            description = "Multiplies the time limits of changes, for a busy machine (${DEFAULT-VALUE}).")
    private double slack = 1;

    @Option(
            names = "--released-build",
            paramLabel = "DIR",
            description = "A built tree that upgrade starts from, in place of the last release.")
    private @Nullable Path releasedBuild;

    @Option(
            names = "--release",
            paramLabel = "COMMIT",
            description = "The release whose client runs during upgrade: " + ReleasedBuild.ALL
                    + "; by default the last. It is built once from the git history, in .skein/releases.")
    private @Nullable String release;

    @Mixin
    private RunOptions options = new RunOptions();

    /** Entry point. */
    public static void main(String[] args) {
        System.exit(commandLine().execute(args));
    }

    static CommandLine commandLine() {
        return Runs.commandLine(new FaultsMain());
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (list) {
            System.out.print(listed());
            return 0;
        }
        Progress progress = Progress.timed();
        List<Scenario> possible = possible(progress);
        if (possible.isEmpty()) {
            System.err.println("faults: this machine can run none of the scenarios");
            return NOT_HERE;
        }
        FaultPlan plan = plan(possible);
        Checks.check(
                !(plan.isRecovery() || plan.hasParticipants()) || (ledger == null && !disks),
                "scenario",
                plan.scenarioNames(),
                "another for --ledger and --disks");
        Runs.quietClients();
        progress.say("faults in " + plan.data() + ", seed " + plan.seed() + ", scenarios " + plan.scenarioNames());
        if (plan.isRecovery()) {
            return finish(new RecoveryRun(plan, progress).run());
        }
        if (plan.hasParticipants()) {
            return finish(new ParticipantsRun(plan, progress).run());
        }
        if (possible.contains(Scenario.BROWSERS) || possible.contains(Scenario.SOAK)) {
            Checks.check(
                    ledger == null && !disks && plan.mutation().isEmpty(),
                    "scenario",
                    plan.scenarioNames(),
                    "another for --ledger, --disks and --mutation");
            return finish(
                    possible.contains(Scenario.SOAK)
                            ? new SoakRun(plan, progress)
                                    .run(options.picture(
                                            json == null ? plan.data().resolve("report.json") : json))
                            : new BrowserRun(plan, progress).run());
        }
        FaultRun run = new Conductor(plan, progress).run();
        progress.say("checking");
        FaultReport report = FaultReport.of(run);
        return finish(report);
    }

    private int finish(FaultReport report) throws IOException {
        FaultPlan plan = report.run().plan();
        Path file = json == null ? plan.data().resolve("report.json") : json;
        Path svg = options.picture(file);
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

    private int finish(RunReport report) throws IOException {
        Path data = report.plan().data();
        Path file = json == null ? data.resolve("report.json") : json;
        report.writeJson(file);
        System.out.print(report.table());
        System.out.println("report: " + file);
        if (!report.isClean()) {
            System.out.println("logs and data of the cluster: " + data);
            return BROKEN;
        }
        FileTree.delete(data.resolve("data"));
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
        text.append(String.format("%-16s %s%n", Scenario.RECOVERY.name(), Scenario.RECOVERY.line()));
        text.append(String.format("%-16s %s%n", Scenario.PARTICIPANTS.name(), Scenario.PARTICIPANTS.line()));
        text.append(String.format("%-16s %s%n", Scenario.BROWSERS.name(), Scenario.BROWSERS.line()));
        text.append(String.format("%-16s %s%n", Scenario.SOAK.name(), Scenario.SOAK.line()));
        text.append(String.format(
                "%nchanges under load, alone or in this order; NAME%s also kills nodes and cuts links (not new-addresses):%n",
                ChangeScenarios.WITH_FAULTS));
        ChangeScenarios.calm()
                .forEach(scenario -> text.append(String.format("%-16s %s%n", scenario.name(), scenario.line())));
        text.append(String.format("%nthese need support from the machine, mostly root:%n"));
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
        Optional<ReleasedBuild> released = released(possible);
        return new FaultPlan(
                possible,
                options.seed(),
                Duration.ofMillis((long) (minutes * 60_000)),
                rounds,
                Objects.requireNonNullElse(
                        wan,
                        possible.stream().anyMatch(Scenario::movesPublishers)
                                        || possible.contains(Scenario.BROWSERS)
                                        || possible.contains(Scenario.SOAK)
                                ? "global"
                                : "close"),
                options.regions(),
                zones == 0 ? possible.stream().mapToInt(Scenario::zones).max().orElse(1) : zones,
                shards,
                rate,
                options.data("faults"),
                options.mutation(),
                options.patience(),
                new Recovers.Bounds(recoveryMax, standstillMax),
                disks ? Set.of(Need.DISKS) : Set.of(),
                messages,
                released,
                release == null ? released : Optional.of(fromHistory(release)),
                slack,
                Optional.ofNullable(input));
    }

    private Optional<ReleasedBuild> released(List<Scenario> possible) throws IOException, InterruptedException {
        if (possible.stream().noneMatch(Scenario::startsReleased)) {
            Checks.check(
                    release == null, "release", String.valueOf(release), "only with --scenario upgrade or upgraded");
            Checks.check(
                    releasedBuild == null,
                    "released-build",
                    String.valueOf(releasedBuild),
                    "only with --scenario upgrade or upgraded");
            return Optional.empty();
        }
        Checks.check(
                possible.size() == 1 || !possible.contains(Scenario.UPGRADE), "scenario", scenarios, "upgrade alone");
        Checks.check(options.mutation().isEmpty(), "mutation", options.mutation(), "none with --scenario upgrade");
        return Optional.of(releasedBuild == null ? fromHistory(ReleasedBuild.LATEST) : ReleasedBuild.at(releasedBuild));
    }

    private static ReleasedBuild fromHistory(String commit) throws IOException, InterruptedException {
        Path repository = Path.of(System.getenv().getOrDefault("SKEIN_ROOT", "."));
        return ReleasedBuild.fromHistory(repository, commit, Progress.timed());
    }
}
