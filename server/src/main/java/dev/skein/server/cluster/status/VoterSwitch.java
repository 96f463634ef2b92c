package dev.skein.server.cluster.status;

import dev.skein.proto.admin.v1.ShardPlacement;
import dev.skein.proto.gossip.v1.ReplicaSummary;
import dev.skein.replication.control.Placement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reconciles gossip about a shard that is moving. One complete replica takes over the vote of another in a single step,
 * but the leader and the two replicas report that at different times, and for a moment no node may report leading.
 * Taken literally, such a mixture shows a voter that only learns.
 */
final class VoterSwitch {

    private VoterSwitch() {}

    /**
     * The voters to base a forecast on.
     *
     * @param reported the voters according to the leader, or the placement's if there is no leader
     */
    static List<SurvivalForecast.Voter> voters(
            Snapshot snapshot, String group, ShardPlacement placement, List<String> reported) {
        List<String> counterparts = new ArrayList<>(snapshot.replicas(group).keySet());
        counterparts.removeIf(node -> reported.contains(node) || !isSwitching(snapshot, group, placement, node));
        List<SurvivalForecast.Voter> voters = new ArrayList<>();
        for (String node : reported) {
            Optional<String> holder = snapshot.reportsNoVote(group, node)
                    ? holder(snapshot, group, node, counterparts)
                    : Optional.empty();
            String counted = holder.orElse(node);
            voters.add(new SurvivalForecast.Voter(
                    counted,
                    snapshot.regionOf(counted),
                    snapshot.zoneOf(counted),
                    holder.isPresent() || snapshot.isSound(group, node),
                    holder.isPresent() || snapshot.isWhole(group, node)));
        }
        return voters;
    }

    /** Whether a node has a complete replica that is gaining or losing a vote. */
    private static boolean isSwitching(Snapshot snapshot, String group, ShardPlacement placement, String node) {
        ReplicaSummary replica = snapshot.replicas(group).get(node);
        boolean staysLearner = replica != null
                && replica.getRole().equals("learner")
                && Placement.isOn(placement, node)
                && !placement.getVotersList().contains(node);
        return snapshot.hasEverything(group, node) && !staysLearner;
    }

    /** The node whose replica stands for a vote. Without a counterpart there is no move, as after a lost disk. */
    private static Optional<String> holder(Snapshot snapshot, String group, String node, List<String> counterparts) {
        if (counterparts.isEmpty()) {
            return Optional.empty();
        }
        String counterpart = counterparts.stream()
                .filter(other -> snapshot.regionOf(other).equals(snapshot.regionOf(node)))
                .findFirst()
                .orElse(counterparts.get(0));
        counterparts.remove(counterpart);
        return Optional.of(snapshot.hasEverything(group, node) ? node : counterpart);
    }
}
