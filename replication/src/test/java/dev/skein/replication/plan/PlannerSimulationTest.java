package dev.skein.replication.plan;

import static dev.skein.proto.admin.v1.SurvivalGoal.SURVIVAL_GOAL_REGION;
import static dev.skein.proto.admin.v1.SurvivalGoal.SURVIVAL_GOAL_ZONE;
import static dev.skein.replication.plan.SimulatedCluster.copies;
import static dev.skein.replication.plan.SimulatedCluster.fewestCopies;
import static dev.skein.replication.plan.SimulatedCluster.spec;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.core.ShardId;
import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.admin.v1.ShardPlacement;
import dev.skein.proto.replication.v1.NodeRecord;
import dev.skein.replication.plan.NodeCondition.Health;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Seeded histories of clusters. {@link SimulatedCluster} checks the goal and the residency of every move. */
final class PlannerSimulationTest {

    private static final List<String> REGIONS = List.of("us", "eu", "ap", "sa");
    private static final int SEEDS = Integer.getInteger("skein.planner.seeds", 20);

    @Test
    void newNamespacesNeedNoMove() {
        forEachSeed(seed -> {
            Random random = new Random(seed);
            SimulatedCluster evenZones = SimulatedCluster.of(3 + 3 * random.nextInt(3), REGIONS.toArray(String[]::new));
            createNamespaces(evenZones, 4, random);
            // Where zones differ in size, a second namespace can make it worthwhile to move the first.
            SimulatedCluster anyZones = randomNodes(random);
            createNamespaces(anyZones, 1, random);

            assertEquals(0, copies(evenZones.plan().moves()));
            assertEquals(List.of(), anyZones.plan().moves());
        });
    }

    @Test
    void addingANodeToEvenZonesTakesNearlyTheFewestMoves() {
        forEachSeed(seed -> {
            Random random = new Random(seed);
            SimulatedCluster cluster = SimulatedCluster.of(3 + 3 * random.nextInt(2), REGIONS.toArray(String[]::new));
            createNamespaces(cluster, 3, random);
            cluster.settle();
            Map<String, Long> before = cluster.replicas();
            String region = pick(random, REGIONS);
            cluster.add(region, "d");

            long copies = copies(cluster.settleInSteps(4));

            assertTrue(copies <= 1.1 * fewestCopies(before, cluster.replicas()), copies + " copies");
            assertTrue(cluster.spread(region, cluster.replicas()) <= 1);
        });
    }

    /** The lower bound ignores zones, so a single change cannot always come close to it. */
    @Test
    void addingAndRemovingNodesInUnevenZonesTakesNearlyTheFewestMoves() {
        LongAdder copies = new LongAdder();
        LongAdder fewest = new LongAdder();
        forEachSeed(seed -> {
            Random random = new Random(seed);
            SimulatedCluster cluster = randomCluster(random);
            for (int change = 0; change < 6; change++) {
                Map<String, Long> before = cluster.replicas();
                if (change % 3 < 2) {
                    cluster.add(pick(random, REGIONS), zone(random));
                } else {
                    removeIfPossible(cluster, pick(random, cluster.state.getNodesList()));
                }

                copies.add(copies(cluster.settleInSteps(4)));

                fewest.add(fewestCopies(before, cluster.replicas()));
                cluster.removeEmpty();
                assertNoMoveEvensReplicas(cluster);
            }
        });
        assertTrue(copies.sum() <= 1.05 * fewest.sum(), copies + " copies for " + fewest);
    }

    @Test
    void everyPlanIsSafeAndStableWhileNodesFailAndShardsGrow() {
        forEachSeed(seed -> {
            Random random = new Random(seed);
            SimulatedCluster cluster = randomCluster(random);
            for (int change = 0; change < 15; change++) {
                NodeRecord node = pick(random, cluster.state.getNodesList());
                switch (random.nextInt(6)) {
                    case 0 -> cluster.add(node.getRegion(), zone(random));
                    case 1 -> cluster.state.addLeaving(node.getNode());
                    case 2 -> cluster.health.put(node.getNode(), pick(random, List.of(Health.values())));
                    case 3 -> cluster.health.clear();
                    case 4 -> cluster.capacities.put(node.getNode(), (100L + random.nextInt(900)) << 30);
                    default -> grow(cluster, random);
                }
                cluster.settle();
                cluster.removeEmpty();
            }
        });
    }

    @Test
    @Tag("slow")
    void twoHundredNodesAndTenThousandShards() {
        Random random = new Random(1);
        SimulatedCluster cluster = SimulatedCluster.of(24, REGIONS.toArray(String[]::new));
        for (int i = 0; i < 10; i++) {
            cluster.create(spec("n" + i, 1_000, SURVIVAL_GOAL_REGION, REGIONS.get(i % 4)));
        }
        grow(cluster, random);
        cluster.settle();

        Map<String, Long> before = cluster.replicas();
        for (int i = 0; i < 104; i++) {
            cluster.add(REGIONS.get(i % 4), String.valueOf((char) ('a' + i / 4 % 3)));
        }
        long copies = copies(cluster.settle());

        assertEquals(200, cluster.state.getNodesCount());
        assertTrue(copies <= 1.1 * fewestCopies(before, cluster.replicas()), () -> copies + " copies");
        for (String region : REGIONS) {
            assertTrue(cluster.spread(region, cluster.replicas()) <= 1);
            assertTrue(cluster.spread(region, cluster.leaders()) <= 1);
            List<Long> bytes = cluster.in(region, cluster.bytes());
            double mean = bytes.stream().mapToLong(Long::longValue).average().orElseThrow();
            assertTrue(Collections.max(bytes) <= 1.1 * mean);
        }

        long onDeadNode = cluster.replicas().get("us-7");
        cluster.health.put("us-7", Health.DEAD);
        assertTrue(copies(cluster.settle()) <= 1.1 * onDeadNode);
        assertEquals(0, cluster.replicas().get("us-7"));
    }

    private static SimulatedCluster randomCluster(Random random) {
        SimulatedCluster cluster = randomNodes(random);
        createNamespaces(cluster, 1 + random.nextInt(4), random);
        cluster.settle();
        return cluster;
    }

    private static SimulatedCluster randomNodes(Random random) {
        SimulatedCluster cluster = SimulatedCluster.of(3, REGIONS.toArray(String[]::new));
        for (int i = random.nextInt(10); i > 0; i--) {
            cluster.add(pick(random, REGIONS), zone(random));
        }
        return cluster;
    }

    private static void createNamespaces(SimulatedCluster cluster, int count, Random random) {
        for (int i = 0; i < count; i++) {
            String home = pick(random, REGIONS);
            NamespaceSpec.Builder spec = spec("n" + i, 1 + random.nextInt(40), SURVIVAL_GOAL_REGION, home);
            switch (random.nextInt(4)) {
                case 0 -> spec.setVoters(3);
                case 1 -> spec.setSurvivalGoal(SURVIVAL_GOAL_ZONE);
                case 2 -> spec.setSurvivalGoal(SURVIVAL_GOAL_ZONE).addRegions(home);
                default -> spec.setVoters(0);
            }
            assertTrue(cluster.create(spec).isEmpty());
        }
    }

    private static void removeIfPossible(SimulatedCluster cluster, NodeRecord node) {
        cluster.state.addLeaving(node.getNode());
        if (!cluster.plan().obstacles().isEmpty()) {
            cluster.state.clearLeaving();
        }
    }

    /** Sizes from 16 MiB to 8 GiB, most of them small. */
    private static void grow(SimulatedCluster cluster, Random random) {
        for (Namespace namespace : cluster.state.getNamespacesList()) {
            for (int shard = 0; shard < namespace.getPlacementsCount(); shard++) {
                cluster.sizes.put(new ShardId(namespace.getSpec().getName(), shard), 1L << (24 + random.nextInt(10)));
            }
        }
    }

    /** Two nodes of a region differ by more than one replica only where zones allow no move between them. */
    private static void assertNoMoveEvensReplicas(SimulatedCluster cluster) {
        Map<String, Long> replicas = cluster.replicas();
        for (ShardPlacement shard : cluster.placements()) {
            List<String> members = SimulatedCluster.members(shard);
            for (String source : members) {
                for (NodeRecord target : cluster.state.getNodesList()) {
                    boolean zoneTaken = members.stream()
                            .filter(member -> !member.equals(source))
                            .map(cluster::node)
                            .anyMatch(other -> other.getRegion().equals(target.getRegion())
                                    && other.getZone().equals(target.getZone()));
                    if (!zoneTaken
                            && target.getRegion().equals(cluster.node(source).getRegion())) {
                        assertTrue(replicas.get(source) - replicas.get(target.getNode()) <= 1, replicas::toString);
                    }
                }
            }
        }
    }

    private static String zone(Random random) {
        return pick(random, List.of("a", "b", "c", "d"));
    }

    private static <T> T pick(Random random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private static void forEachSeed(LongConsumer history) {
        for (long seed = 0; seed < SEEDS; seed++) {
            try {
                history.accept(seed * 0x9E3779B97F4A7C15L);
            } catch (AssertionError | RuntimeException failed) {
                throw new AssertionError("seed " + seed + ": " + failed, failed);
            }
        }
    }
}
