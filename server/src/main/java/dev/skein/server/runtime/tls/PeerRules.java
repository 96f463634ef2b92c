package dev.skein.server.runtime.tls;

import dev.skein.core.Checks;
import dev.skein.core.tls.PeerIdentity;
import dev.skein.core.tls.PeerIdentity.Role;
import dev.skein.proto.node.v1.NodeServiceGrpc;
import dev.skein.server.runtime.rpc.RpcPolicies;
import dev.skein.server.runtime.rpc.RpcPolicy;
import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * Who may be at the other end of a connection. Each method answers with the problem in one line, or with nothing.
 *
 * @param cluster the cluster's configured name
 * @param regions the cluster's regions
 * @param members who belongs to it
 */
public record PeerRules(String cluster, List<String> regions, PeerMembership members) {

    /** Whether it is a node of this cluster: a member in its region, one that may become a member, or a gateway. */
    Optional<String> problemAsNode(PeerIdentity peer) {
        if (peer.role() == Role.CLIENT) {
            return problem("role", peer.role().name().toLowerCase(Locale.ROOT), "node");
        }
        return problemWithCluster(peer).or(() -> problemWithRegion(peer));
    }

    /** Whether it is the node that was called: the one whose address this is, if it is anybody's. */
    Optional<String> problemAt(String address, PeerIdentity peer) {
        Set<String> wanted = members.nodesAt(address);
        return problemAsNode(peer)
                .or(() -> wanted.isEmpty() || wanted.contains(peer.name())
                        ? Optional.empty()
                        : problem("node at " + address, nameOf(peer), String.join(" or ", wanted)));
    }

    /** Whether it may use the client port with a certificate. */
    Optional<String> problemAsClient(PeerIdentity peer) {
        return peer.role() == Role.CLIENT ? problemWithCluster(peer) : problemAsNode(peer);
    }

    /** Whether a node that passed {@link #problemAsNode} is a member, and not only one that may become one. */
    boolean isMember(PeerIdentity peer) {
        return members.regionOf(peer.name()).isPresent() || !members.isComplete();
    }

    /**
     * Whether such a node may call this RPC of the peer port. Before it has the control state, this node must accept an
     * unknown leader's log, but no administration.
     */
    boolean mayCall(PeerIdentity peer, MethodDescriptor<?, ?> method) {
        boolean administers = RpcPolicies.ofAdmin(method).isPresent()
                || method.getFullMethodName()
                        .equals(NodeServiceGrpc.getProposeControlMethod().getFullMethodName());
        return RpcPolicies.mayCall(RpcPolicy.Role.JOINING, method)
                || (administers ? members.regionOf(peer.name()).isPresent() : isMember(peer));
    }

    private Optional<String> problemWithCluster(PeerIdentity peer) {
        return peer.cluster().equals(cluster) ? Optional.empty() : problem("cluster", peer.cluster(), cluster);
    }

    private Optional<String> problemWithRegion(PeerIdentity peer) {
        Optional<String> known = members.regionOf(peer.name());
        if (known.isPresent()) {
            return known.get().equals(peer.region())
                    ? Optional.empty()
                    : problem("region of " + peer.name(), peer.region(), known.get());
        }
        return regions.contains(peer.region()) || members.admitsRegion(peer.region())
                ? Optional.empty()
                : problem("region of " + nameOf(peer), peer.region(), "one of " + String.join(", ", regions));
    }

    private static String nameOf(PeerIdentity peer) {
        return peer.role() == Role.GATEWAY ? "a gateway" : peer.name();
    }

    private static Optional<String> problem(String name, String value, String expected) {
        return Optional.of(Checks.text(name, value, expected));
    }
}
