package dev.skein.server.admin.plan;

import dev.skein.core.ShardId;
import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.admin.v1.NodeShare;
import dev.skein.proto.admin.v1.ShardPlacement;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.replication.plan.Conditions;
import dev.skein.replication.plan.Move;
import dev.skein.replication.plan.NodeCondition;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A possible state of the cluster, with the free space that its nodes would have. */
record Projection(ControlState state, Conditions conditions) {

    /** Another state, in which each node's free space has changed by the bytes that it gains or loses. */
    Projection movedTo(ControlState next) {
        Map<String, NodeShare> before = shares();
        Map<String, NodeShare> after = new Projection(next, conditions).shares();
        Map<String, NodeCondition> nodes = new HashMap<>(conditions.nodes());
        nodes.replaceAll((node, was) -> {
            long gained = share(after, node).getBytes() - share(before, node).getBytes();
            return new NodeCondition(was.health(), was.capacityBytes(), was.freeBytes() - gained);
        });
        return new Projection(next, withNodes(nodes));
    }

    /** The state after some moves. */
    Projection after(List<Move> moves) {
        ControlState.Builder next = state.toBuilder();
        Map<String, Namespace.Builder> namespaces = new HashMap<>();
        next.getNamespacesBuilderList()
                .forEach(namespace -> namespaces.put(namespace.getSpec().getName(), namespace));
        for (Move move : moves) {
            namespaces.computeIfPresent(
                    move.shard().namespace(),
                    (name, namespace) -> namespace.setPlacements(move.shard().number(), move.to()));
        }
        return movedTo(next.build());
    }

    Conditions withNodes(Map<String, NodeCondition> nodes) {
        return new Conditions(nodes, conditions.shardBytes(), conditions.homes(), conditions.moving());
    }

    /** In the order of the control state. */
    Map<ShardId, ShardPlacement> placements() {
        Map<ShardId, ShardPlacement> placements = new LinkedHashMap<>();
        for (Namespace namespace : state.getNamespacesList()) {
            for (ShardPlacement shard : namespace.getPlacementsList()) {
                placements.put(new ShardId(namespace.getSpec().getName(), shard.getShard()), shard);
            }
        }
        return placements;
    }

    /** What is placed on each node that has replicas. */
    Map<String, NodeShare> shares() {
        Map<String, NodeShare> shares = new HashMap<>();
        placements()
                .forEach((shard, placed) -> members(placed).forEach(node -> {
                    NodeShare was = share(shares, node);
                    shares.put(
                            node,
                            NodeShare.newBuilder()
                                    .setReplicas(was.getReplicas() + 1)
                                    .setLeaders(was.getLeaders()
                                            + (placed.getVoters(0).equals(node) ? 1 : 0))
                                    .setBytes(was.getBytes() + bytes(shard))
                                    .build());
                }));
        return shares;
    }

    long bytes(ShardId shard) {
        return conditions.shardBytes().getOrDefault(shard, 0L);
    }

    static NodeShare share(Map<String, NodeShare> shares, String node) {
        return shares.getOrDefault(node, NodeShare.getDefaultInstance());
    }

    static List<String> members(ShardPlacement placed) {
        return Stream.concat(placed.getVotersList().stream(), placed.getLearnersList().stream())
                .toList();
    }
}
