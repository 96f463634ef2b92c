package dev.skein.local.command;

import dev.skein.core.Checks;
import dev.skein.core.text.TextFiles;
import dev.skein.local.launch.ClusterDirectory;
import dev.skein.local.launch.ClusterPlan;
import dev.skein.local.launch.ClusterState;
import dev.skein.local.launch.Layout;
import dev.skein.local.launch.LocalCluster;
import dev.skein.local.launch.NamespacePlan;
import dev.skein.local.launch.NodeLaunch;
import dev.skein.local.process.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import tools.jackson.core.JacksonException;
import tools.jackson.core.type.TypeReference;
import tools.jackson.dataformat.yaml.YAMLMapper;

/** Starts a cluster and waits until it is of use. */
@Command(
        name = "up",
        mixinStandardHelpOptions = true,
        description = "Starts one server process per zone and region, and waits until every shard has a leader.")
final class UpCommand implements Callable<Integer> {

    private static final List<String> REGIONS = List.of("us", "eu", "ap");
    private static final int ZONES = 3;
    private static final int SHARDS = 24;
    private static final int CONFIG_BYTES_MAX = 1 << 20;

    /** The first node's client port is then the one that clients try by default. */
    private static final int STANDARD_PORT = 7_196;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(
            names = "--regions",
            split = ",",
            paramLabel = "NAME",
            description = "Regions, in order of preference. Default: us,eu,ap.")
    private @Nullable List<String> regions;

    @Option(names = "--zones", paramLabel = "N", description = "Zones per region, with one node each. Default: 3.")
    private @Nullable Integer zones;

    @Option(
            names = "--wan",
            paramLabel = "PROFILE",
            description = "Delays between regions: none (default), close, atlantic or global.")
    private @Nullable String wan;

    @Option(names = "--shards", paramLabel = "N", description = "Shards of the namespace 'default'. Default: 24.")
    private @Nullable Integer shards;

    @Option(
            names = "--base-port",
            paramLabel = "PORT",
            description = "First port of a new cluster. Default: 7196 if that block is free, or else any.")
    private int basePort;

    @Option(names = "--heap", paramLabel = "MIB", description = "Java heap of each node. Default: 160.")
    private @Nullable Integer heapMegabytes;

    @Option(names = "--java-opt", paramLabel = "FLAG", description = "One more JVM flag for every node; repeatable.")
    private @Nullable List<String> javaOptions;

    @Option(
            names = "--node-config",
            paramLabel = "FILE",
            description = "YAML with more keys for the node: part of every node, such as access and edge.hooks.")
    private @Nullable Path nodeConfig;

    @Option(
            names = "--node-main",
            paramLabel = "CLASS",
            hidden = true,
            description = "Replaces the server's main class.")
    private @Nullable String nodeMain;

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            description = "How long to wait for leaders (default: ${DEFAULT-VALUE}).")
    private int timeoutSeconds = 120;

    @Override
    public Integer call() throws IOException {
        long start = System.nanoTime();
        ClusterPlan plan = plan(new ClusterDirectory(DataOption.of(spec)).read().map(ClusterState::plan));
        if (nodeMain == null) {
            plan.checkGoals();
        }
        LocalCluster running = LocalCluster.launch(plan, DataOption.of(spec), ClusterMain.toTerminal());
        System.err.println("waiting for a leader of every shard");
        Duration ledAfterReady = running.waitUntilAllLed(Duration.ofSeconds(timeoutSeconds));
        System.out.print(ClusterTable.of(running.state(), Optional.of(running.status(false))));
        System.out.printf(
                Locale.ROOT,
                "%nevery shard had a leader %.1f s after the start, %.1f s after the last node%n",
                (System.nanoTime() - start) / 1e9,
                ledAfterReady.toMillis() / 1e3);
        for (String region : running.state().regionsWithNodes()) {
            running.edges(region).stream()
                    .filter(Objects::nonNull)
                    .findFirst()
                    .ifPresent(edge -> System.out.println("console in " + region + ": http://" + edge + "/console"));
        }
        System.out.println("data, logs and configuration: " + running.directory());
        return 0;
    }

    /** What is not said stays as it was, or is the default. */
    private ClusterPlan plan(Optional<ClusterPlan> old) {
        ClusterPlan plan = said(old);
        boolean standard = old.isEmpty() && basePort == 0 && Ports.isFree(STANDARD_PORT, Layout.ports(plan));
        return standard ? plan.withBasePort(STANDARD_PORT) : plan;
    }

    private ClusterPlan said(Optional<ClusterPlan> old) {
        ClusterPlan from = old.orElseGet(() -> ClusterPlan.of(
                regions == null ? REGIONS : regions,
                zones == null ? ZONES : zones,
                wan == null ? "none" : wan,
                shards == null ? SHARDS : shards));
        return new ClusterPlan(
                from.name(),
                regions == null ? from.regions() : regions,
                zones == null ? from.zones() : zones,
                wan == null ? from.wan() : wan,
                shards == null ? from.namespaces() : withShards(from.namespaces(), shards),
                basePort == 0 ? from.basePort() : basePort,
                launch(from.launch()),
                from.measuredTiming());
    }

    private static List<NamespacePlan> withShards(List<NamespacePlan> namespaces, int shards) {
        return namespaces.stream()
                .map(namespace -> new NamespacePlan(
                        namespace.name(), shards, namespace.survivalGoal(), namespace.homeRegion(), namespace.more()))
                .toList();
    }

    private NodeLaunch launch(NodeLaunch from) {
        NodeLaunch launch = heapMegabytes == null ? from : from.withHeapMegabytes(heapMegabytes);
        launch = nodeConfig == null ? launch : launch.withNodeSettings(settings(nodeConfig));
        launch = nodeMain == null ? launch : launch.withMain(nodeMain);
        return javaOptions == null ? launch : launch.withMoreJvmFlags(javaOptions);
    }

    static Map<String, Object> settings(Path file) {
        try {
            Map<String, Object> keys =
                    new YAMLMapper().readValue(TextFiles.read(file, CONFIG_BYTES_MAX), new TypeReference<>() {});
            Checks.check(keys != null && !keys.containsValue(null), "--node-config", file, "keys that have values");
            return keys;
        } catch (JacksonException malformed) {
            // The parser's text would quote the file, which may hold secrets.
            String line = malformed.getLocation() == null
                    ? ""
                    : ", line " + malformed.getLocation().getLineNr();
            throw new IllegalArgumentException(Checks.text("--node-config", file + line, "a YAML mapping"), malformed);
        } catch (IOException unreadable) {
            throw new IllegalArgumentException("--node-config: " + unreadable.getMessage(), unreadable);
        }
    }
}
