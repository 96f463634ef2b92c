package dev.skein.cli.operate;

import dev.skein.cli.options.ClusterOptions;
import dev.skein.cli.rpc.OperatorCalls;
import dev.skein.client.BlockingClient;
import dev.skein.client.SkeinClient;
import dev.skein.core.Checks;
import dev.skein.core.text.Sizes;
import dev.skein.proto.admin.v1.AddedNode;
import dev.skein.proto.admin.v1.PlanRequest;
import dev.skein.proto.admin.v1.PlanResponse;
import dev.skein.proto.admin.v1.SurvivalGoal;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** A dry run of changes to nodes, regions and namespaces. */
@Command(
        name = "plan",
        description = "Shows what a change would move, and changes nothing. Without options it shows what the balancer"
                + " has left to start. Exits with 1 if the change would be refused or the nodes have no room.")
public final class PlanCommand implements Callable<Integer> {

    private static final Pattern ADDED_NODE = Pattern.compile("([^/=]+)/([^/=]+)(?:=(.+))?");

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Option(
            names = "--add-node",
            paramLabel = "REGION/ZONE[=DISK]",
            split = ",",
            description = "A storage node joins, such as eu/a or eu/a=500GiB. A new region is added too.")
    private List<String> addedNodes = new ArrayList<>();

    @Option(names = "--remove-node", paramLabel = "NODE", split = ",", description = "A node is removed.")
    private List<String> removedNodes = new ArrayList<>();

    @Option(
            names = "--remove-region",
            paramLabel = "REGION",
            split = ",",
            description = "A region is removed. Without --create and --alter, --home-region replaces it as a home.")
    private List<String> removedRegions = new ArrayList<>();

    @Option(names = "--create", paramLabel = "NAMESPACE", description = "A namespace is created.")
    private @Nullable String created;

    @Option(
            names = "--alter",
            paramLabel = "NAMESPACE",
            description = "A namespace gets another goal, home or regions.")
    private @Nullable String altered;

    @Option(names = "--shards", paramLabel = "N", description = "With --create: 1 to 1024. Default: 24.")
    private int shards;

    @Mixin
    private PlacementOptions placement = new PlacementOptions();

    @Option(
            names = "--lose-region",
            paramLabel = "REGION",
            description = "Also show whether the survivors have room if this region is lost after the change.")
    private String lostRegion = "";

    @Option(names = "--moves", description = "List the moves, up to 1000. JSON output always has them.")
    private boolean listsMoves;

    @Override
    public Integer call() {
        PlanRequest request = request();
        try (SkeinClient client = cluster.connect()) {
            PlanResponse report = BlockingClient.await(new OperatorCalls(client).plan(request));
            PlanFormat.print(cluster.output(), report, listsMoves);
            return PlanFormat.hasRoom(report) ? 0 : 1;
        }
    }

    private PlanRequest request() {
        Checks.check(created == null || altered == null, "--alter", String.valueOf(altered), "either it or --create");
        Checks.check(created != null || shards == 0, "--shards", shards, "only with --create");
        PlanRequest.Builder request = PlanRequest.newBuilder()
                .addAllAddNodes(addedNodes.stream().map(PlanCommand::addedNode).toList())
                .addAllRemoveNodes(removedNodes)
                .addAllRemoveRegions(removedRegions)
                .setLoseRegion(lostRegion);
        if (created != null) {
            request.addCreateNamespacesBuilder()
                    .setName(created)
                    .setShards(shards)
                    .setSurvivalGoal(goal())
                    .setHomeRegion(placement.home().orElse(""))
                    .addAllRegions(placement.regions().orElse(List.of()));
            return request.build();
        }
        if (altered != null) {
            var change = request.addAlterNamespacesBuilder().setName(altered);
            placement.goal().ifPresent(_ -> change.setSurvivalGoal(goal()));
            placement.home().ifPresent(change::setHomeRegion);
            placement
                    .regions()
                    .ifPresent(regions -> change.getResidencyBuilder().addAllRegions(regions));
            return request.build();
        }
        boolean rehomes = !removedRegions.isEmpty() || !lostRegion.isEmpty();
        Checks.check(
                placement.goal().isEmpty()
                        && placement.regions().isEmpty()
                        && (rehomes || placement.home().isEmpty()),
                "--alter",
                "not given",
                "it or --create, to name the namespace that the options are for");
        return request.setHomeRegion(placement.home().orElse("")).build();
    }

    private SurvivalGoal goal() {
        return placement
                .goal()
                .map(goal -> switch (goal) {
                    case ZONE -> SurvivalGoal.SURVIVAL_GOAL_ZONE;
                    case REGION -> SurvivalGoal.SURVIVAL_GOAL_REGION;
                    case DEFAULT -> SurvivalGoal.SURVIVAL_GOAL_UNSPECIFIED;
                })
                .orElse(SurvivalGoal.SURVIVAL_GOAL_UNSPECIFIED);
    }

    private static AddedNode addedNode(String text) {
        Matcher parts = ADDED_NODE.matcher(text);
        Checks.check(parts.matches(), "--add-node", text, "REGION/ZONE or REGION/ZONE=DISK");
        long disk = parts.group(3) == null ? 0 : Sizes.parse("--add-node", parts.group(3));
        return AddedNode.newBuilder()
                .setRegion(parts.group(1))
                .setZone(parts.group(2))
                .setDiskBytes(disk)
                .build();
    }
}
