package dev.skein.replication.control;

import dev.skein.core.Checks;
import dev.skein.proto.admin.v1.AlterNamespaceRequest;
import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.admin.v1.ShardPlacement;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.ControlCommand;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.NamespacePlacements;
import dev.skein.proto.replication.v1.NodeRecord;
import dev.skein.proto.replication.v1.Placements;
import dev.skein.replication.plan.Move;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Placements as data in a command. The leader computes them once and apply only copies them, so a later release can
 * change the algorithm without changing what a replay of the log yields.
 */
final class CarriedPlacements {

    private CarriedPlacements() {}

    /** Whether a command decides where replicas go. */
    static boolean places(ControlCommand command) {
        AlterNamespaceRequest change = command.getAlterNamespace();
        return command.hasPlacements()
                || command.hasCreateNamespace()
                || change.hasSurvivalGoal()
                || change.hasHomeRegion();
    }

    /**
     * Leaves the moves of an alteration to the balancer, which limits how many run at once. A shard that only gets
     * another leader copies nothing, and changes with the command.
     */
    static ControlCommand deferMoves(ControlCommand planned, ControlState state) {
        if (!planned.hasAlterNamespace()) {
            return planned;
        }
        ControlCommand.Builder deferred = planned.toBuilder();
        for (NamespacePlacements.Builder placed :
                deferred.getPlacementsBuilder().getNamespacesBuilderList()) {
            Namespace namespace =
                    NamespaceLifecycle.find(state, placed.getNamespace()).orElseThrow();
            for (int i = 0; i < placed.getShardsCount(); i++) {
                ShardPlacement present =
                        namespace.getPlacements(placed.getShards(i).getShard());
                if (Move.changesMembers(present, placed.getShards(i))) {
                    placed.setShards(
                            i,
                            present.toBuilder()
                                    .clearBirthVoters()
                                    .clearBirthLearners()
                                    .setMoveRequested(true));
                }
            }
        }
        return deferred.build();
    }

    /** Copies a command's placements into a namespace. One without placements is new and must get all of its shards. */
    static void apply(Placements carried, Namespace.Builder namespace, List<NodeRecord> nodes)
            throws ControlMachine.Refusal {
        Set<String> registered = nodes.stream().map(NodeRecord::getNode).collect(Collectors.toSet());
        boolean birth = namespace.getPlacementsCount() == 0;
        for (NamespacePlacements each : carried.getNamespacesList()) {
            if (each.getNamespace().equals(namespace.getSpec().getName())) {
                for (ShardPlacement shard : each.getShardsList()) {
                    copy(shard, namespace, birth, registered);
                }
            }
        }
        int shards = namespace.getSpec().getShards();
        check(namespace.getPlacementsCount() == shards, "placements", namespace.getPlacementsCount(), "" + shards);
    }

    private static void copy(ShardPlacement shard, Namespace.Builder namespace, boolean birth, Set<String> registered)
            throws ControlMachine.Refusal {
        int number = shard.getShard();
        int present = namespace.getPlacementsCount();
        boolean fits = birth ? number == present : number >= 0 && number < present;
        check(fits, "placed shard", number, birth ? "" + present : "below " + present);
        boolean known = shard.getVotersCount() > 0 && registered.containsAll(shard.getVotersList());
        check(known, "voters", shard.getVotersList(), "registered nodes");
        check(registered.containsAll(shard.getLearnersList()), "learners", shard.getLearnersList(), "registered nodes");
        if (birth) {
            namespace.addPlacements(shard);
        } else {
            namespace
                    .getPlacementsBuilder(number)
                    .clearVoters()
                    .addAllVoters(shard.getVotersList())
                    .clearLearners()
                    .addAllLearners(shard.getLearnersList())
                    .setHomeRegion(shard.getHomeRegion())
                    .setQuorumRegion(shard.getQuorumRegion())
                    .setMoveRequested(shard.getMoveRequested());
        }
    }

    private static void check(boolean good, String name, Object value, String expected) throws ControlMachine.Refusal {
        if (!good) {
            throw ControlMachine.refuse(Reason.REASON_INVALID_ARGUMENT, Checks.text(name, value, expected));
        }
    }
}
