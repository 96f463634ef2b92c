package dev.skein.server.gateway.api;

import dev.skein.core.NodeId;
import dev.skein.proto.node.v1.DescribeEdgeRequest;
import dev.skein.proto.node.v1.DescribeEdgeResponse;
import dev.skein.proto.node.v1.NodeServiceGrpc;
import dev.skein.proto.node.v1.SteerSessionsRequest;
import dev.skein.proto.node.v1.SteerSessionsResponse;
import dev.skein.server.gateway.channel.EdgeParts;
import dev.skein.server.gateway.session.EdgeSessions;
import dev.skein.server.peer.Peer;
import dev.skein.server.peer.PeerCall;
import dev.skein.server.peer.PeerCalls;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/** Asks the edges of all nodes. A node that doesn't answer in time is named, and the others have done what was asked. Thread-safe. */
final class Steering {

    private static final int NODE_SECONDS_MAX = 3;

    private final EdgeSessions sessions;
    private final EdgeParts parts;

    Steering(EdgeSessions sessions) {
        this.sessions = sessions;
        this.parts = sessions.parts();
    }

    CompletableFuture<PeerCalls.Responses<SteerSessionsResponse>> steer(SteerSessionsRequest request) {
        return ask(
                () -> SteerSessionsResponse.newBuilder()
                        .setSessions(sessions.steer(request))
                        .build(),
                there -> there.call(NodeServiceGrpc.getSteerSessionsMethod(), request));
    }

    CompletableFuture<PeerCalls.Responses<DescribeEdgeResponse>> describe(DescribeEdgeRequest request) {
        return ask(
                () -> sessions.describe(request),
                there -> there.call(NodeServiceGrpc.getDescribeEdgeMethod(), request));
    }

    private <T> CompletableFuture<PeerCalls.Responses<T>> ask(
            Supplier<T> here, Function<Peer, CompletableFuture<T>> there) {
        CompletableFuture<T> own = CompletableFuture.completedFuture(here.get());
        Set<NodeId> nodes = new TreeSet<>(parts.shards().members());
        nodes.addAll(parts.neighbours().gateways().keySet());
        nodes.add(new NodeId(parts.node()));
        return parts.peers()
                .atEach(
                        nodes,
                        PeerCall.write(Duration.ofSeconds(NODE_SECONDS_MAX), there)
                                .locally(() -> own));
    }
}
