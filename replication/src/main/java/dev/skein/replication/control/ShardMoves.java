package dev.skein.replication.control;

import dev.skein.proto.admin.v1.BalancerSettings;
import dev.skein.proto.admin.v1.ConfigureBalancerRequest;
import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.admin.v1.ShardPlacement;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.ControlStateOrBuilder;
import dev.skein.proto.replication.v1.MoveShards;
import dev.skein.proto.replication.v1.NodeRecord;
import dev.skein.proto.replication.v1.ShardMove;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Applies the balancer's commands. Stateless. */
public final class ShardMoves {

    private static final Duration DEAD_AFTER_DEFAULT = Duration.ofMinutes(10);

    private ShardMoves() {}

    /** How long a node must be dead before other nodes take its place. */
    public static Duration deadAfter(ControlStateOrBuilder state) {
        long millis = state.getBalancer().getDeadAfterMs();
        return millis == 0 ? DEAD_AFTER_DEFAULT : Duration.ofMillis(millis);
    }

    static void apply(ControlState.Builder next, MoveShards command) {
        Set<String> staying =
                Topology.staying(next).stream().map(NodeRecord::getNode).collect(Collectors.toSet());
        Map<String, Integer> indexes = new HashMap<>();
        for (int i = 0; i < next.getNamespacesCount(); i++) {
            indexes.put(next.getNamespacesOrBuilder(i).getSpec().getName(), i);
        }
        for (ShardMove move : command.getMovesList()) {
            Integer index = indexes.get(move.getNamespace());
            if (index != null) {
                apply(next.getNamespacesBuilder(index), move, staying);
            }
        }
    }

    private static void apply(Namespace.Builder namespace, ShardMove move, Set<String> staying) {
        int shard = move.getTo().getShard();
        if (namespace.getEpoch() != move.getEpoch()
                || namespace.getVersion() != move.getVersion()
                || shard < 0
                || shard >= namespace.getPlacementsCount()) {
            return;
        }
        ShardPlacement present = namespace.getPlacements(shard);
        if (withBirthOf(present, move.getFrom()).equals(present) && isValid(move.getTo(), present, staying)) {
            namespace.setPlacements(shard, withBirthOf(present, move.getTo()));
        }
    }

    private static boolean isValid(ShardPlacement wanted, ShardPlacement present, Set<String> staying) {
        List<String> members = Stream.concat(wanted.getVotersList().stream(), wanted.getLearnersList().stream())
                .toList();
        return wanted.getVotersCount() > 0
                && Set.copyOf(members).size() == members.size()
                && members.stream().allMatch(node -> staying.contains(node) || Placement.isOn(present, node));
    }

    private static ShardPlacement withBirthOf(ShardPlacement present, ShardPlacement other) {
        return other.toBuilder()
                .clearBirthVoters()
                .addAllBirthVoters(present.getBirthVotersList())
                .clearBirthLearners()
                .addAllBirthLearners(present.getBirthLearnersList())
                .build();
    }

    static void configure(ControlState.Builder next, ConfigureBalancerRequest change) {
        BalancerSettings.Builder settings = next.getBalancerBuilder();
        if (change.hasPaused()) {
            settings.setPaused(change.getPaused());
        }
        if (change.hasMovesMax()) {
            settings.setMovesMax(change.getMovesMax());
        }
        if (change.hasDeadAfterMs()) {
            settings.setDeadAfterMs(change.getDeadAfterMs());
        }
    }
}
