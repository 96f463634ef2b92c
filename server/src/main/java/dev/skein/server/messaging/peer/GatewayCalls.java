package dev.skein.server.messaging.peer;

import dev.skein.proto.node.v1.DescribeEdgeRequest;
import dev.skein.proto.node.v1.DescribeEdgeResponse;
import dev.skein.proto.node.v1.EmulateRequest;
import dev.skein.proto.node.v1.EmulateResponse;
import dev.skein.proto.node.v1.SteerSessionsRequest;
import java.util.concurrent.CompletableFuture;

/** What other nodes may ask of this node's gateway. Thread-safe. */
public interface GatewayCalls {

    /** Hands a frame of commands or a long poll to a session. Completes on any thread. */
    CompletableFuture<EmulateResponse> emulate(EmulateRequest request);

    /** Passes an order to a user's sessions, and returns how many got it. */
    int steer(SteerSessionsRequest request);

    DescribeEdgeResponse describe(DescribeEdgeRequest request);
}
