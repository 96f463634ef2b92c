package dev.skein.server.cluster.status;

import dev.skein.core.ShardId;
import dev.skein.proto.admin.v1.CheckStopResponse;
import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.admin.v1.ShardPlacement;
import dev.skein.replication.control.Placement;
import dev.skein.replication.control.Topology;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** The two questions of a rolling restart: whether a node may stop, and whether one that has started has caught up. */
record RestartSafety(Snapshot snapshot, String controlGroup) {
    private static final int REPLICATED_VOTERS_MIN = 3;

    /** @param placement empty for the control group */
    private record Group(String label, String name, ShardPlacement placement) {}

    private record Risk(String text, boolean unreplicated) {}

    /** A draining node counts as stopped, so that two operators who drain before they ask see each other. */
    CheckStopResponse checkStop(String node) {
        List<Risk> risks = snapshot.node(node).isEmpty()
                ? List.of()
                : groups().stream()
                        .flatMap(group -> risk(group, node).stream())
                        .sorted(Comparator.comparing(Risk::unreplicated))
                        .toList();
        if (risks.isEmpty()) {
            return CheckStopResponse.newBuilder().setSafe(true).build();
        }
        return CheckStopResponse.newBuilder()
                .setReason(risks.get(0).text + (risks.size() == 1 ? "" : "; " + (risks.size() - 1) + " more affected"))
                .setUnreplicated(risks.get(0).unreplicated)
                .build();
    }

    /** What a node still has to catch up with; empty if nothing. A shard without a leader has nothing to offer. */
    String lag(String node) {
        if (snapshot.leader(controlGroup).isEmpty()) {
            return "the control group has no known leader";
        }
        long behind = groups().stream()
                .filter(group -> Placement.isOn(group.placement, node)
                        && snapshot.leader(group.name).isPresent())
                .filter(group -> !snapshot.hasEverything(group.name, node)
                        || snapshot.status(group.name, node, true).getLag() > snapshot.caughtUpEntries())
                .count();
        return behind == 0 ? "" : "replicas behind their leader: " + behind;
    }

    private Optional<Risk> risk(Group group, String node) {
        Optional<List<String>> inForce =
                snapshot.leader(group.name).map(leader -> leader.getValue().getVotersList());
        boolean placed = group.placement.getVotersList().contains(node);
        if (inForce.isEmpty()) {
            return placed || snapshot.isSound(group.name, node) || group.name.equals(controlGroup)
                    ? Optional.of(new Risk(group.label + " has no leader", false))
                    : Optional.empty();
        }
        List<String> voters = inForce.get();
        if (!voters.contains(node)) {
            return placed
                    ? Optional.of(new Risk(node + " is about to become a voter of " + group.label, false))
                    : Optional.empty();
        }
        List<String> left = voters.stream()
                .filter(other -> !other.equals(node) && snapshot.isSound(group.name, other) && !isDraining(other))
                .toList();
        if (left.size() <= voters.size() / 2) {
            List<String> unfit = voters.stream()
                    .filter(other -> !other.equals(node) && !left.contains(other))
                    .sorted()
                    .toList();
            return Optional.of(new Risk(
                    group.label + " would keep " + left.size() + " of its " + voters.size() + " voters"
                            + (unfit.isEmpty() ? "" : " (down, draining or lagging: " + String.join(", ", unfit) + ")"),
                    Math.max(voters.size(), votersToCome(group)) < REPLICATED_VOTERS_MIN));
        }
        return left.stream().anyMatch(other -> snapshot.isWhole(group.name, other))
                ? Optional.empty()
                : Optional.of(new Risk(group.label + " would keep no voter that has all its messages", false));
    }

    /** The control group gives nodes a vote a few seconds after they have joined. */
    private int votersToCome(Group group) {
        return group.name.equals(controlGroup)
                ? Topology.staying(snapshot.control()).size()
                : group.placement.getVotersCount();
    }

    private boolean isDraining(String node) {
        return snapshot.member(node)
                .filter(member -> member.record().getDraining())
                .isPresent();
    }

    private List<Group> groups() {
        List<Group> groups = new ArrayList<>();
        for (Namespace namespace : snapshot.control().getNamespacesList()) {
            String name = namespace.getSpec().getName();
            for (ShardPlacement placement : namespace.getPlacementsList()) {
                groups.add(new Group(
                        "shard " + name + "/" + placement.getShard(),
                        new ShardId(name, placement.getShard()).group(),
                        placement));
            }
        }
        groups.add(new Group("the control group", controlGroup, ShardPlacement.getDefaultInstance()));
        return groups;
    }
}
