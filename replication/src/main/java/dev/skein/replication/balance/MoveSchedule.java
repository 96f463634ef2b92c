package dev.skein.replication.balance;

import dev.skein.core.ShardId;
import dev.skein.proto.admin.v1.BalancerState;
import dev.skein.proto.admin.v1.BalancerStatus;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.replication.ClusterLoad;
import dev.skein.replication.plan.Conditions;
import dev.skein.replication.plan.Move;
import dev.skein.replication.plan.Plan;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;

/**
 * Decides which of the planner's moves start now. Does no I/O and reads no clock. Lives as long as its node leads the
 * control group.
 */
final class MoveSchedule {

    /** Nodes that are started together should be planned for together, and a restart should move nothing. */
    static final long SETTLE_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** A move whose target has been unreachable for so long gets another target. */
    static final long REDIRECT_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** Sizes change all the time, and are planned for this often. */
    private static final long REPLAN_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** Leader transfers copy nothing, so a round starts this many for each move that the limit allows. */
    private static final int TRANSFERS_PER_MOVE = 2;

    private final BiFunction<ControlState, Conditions, Plan> planner;
    private final RunningMoves running = new RunningMoves();

    private List<Object> topology = List.of();
    private long topologyNanos;
    private List<Object> planInputs = List.of();
    private long planNanos;
    private Plan plan = new Plan(List.of(), List.of());

    /**
     * What a round decided.
     *
     * @param start the moves to commit
     * @param redirected how many of them replace the target of a blocked move
     * @param finished moves that ended since the round before
     * @param pending planned moves that must wait
     * @param obstacle why some move cannot be planned or started; may be empty
     */
    record Round(List<Move> start, int redirected, int finished, int pending, String obstacle) {}

    MoveSchedule(BiFunction<ControlState, Conditions, Plan> planner) {
        this.planner = planner;
    }

    Round next(Survey survey, long now) {
        int finished = running.update(survey, now);
        MoveAdmission admission = new MoveAdmission(survey, isSettled(survey, now));
        replanIfNeeded(survey, now);
        int limit = survey.settings().getMovesMax();
        List<Move> start = redirections(survey, admission, limit - running.active(), now);
        int redirected = start.size();
        int copies = limit - running.active() - redirected;
        int transfers = limit * TRANSFERS_PER_MOVE;
        int pending = 0;
        String obstacle = plan.obstacles().stream()
                .findFirst()
                .map(first -> "shard " + first.shard() + ": " + first.reason())
                .orElse("");
        for (Move move : plan.moves()) {
            if (start.subList(0, redirected).stream()
                    .anyMatch(other -> other.shard().equals(move.shard()))) {
                continue;
            }
            Optional<String> objection = admission.objection(move);
            boolean copy = RunningMoves.changesMembers(move);
            if (objection.isEmpty() && isFree(move) && (copy ? copies-- : transfers--) > 0) {
                start.add(move);
            } else {
                pending++;
                obstacle = obstacle.isEmpty() ? objection.orElse("") : obstacle;
            }
        }
        return new Round(start, redirected, finished, pending, obstacle.isEmpty() ? awaited(survey) : obstacle);
    }

    /** The planner postpones balancing around an unreachable node, so an empty plan does not prove balance. */
    private static String awaited(Survey survey) {
        return survey.absent().values().stream()
                .filter(node -> !node.getDead())
                .findFirst()
                .map(node -> "waiting for " + node.getNode() + " to return")
                .orElse("");
    }

    /** A shard makes one move at a time. Only a repair or a removal overrides a move, and only a blocked one. */
    private boolean isFree(Move move) {
        return !running.shards().contains(move.shard())
                || (running.isBlocked(move.shard()) && !MoveAdmission.isOptional(move));
    }

    private boolean isSettled(Survey survey, long now) {
        ControlState state = survey.state();
        List<Object> seen = List.of(
                state.getNodesList(), Set.copyOf(survey.absent().keySet()), List.copyOf(state.getDrainingList()));
        if (!seen.equals(topology)) {
            topology = seen;
            topologyNanos = now;
        }
        return now - topologyNanos >= SETTLE_NANOS;
    }

    private void replanIfNeeded(Survey survey, long now) {
        List<Object> inputs = List.of(
                survey.state().getVersion(),
                Set.copyOf(survey.absent().keySet()),
                survey.dead(),
                new HashSet<>(running.shards()));
        if (!inputs.equals(planInputs) || now - planNanos >= REPLAN_NANOS) {
            plan = planner.apply(survey.state(), PlannerInput.of(survey.load(), running.shards()));
            planInputs = inputs;
            planNanos = now;
        }
    }

    /** Plans as if the targets of long-blocked moves were dead, and takes the result for those shards only. */
    private List<Move> redirections(Survey survey, MoveAdmission admission, int limit, long now) {
        long patience = Math.min(
                REDIRECT_NANOS, TimeUnit.MILLISECONDS.toNanos(survey.settings().getDeadAfterMs()));
        Set<ShardId> shards = new HashSet<>();
        Set<String> targets = new HashSet<>();
        for (Map.Entry<ShardId, List<String>> move :
                running.blockedFor(patience, now).entrySet()) {
            move.getValue().stream().filter(node -> !survey.accepts(node)).forEach(node -> {
                shards.add(move.getKey());
                targets.add(node);
            });
        }
        if (shards.isEmpty() || limit <= 0) {
            return new ArrayList<>();
        }
        ClusterLoad load = survey.load();
        targets.addAll(load.dead());
        ClusterLoad without = new ClusterLoad(load.shardBytes(), load.disks(), load.down(), targets);
        return new ArrayList<>(planner.apply(survey.state(), PlannerInput.of(without, Set.of())).moves().stream()
                .filter(move -> shards.contains(move.shard()) && move.cause() == Move.Cause.DEAD_NODE)
                .filter(move -> admission.danger(move).isEmpty())
                .limit(limit)
                .toList());
    }

    /** The round's moves were committed. */
    void started(Round round, long now) {
        for (int i = 0; i < round.start().size(); i++) {
            Move move = round.start().get(i);
            running.started(move, i < round.redirected() ? "blocked target" : reason(move.cause()), now);
        }
    }

    static String reason(Move.Cause cause) {
        return switch (cause) {
            case DEAD_NODE -> "dead node";
            case POLICY -> "placement policy";
            case LEAVING_NODE -> "node removal";
            case PUBLISHERS -> "publishers";
            case DISK -> "disk use";
            case REPLICAS -> "replica count";
            case LEADERS -> "leader count";
        };
    }

    BalancerStatus.Builder status(Survey survey, Round round, long now) {
        boolean moving = running.active() > 0 || !round.start().isEmpty();
        boolean waiting = !running.shards().isEmpty()
                || round.pending() > 0
                || !round.obstacle().isEmpty();
        BalancerState idle = waiting ? BalancerState.BALANCER_STATE_WAITING : BalancerState.BALANCER_STATE_BALANCED;
        return BalancerStatus.newBuilder()
                .setState(moving ? BalancerState.BALANCER_STATE_MOVING : idle)
                .setDetail(round.obstacle())
                .addAllMoves(running.oldest(BalancerRules.MOVES_MAX, now))
                .setMovesRunning(running.shards().size())
                .setMovesPending(round.pending())
                .addAllAbsent(survey.absent().values());
    }
}
