package dev.skein.replication.host;

import dev.skein.core.NodeId;
import dev.skein.core.ShardId;
import dev.skein.proto.admin.v1.FsyncMode;
import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.admin.v1.ShardPlacement;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.NodeRecord;
import dev.skein.proto.replication.v1.ShardPolicy;
import dev.skein.replication.catchup.Candidate;
import dev.skein.replication.control.Placement;
import dev.skein.replication.control.RoomRules;
import dev.skein.replication.group.ShardDirective;
import dev.skein.replication.jraft.GroupNames;
import dev.skein.replication.jraft.Members;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a control state means for one node: which shards it hosts, and what it is to tell each of them. Thread-safe.
 */
final class ShardPlan {

    /** Nothing is known yet. */
    static final ShardPlan EMPTY = new ShardPlan(ControlState.getDefaultInstance());

    private final Map<String, NodeRecord> nodes = new HashMap<>();
    private final Set<String> draining;
    private final int featureLevel;
    private final TreeMap<ShardId, Placed> shards = new TreeMap<>();
    private final Map<ShardId, ShardDirective> directives = new ConcurrentHashMap<>();

    ShardPlan(ControlState state) {
        state.getNodesList().forEach(node -> nodes.put(node.getNode(), node));
        draining = new HashSet<>(state.getDrainingList());
        featureLevel = state.getFeatureLevel();
        for (Namespace namespace : state.getNamespacesList()) {
            for (ShardPlacement placement : namespace.getPlacementsList()) {
                ShardId shard = new ShardId(namespace.getSpec().getName(), placement.getShard());
                shards.put(shard, new Placed(namespace, placement));
            }
        }
    }

    /** Every shard of the cluster. */
    Map<ShardId, Placed> shards() {
        return shards;
    }

    Optional<Placed> shard(ShardId shard) {
        return Optional.ofNullable(shards.get(shard));
    }

    boolean hasChanges(ShardId shard) {
        return shard(shard).filter(placed -> placed.spec().getChanges()).isPresent();
    }

    /** Every registered node but this one. */
    List<NodeId> others(NodeId self) {
        return nodes.keySet().stream()
                .map(NodeId::new)
                .filter(node -> !node.equals(self))
                .toList();
    }

    /**
     * Nodes that may have a shard's entries, the likeliest first: after a move those that had them before are of use, too. Not asked of the
     * running replica, which can't answer while it starts, or holds the lock that its reader waits under.
     */
    List<NodeId> sources(ShardId shard, NodeId self) {
        Placed placed = shards.get(shard);
        return others(self).stream()
                .sorted(Comparator.comparing(node -> placed == null || !isPlacedOn(placed, node.value())))
                .toList();
    }

    /** Every other node with its distance. One that is not placed may still hold the entries of a shard that moved. */
    List<Candidate> candidates(NodeRecord self) {
        return nodes.values().stream()
                .filter(node -> !node.getNode().equals(self.getNode()))
                .map(node -> Candidate.of(node, self))
                .toList();
    }

    /** Whether a shard has, or should have, a replica on the node. */
    boolean isPlacedOn(Placed placed, String node) {
        return Placement.isOn(placed.placement(), node);
    }

    /** What to tell a shard's replica if leadership is to stay where it is. Made once: it is told at every tick. */
    ShardDirective directive(ShardId shard, Placed placed) {
        return directives.computeIfAbsent(
                shard,
                unknown -> new ShardDirective(
                        policy(placed.namespace()),
                        members(placed.placement().getVotersList()),
                        members(placed.placement().getLearnersList()),
                        Optional.empty(),
                        false));
    }

    /** Nodes that lead nothing if others can. */
    Set<String> draining() {
        return draining;
    }

    /** Where a shard has, or should have, replicas. */
    Set<NodeId> members(Placed placed) {
        return Stream.concat(placed.placement().getVotersList().stream(), placed.placement().getLearnersList().stream())
                .map(NodeId::new)
                .collect(Collectors.toSet());
    }

    /** The other voters, in the order of preference. */
    List<NodeId> heirs(Placed placed, NodeId self) {
        return placed.placement().getVotersList().stream()
                .map(NodeId::new)
                .filter(node -> !node.equals(self))
                .toList();
    }

    private List<String> members(List<String> names) {
        return names.stream()
                .map(nodes::get)
                .filter(node -> node != null)
                .map(node -> Members.text(new NodeId(node.getNode()), node.getStorageIncarnation()))
                .toList();
    }

    private ShardPolicy policy(Namespace namespace) {
        ShardPolicy.Builder policy = ShardPolicy.newBuilder();
        if (namespace.getSpec().hasPresence()) {
            policy.setPresence(namespace.getSpec().getPresence());
        }
        policy.setCompactAfterMs(
                RoomRules.inForce(namespace.getSpec(), featureLevel).getCompactAfterMs());
        if (namespace.getSpec().getRooms().getParticipants()) {
            policy.setUserRoomsMax(RoomRules.userRoomsMax(namespace.getSpec().getShards()));
        }
        return policy.setVersion(namespace.getVersion())
                .setEpoch(namespace.getEpoch())
                .setFeatureLevel(featureLevel)
                .setChanges(namespace.getSpec().getChanges())
                .setStoredBytesMax(Math.ceilDiv(
                        namespace.getSpec().getQuota().getStoredBytes(),
                        namespace.getSpec().getShards()))
                .setRetention(namespace.getSpec().getRetention())
                .setDedupWindowMs(namespace.getSpec().getDedupWindowMs())
                .build();
    }

    /** A shard's place. */
    record Placed(Namespace namespace, ShardPlacement placement) {

        private NamespaceSpec spec() {
            return namespace.getSpec();
        }

        /** The name of its Raft group. */
        String group() {
            return GroupNames.of(new ShardId(spec().getName(), placement.getShard()), namespace.getGeneration());
        }

        boolean syncsEveryAppend() {
            return spec().getFsync() != FsyncMode.FSYNC_MODE_INTERVAL;
        }

        /** Whether this identity was in the shard's first configuration. */
        boolean isBornWith(String member) {
            return placement.getBirthVotersList().contains(member)
                    || placement.getBirthLearnersList().contains(member);
        }
    }
}
