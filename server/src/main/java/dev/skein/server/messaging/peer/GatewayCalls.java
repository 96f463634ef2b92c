package dev.skein.server.messaging.peer;

import dev.skein.proto.node.v1.DescribeEdgeRequest;
import dev.skein.proto.node.v1.DescribeEdgeResponse;
import dev.skein.proto.node.v1.SteerSessionsRequest;
import java.util.OptionalLong;

/** What other nodes may ask of this node's gateway. Thread-safe. */
public interface GatewayCalls {

    /** Hands a frame of commands to the session with this secret. Returns its user's share; empty if there is none. */
    OptionalLong emulate(String secret, byte[] frame);

    /** Passes an order to a user's sessions, and returns how many got it. */
    int steer(SteerSessionsRequest request);

    DescribeEdgeResponse describe(DescribeEdgeRequest request);
}
