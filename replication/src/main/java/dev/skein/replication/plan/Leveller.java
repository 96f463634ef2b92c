package dev.skein.replication.plan;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Evens out a count, such as replicas or leaders, over the nodes of one region.
 *
 * <p>One unit at a time goes from a node with the highest count to the lowest node that can take it and has at least
 * two fewer. So no node gives what it has received, which makes the number of moves minimal. If zones rule out every
 * direct move, a breadth-first search looks for an augmenting path through other nodes. If there is none, the nodes that
 * the search reached are as even as they can be, and are set aside. Every step lowers the sum of the squared counts.
 */
final class Leveller {

    /** Of a node's shards that could move, so many are compared. It bounds the cost of one move. */
    private static final int CANDIDATES_MAX = 128;

    /** What is evened out. */
    interface Load {

        int of(PlannedNode node);

        /** Whether a shard on the source is a unit of this load that may move at all. */
        boolean offers(PlannedShard shard, PlannedNode source);

        boolean mayMove(PlannedShard shard, PlannedNode source, PlannedNode target);

        /** Of several shards that may move, the cheapest does. */
        ToLongFunction<PlannedShard> cost(PlannedNode source, PlannedNode target);

        void move(PlannedShard shard, PlannedNode source, PlannedNode target);
    }

    private final Load load;
    private final List<PlannedNode> open;

    /** Targets for which a source had nothing. A stale entry costs only a search, which does not consult it. */
    private final Map<PlannedNode, Set<PlannedNode>> fruitless = new HashMap<>();

    private boolean changed;

    private Leveller(Load load, List<PlannedNode> nodes) {
        this.load = load;
        this.open = new ArrayList<>(nodes);
    }

    /**
     * A cost that compares its criteria in order: each flag, where false is better, and then the two numbers. It is
     * computed millions of times in a large plan, so it allocates nothing.
     *
     * @param misfit 0 or more
     * @param crowding a difference between two nodes' shards of one namespace, so at most 1,024 either way
     */
    static long rank(boolean first, boolean second, boolean third, long misfit, int crowding) {
        long flags = (first ? 4L : 0L) + (second ? 2L : 0L) + (third ? 1L : 0L);
        return (flags << 59) + (Math.min(misfit, 1L << 44) << 14) + crowding;
    }

    /** Returns whether anything moved. */
    static boolean level(Load load, List<PlannedNode> nodes) {
        Leveller leveller = new Leveller(load, nodes);
        while (leveller.isUneven()) {
            if (!leveller.moveDirectly()) {
                leveller.moveAlongPath();
            }
        }
        return leveller.changed;
    }

    private boolean isUneven() {
        open.sort(Comparator.comparingInt(load::of).thenComparingInt(node -> node.leaders));
        return open.size() > 1 && load.of(highest()) - load.of(open.get(0)) > 1;
    }

    private PlannedNode highest() {
        return open.getLast();
    }

    private boolean moveDirectly() {
        int high = load.of(highest());
        for (int i = open.size() - 1; load.of(open.get(i)) == high; i--) {
            PlannedNode source = open.get(i);
            Set<PlannedNode> tried = fruitless.computeIfAbsent(source, node -> new HashSet<>());
            for (int j = 0; load.of(open.get(j)) < high - 1; j++) {
                PlannedNode target = open.get(j);
                PlannedShard shard = tried.contains(target) ? null : best(source, target, null);
                if (shard != null) {
                    load.move(shard, source, target);
                    changed = true;
                    return true;
                }
                tried.add(target);
            }
        }
        return false;
    }

    private void moveAlongPath() {
        PlannedNode start = highest();
        List<PlannedNode> unreached = new ArrayList<>(open.subList(0, open.size() - 1));
        Deque<Step> queue = new ArrayDeque<>(List.of(new Step(start, null, null)));
        while (!queue.isEmpty()) {
            Step last = queue.remove();
            for (PlannedNode target : List.copyOf(unreached)) {
                PlannedShard shard = best(last.node(), target, last);
                if (shard != null && load.of(target) < load.of(start) - 1) {
                    follow(new Step(target, shard, last));
                    return;
                } else if (shard != null) {
                    unreached.remove(target);
                    queue.add(new Step(target, shard, last));
                }
            }
        }
        open.retainAll(new HashSet<>(unreached));
    }

    private void follow(Step end) {
        for (Step step = end; step.shard() != null && step.previous() != null; step = step.previous()) {
            load.move(step.shard(), step.previous().node(), step.node());
        }
        fruitless.clear();
        changed = true;
    }

    private @Nullable PlannedShard best(PlannedNode source, PlannedNode target, @Nullable Step path) {
        ToLongFunction<PlannedShard> cost = load.cost(source, target);
        long cheapest = Long.MAX_VALUE;
        PlannedShard best = null;
        int candidates = 0;
        for (int i = 0; i < source.shards.size() && candidates < CANDIDATES_MAX; i++) {
            PlannedShard shard = source.shards.get(i);
            if (load.offers(shard, source) && load.mayMove(shard, source, target) && !isOn(path, shard)) {
                candidates++;
                long price = cost.applyAsLong(shard);
                if (price < cheapest) {
                    cheapest = price;
                    best = shard;
                }
            }
        }
        return best;
    }

    private static boolean isOn(@Nullable Step path, PlannedShard shard) {
        return path != null && (path.shard() == shard || isOn(path.previous(), shard));
    }

    /** A node on a path, with the shard that comes to it from the previous node. */
    private record Step(
            PlannedNode node,
            @Nullable PlannedShard shard,
            @Nullable Step previous) {}
}
