package dev.skein.server.admin.plan;

import dev.skein.core.Checks;
import dev.skein.proto.admin.v1.AddedNode;
import dev.skein.proto.admin.v1.PlanRequest;
import dev.skein.proto.admin.v1.PlanResponse;
import dev.skein.proto.replication.v1.AddRegion;
import dev.skein.proto.replication.v1.ControlCommand;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.NodeRecord;
import dev.skein.proto.replication.v1.RemoveRegion;
import dev.skein.proto.replication.v1.SetLeaving;
import dev.skein.replication.ClusterLoad;
import dev.skein.replication.balance.PlannerInput;
import dev.skein.replication.control.PlannedCommands;
import dev.skein.replication.control.Topology;
import dev.skein.replication.plan.NodeCondition;
import dev.skein.replication.plan.Plan;
import dev.skein.replication.plan.Planner;
import dev.skein.server.admin.NamespaceChecks;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.regex.Pattern;

/** Makes the changes of one request on a copy of the control state, and lets the planner finish them. */
final class DryRun {

    /** More than the largest cluster that was simulated. */
    static final int ADDED_NODES_MAX = 256;

    /** Each of these takes a run of the planner. */
    static final int COMMANDS_MAX = 32;

    private static final Pattern ZONE = Pattern.compile("[!-~]{1,64}");

    private final List<String> founding;
    private Projection present;
    private int nextNumber = 1;

    private DryRun(ControlState state, List<String> founding, ClusterLoad load) {
        this.founding = founding;
        this.present = new Projection(state, PlannerInput.of(load, Set.of()).withoutOutages());
    }

    /**
     * @throws IllegalArgumentException if the request is malformed
     * @throws dev.skein.replication.ReplicationException if a change would be refused
     */
    static PlanResponse run(PlanRequest request, ControlState state, List<String> founding, ClusterLoad load) {
        checkSize(request);
        DryRun run = new DryRun(state, founding, load);
        request.getAddNodesList().forEach(run::add);
        Projection before = run.present;
        run.change(request);
        Plan plan = Planner.plan(run.present.state(), run.present.conditions());
        Projection after = run.present.after(plan.moves());
        PlanResponse.Builder response = PlanResponse.newBuilder()
                .setChange(Outcomes.between(before, after, plan.obstacles()))
                .addAllUnreachable(load.down().stream().sorted().toList())
                .setShardsWithoutSize((int) before.placements().keySet().stream()
                        .filter(shard -> !load.shardBytes().containsKey(shard))
                        .count());
        if (!request.getLoseRegion().isEmpty()) {
            response.setLoss(LossOfRegion.forecast(after, founding, request));
        }
        return response.build();
    }

    private static void checkSize(PlanRequest request) {
        int nodes = request.getAddNodesCount();
        Checks.check(nodes <= ADDED_NODES_MAX, "added nodes", nodes, "at most " + ADDED_NODES_MAX);
        int commands = request.getCreateNamespacesCount()
                + request.getAlterNamespacesCount()
                + request.getRemoveNodesCount()
                + request.getRemoveRegionsCount();
        Checks.check(commands <= COMMANDS_MAX, "changes other than added nodes", commands, "at most " + COMMANDS_MAX);
    }

    private void add(AddedNode added) {
        Checks.check(ZONE.matcher(added.getZone()).matches(), "zone", added.getZone(), "a name of 1 to 64 characters");
        Checks.check(added.getDiskBytes() >= 0, "disk_bytes", Long.toUnsignedString(added.getDiskBytes()), "less");
        apply(command().setAddRegion(AddRegion.newBuilder().setRegion(added.getRegion())));
        NodeRecord.Builder node = NodeRecord.newBuilder()
                .setNode(unusedId())
                .setRegion(added.getRegion())
                .setZone(added.getZone());
        long disk = added.getDiskBytes() > 0
                ? added.getDiskBytes()
                : smallestDisk(Topology.nodesIn(present.state(), added.getRegion()))
                        .orElseGet(() -> smallestDisk(
                                        List.copyOf(present.conditions().nodes().keySet()))
                                .orElse(0));
        Map<String, NodeCondition> nodes = new HashMap<>(present.conditions().nodes());
        nodes.put(node.getNode(), new NodeCondition(NodeCondition.Health.ALIVE, disk, disk));
        present = new Projection(present.state().toBuilder().addNodes(node).build(), present.withNodes(nodes));
    }

    private void change(PlanRequest request) {
        List<String> regions = Topology.stayingRegions(present.state(), founding);
        request.getCreateNamespacesList()
                .forEach(spec -> apply(command().setCreateNamespace(NamespaceChecks.accepted(spec, regions))));
        request.getAlterNamespacesList()
                .forEach(change -> apply(command().setAlterNamespace(NamespaceChecks.accepted(change, regions))));
        for (String node : request.getRemoveNodesList()) {
            apply(command().setSetLeaving(SetLeaving.newBuilder().setNode(node).setLeaving(true)));
        }
        for (String region : request.getRemoveRegionsList()) {
            apply(command()
                    .setRemoveRegion(
                            RemoveRegion.newBuilder().setRegion(region).setHomeRegion(request.getHomeRegion())));
        }
    }

    private void apply(ControlCommand.Builder command) {
        ControlState next = new PlannedCommands(present.state(), founding, present.conditions()).after(command.build());
        present = command.hasAddRegion() ? new Projection(next, present.conditions()) : present.movedTo(next);
    }

    private OptionalLong smallestDisk(List<String> nodes) {
        return nodes.stream()
                .mapToLong(node -> present.conditions().node(node).capacityBytes())
                .filter(bytes -> bytes > 0)
                .min();
    }

    private String unusedId() {
        String id = "new-" + nextNumber++;
        return present.state().getNodesList().stream()
                        .anyMatch(node -> node.getNode().equals(id))
                ? unusedId()
                : id;
    }

    private static ControlCommand.Builder command() {
        return ControlCommand.newBuilder();
    }
}
