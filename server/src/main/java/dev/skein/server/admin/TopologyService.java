package dev.skein.server.admin;

import dev.skein.core.NodeId;
import dev.skein.proto.admin.v1.AddRegionRequest;
import dev.skein.proto.admin.v1.AddRegionResponse;
import dev.skein.proto.admin.v1.CancelNodeRemovalRequest;
import dev.skein.proto.admin.v1.CancelNodeRemovalResponse;
import dev.skein.proto.admin.v1.ListRegionsRequest;
import dev.skein.proto.admin.v1.ListRegionsResponse;
import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.admin.v1.Region;
import dev.skein.proto.admin.v1.RemoveRegionRequest;
import dev.skein.proto.admin.v1.RemoveRegionResponse;
import dev.skein.proto.admin.v1.TopologyGrpc;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.AddRegion;
import dev.skein.proto.replication.v1.ControlCommand;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.NodeRecord;
import dev.skein.proto.replication.v1.RemoveRegion;
import dev.skein.proto.replication.v1.SetLeaving;
import dev.skein.replication.Replication;
import dev.skein.replication.control.Topology;
import dev.skein.server.cluster.status.ClusterView;
import dev.skein.server.peer.ControlPlane;
import dev.skein.server.peer.PeerErrors;
import dev.skein.server.peer.Reply;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** The Topology service. It records what the operator wants; the balancer and {@link Departures} carry it out. */
public final class TopologyService extends TopologyGrpc.TopologyImplBase {

    private final List<String> foundingRegions;
    private final Replication replication;
    private final ControlPlane control;
    private final ClusterView view;

    public TopologyService(
            List<String> foundingRegions, Replication replication, ControlPlane control, ClusterView view) {
        this.foundingRegions = List.copyOf(foundingRegions);
        this.replication = replication;
        this.control = control;
        this.view = view;
    }

    @Override
    public void listRegions(ListRegionsRequest request, StreamObserver<ListRegionsResponse> caller) {
        Reply.now(caller, () -> {
            ControlState state = replication.control();
            ListRegionsResponse.Builder response = ListRegionsResponse.newBuilder();
            Topology.regions(state, foundingRegions).forEach(region -> response.addRegions(describe(state, region)));
            return response.build();
        });
    }

    @Override
    public void addRegion(AddRegionRequest request, StreamObserver<AddRegionResponse> caller) {
        Reply.async(caller, () -> {
            Topology.checkName("region", request.getName());
            return control.propose(ControlCommand.newBuilder()
                            .setAddRegion(AddRegion.newBuilder().setRegion(request.getName())))
                    .thenApply(added -> AddRegionResponse.getDefaultInstance());
        });
    }

    @Override
    public void removeRegion(RemoveRegionRequest request, StreamObserver<RemoveRegionResponse> caller) {
        Reply.async(caller, () -> beginRemoval(request).thenApply(begun -> progress(request.getName())));
    }

    @Override
    public void cancelNodeRemoval(CancelNodeRemovalRequest request, StreamObserver<CancelNodeRemovalResponse> caller) {
        Reply.async(
                caller,
                () -> control.propose(ControlCommand.newBuilder()
                                .setSetLeaving(SetLeaving.newBuilder().setNode(new NodeId(request.getNode()).value())))
                        .thenApply(kept -> CancelNodeRemovalResponse.getDefaultInstance()));
    }

    /** The leader decides whether the region exists, because this node's state may be behind. */
    private CompletableFuture<Void> beginRemoval(RemoveRegionRequest request) {
        Topology.checkName("region", request.getName());
        if (!request.getHomeRegion().isEmpty()) {
            Topology.checkName("homeRegion", request.getHomeRegion());
        }
        if (replication.control().getLeavingRegionsList().contains(request.getName())) {
            return CompletableFuture.completedFuture(null);
        }
        RemoveRegion.Builder removal =
                RemoveRegion.newBuilder().setRegion(request.getName()).setHomeRegion(request.getHomeRegion());
        return control.propose(ControlCommand.newBuilder().setRemoveRegion(removal))
                .exceptionallyCompose(failure -> PeerErrors.ofWrite(failure).getReason() == Reason.REASON_NOT_FOUND
                        ? CompletableFuture.completedFuture(null)
                        : CompletableFuture.failedFuture(failure));
    }

    private RemoveRegionResponse progress(String region) {
        ControlState state = replication.control();
        List<String> nodes = Topology.nodesIn(state, region);
        return RemoveRegionResponse.newBuilder()
                .setRemoved(!Topology.regions(state, foundingRegions).contains(region))
                .addAllNodesLeft(nodes)
                .setShardsLeft(nodes.stream().mapToInt(view::shardsNeeding).sum())
                .setSessionsLeft(nodes.stream().mapToInt(view::sessionsOn).sum())
                .build();
    }

    private static Region describe(ControlState state, String region) {
        List<String> nodes = Topology.nodesIn(state, region);
        long replicas = state.getNamespacesList().stream()
                .flatMap(namespace -> namespace.getPlacementsList().stream())
                .flatMap(shard -> Stream.concat(shard.getVotersList().stream(), shard.getLearnersList().stream()))
                .filter(Set.copyOf(nodes)::contains)
                .count();
        return Region.newBuilder()
                .setName(region)
                .addAllNodes(nodes.stream().sorted().toList())
                .addAllZones(state.getNodesList().stream()
                        .filter(node -> node.getRegion().equals(region))
                        .map(NodeRecord::getZone)
                        .distinct()
                        .sorted()
                        .toList())
                .addAllHomeOf(state.getNamespacesList().stream()
                        .map(Namespace::getSpec)
                        .filter(spec -> spec.getHomeRegion().equals(region))
                        .map(NamespaceSpec::getName)
                        .toList())
                .setReplicas((int) replicas)
                .setLeaving(state.getLeavingRegionsList().contains(region))
                .build();
    }
}
