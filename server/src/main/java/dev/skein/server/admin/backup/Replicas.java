package dev.skein.server.admin.backup;

import dev.skein.core.ChannelName;
import dev.skein.core.Checks;
import dev.skein.core.NodeId;
import dev.skein.core.ShardId;
import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.replication.Replication;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.ShardReplica;
import dev.skein.replication.control.FeatureGate;
import dev.skein.server.peer.PeerErrors;
import dev.skein.server.peer.Reply;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Finds the local replica of a shard, also in a namespace that clients do not see yet. Thread-safe. */
final class Replicas {

    private final NodeId self;
    private final Replication replication;

    Replicas(NodeId self, Replication replication) {
        this.self = self;
        this.replication = replication;
    }

    static Optional<Namespace> find(ControlState state, String name) {
        return state.getNamespacesList().stream()
                .filter(namespace -> namespace.getSpec().getName().equals(name))
                .findFirst();
    }

    /** A failure of a call to another node. That node may not have received the namespace yet. */
    static ReplicationException ofPeer(Throwable failure) {
        var error = PeerErrors.ofWrite(failure);
        return error.getReason() == Reason.REASON_UNKNOWN_NAMESPACE
                ? new ReplicationException(Reason.REASON_NO_REPLICA, error.getText())
                : new ReplicationException(error);
    }

    /** Local work, which may refuse a request with any of the exceptions that {@link Reply} knows. */
    static <T> CompletableFuture<T> refusing(Supplier<CompletableFuture<T>> work) {
        return CompletableFuture.completedFuture(work)
                .thenCompose(Supplier::get)
                .exceptionally(failure -> {
                    throw Reply.asRefusal(failure);
                });
    }

    NodeId self() {
        return self;
    }

    /** The namespace with this name and epoch, which must have the shard. */
    Namespace namespace(String name, long epoch, int shard) {
        ChannelName.checkNamespace(name);
        ControlState state = replication.control();
        FeatureGate.requireServing(state);
        Namespace namespace = find(state, name)
                .filter(found -> found.getEpoch() == epoch)
                .orElseThrow(() -> new ReplicationException(
                        Reason.REASON_UNKNOWN_NAMESPACE,
                        Checks.text("namespace", name, "one that has not been deleted since the operation began")));
        int shards = namespace.getSpec().getShards();
        Checks.check(shard >= 0 && shard < shards, "shard", Integer.toUnsignedString(shard), "0 to " + (shards - 1));
        return namespace;
    }

    /** The replica on this node. */
    ShardReplica local(Namespace namespace, int shard) {
        String name = namespace.getSpec().getName();
        Optional<ShardReplica> replica = replication.replica(new ShardId(name, shard));
        // The name may have been reused since the caller looked it up.
        namespace(name, namespace.getEpoch(), shard);
        return replica.orElseThrow(() -> new ReplicationException(
                Reason.REASON_NO_REPLICA, "node " + self + " has no replica of shard " + shard + " of " + name));
    }
}
