package dev.skein.replication;

import dev.skein.proto.admin.v1.BalancerStatus;
import java.util.concurrent.CompletableFuture;

/** The balancer as any storage node sees it. Thread-safe; nothing blocks. */
public interface Balancing {

    /** What the control leader reported last, with the settings of this node's control state. */
    BalancerStatus status();

    /** Asks all nodes for their sizes. Completes within a few seconds; a node that does not respond counts as down. */
    CompletableFuture<ClusterLoad> load();
}
