package dev.skein.cli.operate;

import dev.skein.cli.options.ClusterOptions;
import dev.skein.cli.options.CommandGroup;
import dev.skein.cli.output.Json;
import dev.skein.cli.output.Output;
import dev.skein.cli.rpc.OperatorCalls;
import dev.skein.client.SkeinClient;
import dev.skein.core.Checks;
import dev.skein.core.text.Durations;
import dev.skein.proto.admin.v1.AddRegionRequest;
import dev.skein.proto.admin.v1.ListRegionsRequest;
import dev.skein.proto.admin.v1.Region;
import dev.skein.proto.admin.v1.RemoveRegionRequest;
import dev.skein.proto.admin.v1.RemoveRegionResponse;
import dev.skein.proto.admin.v1.TopologyGrpc;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Lists, adds and removes regions. */
@Command(name = "regions", description = "Lists, adds and removes regions.", synopsisSubcommandLabel = "COMMAND")
public final class RegionsCommand extends CommandGroup {

    private static final Duration PAUSE = Duration.ofSeconds(1);

    @Command(name = "list", description = "Prints the regions in order of preference.")
    void list(@Mixin ClusterOptions cluster) {
        try (SkeinClient client = cluster.connect()) {
            print(regions(client), cluster.output());
        }
    }

    @Command(name = "add", description = "Adds a region, so that its nodes can join, or cancels its removal.")
    void add(
            @Mixin ClusterOptions cluster,
            @Parameters(paramLabel = "REGION", description = "The region.") String region) {
        try (SkeinClient client = cluster.connect()) {
            var request = AddRegionRequest.newBuilder().setName(region).build();
            new OperatorCalls(client).call(TopologyGrpc.getAddRegionMethod(), request);
            cluster.output()
                    .print(Json.of("added", region), region + " is a region of the cluster; its nodes can join");
        }
    }

    @Command(
            name = "remove",
            description = "Moves homes and replicas out of a region, then removes its nodes and the region. Stop its"
                    + " processes after this command has exited with 0.")
    int remove(
            @Mixin ClusterOptions cluster,
            @Parameters(paramLabel = "REGION", description = "The region.") String region,
            @Option(
                            names = "--home-region",
                            paramLabel = "REGION",
                            defaultValue = "",
                            description = "The new home of namespaces that have their home in the region. Default: the"
                                    + " first remaining region that can hold each.")
                    String home,
            @Option(
                            names = "--wait",
                            paramLabel = "DURATION",
                            defaultValue = "1h",
                            description = "How long to wait. The removal continues afterwards. Default: 1h.")
                    String wait)
            throws InterruptedException {
        Duration patience = Durations.parse("--wait", wait);
        long start = System.nanoTime();
        Output output = cluster.output();
        try (SkeinClient client = cluster.connect()) {
            List<String> known = regions(client).stream().map(Region::getName).toList();
            Checks.check(known.contains(region), "REGION", region, "one of " + String.join(", ", known));
            RemoveRegionRequest request = RemoveRegionRequest.newBuilder()
                    .setName(region)
                    .setHomeRegion(home)
                    .build();
            RemoveRegionResponse told = null;
            while (true) {
                RemoveRegionResponse now =
                        new OperatorCalls(client).call(TopologyGrpc.getRemoveRegionMethod(), request);
                if (!now.equals(told)) {
                    told = now;
                    print(region, now, output);
                }
                if (now.getRemoved()) {
                    return ExitCode.OK;
                }
                if (Duration.ofNanos(System.nanoTime() - start).compareTo(patience) > 0) {
                    output.note("skein: " + region + " is not removed yet; follow it with skein regions list");
                    return ExitCode.SOFTWARE;
                }
                Thread.sleep(PAUSE.toMillis());
            }
        }
    }

    private static List<Region> regions(SkeinClient client) {
        return new OperatorCalls(client)
                .call(TopologyGrpc.getListRegionsMethod(), ListRegionsRequest.getDefaultInstance())
                .getRegionsList();
    }

    private static void print(String region, RemoveRegionResponse now, Output output) {
        output.print(
                Json.of(
                        "region", region,
                        "removed", now.getRemoved(),
                        "nodesLeft", now.getNodesLeftList(),
                        "shardsLeft", now.getShardsLeft(),
                        "sessionsLeft", now.getSessionsLeft()),
                now.getRemoved()
                        ? region + " is removed; stop its processes"
                        : "still in " + region + ": " + now.getNodesLeftList().size() + " nodes, " + now.getShardsLeft()
                                + " shards, " + now.getSessionsLeft() + " sessions");
    }

    private static void print(List<Region> regions, Output output) {
        var table = new Output.Table("REGION", "STATE", "NODES", "ZONES", "REPLICAS", "HOME OF");
        for (Region region : regions) {
            table.row(
                    region.getName(),
                    region.getLeaving() ? "leaving" : "active",
                    region.getNodesList().size(),
                    region.getZonesList().size(),
                    region.getReplicas(),
                    region.getHomeOfList().isEmpty() ? "-" : String.join(",", region.getHomeOfList()));
        }
        output.print(
                Json.of("regions", regions.stream().map(RegionsCommand::json).toList()), table);
    }

    private static Map<String, Object> json(Region region) {
        return Json.of(
                "name", region.getName(),
                "nodes", region.getNodesList(),
                "zones", region.getZonesList(),
                "homeOf", region.getHomeOfList(),
                "replicas", region.getReplicas(),
                "leaving", region.getLeaving());
    }
}
