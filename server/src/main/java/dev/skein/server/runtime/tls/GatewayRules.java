package dev.skein.server.runtime.tls;

import dev.skein.core.Checks;
import dev.skein.core.tls.PeerIdentity;
import dev.skein.proto.admin.v1.SyncAuditRequest;
import dev.skein.proto.gossip.v1.ExchangeRequest;
import dev.skein.proto.gossip.v1.MemberRecord;
import dev.skein.proto.node.v1.WatchControlRequest;
import dev.skein.proto.replication.v1.DiscoverRequest;
import dev.skein.server.runtime.rpc.RpcPolicies;
import dev.skein.server.runtime.rpc.RpcPolicy;
import io.grpc.MethodDescriptor;
import java.util.Optional;

/**
 * What the holder of a gateway certificate may do on the peer port: serve clients, gossip and follow the control state.
 * It takes no part in Raft, proposes no control command, and cannot export, erase or recover.
 */
final class GatewayRules {

    private GatewayRules() {}

    static Optional<String> problemCalling(MethodDescriptor<?, ?> method) {
        return problemUnless(RpcPolicies.mayCall(RpcPolicy.Role.GATEWAY, method), "role", "gateway", "node");
    }

    static Optional<String> problemServing(MethodDescriptor<?, ?> method) {
        return problemUnless(RpcPolicies.mayServe(RpcPolicy.Role.GATEWAY, method), "role", "gateway", "node");
    }

    /** A gateway may use any name that no storage node has, in the region of its certificate. */
    static Optional<String> problemWith(Object request, PeerIdentity gateway, PeerMembership members) {
        return switch (request) {
            case ExchangeRequest gossip -> {
                MemberRecord self = gossip.getSelf();
                yield problemWithName(self.getNode(), members)
                        .or(() -> problemWithRegion(self.getRegion(), gateway))
                        .or(() -> problemUnless(
                                self.getGateway() && self.getShardsLedCount() == 0,
                                "self",
                                self.getNode(),
                                "a gateway's record"));
            }
            case WatchControlRequest watch -> problemWithRegion(watch.getRegion(), gateway);
            case DiscoverRequest discover ->
                problemUnless(
                        !discover.hasFounder(), "founder", discover.getFounder().getNode(), "none from a gateway");
            case SyncAuditRequest audit ->
                problemUnless(!audit.hasHoldings(), "holdings", "present", "none: a gateway only adds entries")
                        .or(() -> audit.getEntriesList().stream()
                                .flatMap(entry ->
                                        problemWithName(entry.getRecord().getNode(), members).stream())
                                .findFirst());
            default -> Optional.empty();
        };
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
}
