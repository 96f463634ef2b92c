package dev.skein.replication.plan;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.core.ShardId;
import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.admin.v1.ShardPlacement;
import dev.skein.proto.admin.v1.SurvivalGoal;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.NodeRecord;
import dev.skein.replication.plan.NodeCondition.Health;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A control state that plans are applied to. It checks every move with rules of its own, not the planner's. */
final class SimulatedCluster {

    final ControlState.Builder state = ControlState.newBuilder();
    final Map<String, Health> health = new HashMap<>();
    final Map<String, Long> capacities = new HashMap<>();
    final Map<ShardId, Long> sizes = new HashMap<>();
    final Map<ShardId, ShardHome> homes = new HashMap<>();
    private final Map<String, NodeRecord> nodes = new HashMap<>();

    /** Nodes named region-1 and so on, going round the zones a, b and c. */
    static SimulatedCluster of(int nodesPerRegion, String... regions) {
        SimulatedCluster cluster = new SimulatedCluster();
        for (String region : regions) {
            for (int i = 0; i < nodesPerRegion; i++) {
                cluster.add(region, String.valueOf((char) ('a' + i % 3)));
            }
        }
        return cluster;
    }

    static NamespaceSpec.Builder spec(String name, int shards, SurvivalGoal goal, String home) {
        return NamespaceSpec.newBuilder()
                .setName(name)
                .setShards(shards)
                .setSurvivalGoal(goal)
                .setHomeRegion(home);
    }

    String add(String region, String zone) {
        long earlier = nodes.values().stream()
                .filter(node -> node.getRegion().equals(region))
                .count();
        NodeRecord node = NodeRecord.newBuilder()
                .setNode(region + "-" + (earlier + 1))
                .setRegion(region)
                .setZone(zone)
                .build();
        nodes.put(node.getNode(), node);
        state.addNodes(node);
        return node.getNode();
    }

    /** Forgets the leaving nodes that have no replicas. */
    void removeEmpty() {
        Map<String, Long> replicas = replicas();
        List<NodeRecord> kept = new ArrayList<>(state.getNodesList());
        kept.removeIf(node -> state.getLeavingList().contains(node.getNode()) && replicas.get(node.getNode()) == 0);
        state.clearNodes().addAllNodes(kept);
    }

    /** Returns why it could not. */
    Optional<String> create(NamespaceSpec.Builder spec) {
        Planner.Placed placed = Planner.create(state.build(), spec.build(), Conditions.NONE);
        if (placed.unmetGoal().isEmpty()) {
            placed.shards().forEach(shard -> checkPolicy(spec.build(), shard));
            state.addNamespacesBuilder().setSpec(spec).addAllPlacements(placed.shards());
        }
        return placed.unmetGoal();
    }

    Plan plan() {
        Map<String, Long> bytes = bytes();
        Map<String, NodeCondition> conditions = new HashMap<>();
        for (NodeRecord node : state.getNodesList()) {
            long capacity = capacities.getOrDefault(node.getNode(), 0L);
            Health is = health.getOrDefault(node.getNode(), Health.ALIVE);
            conditions.put(node.getNode(), new NodeCondition(is, capacity, capacity - bytes.get(node.getNode())));
        }
        return Planner.plan(state.build(), new Conditions(conditions, sizes, homes, Set.of()));
    }

    /** Applies a whole plan, and checks that its result needs no move. */
    List<Move> settle() {
        List<Move> moves = plan().moves();
        moves.forEach(this::apply);
        assertEquals(List.of(), plan().moves(), "a plan's result is stable");
        return moves;
    }

    /** Like the balancer: applies the first few moves, and plans again. */
    List<Move> settleInSteps(int step) {
        List<Move> made = new ArrayList<>();
        for (List<Move> moves = plan().moves(); !moves.isEmpty(); moves = plan().moves()) {
            List<Move> next = moves.subList(0, Math.min(step, moves.size()));
            next.forEach(this::apply);
            made.addAll(next);
            assertTrue(made.size() < 100_000, "the moves end");
        }
        return made;
    }

    static long copies(List<Move> moves) {
        return moves.stream().mapToLong(move -> move.added().size()).sum();
    }

    /** No sequence of moves from one set of counts to the other is shorter. */
    static long fewestCopies(Map<String, Long> before, Map<String, Long> after) {
        return after.entrySet().stream()
                .mapToLong(node -> Math.max(0, node.getValue() - before.getOrDefault(node.getKey(), 0L)))
                .sum();
    }

    Map<String, Long> replicas() {
        return sum(SimulatedCluster::members, shard -> 1);
    }

    Map<String, Long> leaders() {
        return sum(shard -> List.of(shard.getVoters(0)), shard -> 1);
    }

    Map<String, Long> bytes() {
        return sum(SimulatedCluster::members, shard -> sizes.getOrDefault(shard, 0L));
    }

    /** The values of a region's nodes, in the order in which they joined. */
    List<Long> in(String region, Map<String, Long> values) {
        return state.getNodesList().stream()
                .filter(node -> node.getRegion().equals(region))
                .map(node -> values.get(node.getNode()))
                .toList();
    }

    long spread(String region, Map<String, Long> values) {
        return Collections.max(in(region, values)) - Collections.min(in(region, values));
    }

    List<ShardPlacement> placements() {
        return state.getNamespacesList().stream()
                .flatMap(namespace -> namespace.getPlacementsList().stream())
                .toList();
    }

    NodeRecord node(String id) {
        return nodes.get(id);
    }

    static List<String> members(ShardPlacement shard) {
        return Stream.concat(shard.getVotersList().stream(), shard.getLearnersList().stream())
                .toList();
    }

    private void apply(Move move) {
        for (Namespace.Builder namespace : state.getNamespacesBuilderList()) {
            if (namespace.getSpec().getName().equals(move.shard().namespace())) {
                assertEquals(namespace.getPlacements(move.shard().number()), move.from());
                checkPolicy(namespace.getSpec(), move.to());
                namespace.setPlacements(move.shard().number(), move.to());
            }
        }
        for (String node : move.added()) {
            assertEquals(Health.ALIVE, health.getOrDefault(node, Health.ALIVE), node);
            assertFalse(state.getLeavingList().contains(node), node);
        }
    }

    private void checkPolicy(NamespaceSpec spec, ShardPlacement shard) {
        List<NodeRecord> voters = shard.getVotersList().stream().map(nodes::get).toList();
        String home = shard.getHomeRegion().isEmpty() ? spec.getHomeRegion() : shard.getHomeRegion();
        Map<String, Long> byRegion =
                voters.stream().collect(Collectors.groupingBy(NodeRecord::getRegion, Collectors.counting()));
        long zones = voters.stream()
                .map(node -> node.getRegion() + node.getZone())
                .distinct()
                .count();
        boolean meetsGoal = spec.getSurvivalGoal() == SurvivalGoal.SURVIVAL_GOAL_ZONE
                ? byRegion.equals(Map.of(home, 3L))
                : Set.of(3, 5).contains(voters.size()) && Collections.max(byRegion.values()) <= voters.size() / 2;
        assertTrue(meetsGoal && zones == voters.size(), () -> "the goal of " + spec + " is met by " + shard);
        assertEquals(home, voters.get(0).getRegion());
        assertEquals(members(shard).size(), Set.copyOf(members(shard)).size());
        for (String member : members(shard)) {
            assertTrue(spec.getRegionsCount() == 0
                    || spec.getRegionsList().contains(nodes.get(member).getRegion()));
        }
    }

    private Map<String, Long> sum(Function<ShardPlacement, List<String>> holders, ToLongFunction<ShardId> value) {
        Map<String, Long> sums = new HashMap<>();
        state.getNodesList().forEach(node -> sums.put(node.getNode(), 0L));
        for (Namespace namespace : state.getNamespacesList()) {
            for (ShardPlacement shard : namespace.getPlacementsList()) {
                long each = value.applyAsLong(new ShardId(namespace.getSpec().getName(), shard.getShard()));
                holders.apply(shard).forEach(node -> sums.merge(node, each, Long::sum));
            }
        }
        return sums;
    }
}
