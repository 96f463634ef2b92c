package dev.skein.server.admin.backup;

import dev.skein.core.ChannelName;
import dev.skein.core.Checks;
import dev.skein.core.FeatureLevel;
import dev.skein.core.NodeId;
import dev.skein.core.ShardId;
import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.admin.v1.ShardPlacement;
import dev.skein.proto.backup.v1.BackupPeerGrpc;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.error.v1.RetryClass;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.NodeRecord;
import dev.skein.replication.Replication;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.ShardReplica;
import dev.skein.replication.control.FeatureGate;
import dev.skein.server.peer.ControlPlane;
import dev.skein.server.peer.locate.Neighbours;
import dev.skein.server.peer.locate.PeerChannels;
import dev.skein.wire.Errors;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/** Finds the replicas of a shard, also in a namespace that clients do not see yet. Thread-safe. */
final class Replicas {

    private final NodeId self;
    private final Replication replication;
    private final PeerChannels peers;
    private final Neighbours neighbours;

    Replicas(NodeId self, Replication replication, PeerChannels peers, Neighbours neighbours) {
        this.self = self;
        this.replication = replication;
        this.peers = peers;
        this.neighbours = neighbours;
    }

    static Optional<Namespace> find(ControlState state, String name) {
        return state.getNamespacesList().stream()
                .filter(namespace -> namespace.getSpec().getName().equals(name))
                .findFirst();
    }

    /** Calls the nodes in turn, until one answers or refuses for good. Otherwise fails as the first one did. */
    static <T> CompletableFuture<T> firstAnswer(List<NodeId> nodes, Function<NodeId, CompletableFuture<T>> call) {
        if (nodes.isEmpty()) {
            return CompletableFuture.failedFuture(
                    new ReplicationException(Reason.REASON_NO_REPLICA, "no replica of the shard is reachable"));
        }
        return CompletableFuture.completedFuture(nodes.get(0)).thenCompose(call).exceptionallyCompose(failure -> {
            if (nodes.size() == 1 || isFinal(failure)) {
                return CompletableFuture.failedFuture(failure);
            }
            return firstAnswer(nodes.subList(1, nodes.size()), call)
                    .exceptionallyCompose(later -> CompletableFuture.failedFuture(isFinal(later) ? later : failure));
        });
    }

    /** A failure of a call to another node. That node may not have received the namespace yet. */
    static ReplicationException ofPeer(Throwable failure) {
        var error = ControlPlane.errorOf(failure);
        return error.getReason() == Reason.REASON_UNKNOWN_NAMESPACE
                ? new ReplicationException(Reason.REASON_NO_REPLICA, error.getText())
                : new ReplicationException(error);
    }

    NodeId self() {
        return self;
    }

    /** The namespace with this name and epoch, which must have the shard. */
    Namespace namespace(String name, long epoch, int shard) {
        ChannelName.checkNamespace(name);
        ControlState state = replication.control();
        FeatureGate.require(state, FeatureLevel.DELETION, "backup and restore");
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

    BackupPeerGrpc.BackupPeerStub at(NodeId node) {
        return BackupPeerGrpc.newStub(peers.to(node)
                .orElseThrow(
                        () -> new ReplicationException(Reason.REASON_NO_REPLICA, "node " + node + " has no address")));
    }

    /** The reachable nodes with a replica: this one first, then by round-trip time. */
    List<NodeId> nearest(Namespace namespace, int shard) {
        Map<String, Long> distances = new HashMap<>();
        for (NodeRecord node : replication.control().getNodesList()) {
            distances.put(node.getNode(), neighbours.rttMicros(node.getRegion()));
        }
        distances.put(self.value(), -1L);
        ShardPlacement placement = placement(namespace, shard);
        return reachable(Stream.concat(placement.getVotersList().stream(), placement.getLearnersList().stream())
                .sorted(Comparator.comparingLong(node -> distances.getOrDefault(node, Long.MAX_VALUE))));
    }

    /** The reachable nodes that may lead the shard, the likeliest first. */
    List<NodeId> leaders(Namespace namespace, int shard) {
        Optional<String> known = replication
                .replica(new ShardId(namespace.getSpec().getName(), shard))
                .flatMap(ShardReplica::leader)
                .map(NodeId::value);
        return reachable(Stream.concat(known.stream(), placement(namespace, shard).getVotersList().stream()));
    }

    private List<NodeId> reachable(Stream<String> nodes) {
        return nodes.distinct()
                .map(NodeId::new)
                .filter(node -> node.equals(self) || neighbours.reachable(node))
                .toList();
    }

    private static ShardPlacement placement(Namespace namespace, int shard) {
        return namespace.getPlacementsList().stream()
                .filter(placement -> placement.getShard() == shard)
                .findFirst()
                .orElse(ShardPlacement.getDefaultInstance());
    }

    private static boolean isFinal(Throwable failure) {
        return Errors.retryClass(ControlPlane.errorOf(failure).getReason()) == RetryClass.RETRY_CLASS_NEVER;
    }
}
