package dev.skein.client.internal.grpc;

import dev.skein.client.admin.PlanQuery;
import dev.skein.client.admin.PlanReport;
import dev.skein.proto.admin.v1.NodeForecast;
import dev.skein.proto.admin.v1.NodeShare;
import dev.skein.proto.admin.v1.PlanOutcome;
import dev.skein.proto.admin.v1.PlanRequest;
import dev.skein.proto.admin.v1.PlanResponse;
import dev.skein.proto.admin.v1.PlannedMove;
import dev.skein.proto.admin.v1.RegionLoss;
import java.util.Optional;

/** Translates dry runs between the API and the wire. */
final class PlanValues {

    private PlanValues() {}

    static PlanRequest request(PlanQuery query) {
        PlanRequest.Builder request = PlanRequest.newBuilder()
                .addAllRemoveNodes(query.removedNodes())
                .addAllRemoveRegions(query.removedRegions())
                .setHomeRegion(query.homeRegion())
                .setLoseRegion(query.lostRegion());
        query.addedNodes()
                .forEach(node -> request.addAddNodesBuilder()
                        .setRegion(node.region())
                        .setZone(node.zone())
                        .setDiskBytes(node.diskBytes()));
        query.created().forEach(spec -> request.addCreateNamespaces(AdminValues.spec(spec)));
        query.altered().forEach(change -> request.addAlterNamespaces(AdminValues.change(change)));
        return request.build();
    }

    static PlanReport report(PlanResponse response) {
        return new PlanReport(
                outcome(response.getChange()),
                response.hasLoss() ? Optional.of(loss(response.getLoss())) : Optional.empty(),
                response.getUnreachableList(),
                response.getShardsWithoutSize());
    }

    private static PlanReport.RegionLoss loss(RegionLoss loss) {
        return new PlanReport.RegionLoss(
                loss.getRegion(),
                loss.getShardsWithoutQuorum(),
                loss.getShardsWithoutReplica(),
                loss.getBelowGoalList(),
                outcome(loss.getRebuild()));
    }

    private static PlanReport.Outcome outcome(PlanOutcome outcome) {
        return new PlanReport.Outcome(
                outcome.getShardsMoved(),
                outcome.getCopies(),
                outcome.getBytes(),
                outcome.getLeaderChanges(),
                outcome.getMovesList().stream().map(PlanValues::move).toList(),
                outcome.getNodesList().stream().map(PlanValues::node).toList(),
                outcome.getProblemsList());
    }

    private static PlanReport.ShardMove move(PlannedMove move) {
        return new PlanReport.ShardMove(
                move.getNamespace(),
                move.getShard(),
                move.getAddedList(),
                move.getRemovedList(),
                move.getLeader(),
                move.getBytes());
    }

    private static PlanReport.NodeForecast node(NodeForecast node) {
        return new PlanReport.NodeForecast(
                node.getNode(),
                node.getRegion(),
                node.getZone(),
                share(node.getBefore()),
                share(node.getAfter()),
                node.getDiskBytes(),
                node.getFreeBytesAfter());
    }

    private static PlanReport.Share share(NodeShare share) {
        return new PlanReport.Share(share.getReplicas(), share.getLeaders(), share.getBytes());
    }
}
