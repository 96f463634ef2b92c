package dev.skein.replication.balance.home;

import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.admin.v1.ShardPlacement;
import dev.skein.proto.admin.v1.SurvivalGoal;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.NodeRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;

/**
 * Predicts the time to an acknowledgement in one namespace: a round trip from the publisher's region to the leader, and
 * one from the leader to its nearest majority. Time within a region counts as 0. Immutable.
 */
final class LatencyModel {

    /**
     * How much faster one site is than another, over the messages of some traffic.
     *
     * @param deviationMillis the standard deviation; 0 if all messages come from one region
     */
    record Gain(double meanMillis, double deviationMillis, long messages) {}

    private final NamespaceSpec spec;
    private final RoundTrips trips;
    private final Map<String, String> regionOfNode = new HashMap<>();
    private final Set<String> liveRegions = new HashSet<>();

    /** The regions that the namespace may use, with the zones that can take a replica now. */
    private final Map<String, Set<String>> zones = new TreeMap<>();

    private final List<Site> sites = new ArrayList<>();

    /** @param alive the nodes that respond */
    LatencyModel(ControlState state, NamespaceSpec spec, Set<String> alive) {
        this.spec = spec;
        this.trips = RoundTrips.of(state.getNetwork());
        for (NodeRecord node : state.getNodesList()) {
            add(node, alive.contains(node.getNode()), state);
        }
        zones.keySet().forEach(region -> siteIn(region).ifPresent(sites::add));
    }

    private void add(NodeRecord node, boolean alive, ControlState state) {
        String region = node.getRegion();
        regionOfNode.put(node.getNode(), region);
        if (alive) {
            liveRegions.add(region);
        }
        boolean allowed = spec.getRegionsCount() == 0 || spec.getRegionsList().contains(region);
        if (allowed && !state.getLeavingList().contains(node.getNode())) {
            Set<String> usable = zones.computeIfAbsent(region, _ -> new HashSet<>());
            if (alive && !state.getDrainingList().contains(node.getNode())) {
                usable.add(node.getZone());
            }
        }
    }

    private Optional<Site> siteIn(String region) {
        if (!hasRoom(region)) {
            return Optional.empty();
        }
        if (isZonal()) {
            return Optional.of(new Site(region, "", 0));
        }
        return zones.keySet().stream()
                .filter(other -> !other.equals(region) && hasRoom(other))
                .flatMap(other ->
                        trips.millis(region, other).stream().mapToObj(millis -> new Site(region, other, millis)))
                .min(Comparator.comparingInt(Site::commitMillis));
    }

    private boolean hasRoom(String region) {
        int needed = isZonal() ? 3 : spec.getVoters() == 5 ? 2 : 1;
        return zones.getOrDefault(region, Set.of()).size() >= needed;
    }

    private boolean isZonal() {
        return spec.getSurvivalGoal() == SurvivalGoal.SURVIVAL_GOAL_ZONE;
    }

    /**
     * Where a shard is, or is on its way to. Empty if that cannot be rated, and while its home region is lost: its
     * clients have moved for that reason, and will return.
     */
    Optional<Site> present(ShardPlacement placement) {
        String home = zones.containsKey(placement.getHomeRegion())
                ? placement.getHomeRegion()
                : regionOfNode.get(placement.getVotersCount() == 0 ? "" : placement.getVoters(0));
        if (home == null || !liveRegions.contains(home)) {
            return Optional.empty();
        }
        if (isZonal()) {
            return Optional.of(new Site(home, "", 0));
        }
        String quorum = zones.containsKey(placement.getQuorumRegion()) ? placement.getQuorumRegion() : "";
        OptionalInt commit = quorum.isEmpty() ? majorityMillis(home, placement) : trips.millis(home, quorum);
        return commit.stream()
                .mapToObj(millis -> new Site(home, quorum, millis))
                .findFirst();
    }

    private OptionalInt majorityMillis(String home, ShardPlacement placement) {
        return placement.getVotersList().stream()
                .flatMapToInt(voter -> trips.millis(home, regionOfNode.getOrDefault(voter, "")).stream())
                .sorted()
                .skip(placement.getVotersCount() / 2)
                .findFirst();
    }

    /** The site with the lowest mean latency; {@code present} if no other is faster. */
    Site best(Site present, Map<String, Long> traffic) {
        Site best = present;
        double most = 0;
        for (Site site : sites) {
            double gain = gain(present, site, traffic).meanMillis();
            if (gain > most) {
                best = site;
                most = gain;
            }
        }
        return best;
    }

    /**
     * Compares two sites. The gain is 0 while a round trip that it depends on is unknown.
     *
     * @param traffic messages by the region of their publishers
     */
    Gain gain(Site from, Site to, Map<String, Long> traffic) {
        long messages = 0;
        double sum = 0;
        double squares = 0;
        for (Map.Entry<String, Long> source : traffic.entrySet()) {
            OptionalInt before = trips.millis(source.getKey(), from.region());
            OptionalInt after = trips.millis(source.getKey(), to.region());
            if (before.isEmpty() || after.isEmpty()) {
                return new Gain(0, 0, 0);
            }
            double saved = before.getAsInt() + from.commitMillis() - after.getAsInt() - to.commitMillis();
            messages += source.getValue();
            sum += saved * source.getValue();
            squares += saved * saved * source.getValue();
        }
        if (messages == 0) {
            return new Gain(0, 0, 0);
        }
        double mean = sum / messages;
        return new Gain(mean, Math.sqrt(Math.max(0, squares / messages - mean * mean)), messages);
    }
}
