package dev.skein.server.peer.locate;

import dev.skein.core.NodeId;
import dev.skein.core.ShardId;
import dev.skein.proto.client.v1.RegionRoute;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What gossip says of other nodes. Thread-safe, answers at once, may be out of date. */
public interface Neighbours {

    /** The node that leads a shard by the newest claim heard. */
    Optional<NodeId> leaderOf(ShardId shard);

    /** Whether a node is worth a try: not suspect, dead or gone. A node never heard of is. */
    boolean reachable(NodeId node);

    /** Round trip to a region in microseconds; {@code Long.MAX_VALUE} when not measured. */
    long rttMicros(String region);

    /** The peer addresses of the gateway-only nodes that have not died or left. */
    default Map<NodeId, String> gateways() {
        return Map.of();
    }

    /** The peer address of a gateway-only node. */
    default Optional<String> gatewayAddress(NodeId node) {
        return Optional.ofNullable(gateways().get(node));
    }

    /** Every region with its health and its nodes, in the order in which a client should try them. */
    default List<RegionRoute> routes(String client) {
        return List.of();
    }

    /** Where browsers reach a node, if they may be told. */
    default Optional<String> edgeAddress(String node) {
        return Optional.empty();
    }
}
