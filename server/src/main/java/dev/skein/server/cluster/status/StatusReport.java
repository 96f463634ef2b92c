package dev.skein.server.cluster.status;

import dev.skein.core.FeatureLevel;
import dev.skein.core.ShardId;
import dev.skein.proto.admin.v1.CatchUpStatus;
import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.admin.v1.NamespaceStatus;
import dev.skein.proto.admin.v1.NodeStatus;
import dev.skein.proto.admin.v1.ShardPlacement;
import dev.skein.proto.admin.v1.ShardStatus;
import dev.skein.proto.gossip.v1.MemberRecord;
import dev.skein.proto.gossip.v1.ReplicaSummary;
import dev.skein.router.RouterNode.MemberView;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Turns a snapshot into the parts of a Status answer. */
final class StatusReport {

    /** Role of a replica whose shard has moved away. */
    private static final String LEAVING = "leaving";

    private final Snapshot snapshot;
    private final List<String> regions;
    private final String controlGroup;

    StatusReport(Snapshot snapshot, List<String> regions, String controlGroup) {
        this.snapshot = snapshot;
        this.regions = regions;
        this.controlGroup = controlGroup;
    }

    List<NodeStatus> nodes() {
        return snapshot.nodeNames().stream()
                .filter(node -> !snapshot.wasRemoved(node))
                .map(this::node)
                .toList();
    }

    List<NamespaceStatus> namespaces(boolean everyShard) {
        return snapshot.control().getNamespacesList().stream()
                .map(namespace -> namespace(namespace, everyShard))
                .toList();
    }

    /** The control group, whose members are known only by their own words. */
    ShardStatus control(List<String> voters) {
        ShardPlacement placement = ShardPlacement.newBuilder()
                .addAllVoters(voters)
                .addAllLearners(snapshot.replicas(controlGroup).keySet().stream()
                        .filter(node -> !voters.contains(node) && !snapshot.wasRemoved(node))
                        .toList())
                .build();
        return shard(controlGroup, placement);
    }

    private NodeStatus node(String name) {
        NodeStatus.Builder status = NodeStatus.newBuilder()
                .setNode(name)
                .setRegion(snapshot.regionOf(name))
                .setZone(snapshot.zoneOf(name))
                .setState("unknown")
                .setLeaving(snapshot.control().getLeavingList().contains(name))
                .setDraining(snapshot.control().getDrainingList().contains(name));
        snapshot.node(name)
                .ifPresent(node -> status.setEndpoint(node.getClientAddress())
                        .setVersion(node.getSoftwareVersion())
                        .setFeatureLevel(FeatureLevel.of(node.getFeatureLevel())));
        snapshot.member(name).ifPresent(member -> describe(member, status));
        return status.build();
    }

    /** Shards led, without the control group. */
    static int shardsLed(MemberRecord record, String controlGroup) {
        return (int) record.getShardsLedList().stream()
                .filter(led -> !led.getGroup().equals(controlGroup))
                .count();
    }

    private void describe(MemberView member, NodeStatus.Builder status) {
        MemberRecord record = member.record();
        status.setState(member.state().name().toLowerCase(Locale.ROOT))
                .setEndpoint(record.getClientAddress())
                .setDraining(status.getDraining() || record.getDraining())
                .setQuarantined(record.getQuarantined())
                .setDisk(record.getDisk())
                .setReplicas(record.getReplicasCount())
                .setIncarnation(record.getIncarnation())
                .setScrub(record.getScrub())
                .setGateway(record.getGateway())
                .setEdge(record.getEdgeAddress() + record.getEdgePath());
        if (record.getGateway()) {
            // Gateways do not register with the control group.
            status.setVersion(record.getVitals().getVersion());
        }
        if (snapshot.isGone(record.getNode())) {
            // Its last heartbeat describes a process that no longer runs.
            return;
        }
        status.setShardsLed(shardsLed(record, controlGroup))
                .setUtilizationPercent(record.getLoadPercent())
                .setSessions(record.getSessions())
                .setRssBytes(record.getRssBytes());
        List<ReplicaSummary> fetching = record.getReplicasList().stream()
                .filter(ReplicaSummary::getIncomplete)
                .toList();
        if (!fetching.isEmpty()) {
            status.setCatchUp(catchUp(fetching));
        }
    }

    private static CatchUpStatus catchUp(List<ReplicaSummary> fetching) {
        return CatchUpStatus.newBuilder()
                .setShards(fetching.size())
                .setEntriesMissing(fetching.stream()
                        .mapToLong(ReplicaSummary::getEntriesMissing)
                        .sum())
                .setBytesPerSecond(fetching.stream()
                        .mapToLong(ReplicaSummary::getFetchBytesPerSecond)
                        .sum())
                .addAllSources(fetching.stream()
                        .map(ReplicaSummary::getFetchSource)
                        .filter(source -> !source.isEmpty())
                        .distinct()
                        .sorted()
                        .toList())
                .build();
    }

    private NamespaceStatus namespace(Namespace namespace, boolean everyShard) {
        NamespaceSpec spec = namespace.getSpec();
        SurvivalForecast forecast = new SurvivalForecast(votersOf(namespace), regions);
        SurvivalForecast.Verdict verdict =
                forecast.verdict(spec.getSurvivalGoal(), spec.getAutoHome() ? "a home region" : spec.getHomeRegion());
        NamespaceStatus.Builder status = NamespaceStatus.newBuilder()
                .setName(spec.getName())
                .setSurvivalGoal(spec.getSurvivalGoal())
                .setFsync(spec.getFsync())
                .setHomeRegion(spec.getHomeRegion())
                .setAutoHome(spec.getAutoHome())
                .setShards(spec.getShards())
                .setGoalMet(verdict.met())
                .setGoalText(verdict.text())
                .addAllRegions(forecast.regions())
                .addAllZones(forecast.zones());
        addShards(namespace, everyShard, status);
        return status.build();
    }

    private void addShards(Namespace namespace, boolean everyShard, NamespaceStatus.Builder status) {
        int led = 0;
        int ledAtHome = 0;
        for (ShardPlacement placement : namespace.getPlacementsList()) {
            ShardStatus shard = shard(group(namespace, placement), placement);
            if (!shard.getLeader().isEmpty()) {
                led++;
                String home = placement.getHomeRegion().isEmpty() ? status.getHomeRegion() : placement.getHomeRegion();
                boolean atHome = snapshot.regionOf(shard.getLeader()).equals(home);
                ledAtHome += atHome ? 1 : 0;
            }
            boolean fenced = shard.getReplicasList().stream()
                    .anyMatch(replica -> !replica.getFenced().isEmpty());
            if (everyShard || shard.getLeader().isEmpty() || fenced) {
                status.addShardStatus(shard);
            }
        }
        status.setShardsLed(led).setShardsLedAtHome(ledAtHome);
    }

    private ShardStatus shard(String group, ShardPlacement placement) {
        ShardStatus.Builder status = ShardStatus.newBuilder().setShard(placement.getShard());
        Optional<Map.Entry<String, ReplicaSummary>> leader = snapshot.leader(group);
        leader.ifPresent(entry ->
                status.setLeader(entry.getKey()).setTerm(entry.getValue().getTerm()));
        Map<String, Boolean> members = members(group, placement);
        members.forEach((node, voter) -> status.addReplicas(snapshot.status(group, node, voter)));
        snapshot.replicas(group).keySet().stream()
                .filter(node -> !members.containsKey(node) && !snapshot.wasRemoved(node))
                .map(node -> snapshot.status(group, node, false).toBuilder().setRole(LEAVING))
                .forEach(status::addReplicas);
        return status.build();
    }

    /** Where a shard's replicas should be, or vote still, and whether each votes. */
    private Map<String, Boolean> members(String group, ShardPlacement placement) {
        Map<String, Boolean> members = new LinkedHashMap<>();
        voters(group, placement).forEach(node -> members.put(node, true));
        placement.getVotersList().forEach(node -> members.putIfAbsent(node, false));
        placement.getLearnersList().forEach(node -> members.putIfAbsent(node, false));
        return members;
    }

    private List<String> voters(String group, ShardPlacement placement) {
        List<String> inForce = snapshot.leader(group)
                .map(leader -> List.copyOf(leader.getValue().getVotersList()))
                .orElse(List.of());
        return inForce.isEmpty() ? placement.getVotersList() : inForce;
    }

    private List<SurvivalForecast.Shard> votersOf(Namespace namespace) {
        List<SurvivalForecast.Shard> shards = new ArrayList<>();
        for (ShardPlacement placement : namespace.getPlacementsList()) {
            String group = group(namespace, placement);
            List<SurvivalForecast.Voter> voters =
                    VoterSwitch.voters(snapshot, group, placement, voters(group, placement));
            shards.add(new SurvivalForecast.Shard(placement.getShard(), voters));
        }
        return shards;
    }

    private static String group(Namespace namespace, ShardPlacement placement) {
        return new ShardId(namespace.getSpec().getName(), placement.getShard()).group();
    }
}
