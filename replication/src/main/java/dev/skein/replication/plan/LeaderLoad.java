package dev.skein.replication.plan;

import dev.skein.replication.plan.Move.Cause;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;

/** Preferred leaders per node. Leadership moves among a shard's voters in one region, which copies nothing. */
final class LeaderLoad implements Leveller.Load {

    @Override
    public int of(PlannedNode node) {
        return node.leaders;
    }

    @Override
    public boolean offers(PlannedShard shard, PlannedNode source) {
        return shard.isLedBy(source) && shard.isHealthy();
    }

    @Override
    public boolean mayMove(PlannedShard shard, PlannedNode source, PlannedNode target) {
        return shard.voters.contains(target);
    }

    @Override
    public ToLongFunction<PlannedShard> cost(PlannedNode source, PlannedNode target) {
        return shard -> Leveller.rank(
                !wasLedBy(shard, target),
                wasLedBy(shard, source),
                shard.moving,
                0,
                target.leadersOf[shard.namespace] - source.leadersOf[shard.namespace]);
    }

    @Override
    public void move(PlannedShard shard, PlannedNode source, PlannedNode target) {
        shard.lead(target);
    }

    /**
     * Exchanges a leader for a follower between two nodes, where the voters' positions allow no better balance. That
     * takes two copies, so it is done only for a difference of more than two leaders and more than a tenth, unless the
     * shards are new.
     *
     * @return whether anything moved
     */
    static boolean swapReplicas(List<PlannedNode> nodes, boolean newShards) {
        double mean = nodes.stream().mapToInt(node -> node.leaders).average().orElse(0);
        double tolerance = newShards ? 1 : Math.max(2, mean / 10);
        DiskShares disk = new DiskShares(nodes);
        boolean changed = false;
        while (swapOnce(nodes, tolerance, disk)) {
            changed = true;
        }
        return changed;
    }

    private static boolean swapOnce(List<PlannedNode> nodes, double tolerance, DiskShares disk) {
        List<PlannedNode> ascending = nodes.stream()
                .sorted(Comparator.comparingInt(node -> node.leaders))
                .toList();
        for (int i = ascending.size() - 1; i > 0; i--) {
            PlannedNode high = ascending.get(i);
            for (int j = 0; high.leaders - ascending.get(j).leaders > tolerance; j++) {
                PlannedNode low = ascending.get(j);
                Optional<PlannedShard> led = smallest(high, low, true);
                Optional<PlannedShard> other = led.flatMap(found -> smallest(low, high, false));
                if (led.isPresent()
                        && other.isPresent()
                        && disk.tolerates(low, led.get().bytes - other.get().bytes)
                        && disk.tolerates(high, other.get().bytes - led.get().bytes)) {
                    led.get().move(high, low, Cause.LEADERS);
                    other.get().move(low, high, Cause.LEADERS);
                    return true;
                }
            }
        }
        return false;
    }

    private static Optional<PlannedShard> smallest(PlannedNode source, PlannedNode target, boolean led) {
        return source.shards.stream()
                .filter(shard -> shard.isLedBy(source) == led && shard.mayMove(source, target) && shard.isHealthy())
                .min(Comparator.comparing((PlannedShard shard) -> shard.origin.contains(source))
                        .thenComparingLong(shard -> shard.bytes));
    }

    private static boolean wasLedBy(PlannedShard shard, PlannedNode node) {
        return !shard.origin.isEmpty() && shard.origin.get(0) == node;
    }
}
