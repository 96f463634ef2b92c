package dev.skein.replication.recovery;

import dev.skein.core.Checks;
import dev.skein.proto.admin.v1.RecoverRequest;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.FencedNode;
import dev.skein.proto.replication.v1.NodeRecord;
import dev.skein.proto.replication.v1.SurvivorReport;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.control.LostNodes;
import dev.skein.replication.control.Topology;
import dev.skein.replication.jraft.GroupNames;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Who is lost and who has survived. Every registered node must be one or the other: a node that is merely unreachable
 * would neither be fenced nor know whom to fence, and could help the lost ones to a quorum.
 *
 * @param state the control state after the best surviving control log
 * @param fenced the lost storages, and those that earlier recoveries have fenced
 */
record Census(
        ControlState state,
        GroupSurvey control,
        List<NodeRecord> survivors,
        List<NodeRecord> lost,
        List<FencedNode> fenced) {

    /**
     * Asks all nodes, and checks the request against their responses.
     *
     * @param own this node's report
     * @throws ReplicationException INVALID_ARGUMENT or RECOVERY_REFUSED
     */
    static Census take(Peers peers, SurvivorReport own, RecoverRequest request, List<String> regions)
            throws InterruptedException {
        Map<String, SurvivorReport> reports = new HashMap<>();
        Set<NodeRecord> asked = new HashSet<>();
        ControlState state = own.getState();
        // A better control log may name nodes that this node's does not.
        while (!asked.containsAll(state.getNodesList())) {
            reports.putAll(peers.describe(
                    state.getNodesList().stream().filter(asked::add).toList()));
            reports.entrySet().removeIf(report -> !isMember(report.getKey(), report.getValue(), own));
            state = bestState(reports.values()).orElse(state);
        }
        checkNames(request, state, own, Topology.regions(state, regions));
        return of(state, reports, own, request);
    }

    private static boolean isMember(String node, SurvivorReport report, SurvivorReport own) {
        return report.getNode().equals(node)
                && report.getState().getClusterId().equals(own.getState().getClusterId())
                && !LostNodes.isFenced(own.getFencedList(), node, report.getStorageIncarnation());
    }

    private static GroupSurvey controlOf(Collection<SurvivorReport> reports) {
        return new GroupSurvey(
                GroupNames.CONTROL,
                reports.stream().map(SurvivorReport::getControl).toList());
    }

    private static Optional<ControlState> bestState(Collection<SurvivorReport> reports) {
        return controlOf(reports)
                .best()
                .flatMap(best -> reports.stream()
                        .filter(report -> report.getControl().equals(best))
                        .findAny())
                .map(SurvivorReport::getState);
    }

    private static void checkNames(
            RecoverRequest request, ControlState state, SurvivorReport own, List<String> regions) {
        Set<String> nodes = new TreeSet<>();
        state.getNodesList().forEach(node -> nodes.add(node.getNode()));
        own.getFencedList().forEach(node -> nodes.add(node.getNode()));
        request.getLostNodesList().forEach(node -> checkName("lost node", node, nodes));
        request.getLostRegionsList().forEach(region -> checkName("lost region", region, regions));
    }

    private static void checkName(String field, String name, Collection<String> known) {
        if (!known.contains(name)) {
            throw new ReplicationException(
                    Reason.REASON_INVALID_ARGUMENT, Checks.text(field, name, "one of " + String.join(", ", known)));
        }
    }

    private static Census of(
            ControlState state, Map<String, SurvivorReport> reports, SurvivorReport own, RecoverRequest request) {
        List<FencedNode> fenced = reports.values().stream()
                .map(SurvivorReport::getFencedList)
                .reduce(own.getFencedList(), LostNodes::merge);
        boolean guess = request.getDryRun() && request.getLostNodesCount() + request.getLostRegionsCount() == 0;
        List<NodeRecord> survivors = new ArrayList<>();
        List<NodeRecord> lost = new ArrayList<>();
        for (NodeRecord node : state.getNodesList()) {
            SurvivorReport report = reports.get(node.getNode());
            boolean responds = report != null && report.getStorageIncarnation() == node.getStorageIncarnation();
            boolean named = request.getLostNodesList().contains(node.getNode())
                    || request.getLostRegionsList().contains(node.getRegion());
            if (LostNodes.isFenced(fenced, node) || (!responds && (named || guess))) {
                lost.add(node);
            } else if (named) {
                throw refusal("lost node", node.getNode() + " responds", "a node that is gone; stop it first");
            } else if (responds) {
                survivors.add(node);
            } else {
                throw refusal(
                        "node", node.getNode() + " does not respond", "every node either running or named as lost");
            }
        }
        if (survivors.stream().noneMatch(node -> node.getNode().equals(own.getNode()))) {
            throw refusal("node", own.getNode(), "a surviving member; ask another node");
        }
        if (!request.getHomeRegion().isEmpty()) {
            checkName(
                    "home region",
                    request.getHomeRegion(),
                    survivors.stream().map(NodeRecord::getRegion).distinct().toList());
        }
        List<FencedNode> added = lost.stream()
                .map(node -> LostNodes.fence(node.getNode(), node.getStorageIncarnation()))
                .toList();
        GroupSurvey control = controlOf(
                survivors.stream().map(node -> reports.get(node.getNode())).toList());
        return new Census(state, control, survivors, lost, LostNodes.merge(fenced, added));
    }

    private static ReplicationException refusal(String field, String value, String expected) {
        return new ReplicationException(Reason.REASON_RECOVERY_REFUSED, Checks.text(field, value, expected));
    }

    /** The survivors as {@code node:incarnation}. */
    Set<String> members() {
        return survivors.stream().map(Peers::member).collect(Collectors.toSet());
    }
}
