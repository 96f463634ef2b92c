package dev.skein.server.gateway.transport;

import dev.skein.core.NodeId;
import dev.skein.proto.edge.v1.EmulationRequest;
import dev.skein.proto.node.v1.EmulateRequest;
import dev.skein.proto.node.v1.EmulateResponse;
import dev.skein.proto.node.v1.NodeServiceGrpc;
import dev.skein.server.gateway.session.EdgeSessions;
import dev.skein.server.peer.UnaryAnswer;
import io.grpc.ManagedChannel;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Hands a session the commands that another connection carries, at whichever node it is. */
public final class Emulation {

    private static final Logger log = LoggerFactory.getLogger(Emulation.class);

    private static final int FORWARD_SECONDS_MAX = 5;

    private Emulation() {}

    /** Whether there is such a session; completes on any thread. */
    public static CompletionStage<Boolean> emulate(EdgeSessions sessions, EmulationRequest asked) {
        if (asked.getNode().equals(sessions.parts().node())) {
            return CompletableFuture.completedFuture(
                    sessions.emulate(asked.getSession(), asked.getData().toByteArray()));
        }
        return peer(sessions, asked.getNode())
                .map(there -> forward(there, asked))
                .orElse(CompletableFuture.completedFuture(false));
    }

    /** The session is another node's: a balancer stands before the nodes. */
    private static CompletableFuture<Boolean> forward(ManagedChannel there, EmulationRequest asked) {

        EmulateRequest forwarded = EmulateRequest.newBuilder()
                .setSession(asked.getSession())
                .setFrame(asked.getData())
                .build();
        var stub = NodeServiceGrpc.newStub(there).withDeadlineAfter(FORWARD_SECONDS_MAX, TimeUnit.SECONDS);
        return UnaryAnswer.<EmulateResponse>of(out -> stub.emulate(forwarded, out))
                .handle((answer, failure) -> {
                    if (failure != null) {
                        log.debug("{} was not reached: {}", asked.getNode(), failure.toString());
                    }
                    return failure == null && answer.getFound();
                });
    }

    private static Optional<ManagedChannel> peer(EdgeSessions sessions, String node) {
        try {
            return sessions.parts().peers().to(new NodeId(node));
        } catch (IllegalArgumentException noName) {
            return Optional.empty();
        }
    }
}
