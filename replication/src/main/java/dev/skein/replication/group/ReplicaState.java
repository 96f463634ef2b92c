package dev.skein.replication.group;

import dev.skein.core.NodeId;
import dev.skein.core.ShardId;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.replication.ReplicationException;
import dev.skein.wire.Errors;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Whether a replica runs and leads, and the refusals that follow. Its parts share this; any thread may read it. */
final class ReplicaState {
    final ShardId shard;
    final Activity activity = new Activity();

    volatile @Nullable ShardLog log;

    volatile Optional<NodeId> leader = Optional.empty();

    volatile Optional<String> fenced = Optional.empty();

    volatile boolean closed;

    // Why publishes are refused here although this replica leads; told by the host's thread.
    volatile Optional<Error> refusal = Optional.empty();

    // The term in which this replica leads; 0 when it doesn't. Written by the apply thread.
    volatile long leadingTerm;

    ReplicaState(ShardId shard) {
        this.shard = shard;
    }

    ShardLog requireLog() {
        ShardLog attached = log;
        if (attached == null) {
            throw new IllegalStateException("shard " + shard + " has no log yet");
        }
        return attached;
    }

    /** The refusal for a caller who will wait for a leader. */
    Error turnAway() {
        ShardLog attached = log;
        if (attached != null) {
            attached.needLeader();
        }
        return notLeading();
    }

    Error notLeading() {
        Optional<String> stopped = fenced;
        if (stopped.isPresent()) {
            return Errors.of(Reason.REASON_SHARD_FENCED, "shard " + shard + ": " + stopped.get());
        }
        Optional<NodeId> known = leader;
        if (known.isPresent() && leadingTerm == 0) {
            return Errors.of(
                    Reason.REASON_NOT_LEADER,
                    "shard " + shard + " is led by " + known.get(),
                    Map.of("leader", known.get().value()));
        }
        return Errors.of(Reason.REASON_NO_LEADER, "shard " + shard + " has no leader now").toBuilder()
                .setRetryAfterMs(50)
                .build();
    }

    boolean stopped() {
        return closed || fenced.isPresent();
    }

    void requireRunning() {
        if (stopped()) {
            throw stoppedHere();
        }
    }

    ReplicationException stoppedHere() {
        return new ReplicationException(Reason.REASON_SHARD_FENCED, "shard " + shard + ": stopped on this node");
    }

    ReplicationException starting() {
        return new ReplicationException(Reason.REASON_STARTING, "shard " + shard + " is starting");
    }
}
