package dev.skein.server.admin;

import dev.skein.proto.node.v1.GetProgressRequest;
import dev.skein.proto.node.v1.GetProgressResponse;
import dev.skein.proto.node.v1.NodeProgressGrpc;
import dev.skein.replication.Replication;
import dev.skein.replication.group.ClusterClock;
import dev.skein.server.peer.Peer;
import dev.skein.server.peer.PeerCall;
import dev.skein.server.peer.Reply;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Tells other nodes which revocations this node enforces, and its wall clock. Thread-safe. */
public final class ProgressService extends NodeProgressGrpc.NodeProgressImplBase {

    private final ClusterClock clock;
    private final Supplier<List<String>> gateways;
    private volatile long version;

    /**
     * Create it after the node's access control, which then receives each state first.
     *
     * @param gateways the gateway-only nodes that follow this node
     */
    public ProgressService(Replication replication, ClusterClock clock, Supplier<List<String>> gateways) {
        this.clock = clock;
        this.gateways = gateways;
        replication.onCredentials(state -> version = state.getVersion());
    }

    /** Asks a node, which may be this one. */
    public PeerCall<GetProgressResponse> call(Duration timeout) {
        return PeerCall.read(timeout, ProgressService::request)
                .locally(() -> CompletableFuture.completedFuture(progress()));
    }

    @Override
    public void getProgress(GetProgressRequest request, StreamObserver<GetProgressResponse> caller) {
        Reply.now(caller, this::progress);
    }

    private GetProgressResponse progress() {
        return GetProgressResponse.newBuilder()
                .setControlVersion(version)
                .addAllGateways(gateways.get())
                .setWallClockMs(clock.machineMillis())
                .build();
    }

    private static CompletableFuture<GetProgressResponse> request(Peer node) {
        return node.call(NodeProgressGrpc.getGetProgressMethod(), GetProgressRequest.getDefaultInstance());
    }
}
