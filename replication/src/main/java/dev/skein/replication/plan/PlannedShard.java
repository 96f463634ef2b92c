package dev.skein.replication.plan;

import dev.skein.core.ShardId;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.admin.v1.ShardPlacement;
import dev.skein.proto.admin.v1.SurvivalGoal;
import dev.skein.replication.plan.Move.Cause;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** A shard during one planning run: where it is in the control state, and where it is planned to be. */
final class PlannedShard {

    /** The fewest voters that survive a failure. */
    static final int VOTERS_MIN = 3;

    final ShardId id;
    final NamespaceSpec spec;

    /** The position of its namespace in the control state. */
    final int namespace;

    /** Without voters if the shard is being created. */
    final ShardPlacement from;

    final long bytes;
    final boolean moving;

    /** The preferred leader first. */
    final List<PlannedNode> voters = new ArrayList<>();

    final List<PlannedNode> learners = new ArrayList<>();

    /** The nodes of {@link #from}. */
    final List<PlannedNode> origin = new ArrayList<>();

    ShardHome home;

    /** An alteration of its namespace still waits for a move. */
    boolean moveRequested;

    /** The most urgent cause of its changes so far. */
    Cause cause = Cause.LEADERS;

    /** It counts as load but may not change. */
    boolean frozen;

    PlannedShard(NamespaceSpec spec, int namespace, ShardPlacement from, Conditions conditions) {
        this.id = new ShardId(spec.getName(), from.getShard());
        this.spec = spec;
        this.namespace = namespace;
        this.from = from;
        this.bytes = conditions.shardBytes().getOrDefault(id, 0L);
        this.moving = conditions.moving().contains(id);
        this.moveRequested = from.getMoveRequested();
        this.home = new ShardHome(from.getHomeRegion(), from.getQuorumRegion());
    }

    boolean isNew() {
        return from.getVotersCount() == 0;
    }

    boolean spansRegions() {
        return spec.getSurvivalGoal() == SurvivalGoal.SURVIVAL_GOAL_REGION;
    }

    boolean mayUse(PlannedRegion region) {
        return spec.getRegionsCount() == 0 || spec.getRegionsList().contains(region.name);
    }

    String homeRegion() {
        return home.region().isEmpty() ? spec.getHomeRegion() : home.region();
    }

    boolean isOn(PlannedNode node) {
        return voters.contains(node) || learners.contains(node);
    }

    boolean isLedBy(PlannedNode node) {
        return !voters.isEmpty() && voters.get(0) == node;
    }

    /** Whether another of its voters is in a node's zone. */
    boolean sharesZone(PlannedNode node) {
        for (PlannedNode voter : voters) {
            if (voter != node && voter.sharesZoneWith(node)) {
                return true;
            }
        }
        return false;
    }

    /** Whether it may be moved for the sake of balance alone. */
    boolean isHealthy() {
        for (PlannedNode voter : voters) {
            if (!voter.isAlive()) {
                return false;
            }
        }
        return !frozen;
    }

    /** Whether a replica can go to another node of its region without narrowing the spread over zones. */
    boolean fits(PlannedNode source, PlannedNode target) {
        if (isOn(target)) {
            return false;
        }
        boolean sourceShares = false;
        boolean targetShares = false;
        for (PlannedNode voter : voters) {
            if (voter != source) {
                sourceShares |= voter.sharesZoneWith(source);
                targetShares |= voter.sharesZoneWith(target);
            }
        }
        return sourceShares || !targetShares;
    }

    /** As {@link #fits}, but voters that survive no failure stay: spread out, any node's failure would stop some. */
    boolean mayMove(PlannedNode source, PlannedNode target) {
        return !frozen && (voters.size() >= VOTERS_MIN || learners.contains(source)) && fits(source, target);
    }

    /** Gives one replica, with its role, to another node. */
    void move(PlannedNode source, PlannedNode target, Cause why) {
        countLeader(-1);
        Collections.replaceAll(voters, source, target);
        Collections.replaceAll(learners, source, target);
        countLeader(1);
        release(source);
        occupy(target);
        because(why);
    }

    /** Makes a voter the preferred leader. */
    void lead(PlannedNode voter) {
        countLeader(-1);
        Collections.swap(voters, 0, voters.indexOf(voter));
        countLeader(1);
    }

    /** Replaces all replicas. */
    void place(List<PlannedNode> newVoters, List<PlannedNode> newLearners) {
        countLeader(-1);
        List<PlannedNode> before = replicas();
        voters.clear();
        voters.addAll(newVoters);
        learners.clear();
        learners.addAll(newLearners);
        before.stream().filter(node -> !isOn(node)).forEach(this::release);
        replicas().stream().filter(node -> !before.contains(node)).forEach(this::occupy);
        countLeader(1);
    }

    void because(Cause why) {
        if (why.compareTo(cause) < 0) {
            cause = why;
        }
    }

    /** Voters, then learners. */
    List<PlannedNode> replicas() {
        List<PlannedNode> replicas = new ArrayList<>(voters);
        replicas.addAll(learners);
        return replicas;
    }

    /** The planned placement, without the birth configuration. */
    ShardPlacement placement() {
        ShardPlacement.Builder placed = ShardPlacement.newBuilder()
                .setShard(from.getShard())
                .setMoveRequested(moveRequested)
                .setHomeRegion(home.region())
                .setQuorumRegion(home.quorumRegion());
        voters.forEach(node -> placed.addVoters(node.id()));
        learners.forEach(node -> placed.addLearners(node.id()));
        return placed.build();
    }

    private void occupy(PlannedNode node) {
        node.shards.add(this);
        node.replicasOf[namespace]++;
        node.bytes += bytes;
    }

    private void release(PlannedNode node) {
        node.shards.remove(this);
        node.replicasOf[namespace]--;
        node.bytes -= bytes;
    }

    private void countLeader(int change) {
        if (!voters.isEmpty()) {
            voters.get(0).leaders += change;
            voters.get(0).leadersOf[namespace] += change;
        }
    }
}
