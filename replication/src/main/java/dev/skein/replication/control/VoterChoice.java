package dev.skein.replication.control;

import dev.skein.proto.replication.v1.NodeRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Chooses the voters of the control group. A pure function that changes as little as possible.
 *
 * <p>A set of voters is better if it survives the loss of any region, then of any zone, and then if it is larger, up to
 * five. A leaving voter always goes. A dead one goes only if the result is as good, so the loss of one of three regions
 * moves no vote.
 */
public final class VoterChoice {

    /** How the leader sees a node. */
    public enum Health {
        /** It has been reachable for some seconds, and may become a voter. */
        FIT,
        /** It keeps a vote that it has, and gets none. */
        UNSTABLE,
        DEAD
    }

    private static final Comparator<List<NodeRecord>> QUALITY = Comparator.comparing(
                    (List<NodeRecord> voters) -> survivesLossOfAny(voters, NodeRecord::getRegion))
            .thenComparing(voters -> survivesLossOfAny(voters, VoterChoice::zone))
            .thenComparingInt(List::size);

    private final List<NodeRecord> present;
    private final List<String> regions;
    private final Function<String, Health> health;

    private VoterChoice(List<NodeRecord> present, List<String> regions, Function<String, Health> health) {
        this.present = present;
        this.regions = regions;
        this.health = health;
    }

    /**
     * The voters that the group should have, in order of preference: the present ones if nothing is better or possible.
     *
     * @param staying the registered nodes that are not being removed
     * @param regions in order of preference
     */
    public static List<String> choose(
            List<NodeRecord> present, List<NodeRecord> staying, List<String> regions, Function<String, Health> health) {
        return new VoterChoice(present, regions, health)
                .among(staying).stream().map(NodeRecord::getNode).toList();
    }

    private List<NodeRecord> among(List<NodeRecord> staying) {
        List<NodeRecord> chosen = withoutDead(only(staying, node -> present.contains(node) || is(node, Health.FIT)));
        if (Set.copyOf(chosen).equals(Set.copyOf(present))) {
            return present;
        }
        List<NodeRecord> later = best(only(staying, node -> present.contains(node) || !is(node, Health.DEAD)));
        boolean premature = QUALITY.compare(chosen, present) < 0 && QUALITY.compare(chosen, later) < 0;
        boolean hasQuorum = only(chosen, node -> is(node, Health.FIT)).size() > chosen.size() / 2;
        return premature || !hasQuorum
                ? present
                : chosen.stream().sorted(Comparator.comparingInt(this::rank)).toList();
    }

    private List<NodeRecord> withoutDead(List<NodeRecord> eligible) {
        List<NodeRecord> pool = eligible;
        List<NodeRecord> chosen = best(pool);
        for (NodeRecord dead : only(eligible, node -> is(node, Health.DEAD))) {
            List<NodeRecord> others = only(pool, node -> !node.equals(dead));
            List<NodeRecord> replaced = best(others);
            if (QUALITY.compare(replaced, chosen) >= 0) {
                pool = others;
                chosen = replaced;
            }
        }
        return chosen;
    }

    /** Of equally good sets the first wins, which keeps the most present voters. */
    private List<NodeRecord> best(List<NodeRecord> pool) {
        if (pool.isEmpty()) {
            return pool;
        }
        int founding = ControlBirth.voters(pool, regions).size();
        int kept = Math.min(present.size(), pool.size());
        return Stream.of(kept - 1 + kept % 2, founding)
                .filter(size -> size > 0)
                .flatMap(size -> Stream.of(
                        fill(fill(List.of(), only(pool, present::contains), size), pool, size),
                        fill(List.of(), pool, size)))
                .reduce((first, second) -> QUALITY.compare(second, first) > 0 ? second : first)
                .orElseThrow();
    }

    /** Adds nodes up to a size, each from the region and zone with the fewest voters so far. */
    private List<NodeRecord> fill(List<NodeRecord> start, List<NodeRecord> pool, int size) {
        List<NodeRecord> voters = new ArrayList<>(start);
        Comparator<NodeRecord> order = Comparator.comparingLong(
                        (NodeRecord node) -> sharing(voters, node, VoterChoice::zone))
                .thenComparingLong(node -> sharing(voters, node, NodeRecord::getRegion))
                .thenComparing(node -> health.apply(node.getNode()))
                .thenComparing(node -> !present.contains(node))
                .thenComparingInt(this::rank)
                .thenComparing(NodeRecord::getNode);
        List<NodeRecord> candidates = new ArrayList<>(only(pool, node -> !start.contains(node)));
        while (voters.size() < size && !candidates.isEmpty()) {
            NodeRecord next = candidates.stream().min(order).orElseThrow();
            candidates.remove(next);
            voters.add(next);
        }
        return voters;
    }

    private static boolean survivesLossOfAny(List<NodeRecord> voters, Function<NodeRecord, String> domain) {
        return !voters.isEmpty() && voters.stream().allMatch(node -> 2 * sharing(voters, node, domain) < voters.size());
    }

    private static long sharing(List<NodeRecord> voters, NodeRecord node, Function<NodeRecord, String> domain) {
        String place = domain.apply(node);
        return voters.stream().map(domain).filter(place::equals).count();
    }

    private static String zone(NodeRecord node) {
        return node.getRegion() + "/" + node.getZone();
    }

    private int rank(NodeRecord node) {
        int index = regions.indexOf(node.getRegion());
        return index < 0 ? regions.size() : index;
    }

    private boolean is(NodeRecord node, Health wanted) {
        return health.apply(node.getNode()) == wanted;
    }

    private static List<NodeRecord> only(List<NodeRecord> nodes, Predicate<NodeRecord> wanted) {
        return nodes.stream().filter(wanted).toList();
    }
}
