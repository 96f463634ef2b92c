package dev.skein.systemtests.faults.change;

import dev.skein.local.launch.RegionSize;
import dev.skein.local.process.ClusterException;
import dev.skein.proto.admin.v1.AlterNamespaceRequest;
import dev.skein.proto.admin.v1.Residency;
import dev.skein.systemtests.faults.environment.Ground;
import java.io.IOException;
import java.util.List;

/**
 * Adding a region and removing the first. One namespace is restricted to the first three regions meanwhile: it must
 * stay out of the new one, and must block the removal until the restriction is lifted.
 */
final class RegionChanges {

    private static final int REGIONS_FOR_GOAL = 3;

    private final Step step;
    private final Ground ground;
    private final String restricted;

    RegionChanges(Step step) {
        this.step = step;
        this.ground = step.ground();
        this.restricted = ground.homes().namespaces().get(1).name();
    }

    void add() throws IOException, InterruptedException {
        String region = ground.regions().contains("sa") ? "added" : "sa";
        restrictTo(ground.regions().subList(0, REGIONS_FOR_GOAL));
        long start = System.nanoTime();
        step.scaling().addRegion(region);
        RegionSize size = new RegionSize(region, ground.cluster().state().plan().zones(), 0);
        List<String> added =
                step.scaling().add(size.storageToAdd(ground.cluster().state()));
        step.disturbance().aimAt(added);
        step.await(region + " has replicas", () -> step.placements().on(added).isEmpty() ? "none" : step.unbalanced());
        step.reportSeconds(region + " has its replicas", start);
        long strays = step.placements().on(added).stream()
                .filter(replica -> replica.namespace().equals(restricted))
                .count();
        step.require("replicas of " + restricted + " outside its regions", (double) strays, 0);
    }

    void removeFirst() throws IOException, InterruptedException {
        String region = ground.regions().get(0);
        List<String> nodes = ground.nodes(region);
        step.require("unsafe removals that were not refused with the reason", isRefused(region) ? 0 : 1, 0);
        restrictTo(List.of());
        long start = System.nanoTime();
        step.disturbance().aimAt(nodes);
        step.insist(() -> step.scaling().decommissionRegion(region, step.timeout()));
        step.retire(nodes);
        step.reportSeconds(region + " is removed", start);
        Placements after = step.placements();
        step.require("replicas left in " + region, after.on(nodes).size(), 0);
        step.require(
                "shards at home in " + region,
                (double) after.homes().values().stream().filter(region::equals).count(),
                0);
    }

    private boolean isRefused(String region) throws IOException {
        try {
            step.scaling().decommissionRegion(region, step.timeout());
            return false;
        } catch (ClusterException refused) {
            String reason = String.valueOf(refused.getMessage());
            ground.progress().say("  " + reason);
            return reason.contains(restricted);
        }
    }

    private void restrictTo(List<String> regions) throws IOException, InterruptedException {
        step.alter(AlterNamespaceRequest.newBuilder()
                .setName(restricted)
                .setResidency(Residency.newBuilder().addAllRegions(regions)));
    }
}
