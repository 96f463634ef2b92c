package dev.skein.benchmarks.system;

import dev.skein.benchmarks.harness.Durability;
import dev.skein.benchmarks.harness.RunningTarget;
import dev.skein.benchmarks.harness.ServerProcess;
import dev.skein.benchmarks.harness.Target;
import dev.skein.benchmarks.harness.TargetPlan;
import dev.skein.local.launch.ClusterPlan;
import dev.skein.local.launch.NamespacePlan;
import dev.skein.local.launch.NodeRecord;
import dev.skein.local.process.Progress;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Skein in three regions of one node each, whose connections to each other go through the WAN emulator. The emulator is a process of its own and
 * counts as nobody's work.
 */
record SkeinRegionsTarget(SkeinJvm jvm) implements Target {

    /** The only ones that it is for. */
    static final Set<String> WORKLOADS = Set.of("regions");

    static final List<String> REGIONS = List.of("us", "eu", "ap");

    /** Round trips between first and second, first and third, second and third region. */
    static final int[] RTT_MILLIS = {30, 60, 75};

    /** Chooses how patient the nodes are: the nearest that is known. The distances are our own. */
    private static final String TIMING = "atlantic";

    static final List<String> WAN_FLAGS = List.of(
            "-Xms32m", "-Xmx256m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:MaxDirectMemorySize=128m");

    @Override
    public String name() {
        return Targets.SKEIN;
    }

    @Override
    public List<Durability> durabilities() {
        return List.of(Durability.FSYNC_QUORUM, Durability.PAGE_CACHE);
    }

    @Override
    public Optional<String> missing() {
        return Optional.empty();
    }

    @Override
    public boolean isSkein() {
        return true;
    }

    @Override
    public boolean suits(String workload) {
        return WORKLOADS.contains(workload);
    }

    @Override
    public boolean hasTls(String workload) {
        return workload.equals("regions");
    }

    @Override
    public RunningTarget start(TargetPlan plan, Progress progress) throws IOException {
        ClusterFiles files = ClusterFiles.write(clusterPlan(plan), plan.directory(), plan.tls());
        List<ServerProcess> servers = new ArrayList<>();
        RunningSkeinRegions running = new RunningSkeinRegions(
                new RunningSkein(servers, files, jvm),
                startWan(files),
                files.state().nodes(),
                files.directory().root().resolve("logs"));
        try {
            for (NodeRecord node : files.state().nodes()) {
                servers.add(jvm.behindWan(node).launch(node, files.directory()));
            }
            running.awaitHome();
            return running;
        } catch (IOException | RuntimeException e) {
            running.close();
            throw e;
        }
    }

    private static ClusterPlan clusterPlan(TargetPlan plan) {
        Map<String, Object> more =
                Map.of("fsync", plan.durability() == Durability.FSYNC_QUORUM ? "always" : "interval", "voters", 3);
        NamespacePlan namespace =
                new NamespacePlan(SkeinTarget.NAMESPACE, plan.shards(), "REGION", REGIONS.get(0), more);
        return ClusterPlan.of(REGIONS, 1, TIMING, plan.shards()).withNamespaces(List.of(namespace));
    }

    private static ServerProcess startWan(ClusterFiles files) throws IOException {
        List<String> arguments = new ArrayList<>();
        arguments.add(files.wanPlan());
        for (int first = 0; first < REGIONS.size(); first++) {
            for (int second = first + 1; second < REGIONS.size(); second++) {
                arguments.addAll(List.of(REGIONS.get(first), REGIONS.get(second), "" + rttMillis(first, second)));
            }
        }
        return files.startWan(DistancesMain.class, arguments);
    }

    static int rttMillis(int first, int second) {
        return first == second ? 0 : RTT_MILLIS[first + second - 1];
    }
}
