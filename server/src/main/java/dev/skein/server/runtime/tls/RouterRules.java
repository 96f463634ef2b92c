package dev.skein.server.runtime.tls;

import dev.skein.core.Checks;
import dev.skein.core.tls.PeerIdentity;
import dev.skein.proto.gossip.v1.ExchangeRequest;
import dev.skein.server.runtime.rpc.RpcPolicies;
import dev.skein.server.runtime.rpc.RpcPolicy;
import io.grpc.MethodDescriptor;
import java.util.Optional;

/** What the holder of a router certificate may do: gossip, as a router, under a name that no storage node has. */
final class RouterRules {

    private RouterRules() {}

    static boolean isRouter(PeerIdentity peer) {
        return peer.role() == PeerIdentity.Role.ROUTER;
    }

    /** For calls in both directions. */
    static Optional<String> problemWith(MethodDescriptor<?, ?> method) {
        return RpcPolicies.mayCall(RpcPolicy.Role.ROUTER, method) && RpcPolicies.mayServe(RpcPolicy.Role.ROUTER, method)
                ? Optional.empty()
                : Optional.of(Checks.text("role", "router", "node"));
    }

    static Optional<String> problemWith(Object request, PeerIdentity router, PeerMembership members) {
        boolean honest = request instanceof ExchangeRequest gossip
                && gossip.getSelf().getRouterOnly()
                && gossip.getSelf().getShardsLedCount() == 0
                && members.regionOf(router.name()).isEmpty();
        return honest
                ? Optional.empty()
                : Optional.of(Checks.text("self", router.name(), "a router's record, and no storage node's name"));
    }
}
