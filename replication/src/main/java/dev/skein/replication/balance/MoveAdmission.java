package dev.skein.replication.balance;

import dev.skein.proto.admin.v1.AbsentNode;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.replication.plan.Move;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Whether a planned move may start, given what the nodes have just reported. A pure function. */
record MoveAdmission(Survey survey, boolean settled) {

    /** Whether a move only improves balance or latency. */
    static boolean isOptional(Move move) {
        return switch (move.cause()) {
            case DEAD_NODE, POLICY, LEAVING_NODE -> false;
            case PUBLISHERS, DISK, REPLICAS, LEADERS -> true;
        };
    }

    /** Why the move must wait; empty if it may start. */
    Optional<String> objection(Move move) {
        if (survey.settings().getPaused() && !isRequested(move)) {
            return Optional.of("paused by an operator");
        }
        if (!settled && !isRequested(move)) {
            return Optional.of("waiting for a stable set of nodes");
        }
        return danger(move).or(() -> isOptional(move) ? absence(move) : Optional.empty());
    }

    /** Whether an operator has asked for the move by removing a node or altering a namespace. */
    private boolean isRequested(Move move) {
        ControlState state = survey.state();
        return move.cause() == Move.Cause.LEAVING_NODE
                || (move.from().getMoveRequested() && !move.to().getMoveRequested())
                || move.removed().stream().anyMatch(state.getLeavingList()::contains);
    }

    /** Why the move cannot finish, or would leave its shard without a quorum. */
    Optional<String> danger(Move move) {
        Survey.Shard shard = survey.shards().get(move.shard());
        if (shard == null || shard.leadership().isEmpty()) {
            return Optional.of("shard " + move.shard() + " has no leader");
        }
        List<String> voters = move.to().getVotersList();
        if (voters.stream().filter(survey::isUp).count() <= voters.size() / 2) {
            return Optional.of("shard " + move.shard() + " would have no reachable majority");
        }
        return move.added().stream()
                .filter(node -> !survey.accepts(node))
                .findFirst()
                .map(node -> node + " is unreachable, or its disk is degraded");
    }

    /** A node that may return would change the plan for its region, and its shards have no redundancy to spare. */
    private Optional<String> absence(Move move) {
        boolean changesMembers = RunningMoves.changesMembers(move);
        List<String> regions = Stream.concat(
                        Stream.of(move.to().getVoters(0)).filter(leader -> !changesMembers),
                        Stream.concat(move.added().stream(), move.removed().stream()))
                .map(survey::regionOf)
                .toList();
        for (AbsentNode absent : survey.absent().values()) {
            String node = absent.getNode();
            boolean votes = move.from().getVotersList().contains(node)
                    || move.to().getVotersList().contains(node);
            boolean expectedBack = !absent.getDead() && move.cause() != Move.Cause.PUBLISHERS;
            if ((votes && changesMembers) || (expectedBack && regions.contains(survey.regionOf(node)))) {
                return Optional.of("waiting for " + node + " to return");
            }
        }
        return Optional.empty();
    }
}
