package dev.skein.systemtests.faults.change;

import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.admin.v1.ShardPlacement;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Where the control state places every replica at one moment. Immutable. */
final class Placements {

    /** One voter or learner. */
    record Replica(String namespace, int shard, String node) {}

    private final Set<Replica> replicas = new HashSet<>();
    private final Map<String, String> homes = new HashMap<>();

    Placements(List<Namespace> namespaces) {
        for (Namespace namespace : namespaces) {
            String name = namespace.getSpec().getName();
            for (ShardPlacement shard : namespace.getPlacementsList()) {
                Stream.concat(shard.getVotersList().stream(), shard.getLearnersList().stream())
                        .forEach(node -> replicas.add(new Replica(name, shard.getShard(), node)));
                String home = shard.getHomeRegion();
                homes.put(
                        name + "/" + shard.getShard(),
                        home.isEmpty() ? namespace.getSpec().getHomeRegion() : home);
            }
        }
    }

    /** The home region of each {@code namespace/shard}. */
    Map<String, String> homes() {
        return Map.copyOf(homes);
    }

    List<Replica> on(Collection<String> nodes) {
        return replicas.stream()
                .filter(replica -> nodes.contains(replica.node()))
                .toList();
    }

    /** The replicas that had to be copied since an earlier moment. */
    int copiedSince(Placements earlier) {
        return (int) replicas.stream()
                .filter(replica -> !earlier.replicas.contains(replica))
                .count();
    }

    /** How many more replicas the fullest of these nodes has than the emptiest. */
    int spread(List<String> nodes) {
        IntSummaryStatistics counts =
                nodes.stream().mapToInt(node -> on(List.of(node)).size()).summaryStatistics();
        return counts.getMax() - counts.getMin();
    }

    /** The fewest moves among these nodes after which their spread is at most 1. */
    int movesToBalance(List<String> nodes) {
        int total = on(nodes).size();
        int low = total / nodes.size();
        int high = (total + nodes.size() - 1) / nodes.size();
        int lacking = 0;
        int excess = 0;
        for (String node : nodes) {
            int count = on(List.of(node)).size();
            lacking += Math.max(0, low - count);
            excess += Math.max(0, count - high);
        }
        return Math.max(lacking, excess);
    }
}
