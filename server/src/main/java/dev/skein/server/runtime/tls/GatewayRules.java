package dev.skein.server.runtime.tls;

import dev.skein.core.Checks;
import dev.skein.core.tls.PeerIdentity;
import dev.skein.proto.admin.v1.AdminGrpc;
import dev.skein.proto.admin.v1.AuditCopiesGrpc;
import dev.skein.proto.admin.v1.SyncAuditRequest;
import dev.skein.proto.gossip.v1.ExchangeRequest;
import dev.skein.proto.gossip.v1.GossipGrpc;
import dev.skein.proto.gossip.v1.MemberRecord;
import dev.skein.proto.node.v1.GatewaysGrpc;
import dev.skein.proto.node.v1.LeasesGrpc;
import dev.skein.proto.node.v1.NodeServiceGrpc;
import dev.skein.proto.node.v1.WatchControlRequest;
import dev.skein.proto.replication.v1.DiscoverRequest;
import dev.skein.proto.replication.v1.DiscoveryGrpc;
import io.grpc.MethodDescriptor;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What the holder of a gateway certificate may do on the peer port: serve clients, gossip and follow the control state.
 * It takes no part in Raft, proposes no control command, and cannot export, erase or recover.
 */
final class GatewayRules {

    private static final Set<String> CALLED_BY_GATEWAYS = names(
            DiscoveryGrpc.getDiscoverMethod(),
            GossipGrpc.getExchangeMethod(),
            GatewaysGrpc.getWatchControlMethod(),
            GatewaysGrpc.getRelayMethod(),
            NodeServiceGrpc.getForwardMethod(),
            NodeServiceGrpc.getFollowMethod(),
            NodeServiceGrpc.getReadChannelMethod(),
            NodeServiceGrpc.getChannelHeadMethod(),
            NodeServiceGrpc.getScanShardMethod(),
            NodeServiceGrpc.getChangePresenceMethod(),
            NodeServiceGrpc.getReadMembersMethod(),
            NodeServiceGrpc.getWatchMembersMethod(),
            NodeServiceGrpc.getRemoveMessagesMethod(),
            NodeServiceGrpc.getEmulateMethod(),
            NodeServiceGrpc.getSteerSessionsMethod(),
            NodeServiceGrpc.getDescribeEdgeMethod(),
            LeasesGrpc.getAttachMethod(),
            LeasesGrpc.getInspectShardMethod(),
            AuditCopiesGrpc.getSyncAuditMethod());

    private static final Set<String> SERVED_BY_GATEWAYS = names(
            GossipGrpc.getExchangeMethod(),
            NodeServiceGrpc.getEmulateMethod(),
            NodeServiceGrpc.getSteerSessionsMethod(),
            NodeServiceGrpc.getDescribeEdgeMethod(),
            AdminGrpc.getDrainMethod());

    private GatewayRules() {}

    static Optional<String> problemCalling(MethodDescriptor<?, ?> method) {
        return problemUnless(CALLED_BY_GATEWAYS.contains(method.getFullMethodName()), "role", "gateway", "node");
    }

    static Optional<String> problemServing(MethodDescriptor<?, ?> method) {
        return problemUnless(SERVED_BY_GATEWAYS.contains(method.getFullMethodName()), "role", "gateway", "node");
    }

    /** A gateway may use any name that no storage node has, in the region of its certificate. */
    static Optional<String> problemWith(Object request, PeerIdentity gateway, PeerMembership members) {
        if (request instanceof ExchangeRequest gossip) {
            MemberRecord self = gossip.getSelf();
            return problemWithName(self.getNode(), members)
                    .or(() -> problemWithRegion(self.getRegion(), gateway))
                    .or(() -> problemUnless(
                            self.getGateway() && self.getShardsLedCount() == 0,
                            "self",
                            self.getNode(),
                            "a gateway's record"));
        } else if (request instanceof WatchControlRequest watch) {
            return problemWithRegion(watch.getRegion(), gateway);
        } else if (request instanceof DiscoverRequest discover) {
            return problemUnless(
                    !discover.hasFounder(), "founder", discover.getFounder().getNode(), "none from a gateway");
        } else if (request instanceof SyncAuditRequest audit) {
            return problemUnless(!audit.hasHoldings(), "holdings", "present", "none: a gateway only adds entries")
                    .or(() -> audit.getEntriesList().stream()
                            .flatMap(entry -> problemWithName(entry.getRecord().getNode(), members).stream())
                            .findFirst());
        }
        return Optional.empty();
    }

    private static Optional<String> problemWithName(String node, PeerMembership members) {
        return problemUnless(members.regionOf(node).isEmpty(), "node", node, "a name that no storage node has");
    }

    private static Optional<String> problemWithRegion(String region, PeerIdentity gateway) {
        return problemUnless(
                region.equals(gateway.region()), "region", region, gateway.region() + ", as in the certificate");
    }

    private static Optional<String> problemUnless(boolean holds, String name, String value, String expected) {
        return holds ? Optional.empty() : Optional.of(Checks.text(name, value, expected));
    }

    private static Set<String> names(MethodDescriptor<?, ?>... methods) {
        return Stream.of(methods).map(MethodDescriptor::getFullMethodName).collect(Collectors.toUnmodifiableSet());
    }
}
