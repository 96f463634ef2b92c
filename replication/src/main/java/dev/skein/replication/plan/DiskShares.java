package dev.skein.replication.plan;

import dev.skein.replication.plan.Move.Cause;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Evens out disk use over the nodes of one region, in proportion to their disks.
 *
 * <p>It counts the bytes of the shards that are placed on a node, not its used space. Space is reclaimed minutes after a
 * replica has left, and a planner that waited for it would go on emptying the node.
 */
final class DiskShares {

    /** A node may exceed its share by a tenth, or by this much, whichever is more. */
    private static final long TOLERANCE_BYTES = 1L << 30;

    /** Above this share of its disk a node gives replicas away, even if their counts become uneven. */
    private static final double FULL = 0.9;

    private final List<PlannedNode> nodes;
    private final boolean capacitiesKnown;
    private final double bytesPerWeight;

    DiskShares(List<PlannedNode> nodes) {
        this.nodes = nodes;
        this.capacitiesKnown = nodes.stream().allMatch(node -> node.condition.capacityBytes() > 0);
        this.bytesPerWeight = nodes.stream().mapToDouble(node -> node.bytes).sum()
                / nodes.stream().mapToDouble(this::weight).sum();
    }

    /** The bytes that a node would have if all disks were equally full. */
    double fair(PlannedNode node) {
        return bytesPerWeight * weight(node);
    }

    /** Whether there is enough data for sizes to be worth considering. */
    boolean matters(PlannedNode node) {
        return fair(node) > TOLERANCE_BYTES;
    }

    /** Returns whether anything moved. */
    boolean balance() {
        boolean changed = false;
        for (PlannedNode node : nodes) {
            while (excess(node) > tolerance(node) && swapOnce(node)) {
                changed = true;
            }
            while (isFull(node) && shedOnce(node)) {
                changed = true;
            }
        }
        return changed;
    }

    /** Whether a node can take more bytes without having to give some away. */
    boolean tolerates(PlannedNode node, long moreBytes) {
        return moreBytes <= 0 || (excess(node) + moreBytes <= tolerance(node) && node.hasSpaceFor(moreBytes));
    }

    /** Exchanges a large replica for a small one, so that the replica counts stay as they are. */
    private boolean swapOnce(PlannedNode source) {
        for (PlannedNode target : emptiestFirst()) {
            if (excess(target) < 0 && (swap(source, target, false) || swap(source, target, true))) {
                return true;
            }
        }
        return false;
    }

    private boolean swap(PlannedNode source, PlannedNode target, boolean leaders) {
        Optional<PlannedShard> smallest = movable(target, source).stream()
                .filter(shard -> hasRole(shard, target, leaders))
                .min(Comparator.comparingLong(shard -> shard.bytes));
        if (smallest.isEmpty()) {
            return false;
        }
        long small = smallest.get().bytes;
        double wanted = Math.min(excess(source), -excess(target));
        // The gain must be worth both copies.
        Optional<PlannedShard> large = movable(source, target).stream()
                .filter(shard -> hasRole(shard, source, leaders) && shard.bytes > small + small / 2)
                .filter(shard -> tolerates(target, shard.bytes - small))
                .min(Comparator.comparingDouble(shard -> Math.abs(shard.bytes - small - wanted)));
        large.ifPresent(shard -> {
            shard.move(source, target, Cause.DISK);
            smallest.get().move(target, source, Cause.DISK);
        });
        return large.isPresent();
    }

    /** Leaders are exchanged for leaders, unless another voter in the region can even out leadership afterwards. */
    private static boolean hasRole(PlannedShard shard, PlannedNode node, boolean leader) {
        boolean led = shard.isLedBy(node);
        return led == leader
                || (led && shard.voters.stream().anyMatch(voter -> voter != node && voter.region == node.region));
    }

    private boolean shedOnce(PlannedNode source) {
        for (PlannedNode target : emptiestFirst()) {
            Optional<PlannedShard> largest = movable(source, target).stream()
                    .filter(shard -> shard.bytes > 0 && target.hasRoomFor(shard))
                    .max(Comparator.comparingLong(shard -> shard.bytes));
            if (largest.isPresent()) {
                largest.get().move(source, target, Cause.DISK);
                return true;
            }
        }
        return false;
    }

    private static List<PlannedShard> movable(PlannedNode source, PlannedNode target) {
        return source.shards.stream()
                .filter(shard -> shard.mayMove(source, target) && shard.isHealthy())
                .toList();
    }

    private List<PlannedNode> emptiestFirst() {
        return nodes.stream()
                .sorted(Comparator.comparingDouble(node -> node.bytes / weight(node)))
                .toList();
    }

    private static boolean isFull(PlannedNode node) {
        long capacity = node.condition.capacityBytes();
        return capacity > 0 && node.bytes > capacity * FULL;
    }

    private double excess(PlannedNode node) {
        return node.bytes - fair(node);
    }

    private double tolerance(PlannedNode node) {
        return Math.max(TOLERANCE_BYTES, fair(node) / 10);
    }

    private double weight(PlannedNode node) {
        return capacitiesKnown ? node.condition.capacityBytes() : 1;
    }
}
