package dev.skein.replication.plan;

import dev.skein.replication.plan.Move.Cause;
import java.util.List;
import java.util.function.ToLongFunction;

/** Replicas per node. The shard that moves is chosen so that leaders, bytes and namespaces even out with them. */
final class ReplicaLoad implements Leveller.Load {

    private final boolean plannedOnly;
    private final double meanReplicas;
    private final DiskShares disk;

    /** @param plannedOnly only redirect copies that this run has planned anyway, which costs nothing */
    ReplicaLoad(List<PlannedNode> nodes, boolean plannedOnly) {
        this.plannedOnly = plannedOnly;
        this.meanReplicas = nodes.stream().mapToInt(this::of).average().orElse(0);
        this.disk = new DiskShares(nodes);
    }

    @Override
    public int of(PlannedNode node) {
        return node.shards.size();
    }

    @Override
    public boolean offers(PlannedShard shard, PlannedNode source) {
        return !shard.origin.contains(source) || (!plannedOnly && shard.isHealthy());
    }

    @Override
    public boolean mayMove(PlannedShard shard, PlannedNode source, PlannedNode target) {
        return shard.mayMove(source, target) && target.hasRoomFor(shard);
    }

    @Override
    public ToLongFunction<PlannedShard> cost(PlannedNode source, PlannedNode target) {
        boolean leader = source.leaders - target.leaders > 1;
        double size = (disk.fair(target) - target.bytes) / Math.max(1, meanReplicas - of(target));
        boolean sizeMatters = disk.matters(target);
        return shard -> Leveller.rank(
                shard.origin.contains(source),
                shard.isLedBy(source) != leader,
                shard.moving,
                sizeMatters ? misfit(shard.bytes, size) : 0,
                target.replicasOf[shard.namespace] - source.replicasOf[shard.namespace]);
    }

    @Override
    public void move(PlannedShard shard, PlannedNode source, PlannedNode target) {
        shard.move(source, target, Cause.REPLICAS);
    }

    /** In steps of a quarter, so that the namespace decides among shards of similar size. */
    private static long misfit(long bytes, double wanted) {
        return (long) (4 * Math.abs(bytes - wanted) / Math.max(1, wanted));
    }
}
