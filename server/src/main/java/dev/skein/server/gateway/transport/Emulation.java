package dev.skein.server.gateway.transport;

import dev.skein.core.NodeId;
import dev.skein.proto.edge.v1.EmulationRequest;
import dev.skein.proto.node.v1.EmulateRequest;
import dev.skein.proto.node.v1.EmulateResponse;
import dev.skein.proto.node.v1.NodeServiceGrpc;
import dev.skein.server.gateway.session.EdgeSessions;
import dev.skein.server.peer.PeerCall;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hands a session the commands and polls that other connections carry, at whichever node it is: a load balancer may
 * send each request to another one. The responses complete on any thread.
 */
public final class Emulation {

    private static final Logger log = LoggerFactory.getLogger(Emulation.class);

    private static final int FORWARD_SECONDS_MAX = 5;

    private Emulation() {}

    /** Passes on a frame of commands. */
    public static CompletableFuture<EmulateResponse> emulate(EdgeSessions sessions, EmulationRequest asked) {
        EmulateRequest request = EmulateRequest.newBuilder()
                .setSession(asked.getSession())
                .setFrame(asked.getData())
                .build();
        return send(sessions, asked.getNode(), request, Duration.ZERO);
    }

    /** Fetches the replies after a position; see {@link PollTransport}. */
    public static CompletableFuture<EmulateResponse> poll(
            EdgeSessions sessions, EmulationRequest asked, long position) {
        EmulateRequest request = EmulateRequest.newBuilder()
                .setSession(asked.getSession())
                .setPollPosition(position)
                .build();
        return send(sessions, asked.getNode(), request, Duration.ofMillis(PollTransport.WAIT_MILLIS_MAX));
    }

    private static CompletableFuture<EmulateResponse> send(
            EdgeSessions sessions, String node, EmulateRequest request, Duration wait) {
        if (node.equals(sessions.parts().node())) {
            return sessions.emulate(request);
        }
        PeerCall<EmulateResponse> call = PeerCall.write(
                wait.plusSeconds(FORWARD_SECONDS_MAX), peer -> peer.call(NodeServiceGrpc.getEmulateMethod(), request));
        return peer(node)
                .map(there -> sessions.parts().peers().atNode(there, call).exceptionally(failure -> {
                    log.debug("{} was not reached: {}", node, failure.toString());
                    return EmulateResponse.getDefaultInstance();
                }))
                .orElse(CompletableFuture.completedFuture(EmulateResponse.getDefaultInstance()));
    }

    private static Optional<NodeId> peer(String node) {
        try {
            return Optional.of(new NodeId(node));
        } catch (IllegalArgumentException noName) {
            return Optional.empty();
        }
    }
}
