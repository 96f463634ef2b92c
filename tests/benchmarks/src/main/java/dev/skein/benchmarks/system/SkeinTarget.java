package dev.skein.benchmarks.system;

import dev.skein.benchmarks.harness.Durability;
import dev.skein.benchmarks.harness.RunningTarget;
import dev.skein.benchmarks.harness.ServerProcess;
import dev.skein.benchmarks.harness.Target;
import dev.skein.benchmarks.harness.TargetPlan;
import dev.skein.local.launch.ClusterPlan;
import dev.skein.local.launch.NamespacePlan;
import dev.skein.local.launch.NodeLaunch;
import dev.skein.local.launch.NodeRecord;
import dev.skein.local.process.JavaCommand;
import dev.skein.local.process.Progress;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Skein: one region with a node in each zone, as server processes that talk to each other directly, without the
 * WAN emulator.
 *
 * @param name of Skein, or of Skein with something changed
 * @param toLeaders whether the client publishes straight to the leaders
 */
public record SkeinTarget(String name, SkeinJvm jvm, boolean toLeaders) implements Target {

    static final String NAMESPACE = "bench";

    /**
     * What docs/benchmarks.md says about the servers; the peers' brokers get as much or more. The C1 compiler only, as scripts/cluster
     * starts them: C2 takes a third of two cores for minutes. A young generation of 128 MiB carries a full load as well as a larger one, in less
     * memory.
     */
    public static final List<String> JVM_FLAGS = List.of(
            "-Xms256m",
            "-Xmx768m",
            "-Xmn128m",
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseParallelGC",
            "-XX:MaxTenuringThreshold=2",
            "-XX:MetaspaceSize=96m",
            "-XX:+UseTransparentHugePages",
            "-XX:MaxDirectMemorySize=256m",
            "-XX:+ExitOnOutOfMemoryError",
            "-Dio.netty.leakDetection.level=disabled",
            "-Djava.awt.headless=true");

    /** Their clients are not the Java client, and have no TLS. */
    private static final Set<String> PLAINTEXT_ONLY =
            Set.of("fanout-sockets", "gateways", "audience", "neighbour", "participants", "reactions", "broadcast");

    /** Some workloads have all subscribers at one node, on purpose. */
    static final Map<String, Object> NOBODY_MOVES = Map.of("shedding", Map.of("settled", "24h"));

    private static final String REGION = "us";

    /** Jars of other systems' clients: servers run without them. */
    private static final List<String> NOT_OURS = List.of("kafka-clients", "jnats", "postgresql");

    @Override
    public List<Durability> durabilities() {
        return List.of(Durability.FSYNC_QUORUM, Durability.PAGE_CACHE);
    }

    @Override
    public boolean isSkein() {
        return true;
    }

    @Override
    public boolean suits(String workload) {
        return !SkeinRegionsTarget.WORKLOADS.contains(workload) && !SkeinWanTarget.WORKLOADS.contains(workload);
    }

    @Override
    public boolean hasTls(String workload) {
        return !PLAINTEXT_ONLY.contains(workload);
    }

    @Override
    public Optional<String> missing() {
        return Optional.empty();
    }

    @Override
    public RunningTarget start(TargetPlan plan, Progress progress) throws IOException {
        ClusterFiles files = ClusterFiles.write(clusterPlan(plan), plan.directory(), plan.tls());
        List<ServerProcess> servers = new ArrayList<>();
        RunningSkein running = new RunningSkein(servers, files, jvm, toLeaders);
        try {
            for (NodeRecord node : files.state().nodes()) {
                servers.add(jvm.launch(node, files.directory()));
            }
            running.awaitWhole();
            return running;
        } catch (IOException | RuntimeException e) {
            running.close();
            throw e;
        }
    }

    private ClusterPlan clusterPlan(TargetPlan plan) {
        Map<String, Object> more = new HashMap<>(
                Map.of("fsync", plan.durability() == Durability.FSYNC_QUORUM ? "always" : "interval", "voters", 3));
        if (!plan.retention().isZero()) {
            more.put("retention", Map.of("age", plan.retention().toSeconds() + "s"));
            more.put("dedupWindow", TargetPlan.DEDUP_WINDOW.toSeconds() + "s");
        }
        NamespacePlan namespace = new NamespacePlan(NAMESPACE, plan.shards(), "ZONE", REGION, more);
        return ClusterPlan.of(List.of(REGION), plan.nodes(), "none", plan.shards())
                .withNamespaces(List.of(namespace))
                .withLaunch(NodeLaunch.small().withNodeSettings(NOBODY_MOVES));
    }

    /** Starts a main class of this class path with {@link #JVM_FLAGS}, and more after them. */
    public static ServerProcess startMain(Class<?> main, List<String> moreJvmFlags, List<String> arguments, Path log)
            throws IOException {
        List<String> flags = new ArrayList<>(JVM_FLAGS);
        flags.removeIf(flag -> flag.startsWith("-XX:TieredStopAtLevel"));
        flags.addAll(moreJvmFlags);
        return ServerProcess.start(
                main.getSimpleName(),
                ServerProcess.java(flags, classPath(), main.getName(), arguments),
                JavaCommand.environment(),
                log);
    }

    /** Without other systems' jars. */
    public static String classPath() {
        return Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(entry -> NOT_OURS.stream().noneMatch(entry::contains))
                .collect(Collectors.joining(File.pathSeparator));
    }
}
