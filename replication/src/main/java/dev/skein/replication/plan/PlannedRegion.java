package dev.skein.replication.plan;

import dev.skein.replication.plan.NodeCondition.Health;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** A region during one planning run. */
final class PlannedRegion {

    final String name;

    /** The first node of each zone, then the second of each, so that neighbours are in different zones. */
    final List<PlannedNode> nodes = new ArrayList<>();

    private boolean lost;
    private int zones;
    private int zonesWithDead;

    PlannedRegion(String name) {
        this.name = name;
    }

    /** Called once, when all nodes have been added. */
    void seal() {
        lost = nodes.stream().noneMatch(PlannedNode::isAlive);
        zones = countZones(PlannedNode::stays);
        zonesWithDead = countZones(node -> !node.leaving);
        Map<String, Integer> seen = new HashMap<>();
        Map<PlannedNode, Integer> turn = new HashMap<>();
        nodes.sort(Comparator.comparing(PlannedNode::id));
        nodes.forEach(node -> turn.put(node, seen.merge(node.zone(), 1, Integer::sum)));
        nodes.sort(Comparator.comparing((PlannedNode node) -> turn.getOrDefault(node, 0))
                .thenComparing(PlannedNode::zone));
    }

    boolean isLost() {
        return lost;
    }

    /** Zones with a node that may keep replicas. */
    int zones() {
        return zones;
    }

    /** The same, if the dead nodes came back. */
    int zonesWithDead() {
        return zonesWithDead;
    }

    /** Whether a node is away that is expected back. Balancing without it would have to be undone. */
    boolean isUnsettled() {
        return nodes.stream().anyMatch(node -> !node.leaving && node.condition.health() == Health.UNREACHABLE);
    }

    List<PlannedNode> active() {
        return nodes.stream().filter(PlannedNode::isActive).toList();
    }

    private int countZones(Predicate<PlannedNode> counts) {
        return (int)
                nodes.stream().filter(counts).map(PlannedNode::zone).distinct().count();
    }
}
