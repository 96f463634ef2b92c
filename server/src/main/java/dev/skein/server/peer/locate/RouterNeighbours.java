package dev.skein.server.peer.locate;

import dev.skein.core.NodeId;
import dev.skein.core.ShardId;
import dev.skein.core.TimeSource;
import dev.skein.proto.client.v1.RegionRoute;
import dev.skein.proto.client.v1.ResolveRequest;
import dev.skein.proto.gossip.v1.MemberRecord;
import dev.skein.router.RouterNode;
import dev.skein.router.RouterNode.MemberState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** The neighbours as this node's gossip knows them. */
public final class RouterNeighbours implements Neighbours {

    private static final long REFRESH_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final RouterNode router;
    private final String ownRegion;
    private final TimeSource time;
    private volatile Doubts doubts = new Doubts(Set.of(), Map.of(), Map.of(), 0, true);

    public RouterNeighbours(RouterNode router, String ownRegion, TimeSource time) {
        this.router = router;
        this.ownRegion = ownRegion;
        this.time = time;
    }

    @Override
    public Optional<NodeId> leaderOf(ShardId shard) {
        return router.leaderOf(shard.group()).map(NodeId::new);
    }

    @Override
    public boolean reachable(NodeId node) {
        return !snapshot().nodes.contains(node.value());
    }

    @Override
    public long rttMicros(String region) {
        return region.equals(ownRegion)
                ? 0
                : router.rttMicros(ownRegion, region).orElse(Long.MAX_VALUE);
    }

    @Override
    public Map<NodeId, String> gateways() {
        return snapshot().gateways;
    }

    @Override
    public List<RegionRoute> routes(String client) {
        return router.resolve(ResolveRequest.newBuilder()
                        .setClientId(client)
                        .setClientRegion(ownRegion)
                        .build())
                .getRegionsList();
    }

    @Override
    public Optional<String> edgeAddress(String node) {
        return Optional.ofNullable(snapshot().edges.get(node));
    }

    /** Looked up at most once per interval: this is asked for every read. */
    private Doubts snapshot() {
        Doubts present = doubts;
        long now = time.nanoTime();
        if (present.none || now - present.atNanos > REFRESH_NANOS) {
            List<RouterNode.MemberView> members = router.members();
            Map<NodeId, String> gateways = members.stream()
                    .filter(member -> member.state() == MemberState.ALIVE || member.state() == MemberState.SUSPECT)
                    .map(RouterNode.MemberView::record)
                    .filter(MemberRecord::getGateway)
                    .collect(Collectors.toUnmodifiableMap(
                            record -> new NodeId(record.getNode()), MemberRecord::getPeerAddress));
            Set<String> nodes = members.stream()
                    .filter(member -> member.state() != MemberState.ALIVE
                            || member.record().getFallsBehind())
                    .map(member -> member.record().getNode())
                    .collect(Collectors.toSet());
            Map<String, String> edges = members.stream()
                    .map(RouterNode.MemberView::record)
                    .filter(record ->
                            record.getEdgeListed() || !record.getEdgePath().isEmpty())
                    .filter(record -> !record.getEdgeAddress().isEmpty())
                    .collect(Collectors.toUnmodifiableMap(
                            MemberRecord::getNode, record -> record.getEdgeAddress() + record.getEdgePath()));
            present = new Doubts(nodes, gateways, edges, now, false);
            doubts = present;
        }
        return present;
    }

    private record Doubts(
            Set<String> nodes, Map<NodeId, String> gateways, Map<String, String> edges, long atNanos, boolean none) {}
}
