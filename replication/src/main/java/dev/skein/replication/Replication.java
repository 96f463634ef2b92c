package dev.skein.replication;

import dev.skein.core.NodeId;
import dev.skein.core.ShardId;
import dev.skein.proto.admin.v1.RecoverRequest;
import dev.skein.proto.admin.v1.RecoverResponse;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.ControlCommand;
import dev.skein.proto.replication.v1.ControlState;
import io.grpc.BindableService;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * This node's part in the control group and in all shards placed on it. Thread-safe. Started by
 * {@code ReplicationNode.start}; replicas come and go as the control group's placements say.
 */
public interface Replication extends AutoCloseable {

    /** Cluster-wide state as this node knows it: nodes, namespaces, placements. A snapshot; publishing never waits for it. */
    ControlState control();

    /** Called with each newer control state, on one thread, in order; once at registration with the present one. */
    void onControl(Consumer<ControlState> listener);

    /** As {@link #onControl}, with the commands in this node's log that it has not applied since its start. */
    default void onCredentials(Consumer<ControlState> listener) {
        onControl(listener);
    }

    /** Whether a state of {@link #control} lacks such commands. */
    default boolean isBehindLog(ControlState state) {
        return false;
    }

    /** Report of the control group's replica here, as if it were a shard. */
    ReplicaReport controlReport();

    /** The node that leads the control group, if known here. */
    Optional<NodeId> controlLeader();

    /**
     * Proposes a change at the control group. Only its leader takes it; others refuse with NOT_LEADER and a hint.
     *
     * @return the state's version after the change; fails with {@link ReplicationException}
     */
    CompletableFuture<Long> proposeControl(ControlCommand command);

    /**
     * Runs a forced recovery, or its dry run, with this node as the coordinator. Needs no quorum.
     *
     * @return fails with {@link ReplicationException}
     */
    default CompletableFuture<RecoverResponse> recover(RecoverRequest request) {
        return CompletableFuture.failedFuture(
                new ReplicationException(Reason.REASON_RECOVERY_REFUSED, "this node has no storage"));
    }

    /** The replica of a shard on this node. */
    Optional<ShardReplica> replica(ShardId shard);

    /** All replicas on this node. */
    List<ShardReplica> replicas();

    /** Services to offer on the node-to-node port. */
    List<BindableService> services();

    /** While on, leadership does not return to this node. It can still be elected, and take over in a drain. */
    default void starting(boolean on) {}

    /** Whether this node found replicas' storage from an earlier run. */
    default boolean hasRestarted() {
        return false;
    }

    /** Hands all leaderships away and takes none while on; see {@link #leaderships()}. */
    void drain(boolean on);

    /** Shards this node leads now. */
    int leaderships();

    /** Whether this node has learned that it was removed from the cluster. */
    default boolean isRemoved() {
        return false;
    }

    /** Empty while any shard's replica here is active. Otherwise a number that changes whenever their reports may. */
    default OptionalLong restingRevision() {
        return OptionalLong.empty();
    }

    /** Why this node's storage takes no part, if it doesn't. */
    Optional<String> quarantined();

    /** What this node's search for rot has come to. */
    default ScrubReport scrubbed() {
        return ScrubReport.NONE;
    }

    /** Nodes that this one has asked in vain lately, whether or not it hears of them. */
    default List<String> unheard() {
        return List.of();
    }

    /** How this node's disk is. */
    default DiskReport disk() {
        return DiskReport.WELL;
    }

    /** The balancer; empty until the replicas run, and on a node without working storage. */
    default Optional<Balancing> balancing() {
        return Optional.empty();
    }

    /** Stops every replica and closes the storage; blocks until done. */
    @Override
    void close();
}
