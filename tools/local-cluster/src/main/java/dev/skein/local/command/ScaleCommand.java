package dev.skein.local.command;

import dev.skein.core.Checks;
import dev.skein.local.launch.ClusterState;
import dev.skein.local.launch.LocalCluster;
import dev.skein.local.launch.PlaceName;
import dev.skein.local.launch.RegionSize;
import dev.skein.local.launch.Scaling;
import dev.skein.local.process.ClusterException;
import dev.skein.proto.admin.v1.StatusResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import tools.jackson.databind.json.JsonMapper;

/** Adds and removes storage nodes, gateways and regions of the running cluster. */
@Command(
        name = "scale",
        mixinStandardHelpOptions = true,
        description = "Adds or removes storage nodes, gateways and regions while the cluster runs.")
final class ScaleCommand implements Callable<Integer> {

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(
            names = "--region",
            split = ",",
            paramLabel = "NAME",
            description = "Regions to scale; an unknown one is added. Default: all.")
    private @Nullable List<String> regions;

    @Option(names = "--nodes", paramLabel = "N", description = "Storage nodes per region; 0 removes the region.")
    private @Nullable Integer nodes;

    @Option(names = "--gateways", paramLabel = "N", description = "Gateways per region.")
    private @Nullable Integer gateways;

    @Option(names = "--remove", split = ",", paramLabel = "NODE", description = "Nodes to remove, founders too.")
    private List<String> remove = List.of();

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            description = "How long to wait for each removal (default: ${DEFAULT-VALUE}).")
    private int timeoutSeconds = 600;

    @Option(names = "--json", description = "Print the resulting cluster as JSON.")
    private boolean json;

    @Override
    public Integer call() throws IOException {
        checkOptions();
        LocalCluster cluster = LocalCluster.attach(DataOption.of(spec), ClusterMain.toTerminal());
        ClusterState state = cluster.state();
        if (!state.isRunning()) {
            throw new ClusterException("the cluster in " + cluster.directory() + " is not running");
        }
        if (remove.isEmpty()) {
            List<RegionSize> sizes = Objects.requireNonNullElse(regions, state.regionsWithNodes()).stream()
                    .distinct()
                    .map(region -> size(state, region))
                    .toList();
            for (RegionSize size : sizes) {
                resize(cluster, size);
            }
        } else {
            remove.forEach(node -> PlaceName.node(node).in(state));
            for (String node : remove.stream().distinct().toList()) {
                cluster.scaling().remove(node, Duration.ofSeconds(timeoutSeconds));
            }
        }
        print(cluster);
        return 0;
    }

    private void checkOptions() {
        boolean hasSize = nodes != null || gateways != null;
        Checks.check(hasSize || !remove.isEmpty(), "options", "none", "--nodes, --gateways or --remove");
        Checks.check(
                remove.isEmpty() || (!hasSize && regions == null),
                "remove",
                remove,
                "none together with --region, --nodes or --gateways");
        Checks.check(nodes == null || nodes != 0 || regions != null, "nodes", 0, "1 or more, unless --region is given");
        Checks.check(timeoutSeconds > 0, "timeout", timeoutSeconds, "1 or more seconds");
    }

    private RegionSize size(ClusterState state, String region) {
        int wanted =
                Objects.requireNonNullElse(nodes, state.storageNodes(region).size());
        Checks.check(
                nodes != null || wanted > 0,
                "region",
                region,
                "one of " + String.join(", ", state.regionsWithNodes()) + "; or --nodes to add it");
        int kept = wanted == 0 ? 0 : state.gateways(region).size();
        return new RegionSize(region, wanted, Objects.requireNonNullElse(gateways, kept));
    }

    private void resize(LocalCluster cluster, RegionSize size) throws IOException {
        Scaling scaling = cluster.scaling();
        Duration timeout = Duration.ofSeconds(timeoutSeconds);
        if (size.nodes() == 0) {
            scaling.removeRegion(size.region(), timeout);
            return;
        }
        if (cluster.state().storageNodes(size.region()).isEmpty()) {
            scaling.addRegion(size.region());
        }
        scaling.add(size.storageToAdd(cluster.state()));
        scaling.add(size.gatewaysToAdd(cluster.state()));
        scaling.retire(size.gatewaysToRemove(cluster.state()));
        for (String node : size.storageToRemove(cluster.state())) {
            scaling.remove(node, timeout);
        }
    }

    private void print(LocalCluster cluster) throws IOException {
        Optional<StatusResponse> status = Optional.of(cluster.status(false));
        if (json) {
            System.out.println(JsonMapper.builderWithJackson2Defaults()
                    .build()
                    .writeValueAsString(ClusterTable.toJson(cluster.state(), status)));
        } else {
            System.out.print(ClusterTable.of(cluster.state(), status));
        }
    }
}
