package dev.skein.replication.plan;

import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.admin.v1.ShardPlacement;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.NodeRecord;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The working copy of a cluster that one planning run changes. */
final class Layout {

    /** Those with nodes, in order of preference. */
    final List<PlannedRegion> regions;

    final List<PlannedShard> shards = new ArrayList<>();
    final Conditions conditions;
    private final Map<String, PlannedNode> nodes = new HashMap<>();

    Layout(ControlState state, Conditions conditions) {
        this.conditions = conditions;
        Map<String, PlannedRegion> byName = new LinkedHashMap<>();
        state.getRegionsList().forEach(name -> byName.put(name, new PlannedRegion(name)));
        // One more than there are, for a namespace that is being created.
        int namespaces = state.getNamespacesCount() + 1;
        for (NodeRecord record : state.getNodesList()) {
            PlannedRegion region = byName.computeIfAbsent(record.getRegion(), PlannedRegion::new);
            PlannedNode node = new PlannedNode(
                    record, region, conditions.node(record.getNode()), status(record, state), namespaces);
            region.nodes.add(node);
            nodes.put(node.id(), node);
        }
        regions = byName.values().stream().filter(each -> !each.nodes.isEmpty()).toList();
        regions.forEach(PlannedRegion::seal);
        for (int i = 0; i < state.getNamespacesCount(); i++) {
            Namespace namespace = state.getNamespaces(i);
            for (ShardPlacement placement : namespace.getPlacementsList()) {
                add(namespace.getSpec(), i, placement);
            }
        }
        for (PlannedNode node : nodes.values()) {
            node.limitDisk();
            // Searches look at the head of this list only, so it must be a fair sample of the namespaces.
            node.shards.sort(Comparator.comparingInt(Layout::scatter));
        }
    }

    PlannedShard add(NamespaceSpec spec, int namespace, ShardPlacement placement) {
        PlannedShard shard = new PlannedShard(spec, namespace, placement, conditions);
        shard.place(nodes(placement.getVotersList()), nodes(placement.getLearnersList()));
        shard.origin.addAll(shard.replicas());
        shards.add(shard);
        return shard;
    }

    /** The regions that can store a shard, in order of preference, starting at its home region if that is one. */
    List<PlannedRegion> regionsOf(PlannedShard shard) {
        List<PlannedRegion> ring = new ArrayList<>();
        int home = 0;
        for (PlannedRegion region : regions) {
            if (shard.mayUse(region) && region.zones() > 0) {
                home = region.name.equals(shard.homeRegion()) ? ring.size() : home;
                ring.add(region);
            }
        }
        Collections.rotate(ring, -home);
        return ring;
    }

    /** The differences from the control state, the most urgent first. */
    List<Move> moves() {
        List<Move> moves = new ArrayList<>();
        for (PlannedShard shard : shards) {
            ShardPlacement to = shard.placement();
            if (differs(shard.from, to)) {
                long copies = shard.replicas().stream()
                        .filter(node -> !shard.origin.contains(node))
                        .count();
                moves.add(new Move(shard.id, shard.from, to, shard.cause, copies * shard.bytes));
            }
        }
        moves.sort(Comparator.comparing(Move::cause));
        return moves;
    }

    private static boolean differs(ShardPlacement from, ShardPlacement to) {
        return !from.getVotersList().equals(to.getVotersList())
                || !from.getLearnersList().equals(to.getLearnersList())
                || from.getMoveRequested() != to.getMoveRequested()
                || !from.getHomeRegion().equals(to.getHomeRegion())
                || !from.getQuorumRegion().equals(to.getQuorumRegion());
    }

    private List<PlannedNode> nodes(List<String> ids) {
        return ids.stream().map(nodes::get).filter(Objects::nonNull).toList();
    }

    private static PlannedNode.Status status(NodeRecord node, ControlState state) {
        if (state.getLeavingList().contains(node.getNode())) {
            return PlannedNode.Status.LEAVING;
        }
        return state.getDrainingList().contains(node.getNode())
                ? PlannedNode.Status.DRAINING
                : PlannedNode.Status.SERVING;
    }

    private static int scatter(PlannedShard shard) {
        return (shard.namespace * 7_919 + shard.id.number()) * 0x9E3779B9;
    }
}
