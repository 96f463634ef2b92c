package dev.skein.replication.balance;

import dev.skein.core.ShardId;
import dev.skein.proto.admin.v1.MovePhase;
import dev.skein.proto.admin.v1.ShardMove;
import dev.skein.proto.admin.v1.ShardPlacement;
import dev.skein.proto.replication.v1.GroupLeadership;
import dev.skein.proto.replication.v1.ReplicaLoad;
import dev.skein.replication.control.Placement;
import dev.skein.replication.jraft.Members;
import dev.skein.replication.plan.Move;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The moves under way, whoever started them. A move lasts while a shard's Raft configuration differs from its
 * placement, or a placed replica is still fetching messages. Holds at most one entry per shard.
 */
final class RunningMoves {

    /** @param blockedNanos when the move was last seen unblocked */
    private record Running(ShardMove move, long startNanos, long blockedNanos) {}

    /** The oldest first. */
    private final Map<ShardId, Running> running = new LinkedHashMap<>();

    /** Records a move that this leader has committed. One that only reorders voters is over at once. */
    void started(Move move, String reason, long now) {
        if (changesMembers(move)) {
            ShardMove.Builder started = ShardMove.newBuilder()
                    .setNamespace(move.shard().namespace())
                    .setShard(move.shard().number())
                    .addAllFrom(move.removed())
                    .addAllTo(move.added())
                    .setPhase(MovePhase.MOVE_PHASE_COPYING)
                    .setBytesTotal(move.bytes())
                    .setReason(reason);
            running.put(move.shard(), new Running(started.build(), now, now));
        }
    }

    static boolean changesMembers(Move move) {
        return Move.changesMembers(move.from(), move.to());
    }

    /** Returns how many moves have finished since the last survey. */
    int update(Survey survey, long now) {
        running.keySet().retainAll(survey.shards().keySet());
        int finished = 0;
        for (Survey.Shard shard : survey.shards().values()) {
            Optional<Running> known = Optional.ofNullable(running.get(shard.id()));
            Optional<ShardMove> move = progress(survey, shard, known.map(Running::move));
            if (move.isPresent()) {
                long since =
                        isBlocked(move.get()) ? known.map(Running::blockedNanos).orElse(now) : now;
                running.put(
                        shard.id(),
                        new Running(move.get(), known.map(Running::startNanos).orElse(now), since));
            } else if (running.remove(shard.id()) != null) {
                finished++;
            }
        }
        return finished;
    }

    private static Optional<ShardMove> progress(Survey survey, Survey.Shard shard, Optional<ShardMove> known) {
        Optional<GroupLeadership> leadership = shard.leadership();
        if (leadership.isEmpty()) {
            return known.map(move ->
                    move.toBuilder().setPhase(MovePhase.MOVE_PHASE_BLOCKED).build());
        }
        ShardPlacement placed = shard.placement();
        GroupLeadership group = leadership.get();
        Set<String> from = new LinkedHashSet<>();
        Set<String> to = new LinkedHashSet<>();
        compare(survey, group.getVotersList(), placed.getVotersList(), from, to);
        compare(survey, group.getLearnersList(), placed.getLearnersList(), from, to);
        // A target that learns before it votes loses nothing.
        from.removeAll(placed.getVotersList());
        boolean configured = from.isEmpty() && to.isEmpty();
        List<String> targets = known.map(move -> List.copyOf(move.getToList())).orElse(List.of());
        List<String> copying = Stream.concat(placed.getVotersList().stream(), placed.getLearnersList().stream())
                .filter(node ->
                        survey.isUp(node) && isCopying(shard, node, to.contains(node) || targets.contains(node)))
                .toList();
        if (configured && copying.isEmpty()) {
            return Optional.empty();
        }
        to.addAll(copying);
        targets.stream().filter(node -> Placement.isOn(placed, node)).forEach(to::add);
        known.filter(move -> from.isEmpty()).ifPresent(move -> from.addAll(move.getFromList()));
        return Optional.of(describe(survey, shard, List.copyOf(to), copying)
                .addAllFrom(from)
                .setReason(known.map(ShardMove::getReason).orElse(""))
                .build());
    }

    private static void compare(
            Survey survey, List<String> members, List<String> placed, Set<String> from, Set<String> to) {
        List<String> wanted = placed.stream().map(survey::member).toList();
        members.stream()
                .filter(member -> !wanted.contains(member))
                .forEach(member -> from.add(Members.node(member).value()));
        placed.stream().filter(node -> !members.contains(survey.member(node))).forEach(to::add);
    }

    /** A replica that merely lags is not being moved. */
    private static boolean isCopying(Survey.Shard shard, String node, boolean target) {
        ReplicaLoad replica = shard.replicas().get(node);
        return replica == null ? target : replica.getFetching() || (target && replica.getLagging());
    }

    private static ShardMove.Builder describe(
            Survey survey, Survey.Shard shard, List<String> to, List<String> copying) {
        long bytes = shard.bytes();
        long done = 0;
        for (String node : to) {
            ReplicaLoad replica = shard.replicas().get(node);
            if (replica != null) {
                done += copying.contains(node) ? replica.getBytes() : bytes;
            }
        }
        boolean blocked = to.stream().anyMatch(node -> !survey.isUp(node))
                || copying.stream().anyMatch(node -> !survey.accepts(node));
        MovePhase working = copying.isEmpty() ? MovePhase.MOVE_PHASE_SWITCHING : MovePhase.MOVE_PHASE_COPYING;
        return ShardMove.newBuilder()
                .setNamespace(shard.id().namespace())
                .setShard(shard.id().number())
                .addAllTo(to)
                .setPhase(blocked ? MovePhase.MOVE_PHASE_BLOCKED : working)
                .setBytesTotal(bytes * to.size())
                .setBytesDone(done);
    }

    private static boolean isBlocked(ShardMove move) {
        return move.getPhase() == MovePhase.MOVE_PHASE_BLOCKED;
    }

    Set<ShardId> shards() {
        return running.keySet();
    }

    /** Moves that use bandwidth. Blocked ones do not, so they cannot keep repairs from starting. */
    int active() {
        return (int) running.values().stream()
                .filter(each -> !isBlocked(each.move()))
                .count();
    }

    boolean isBlocked(ShardId shard) {
        Running move = running.get(shard);
        return move != null && isBlocked(move.move());
    }

    /** The moves that have been blocked for so long, with their targets. */
    Map<ShardId, List<String>> blockedFor(long nanos, long now) {
        Map<ShardId, List<String>> blocked = new LinkedHashMap<>();
        running.forEach((shard, each) -> {
            if (isBlocked(each.move()) && now - each.blockedNanos() >= nanos) {
                blocked.put(shard, each.move().getToList());
            }
        });
        return blocked;
    }

    List<ShardMove> oldest(int count, long now) {
        return running.values().stream()
                .limit(count)
                .map(each -> each.move().toBuilder()
                        .setAgeMs(TimeUnit.NANOSECONDS.toMillis(now - each.startNanos()))
                        .build())
                .toList();
    }
}
