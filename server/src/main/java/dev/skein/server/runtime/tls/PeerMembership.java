package dev.skein.server.runtime.tls;

import java.util.Optional;
import java.util.Set;

/** Who belongs to the cluster, as far as this node knows. Called by any thread; must not block. */
public interface PeerMembership {

    /** The region of a node; empty when the node is unknown. */
    Optional<String> regionOf(String node);

    /** The nodes whose peer address this is; empty when it is nobody's. */
    Set<String> nodesAt(String address);

    /** Whether nodes may be in a region that the configuration does not name. */
    default boolean admitsRegion(String region) {
        return false;
    }

    /** Whether the control group has been heard of: before that, a node that is unknown may be a member all the same. */
    boolean isComplete();
}
