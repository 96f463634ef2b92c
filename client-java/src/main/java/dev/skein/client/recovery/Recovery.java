package dev.skein.client.recovery;

import java.util.concurrent.CompletableFuture;

/**
 * Forced recovery of the shards, and of the control group, that have lost a majority of their voters for good. Needs
 * the permission {@code recover}, and no quorum. The futures fail with a {@code SkeinException}; its reason is
 * {@code RECOVERY_REFUSED} if a lost node responds, or another node does not.
 */
public interface Recovery {

    /**
     * Reports what {@link #recover} would do, and changes nothing. If the request names no node and no region, all
     * nodes that do not respond count as lost.
     */
    CompletableFuture<RecoveryReport> preview(RecoveryRequest request);

    /**
     * Fences the lost nodes for good, and restarts each group without a quorum from its best surviving replica.
     * Acknowledged messages that no survivor has are lost. Call it again after a failure, and as long as
     * {@link RecoveryReport#shardsLeft()} is not 0. It may take minutes, whatever the client's request timeout.
     */
    CompletableFuture<RecoveryReport> recover(RecoveryRequest request);
}
