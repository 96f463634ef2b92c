package dev.skein.replication.plan;

import dev.skein.core.Checks;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * How many of a shard's voters each region gets. Of the spreads that meet the survival goal, it takes one that is
 * closest to the present spread.
 *
 * <p>ZONE: three in the home region. REGION: three or five, and no region has a majority. A fixed home region gets as
 * many as it may have. A home that follows the publishers needs only the leader and, together with its quorum region,
 * a majority; with three regions that never takes a copy. Voters of one region are always in different zones.
 */
final class VoterSpread {

    private static final int WIDE = 5;

    private final PlannedShard shard;
    private final List<PlannedRegion> ring;
    private final int voters;
    private final Map<PlannedRegion, Integer> counts = new LinkedHashMap<>();

    /**
     * @param ring from {@link Layout#regionsOf}
     * @param resize whether to choose the number of voters anew; otherwise adding nodes does not add voters
     */
    VoterSpread(PlannedShard shard, List<PlannedRegion> ring, boolean resize) {
        this.shard = shard;
        this.ring = ring;
        this.voters = shard.spansRegions() && !ring.isEmpty() ? size(resize) : PlannedShard.VOTERS_MIN;
    }

    /** Why the nodes cannot meet the goal. */
    Optional<String> problem() {
        String home = shard.homeRegion();
        if (ring.isEmpty() || !ring.get(0).name.equals(home)) {
            List<String> names = ring.stream().map(region -> region.name).toList();
            return Optional.of(Checks.text("homeRegion", home, "one of " + names));
        }
        if (!shard.spansRegions()) {
            int zones = ring.get(0).zones();
            String expected = "nodes in 3 zones of the home region, found " + zones;
            return unless(zones >= PlannedShard.VOTERS_MIN, "survivalGoal", "ZONE in " + home, expected);
        }
        if (ring.size() < PlannedShard.VOTERS_MIN) {
            String which = shard.spec.getRegionsCount() == 0 ? "regions" : "of the namespace's regions";
            return unless(false, "survivalGoal", "REGION", "nodes in 3 " + which + ", found " + ring.size());
        }
        return unless(
                voters < WIDE || wideSeats() >= WIDE,
                "voters",
                WIDE,
                "nodes in five zones, counting at most two per region, found " + wideSeats());
    }

    /** Voters by region, the home region first. Only for a spread without a {@link #problem}. */
    Map<PlannedRegion, Integer> counts() {
        PlannedRegion home = ring.get(0);
        if (!shard.spansRegions()) {
            counts.put(home, voters);
            return counts;
        }
        ring.forEach(region -> counts.put(region, Math.min(seats(region), in(region, shard.voters))));
        Optional<PlannedRegion> partner = ring.stream()
                .skip(1)
                .filter(region -> region.name.equals(shard.home.quorumRegion()))
                .findFirst();
        counts.merge(home, shard.home.region().isEmpty() ? seats(home) : 1, Math::max);
        partner.ifPresent(region -> completeQuorum(home, region));
        while (total() > voters) {
            counts.merge(surplus(home, partner), -1, Integer::sum);
        }
        while (total() < voters) {
            counts.merge(vacancy(), 1, Integer::sum);
        }
        return counts;
    }

    private int size(boolean resize) {
        if (shard.spec.getVoters() != 0) {
            return shard.spec.getVoters();
        }
        // A dead node never shrinks the group: it would not grow again when the node is replaced.
        int seatsWithDead = ring.stream()
                .mapToInt(region -> Math.min(2, region.zonesWithDead()))
                .sum();
        long regions = shard.voters.stream().map(node -> node.region).distinct().count();
        if (regions >= PlannedShard.VOTERS_MIN && shard.voters.size() >= WIDE && seatsWithDead >= WIDE) {
            return WIDE;
        }
        boolean chooses = resize || regions < PlannedShard.VOTERS_MIN;
        return chooses && ring.get(0).zones() >= 2 && wideSeats() >= WIDE ? WIDE : PlannedShard.VOTERS_MIN;
    }

    private void completeQuorum(PlannedRegion home, PlannedRegion partner) {
        counts.merge(partner, 1, Math::max);
        for (PlannedRegion region : List.of(home, partner)) {
            if (count(home) + count(partner) <= voters / 2 && count(region) < seats(region)) {
                counts.merge(region, 1, Integer::sum);
            }
        }
    }

    /** The region that gives up a voter: one that is not needed, preferably a lost one, else the least preferred. */
    private PlannedRegion surplus(PlannedRegion home, Optional<PlannedRegion> partner) {
        return ring.stream()
                .filter(region -> region != home && count(region) > 0)
                .max(Comparator.comparing((PlannedRegion region) -> !partner.equals(Optional.of(region)))
                        .thenComparing(PlannedRegion::isLost)
                        .thenComparingInt(ring::indexOf))
                .orElseThrow();
    }

    /** The region that gets a voter: a reachable one, preferably with a learner that can be promoted. */
    private PlannedRegion vacancy() {
        Stream<PlannedRegion> open = ring.stream().filter(region -> count(region) < seats(region));
        return open.min(Comparator.comparing(PlannedRegion::isLost)
                        .thenComparing(region -> count(region) >= in(region, shard.replicas()))
                        .thenComparingInt(ring::indexOf))
                .orElseThrow();
    }

    private int seats(PlannedRegion region) {
        return Math.min(voters / 2, region.zones());
    }

    private int wideSeats() {
        return ring.stream().mapToInt(region -> Math.min(2, region.zones())).sum();
    }

    private int count(PlannedRegion region) {
        return counts.getOrDefault(region, 0);
    }

    private int total() {
        return counts.values().stream().mapToInt(Integer::intValue).sum();
    }

    private static int in(PlannedRegion region, List<PlannedNode> nodes) {
        int count = 0;
        for (PlannedNode node : nodes) {
            count += node.region == region ? 1 : 0;
        }
        return count;
    }

    private static Optional<String> unless(boolean good, String name, Object value, String expected) {
        return good ? Optional.empty() : Optional.of(Checks.text(name, value, expected));
    }
}
