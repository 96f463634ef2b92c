package dev.skein.server.gateway.api;

import dev.skein.core.NodeId;
import dev.skein.proto.node.v1.DescribeEdgeRequest;
import dev.skein.proto.node.v1.DescribeEdgeResponse;
import dev.skein.proto.node.v1.NodeServiceGrpc;
import dev.skein.proto.node.v1.NodeServiceGrpc.NodeServiceStub;
import dev.skein.proto.node.v1.SteerSessionsRequest;
import dev.skein.proto.node.v1.SteerSessionsResponse;
import dev.skein.server.gateway.channel.EdgeParts;
import dev.skein.server.gateway.session.EdgeSessions;
import dev.skein.server.peer.UnaryAnswer;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks the edges of all nodes. A node that doesn't answer in time is named, and the others have done what was asked. Thread-safe. */
final class Steering {

    private static final Logger log = LoggerFactory.getLogger(Steering.class);

    private static final int NODE_SECONDS_MAX = 3;

    private final EdgeSessions sessions;
    private final EdgeParts parts;

    Steering(EdgeSessions sessions) {
        this.sessions = sessions;
        this.parts = sessions.parts();
    }

    /**
     * What the nodes said.
     *
     * @param answers by node
     * @param unreached nodes that said nothing
     */
    record Everywhere<T>(Map<String, T> answers, List<String> unreached) {}

    CompletableFuture<Everywhere<SteerSessionsResponse>> steer(SteerSessionsRequest request) {
        return ask(
                () -> SteerSessionsResponse.newBuilder()
                        .setSessions(sessions.steer(request))
                        .build(),
                (there, out) -> there.steerSessions(request, out));
    }

    CompletableFuture<Everywhere<DescribeEdgeResponse>> describe(DescribeEdgeRequest request) {
        return ask(() -> sessions.describe(request), (there, out) -> there.describeEdge(request, out));
    }

    private <T> CompletableFuture<Everywhere<T>> ask(
            Supplier<T> here, BiConsumer<NodeServiceStub, StreamObserver<T>> there) {
        Map<String, CompletableFuture<T>> calls = new TreeMap<>();
        calls.put(parts.node(), CompletableFuture.completedFuture(here.get()));
        Set<NodeId> nodes = new TreeSet<>(parts.shards().members());
        nodes.addAll(parts.neighbours().gateways().keySet());
        for (NodeId node : nodes) {
            if (!node.value().equals(parts.node())) {
                parts.peers()
                        .to(node)
                        .map(channel ->
                                NodeServiceGrpc.newStub(channel).withDeadlineAfter(NODE_SECONDS_MAX, TimeUnit.SECONDS))
                        .ifPresent(stub -> calls.put(node.value(), UnaryAnswer.of(out -> there.accept(stub, out))));
            }
        }
        return CompletableFuture.allOf(calls.values().toArray(CompletableFuture[]::new))
                .handle((done, anyFailure) -> gather(calls));
    }

    private static <T> Everywhere<T> gather(Map<String, CompletableFuture<T>> calls) {
        Everywhere<T> all = new Everywhere<>(new TreeMap<>(), new ArrayList<>());
        calls.forEach((node, call) -> {
            try {
                all.answers().put(node, call.join());
            } catch (CompletionException failure) {
                log.debug("the edge of {} was not reached: {}", node, String.valueOf(failure.getCause()));
                all.unreached().add(node);
            }
        });
        return all;
    }
}
