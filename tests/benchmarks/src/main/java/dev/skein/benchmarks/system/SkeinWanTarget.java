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
import dev.skein.local.process.Progress;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Skein in three regions with five voters per shard and compression, behind the WAN profile {@code global}. */
record SkeinWanTarget(String name, SkeinJvm jvm) implements Target {

    /** The only ones that it is for. */
    static final Set<String> WORKLOADS = Set.of("wan-chat");

    private static final List<String> REGIONS = SkeinRegionsTarget.REGIONS;
    private static final int VOTERS = 5;

    @Override
    public List<Durability> durabilities() {
        return List.of(Durability.FSYNC_QUORUM);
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
        return true;
    }

    @Override
    public RunningTarget start(TargetPlan plan, Progress progress) throws IOException {
        ClusterFiles files = ClusterFiles.write(clusterPlan(plan), plan.directory(), plan.tls());
        List<ServerProcess> servers = new ArrayList<>();
        RunningWan running = new RunningWan(new RunningSkein(servers, files, jvm), files.startWan(), files.state());
        try {
            for (NodeRecord node : files.state().nodes()) {
                servers.add(jvm.behindWan(node).launch(node, files.directory()));
            }
            running.awaitWhole();
            return running;
        } catch (IOException | RuntimeException e) {
            running.close();
            throw e;
        }
    }

    private static ClusterPlan clusterPlan(TargetPlan plan) {
        Map<String, Object> more = Map.of("fsync", "always", "voters", VOTERS);
        NamespacePlan namespace =
                new NamespacePlan(SkeinTarget.NAMESPACE, plan.shards(), "REGION", REGIONS.get(0), more);
        return ClusterPlan.of(REGIONS, plan.nodes() / REGIONS.size(), "global", plan.shards())
                .withNamespaces(List.of(namespace))
                .withLaunch(NodeLaunch.small().withNodeSettings(Map.of("compression", "zstd")));
    }
}
