package dev.skein.client.internal.grpc;

import dev.skein.client.topology.Region;
import dev.skein.client.topology.RegionRemoval;
import dev.skein.client.topology.Regions;
import dev.skein.proto.admin.v1.AddRegionRequest;
import dev.skein.proto.admin.v1.AddRegionResponse;
import dev.skein.proto.admin.v1.CancelNodeRemovalRequest;
import dev.skein.proto.admin.v1.CancelNodeRemovalResponse;
import dev.skein.proto.admin.v1.ListRegionsRequest;
import dev.skein.proto.admin.v1.ListRegionsResponse;
import dev.skein.proto.admin.v1.RemoveRegionRequest;
import dev.skein.proto.admin.v1.RemoveRegionResponse;
import dev.skein.proto.admin.v1.TopologyGrpc;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/** Sends the requests of the Topology service. */
public final class RegionRequests implements Regions {

    private final AdminCalls calls;

    public RegionRequests(AdminCalls calls) {
        this.calls = calls;
    }

    @Override
    public CompletableFuture<List<Region>> list() {
        return this.<ListRegionsResponse>send(
                        (stub, out) -> stub.listRegions(ListRegionsRequest.getDefaultInstance(), out))
                .thenApply(response -> response.getRegionsList().stream()
                        .map(each -> new Region(
                                each.getName(),
                                each.getNodesList(),
                                each.getZonesList(),
                                each.getHomeOfList(),
                                each.getReplicas(),
                                each.getLeaving()))
                        .toList());
    }

    @Override
    public CompletableFuture<Void> add(String region) {
        AddRegionRequest request = AddRegionRequest.newBuilder().setName(region).build();
        return this.<AddRegionResponse>send((stub, out) -> stub.addRegion(request, out))
                .thenAccept(added -> {});
    }

    @Override
    public CompletableFuture<RegionRemoval> remove(String region) {
        return remove(region, "");
    }

    @Override
    public CompletableFuture<RegionRemoval> remove(String region, String homeRegion) {
        RemoveRegionRequest request = RemoveRegionRequest.newBuilder()
                .setName(region)
                .setHomeRegion(homeRegion)
                .build();
        return this.<RemoveRegionResponse>send((stub, out) -> stub.removeRegion(request, out))
                .thenApply(left -> new RegionRemoval(
                        left.getRemoved(), left.getNodesLeftList(), left.getShardsLeft(), left.getSessionsLeft()));
    }

    @Override
    public CompletableFuture<Void> cancelNodeRemoval(String node) {
        CancelNodeRemovalRequest request =
                CancelNodeRemovalRequest.newBuilder().setNode(node).build();
        return this.<CancelNodeRemovalResponse>send((stub, out) -> stub.cancelNodeRemoval(request, out))
                .thenAccept(kept -> {});
    }

    private <T> CompletableFuture<T> send(BiConsumer<TopologyGrpc.TopologyStub, StreamObserver<T>> call) {
        return calls.send(
                true,
                (channel, millis, response) -> call.accept(
                        TopologyGrpc.newStub(channel).withDeadlineAfter(millis, TimeUnit.MILLISECONDS), response));
    }
}
