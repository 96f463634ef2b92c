package dev.skein.server.gateway.transport;

import dev.skein.core.NodeId;
import dev.skein.proto.edge.v1.EmulationRequest;
import dev.skein.proto.node.v1.EmulateRequest;
import dev.skein.proto.node.v1.NodeServiceGrpc;
import dev.skein.server.gateway.session.EdgeSessions;
import dev.skein.server.peer.PeerCall;
import dev.skein.server.peer.PeerCalls;
import dev.skein.server.runtime.loop.TimeSlices;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Hands a session the commands that another connection carries, at whichever node it is. */
public final class Emulation {

    private static final Logger log = LoggerFactory.getLogger(Emulation.class);

    private static final int FORWARD_SECONDS_MAX = 5;

    private Emulation() {}

    /** Who is charged for the session's connections; empty if there is no such session. Completes on any thread. */
    public static CompletionStage<OptionalLong> emulate(EdgeSessions sessions, EmulationRequest asked) {
        if (asked.getNode().equals(sessions.parts().node())) {
            return CompletableFuture.completedFuture(
                    sessions.emulate(asked.getSession(), asked.getData().toByteArray()));
        }
        return peer(asked.getNode())
                .map(there -> forward(sessions.parts().peers(), there, asked))
                .orElse(CompletableFuture.completedFuture(OptionalLong.empty()));
    }

    /** The session is another node's: a balancer stands before the nodes. */
    private static CompletableFuture<OptionalLong> forward(PeerCalls peers, NodeId there, EmulationRequest asked) {

        EmulateRequest forwarded = EmulateRequest.newBuilder()
                .setSession(asked.getSession())
                .setFrame(asked.getData())
                .build();
        return peers.atNode(
                        there,
                        PeerCall.write(
                                Duration.ofSeconds(FORWARD_SECONDS_MAX),
                                node -> node.call(NodeServiceGrpc.getEmulateMethod(), forwarded)))
                .handle((answer, failure) -> {
                    if (failure != null) {
                        log.debug("{} was not reached: {}", asked.getNode(), failure.toString());
                    }
                    if (failure != null || !answer.getFound()) {
                        return OptionalLong.empty();
                    }
                    return OptionalLong.of(answer.hasShare() ? answer.getShare() : TimeSlices.UNIDENTIFIED);
                });
    }

    private static Optional<NodeId> peer(String node) {
        try {
            return Optional.of(new NodeId(node));
        } catch (IllegalArgumentException noName) {
            return Optional.empty();
        }
    }
}
