package dev.skein.replication.balance;

import dev.skein.core.FeatureLevel;
import dev.skein.core.ShardId;
import dev.skein.proto.admin.v1.BalancerStatus;
import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.admin.v1.ShardPlacement;
import dev.skein.proto.admin.v1.SurvivalGoal;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.LoadReport;
import dev.skein.proto.replication.v1.NodeRecord;
import dev.skein.proto.replication.v1.ReplicaLoad;
import dev.skein.replication.jraft.GroupNames;
import dev.skein.replication.plan.Move;
import dev.skein.replication.plan.Planner;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The schedule and the planner on a manual clock. One namespace has a voter in each of us, eu and ap. A node's id
 * starts with its region.
 */
final class ModelCluster {

    static final int SHARDS = 24;

    final ControlState.Builder state = ControlState.newBuilder().setFeatureLevel(FeatureLevel.SERVED);

    /** Every move that was started, in order. */
    final List<Move> started = new ArrayList<>();

    /** The voters in force. */
    private final List<List<String>> voters = new ArrayList<>();

    private final Map<String, Long> downSince = new HashMap<>();
    private MoveSchedule schedule = new MoveSchedule(Planner::plan);
    private BalancerStatus status = BalancerStatus.getDefaultInstance();
    private long seconds;

    ModelCluster() {
        List<String> founders = List.of("us-a", "eu-a", "ap-a");
        founders.forEach(this::add);
        state.addAllRegions(List.of("us", "eu", "ap"));
        Namespace.Builder chat = state.addNamespacesBuilder();
        chat.getSpecBuilder()
                .setName("chat")
                .setShards(SHARDS)
                .setVoters(3)
                .setHomeRegion("us")
                .setSurvivalGoal(SurvivalGoal.SURVIVAL_GOAL_REGION);
        for (int shard = 0; shard < SHARDS; shard++) {
            chat.addPlacementsBuilder().setShard(shard).addAllVoters(founders);
            voters.add(founders);
        }
    }

    void add(String node) {
        state.addNodes(NodeRecord.newBuilder()
                .setNode(node)
                .setRegion(node.substring(0, 2))
                .setZone(node.substring(3))
                .setStorageIncarnation(1));
        changed();
    }

    void changed() {
        state.setVersion(state.getVersion() + 1);
    }

    void stop(String node) {
        downSince.put(node, seconds);
    }

    void start(String node) {
        downSince.remove(node);
    }

    void changeControlLeader() {
        schedule = new MoveSchedule(Planner::plan);
    }

    /** Runs a round a second, during which no move makes progress. */
    BalancerStatus idle(int duration) {
        for (int i = 0; i < duration; i++) {
            round();
        }
        return status;
    }

    /** Runs a round a second, and finishes every move whose voters are all up. */
    BalancerStatus work(int duration) {
        for (int i = 0; i < duration; i++) {
            for (ShardPlacement placement : state.getNamespaces(0).getPlacementsList()) {
                if (placement.getVotersList().stream().noneMatch(downSince::containsKey)) {
                    voters.set(placement.getShard(), List.copyOf(placement.getVotersList()));
                }
            }
            round();
        }
        return status;
    }

    long votesOn(String node) {
        return voters.stream().filter(shard -> shard.contains(node)).count();
    }

    private void round() {
        long now = TimeUnit.SECONDS.toNanos(++seconds);
        Survey survey = new Survey(state.build(), reports());
        MoveSchedule.Round round = schedule.next(survey, now);
        for (Move move : round.start()) {
            state.getNamespacesBuilder(0).setPlacements(move.shard().number(), move.to());
            changed();
        }
        started.addAll(round.start());
        schedule.started(round, now);
        status = schedule.status(survey, round, now).build();
    }

    Map<String, LoadReport> reports() {
        Map<String, LoadReport> reports = new HashMap<>();
        state.getNodesList().stream()
                .map(NodeRecord::getNode)
                .filter(node -> !downSince.containsKey(node))
                .forEach(node -> reports.put(node, report(node)));
        return reports;
    }

    private LoadReport report(String node) {
        LoadReport.Builder report = LoadReport.newBuilder();
        downSince.forEach((down, since) -> report.putSilentMs(down, (seconds - since) * 1_000));
        for (int shard = 0; shard < SHARDS; shard++) {
            List<String> members = voters.get(shard);
            if (members.contains(node)) {
                ReplicaLoad.Builder replica = report.addReplicasBuilder()
                        .setGroup(GroupNames.of(new ShardId("chat", shard)))
                        .setBytes(1_000);
                List<String> up = members.stream()
                        .filter(member -> !downSince.containsKey(member))
                        .toList();
                if (up.size() >= 2 && up.get(0).equals(node)) {
                    members.forEach(member -> replica.getLeadershipBuilder().addVoters(member + ":1"));
                }
            }
        }
        return report.build();
    }
}
