package dev.skein.benchmarks;

import dev.skein.benchmarks.age.AgeBench;
import dev.skein.benchmarks.age.AgePlan;
import dev.skein.benchmarks.age.AgeReport;
import dev.skein.benchmarks.age.Part;
import dev.skein.benchmarks.backup.BackupBench;
import dev.skein.benchmarks.chat.ChatBench;
import dev.skein.benchmarks.chat.ChatRow;
import dev.skein.benchmarks.harness.Durability;
import dev.skein.benchmarks.harness.Target;
import dev.skein.benchmarks.report.BarChart;
import dev.skein.benchmarks.report.BenchReport;
import dev.skein.benchmarks.report.Conditions;
import dev.skein.benchmarks.report.Ratio;
import dev.skein.benchmarks.report.ResultTable;
import dev.skein.benchmarks.report.Row;
import dev.skein.benchmarks.report.Shape;
import dev.skein.benchmarks.system.SkeinJvm;
import dev.skein.benchmarks.system.Targets;
import dev.skein.benchmarks.workload.Settings;
import dev.skein.benchmarks.workload.Workloads;
import dev.skein.core.Checks;
import dev.skein.local.process.Progress;
import dev.skein.local.run.ReleasedBuild;
import dev.skein.local.run.Runs;
import dev.skein.local.traffic.Chat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import tools.jackson.databind.json.JsonMapper;

/** The command behind {@code scripts/bench}. Exit codes: 0 every row was measured, 1 one failed, 2 usage. */
@Command(
        name = "bench",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        usageHelpWidth = 110,
        description = {
            "Measures Skein, and other systems beside it in the same run on the same machine: three servers of each as"
                    + " processes, three replicas, the load generator apart from them.",
            "",
            "A peer that is not installed gets a row that says so.",
            "",
            "Exit codes: 0 every row was measured, 1 one failed, 2 usage.",
            ""
        })
public final class BenchMain implements Callable<Integer> {

    private static final int FAILED = 1;
    private static final String C1 = "c1";
    private static final String PACKAGE = "package";
    private static final int USUAL_RATE = 2_000;

    @Option(
            names = "--workload",
            split = ",",
            paramLabel = "NAME",
            description = "Which workloads (throughput,latency).")
    private List<String> workloads = List.of("throughput", "latency");

    @Option(
            names = "--peers",
            split = ",",
            paramLabel = "NAME",
            description = "kafka, nats, or both; postgresql for chat (none).")
    private List<String> peers = List.of();

    @Option(
            names = "--release",
            split = ",",
            paramLabel = "COMMIT",
            description = "Also measures the servers of a release (" + ReleasedBuild.ALL
                    + "), built once from the git history.")
    private List<String> releases = List.of();

    @Option(names = "--without-skein", description = "Measure only the peers.")
    private boolean withoutSkein;

    @Option(
            names = "--durability",
            split = ",",
            paramLabel = "WORD",
            description =
                    "fsync (a quorum has fsynced before the acknowledgement), cache (page cache), or both (both).")
    private List<String> durabilities = List.of("fsync", "cache");

    @Option(names = "--repeat", paramLabel = "N", description = "Runs of which the median counts (${DEFAULT-VALUE}).")
    private int repeat = 3;

    @Option(names = "--seconds", paramLabel = "S", description = "Length of one run (10; 3 for chat).")
    private @Nullable Integer seconds;

    @Option(
            names = "--warmup",
            paramLabel = "S",
            description = "Load before the first run, not measured (8; 60 with --jvm package; NATS at most 30).")
    private @Nullable Integer warmup;

    @Option(
            names = "--quick",
            description = "One shape a workload and short runs, unless said otherwise: shows that it works.")
    private boolean quick;

    @Option(
            names = "--payload",
            split = ",",
            paramLabel = "BYTES",
            description = "Payloads, instead of the workload's.")
    private List<Integer> payloads = List.of();

    @Option(names = "--shards", split = ",", paramLabel = "N", description = "Shards, instead of the workload's.")
    private List<Integer> shards = List.of();

    @Option(names = "--channels", split = ",", paramLabel = "N", description = "Channels, instead of the workload's.")
    private List<Integer> channels = List.of();

    @Option(
            names = "--subscribers",
            split = ",",
            paramLabel = "N",
            description = "Subscribers of fanout, instead of the workload's.")
    private List<Integer> subscribers = List.of();

    @Option(
            names = "--rate",
            split = ",",
            paramLabel = "N",
            description =
                    "Messages a second of workloads with a fixed rate (2000). Latency runs each of several (2000,200);"
                            + " other workloads take the first.")
    private List<Integer> rates = List.of();

    @Option(
            names = "--in-flight",
            paramLabel = "N",
            description = "Messages unacknowledged at most (0: 32 MiB of them, at most 100,000).")
    private int inFlight;

    @Option(
            names = "--clients",
            paramLabel = "N",
            description = "Publishing clients when saturating (${DEFAULT-VALUE}).")
    private int clients = 1;

    @Option(
            names = "--connections",
            paramLabel = "N",
            description = "Connections that fanout's subscriptions share (${DEFAULT-VALUE}).")
    private int connections = 10;

    @Option(
            names = "--messages",
            paramLabel = "N",
            description = "Messages that catchup, consume, pages and expiry store (2000000).")
    private @Nullable Integer messages;

    @Option(names = "--failures", paramLabel = "N", description = "Failures in one run of failover (${DEFAULT-VALUE}).")
    private int failures = 3;

    @Option(
            names = "--parts",
            split = ",",
            paramLabel = "NAME",
            description = "Parts of age: heap, storage, crash, snapshot, files, wipe, expiry, full-disk, apply (all)."
                    + " Parts of chat: such as http, :send or grpc:open (all).")
    private List<String> parts = List.of();

    @Option(names = "--scale", paramLabel = "X", description = "Multiplies the sizes of age (1; 0.02 with --quick).")
    private @Nullable Double scale;

    @Option(
            names = "--chat",
            paramLabel = "FILE",
            description = "Recorded chat for chat, wan-chat and backup (generated chat).")
    private @Nullable Path chat;

    @Option(names = "--threads", description = "Also prints CPU time and context switches by server thread name.")
    private boolean threads;

    @Option(names = "--json", paramLabel = "FILE", description = "Results for programs.")
    private @Nullable Path json;

    @Option(names = "--chart", paramLabel = "FILE", description = "A picture, SVG.")
    private @Nullable Path chart;

    @Option(names = "--data", paramLabel = "DIR", description = "Where servers keep data (.skein/bench/TIME-PID).")
    private @Nullable Path data;

    @Option(names = "--keep", description = "Leaves data and logs of the servers.")
    private boolean keep;

    @Option(names = "--tls", description = "TLS for clients and between servers, for Skein, NATS and PostgreSQL.")
    private boolean tls;

    @Option(
            names = "--forwarded",
            description = "Skein's client publishes through one node, as it does by default, and not to the leaders.")
    private boolean forwarded;

    @Option(
            names = "--jvm",
            paramLabel = "WORD",
            description =
                    "JVM settings of Skein's servers: package (those of skein server), or c1 (a small heap and only"
                            + " the C1 compiler, which is warm in seconds) (${DEFAULT-VALUE}).")
    private String jvm = C1;

    @Option(
            names = "--skein-java-opt",
            paramLabel = "FLAG",
            description = "One more JVM flag for Skein's servers; repeatable.")
    private List<String> skeinJavaOptions = List.of();

    /** Entry point. */
    public static void main(String[] args) {
        System.exit(commandLine(args).execute(args));
    }

    static CommandLine commandLine(String... args) {
        BenchMain main = new BenchMain();
        main.command = "scripts/bench " + String.join(" ", args);
        CommandLine commandLine = Runs.commandLine(main);
        commandLine.getCommandSpec().usageMessage().footer(workloadLines());
        return commandLine;
    }

    /** What each workload is about, for the help text. */
    private static String[] workloadLines() {
        List<String> lines = new ArrayList<>(List.of("", "Workloads:"));
        Workloads.all().forEach(each -> lines.add(String.format(Locale.ROOT, "  %-15s %s", each.name(), each.about())));
        lines.add(String.format(Locale.ROOT, "  %-15s %s", ChatBench.NAME, ChatBench.ABOUT));
        lines.add(String.format(Locale.ROOT, "  %-15s %s", AgeBench.NAME, AgeBench.ABOUT));
        lines.add(String.format(Locale.ROOT, "  %-15s %s", BackupBench.NAME, BackupBench.ABOUT));
        return lines.toArray(String[]::new);
    }

    private String command = "";

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (workloads.contains(ChatBench.NAME)) {
            return chat();
        }
        if (workloads.contains(AgeBench.NAME)) {
            return age();
        }
        if (workloads.contains(BackupBench.NAME)) {
            return backup();
        }
        Progress progress = Progress.timed();
        BenchPlan plan = plan(progress);
        Runs.logOnlyErrors(Logger.ROOT_LOGGER_NAME);
        progress.say(Machine.describe());
        Bench bench = new Bench(plan, progress);
        List<Row> rows = bench.run();
        List<Ratio> ratios = new ArrayList<>(Ratio.of(rows, Targets.SKEIN, Durability.FSYNC_QUORUM.toString()));
        ratios.addAll(Ratio.within(rows));
        BenchReport report = new BenchReport(
                rows, ratios, Machine.describe(), new Conditions(skeinJvm().describe(), tls, !forwarded), command);
        System.out.print(ResultTable.of(report));
        if (threads) {
            System.out.print(ResultTable.threads(report));
        }
        if (json != null) {
            report.writeJson(json);
            System.out.println("json: " + json);
        }
        if (chart != null) {
            BarChart.write(report, chart);
            System.out.println("chart: " + chart);
        }
        return bench.anyFailed() ? FAILED : 0;
    }

    /** Chat, age and backup start their own clusters. */
    private void checkAlone(String name) {
        Checks.check(workloads.size() == 1, "workload", String.join(",", workloads), name + " alone");
        Checks.check(releases.isEmpty(), "release", String.join(",", releases), "none with the workload " + name);
        Checks.check(chart == null, "chart", String.valueOf(chart), "none with the workload " + name);
        Checks.check(repeat >= 1 && repeat <= 100, "repeat", repeat, "1 to 100");
        if (name.equals(ChatBench.NAME)) {
            peers.forEach(peer -> Checks.check(peer.equals(ChatBench.PEER), "peers", peer, ChatBench.PEER));
            Checks.check(!withoutSkein, "without-skein", true, "false with the workload " + name);
        } else {
            Checks.check(peers.isEmpty(), "peers", String.join(",", peers), "none with the workload " + name);
            Checks.check(!tls, "tls", tls, "false with the workload " + name);
            Checks.check(jvm.equals(C1), "jvm", jvm, "c1 with the workload " + name);
        }
    }

    private int chat() throws IOException, InterruptedException {
        checkAlone(ChatBench.NAME);
        Runs.logOnlyErrors(Logger.ROOT_LOGGER_NAME);
        Progress progress = Progress.timed();
        Settings settings = settings(progress);
        progress.say(Machine.describe());
        ChatBench.Plan plan = new ChatBench.Plan(
                settings.chat().orElseGet(() -> Chat.generate(1)),
                channels.isEmpty() ? ChatBench.ROOMS.subList(0, quick ? 1 : 2) : channels,
                parts,
                skeinJvm(),
                !peers.isEmpty(),
                tls,
                settings.warmup(),
                seconds == null ? Duration.ofSeconds(quick ? 1 : 3) : settings.measure(),
                repeat,
                data == null ? Runs.newDirectory("bench") : data,
                keep);
        List<ChatRow> rows = new ChatBench(plan, progress).run();
        System.out.print(ChatRow.table(rows));
        writeRows(rows);
        return 0;
    }

    private void writeRows(List<?> rows) throws IOException {
        if (json != null) {
            Files.createDirectories(json.toAbsolutePath().getParent());
            JsonMapper.builderWithJackson2Defaults()
                    .build()
                    .writeValue(json.toFile(), Map.of("machine", Machine.describe(), "command", command, "rows", rows));
            System.out.println("json: " + json);
        }
    }

    private int age() throws IOException {
        checkAlone(AgeBench.NAME);
        AgePlan plan = new AgePlan(
                parts.isEmpty()
                        ? Set.of(Part.values())
                        : Set.copyOf(parts.stream().map(Part::named).toList()),
                scale == null ? (quick ? 0.02 : 1) : scale,
                data == null ? Runs.newDirectory("bench") : data,
                keep,
                skeinJavaOptions);
        Runs.logOnlyErrors(Logger.ROOT_LOGGER_NAME);
        Progress progress = Progress.timed();
        progress.say(Machine.describe());
        AgeReport report = AgeBench.run(plan, progress);
        System.out.print(report.text());
        if (json != null) {
            report.writeJson(json, Machine.describe(), command);
            System.out.println("json: " + json);
        }
        return report.anyFailed() ? FAILED : 0;
    }

    private int backup() throws IOException {
        checkAlone(BackupBench.NAME);
        Runs.logOnlyErrors(Logger.ROOT_LOGGER_NAME);
        Progress progress = Progress.timed();
        progress.say(Machine.describe());
        Chat lines = chat == null ? Chat.generate(1) : Chat.read(chat, 0, progress);
        Path directory = data == null ? Runs.newDirectory("bench") : data;
        List<Map<String, Object>> rounds =
                BackupBench.run(new BackupBench.Plan(lines, repeat, directory, keep, skeinJavaOptions), progress);
        System.out.print(BackupBench.table(rounds));
        writeRows(rounds);
        return 0;
    }

    private BenchPlan plan(Progress progress) throws IOException, InterruptedException {
        Checks.check(repeat >= 1 && repeat <= 100, "repeat", repeat, "1 to 100");
        rates.forEach(rate -> Checks.check(rate >= 1 && rate <= 1_000_000, "rate", rate, "1 to 1000000"));
        Checks.check(inFlight >= 0 && inFlight <= 1_000_000, "in-flight", inFlight, "0 to 1000000");
        Checks.check(clients >= 1 && clients <= 64, "clients", clients, "1 to 64");
        Checks.check(connections >= 1 && connections <= 1_000, "connections", connections, "1 to 1000");
        Checks.check(failures >= 1 && failures <= 100, "failures", failures, "1 to 100");
        return new BenchPlan(
                workloads.stream().map(Workloads::named).toList(),
                targets(progress),
                durabilities.stream().map(BenchMain::durability).toList(),
                this::shapes,
                settings(progress),
                repeat,
                tls,
                data == null ? Runs.newDirectory("bench") : data,
                keep);
    }

    private List<Target> targets(Progress progress) throws IOException, InterruptedException {
        Targets targets = new Targets(
                skeinJvm(),
                !forwarded,
                Path.of(System.getProperty("skein.bench.kafka", "tests/benchmarks/target/kafka")));
        List<Target> wanted = new ArrayList<>();
        if (!withoutSkein) {
            wanted.add(targets.skein());
            wanted.addAll(targets.variants());
        }
        Path repository = Path.of(System.getProperty("skein.bench.repository", "."));
        for (String commit : releases) {
            wanted.addAll(targets.release(commit, ReleasedBuild.fromHistory(repository, commit, progress)));
        }
        peers.forEach(peer -> wanted.add(targets.peer(peer)));
        return wanted;
    }

    private SkeinJvm skeinJvm() {
        Checks.check(jvm.equals(C1) || jvm.equals(PACKAGE), "jvm", jvm, "c1 or package");
        if (jvm.equals(C1)) {
            return SkeinJvm.c1(skeinJavaOptions);
        }
        Path launcher = Path.of(System.getProperty("skein.bench.launcher", "dist/target/skein/bin/skein"));
        Checks.check(Files.isExecutable(launcher), "launcher", launcher, "built by mvn package");
        return SkeinJvm.packaged(launcher.toAbsolutePath(), skeinJavaOptions);
    }

    private Settings settings(Progress progress) throws IOException {
        int run = seconds == null ? (quick ? 3 : 10) : seconds;
        int warm = warmup == null ? (quick ? 3 : jvm.equals(PACKAGE) ? 60 : 8) : warmup;
        int read = messages == null ? (quick ? 100_000 : 2_000_000) : messages;
        Checks.check(run >= 1 && run <= 3_600, "seconds", run, "1 to 3600");
        Checks.check(warm >= 0 && warm <= 3_600, "warmup", warm, "0 to 3600");
        Checks.check(read >= 1 && read <= 100_000_000, "messages", read, "1 to 100000000");
        return new Settings(
                Duration.ofSeconds(run),
                Duration.ofSeconds(warm),
                rates.isEmpty() ? USUAL_RATE : rates.get(0),
                inFlight,
                clients,
                connections,
                read,
                failures,
                chat == null ? Optional.empty() : Optional.of(Chat.read(chat, 0, progress)));
    }

    /** The workload's own shapes, with what the user said in place of theirs. */
    private List<Shape> shapes(List<Shape> own) {
        Stream<Shape> shapes = (quick ? own.subList(0, 1) : own).stream();
        shapes = vary(shapes, payloads, Shape::withPayloadBytes);
        shapes = vary(shapes, shards, Shape::withShards);
        shapes = vary(shapes, channels, Shape::withChannels);
        shapes = vary(shapes, subscribers, (shape, n) -> shape.subscribers() == 0 ? shape : shape.withSubscribers(n));
        shapes = vary(shapes, rates, (shape, n) -> shape.ratePerSecond() == 0 ? shape : shape.withRate(n));
        return shapes.distinct().toList();
    }

    private static Stream<Shape> vary(
            Stream<Shape> shapes, List<Integer> said, BiFunction<Shape, Integer, Shape> with) {
        said.forEach(value -> Checks.check(value >= 1 && value <= 10_000_000, "shape", value, "1 to 10000000"));
        return said.isEmpty() ? shapes : shapes.flatMap(shape -> said.stream().map(value -> with.apply(shape, value)));
    }

    private static Durability durability(String word) {
        return switch (word) {
            case "fsync" -> Durability.FSYNC_QUORUM;
            case "cache" -> Durability.PAGE_CACHE;
            default -> throw new IllegalArgumentException(Checks.text("durability", word, "fsync or cache"));
        };
    }
}
