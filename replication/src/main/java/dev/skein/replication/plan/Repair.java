package dev.skein.replication.plan;

import dev.skein.core.Checks;
import dev.skein.replication.plan.Move.Cause;
import dev.skein.replication.plan.Plan.Obstacle;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Makes the changes that a shard needs: off dead and leaving nodes, and into line with its namespace's policy. Every
 * replica that can stay does. If the goal cannot be met, a shard still gets three voters whenever its regions have
 * three nodes, and voters are never replaced so that they span fewer zones.
 */
final class Repair {

    private static final ShardHome NO_HOME = new ShardHome("", "");

    private final Layout layout;
    private final boolean command;
    private final List<Obstacle> obstacles = new ArrayList<>();

    /** Shapes that were found to need no change. Most shards of a namespace have the same one. */
    private final Set<List<Object>> soundShapes = new HashSet<>();

    /**
     * @param command whether the run is for a creation or alteration. The number of voters is then chosen anew, and a
     *     full node is used if there is no other, so that the replica budget refuses the command and names the node.
     */
    Repair(Layout layout, boolean command) {
        this.layout = layout;
        this.command = command;
    }

    List<Obstacle> obstacles() {
        return obstacles;
    }

    /** Repairs a shard as far as possible, and returns why its goal cannot be met. */
    Optional<String> repair(PlannedShard shard) {
        // The actual voters of a moving shard are not yet those of its placement.
        if (!shard.isNew() && !shard.moving && !hasQuorum(shard.voters)) {
            String reason = Checks.text("reachable voters", alive(shard.voters), "a majority");
            reportStuck(shard, reason);
            return Optional.of(reason);
        }
        chooseHome(shard);
        Optional<List<Object>> shape = shape(shard);
        if (!shard.moveRequested && shape.filter(soundShapes::contains).isPresent()) {
            return Optional.empty();
        }
        List<PlannedRegion> ring = layout.regionsOf(shard);
        VoterSpread spread = new VoterSpread(shard, ring, command || shard.moveRequested);
        List<PlannedNode> voters = new ArrayList<>();
        Optional<String> problem = spread.problem().or(() -> fill(shard, spread.counts(), voters));
        apply(shard, problem.isEmpty() ? voters : belowGoal(shard, ring), ring);
        // A request waits for room or for a node to return, but not for a goal that the nodes cannot meet.
        if (shard.moveRequested && (problem.isEmpty() || spread.problem().isPresent())) {
            shard.moveRequested = false;
            shard.because(Cause.POLICY);
        }
        problem.ifPresent(reason -> reportStuck(shard, reason));
        if (problem.isEmpty() && shard.replicas().equals(shard.origin) && shape.equals(shape(shard))) {
            shape.ifPresent(soundShapes::add);
        }
        return problem;
    }

    /**
     * All that decides whether a shard needs a change, if its nodes are sound and it has a replica in every region that
     * it may use. Empty otherwise.
     */
    private Optional<List<Object>> shape(PlannedShard shard) {
        List<Object> shape = new ArrayList<>(List.of(shard.namespace, shard.home, shard.voters.size()));
        for (PlannedNode node : shard.replicas()) {
            if (!node.isAlive() || node.leaving || shard.sharesZone(node)) {
                return Optional.empty();
            }
            shape.add(node.region);
        }
        for (PlannedRegion region : layout.regions) {
            if (shard.mayUse(region) && region.zones() > 0 && !shape.contains(region)) {
                return Optional.empty();
            }
        }
        return Optional.of(shape);
    }

    private void chooseHome(PlannedShard shard) {
        ShardHome present = shard.home;
        ShardHome wanted = layout.conditions.homes().getOrDefault(shard.id, present);
        if (!shard.spec.getAutoHome()) {
            shard.home = NO_HOME;
        } else if (isPossible(shard, wanted)) {
            shard.home = wanted;
        } else if (!isPossible(shard, present)) {
            shard.home = NO_HOME;
        }
        if (!shard.home.equals(present)) {
            shard.because(Cause.PUBLISHERS);
        }
    }

    /** Dead nodes count, so that a failure does not send a shard's data to another region. */
    private boolean isPossible(PlannedShard shard, ShardHome home) {
        int zones = shard.spansRegions() ? 1 : PlannedShard.VOTERS_MIN;
        return layout.regions.stream()
                .anyMatch(region ->
                        region.name.equals(home.region()) && shard.mayUse(region) && region.zonesWithDead() >= zones);
    }

    /** Chooses the voters of each region, and returns why it could not. */
    private Optional<String> fill(PlannedShard shard, Map<PlannedRegion, Integer> counts, List<PlannedNode> voters) {
        for (Map.Entry<PlannedRegion, Integer> seats : counts.entrySet()) {
            PlannedRegion region = seats.getKey();
            for (int i = 0; i < seats.getValue(); i++) {
                Optional<PlannedNode> voter = choose(shard, region, inNewZone(voters));
                if (voter.isEmpty()) {
                    return Optional.of(Checks.text(
                            "region", region.name, "a reachable node with room, in a zone without another voter"));
                }
                voters.add(voter.get());
            }
        }
        return hasQuorum(voters) || (voters.size() == shard.voters.size() && voters.containsAll(shard.voters))
                ? Optional.empty()
                : Optional.of(Checks.text("reachable voters after the move", alive(voters), "a majority"));
    }

    private List<PlannedNode> belowGoal(PlannedShard shard, List<PlannedRegion> ring) {
        boolean atHome = !ring.isEmpty() && ring.getFirst().name.equals(shard.homeRegion());
        // Voters that meet the goal ZONE, or that are to span regions, are only replaced within their regions.
        boolean anyRegion = atHome && !shard.spansRegions() && !areZonesOfOneRegion(shard.voters);
        List<PlannedNode> voters = new ArrayList<>(shard.voters);
        for (PlannedNode voter : shard.voters) {
            Optional<PlannedNode> heir = Optional.empty();
            if (anyRegion && voters.size() > 1 && !(voter.stays() && shard.mayUse(voter.region))) {
                heir = heir(shard, ring, voter.region == ring.getFirst() ? keepsZones(voter, voters) : isNew(voters));
            } else if (!voter.stays() && shard.mayUse(voter.region)) {
                heir = voters.size() == 1
                        ? onlyVoter(shard, voter.region)
                        : heir(shard, List.of(voter.region), keepsZones(voter, voters));
            }
            heir.ifPresent(node -> Collections.replaceAll(voters, voter, node));
        }
        return atHome ? grown(shard, ring, voters) : voters;
    }

    private static boolean areZonesOfOneRegion(List<PlannedNode> voters) {
        return voters.stream().map(node -> node.region).distinct().count() == 1
                && voters.stream().map(PlannedNode::zone).distinct().count() >= PlannedShard.VOTERS_MIN;
    }

    /** The nodes that can replace a voter without narrowing the spread over zones. */
    private static Predicate<PlannedNode> keepsZones(PlannedNode voter, List<PlannedNode> voters) {
        List<PlannedNode> others =
                voters.stream().filter(other -> other != voter).toList();
        return others.stream().anyMatch(voter::sharesZoneWith)
                ? isNew(voters)
                : isNew(voters).and(inNewZone(others));
    }

    private static Predicate<PlannedNode> isNew(List<PlannedNode> voters) {
        return node -> !voters.contains(node);
    }

    private static Predicate<PlannedNode> inNewZone(List<PlannedNode> voters) {
        return node -> voters.stream().noneMatch(node::sharesZoneWith);
    }

    /** A reachable node of the first region that has one. A learner is preferred, because it needs no copy. */
    private Optional<PlannedNode> heir(PlannedShard shard, List<PlannedRegion> regions, Predicate<PlannedNode> fits) {
        return regions.stream()
                .flatMap(region -> choose(shard, region, fits.and(PlannedNode::isAlive)).stream())
                .findFirst();
    }

    /** Any three voters keep a message on two disks, and survive the loss of a node. The home region is used first. */
    private List<PlannedNode> grown(PlannedShard shard, List<PlannedRegion> ring, List<PlannedNode> voters) {
        List<PlannedNode> three = new ArrayList<>(voters);
        for (PlannedRegion region : ring) {
            for (Predicate<PlannedNode> fits : List.of(inNewZone(three), isNew(three))) {
                for (int i = three.size(); i < PlannedShard.VOTERS_MIN; i++) {
                    heir(shard, List.of(region), fits).ifPresent(three::add);
                }
            }
        }
        if (three.size() >= PlannedShard.VOTERS_MIN) {
            return three;
        }
        return voters.isEmpty() && !shard.spansRegions()
                ? onlyVoter(shard, ring.getFirst()).stream().toList()
                : voters;
    }

    /** Single voters share one node: spreading them would make every node a single point of failure. */
    private Optional<PlannedNode> onlyVoter(PlannedShard shard, PlannedRegion region) {
        return region.nodes.stream()
                .filter(node -> accepts(node, shard))
                .min(Comparator.comparing((PlannedNode node) -> node.draining).thenComparingInt(node -> -node.leaders));
    }

    private void apply(PlannedShard shard, List<PlannedNode> voters, List<PlannedRegion> ring) {
        List<PlannedNode> learners = new ArrayList<>();
        for (PlannedRegion region : ring) {
            if (voters.stream().noneMatch(voter -> voter.region == region)) {
                choose(shard, region, node -> true).ifPresent(learners::add);
            }
        }
        List<PlannedNode> ordered = leaderFirst(shard, inPresentOrder(voters, shard.voters));
        learners = inPresentOrder(learners, shard.learners);
        if (!ordered.equals(shard.voters) || !learners.equals(shard.learners)) {
            shard.place(ordered, learners);
            shard.because(cause(shard));
        }
    }

    private static Cause cause(PlannedShard shard) {
        List<PlannedNode> gone =
                shard.origin.stream().filter(node -> !shard.isOn(node)).toList();
        if (gone.stream().anyMatch(PlannedNode::isDead)) {
            return Cause.DEAD_NODE;
        }
        if (gone.stream().anyMatch(node -> node.leaving)) {
            return Cause.LEAVING_NODE;
        }
        boolean follows = !shard.home.region().isEmpty()
                && shard.origin.size() == shard.replicas().size();
        return follows ? Cause.PUBLISHERS : Cause.POLICY;
    }

    /** Nodes that stay keep their order, and new nodes follow. */
    private static List<PlannedNode> inPresentOrder(List<PlannedNode> nodes, List<PlannedNode> present) {
        List<PlannedNode> ordered = new ArrayList<>(nodes);
        ordered.sort(Comparator.comparingInt(node -> present.contains(node) ? present.indexOf(node) : present.size()));
        return ordered;
    }

    /** The order is also the order of succession, so the home region's voters come first. */
    private static List<PlannedNode> leaderFirst(PlannedShard shard, List<PlannedNode> voters) {
        String home = shard.homeRegion();
        if (voters.equals(shard.voters)
                && (voters.isEmpty() || voters.get(0).region.name.equals(home))) {
            return voters;
        }
        voters.sort(Comparator.comparing((PlannedNode node) -> !node.region.name.equals(home))
                .thenComparing(node -> !node.region.name.equals(shard.home.quorumRegion())));
        if (!shard.isNew() && !shard.isLedBy(voters.get(0))) {
            voters.stream()
                    .filter(node -> node.region.name.equals(home))
                    .min(Comparator.comparing((PlannedNode node) -> !node.isActive())
                            .thenComparingInt(node -> node.leaders))
                    .ifPresent(leader -> Collections.swap(voters, 0, voters.indexOf(leader)));
        }
        return voters;
    }

    /** A node of the region that has the shard and may keep it, or else a new one. */
    private Optional<PlannedNode> choose(PlannedShard shard, PlannedRegion region, Predicate<PlannedNode> fits) {
        return shard.replicas().stream()
                .filter(node -> node.region == region && node.stays() && fits.test(node))
                .min(Comparator.comparing(node -> !node.isAlive()))
                .or(() -> vacant(shard, region, fits));
    }

    /** The best node for a new replica. New shards go round the nodes, which spreads each namespace evenly. */
    private Optional<PlannedNode> vacant(PlannedShard shard, PlannedRegion region, Predicate<PlannedNode> fits) {
        List<PlannedNode> candidates = new ArrayList<>(region.nodes);
        candidates.removeIf(node -> !node.stays());
        Collections.rotate(candidates, -shard.id.number());
        Comparator<PlannedNode> best = Comparator.comparing(node -> !node.hasRoomFor(shard));
        if (!shard.isNew()) {
            best = best.thenComparing(node -> node.draining)
                    .thenComparingInt(node -> node.shards.size())
                    .thenComparingInt(node -> node.replicasOf[shard.namespace]);
        }
        return candidates.stream()
                .filter(node -> accepts(node, shard) && fits.test(node))
                .min(best);
    }

    private boolean accepts(PlannedNode node, PlannedShard shard) {
        return node.stays() && node.isAlive() && (command || shard.isOn(node) || node.hasRoomFor(shard));
    }

    private void reportStuck(PlannedShard shard, String reason) {
        List<PlannedNode> stuck = shard.replicas().stream()
                .filter(node -> !node.stays() || !shard.mayUse(node.region))
                .toList();
        stuck.forEach(node -> obstacles.add(new Obstacle(shard.id, node.id(), reason)));
        if (stuck.isEmpty() && shard.moveRequested) {
            obstacles.add(new Obstacle(shard.id, shard.voters.get(0).id(), reason));
        }
    }

    private static boolean hasQuorum(List<PlannedNode> voters) {
        return alive(voters) > voters.size() / 2;
    }

    private static long alive(List<PlannedNode> voters) {
        return voters.stream().filter(PlannedNode::isAlive).count();
    }
}
