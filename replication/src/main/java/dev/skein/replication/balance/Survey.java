package dev.skein.replication.balance;

import dev.skein.core.NodeId;
import dev.skein.core.ShardId;
import dev.skein.proto.admin.v1.AbsentNode;
import dev.skein.proto.admin.v1.BalancerSettings;
import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.admin.v1.ShardPlacement;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.GroupLeadership;
import dev.skein.proto.replication.v1.LoadReport;
import dev.skein.proto.replication.v1.NodeRecord;
import dev.skein.proto.replication.v1.ReplicaLoad;
import dev.skein.replication.ClusterLoad;
import dev.skein.replication.jraft.GroupNames;
import dev.skein.replication.jraft.Members;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The control state and one round of reports, indexed. Immutable.
 *
 * <p>A node is dead once no reporting node reaches it and a node of its own region has observed that for the set time.
 * A region that is lost as a whole has no such witness, so its nodes never count as dead.
 */
final class Survey {

    private static final long CONFIRMED_SILENCE_MILLIS = 2_000;

    private final ControlState state;
    private final BalancerSettings settings;
    private final Map<String, LoadReport> reports;
    private final Map<String, NodeRecord> nodes = new TreeMap<>();
    private final Map<String, AbsentNode> absent = new TreeMap<>();
    private final Map<ShardId, Shard> shards = new TreeMap<>();

    /** @param replicas by node, including those that have moved away */
    record Shard(ShardId id, ShardPlacement placement, Map<String, ReplicaLoad> replicas) {

        Optional<GroupLeadership> leadership() {
            return replicas.values().stream()
                    .filter(ReplicaLoad::hasLeadership)
                    .map(ReplicaLoad::getLeadership)
                    .max(Comparator.comparingLong(GroupLeadership::getTerm));
        }

        long bytes() {
            return replicas.values().stream()
                    .mapToLong(ReplicaLoad::getBytes)
                    .max()
                    .orElse(0);
        }
    }

    Survey(ControlState state, Map<String, LoadReport> reports) {
        this.state = state;
        this.settings = BalancerRules.complete(state.getBalancer());
        this.reports = Map.copyOf(reports);
        state.getNodesList().forEach(node -> nodes.put(node.getNode(), node));
        nodes.values().stream()
                .filter(node -> !reports.containsKey(node.getNode()))
                .forEach(node -> absent.put(node.getNode(), absence(node)));
        indexShards();
    }

    private AbsentNode absence(NodeRecord node) {
        String id = node.getNode();
        List<LoadReport> witnesses = reports.entrySet().stream()
                .filter(report -> regionOf(report.getKey()).equals(node.getRegion()))
                .map(Map.Entry::getValue)
                .toList();
        boolean reached = reports.values().stream().anyMatch(report -> !report.containsSilentMs(id));
        long silent = witnesses.stream()
                .mapToLong(report -> reached ? 0 : report.getSilentMsOrDefault(id, 0))
                .max()
                .orElse(0);
        return AbsentNode.newBuilder()
                .setNode(id)
                .setSilentMs(silent)
                .setDead(silent >= settings.getDeadAfterMs())
                .setRegionLost(witnesses.isEmpty())
                .build();
    }

    private void indexShards() {
        Map<String, Map<String, ReplicaLoad>> byGroup = new HashMap<>();
        reports.forEach((node, report) -> report.getReplicasList()
                .forEach(replica -> byGroup.computeIfAbsent(replica.getGroup(), group -> new HashMap<>())
                        .put(node, replica)));
        for (Namespace namespace : state.getNamespacesList()) {
            for (ShardPlacement placement : namespace.getPlacementsList()) {
                ShardId id = new ShardId(namespace.getSpec().getName(), placement.getShard());
                String group = GroupNames.of(id, namespace.getGeneration());
                shards.put(id, new Shard(id, placement, byGroup.getOrDefault(group, Map.of())));
            }
        }
    }

    ControlState state() {
        return state;
    }

    BalancerSettings settings() {
        return settings;
    }

    Map<ShardId, Shard> shards() {
        return shards;
    }

    /** The nodes that did not report, by id. */
    Map<String, AbsentNode> absent() {
        return absent;
    }

    boolean isUp(String node) {
        return reports.containsKey(node);
    }

    /** Whether a node can take another replica now. */
    boolean accepts(String node) {
        LoadReport report = reports.get(node);
        return report != null && !report.getDiskDegraded();
    }

    String regionOf(String node) {
        return nodes.getOrDefault(node, NodeRecord.getDefaultInstance()).getRegion();
    }

    /** A node's Raft identity. */
    String member(String node) {
        return Members.text(
                new NodeId(node),
                nodes.getOrDefault(node, NodeRecord.getDefaultInstance()).getStorageIncarnation());
    }

    Set<String> dead() {
        return absent.values().stream()
                .filter(AbsentNode::getDead)
                .map(AbsentNode::getNode)
                .collect(Collectors.toSet());
    }

    /** The load in which a node is down only if no node has reached it for a while, and not for one late report. */
    ClusterLoad confirmedLoad() {
        ClusterLoad load = load();
        Set<String> down = absent.keySet().stream()
                .filter(node -> reports.values().stream()
                        .allMatch(report -> report.getSilentMsOrDefault(node, 0) >= CONFIRMED_SILENCE_MILLIS))
                .collect(Collectors.toSet());
        return new ClusterLoad(load.shardBytes(), load.disks(), down, load.dead());
    }

    ClusterLoad load() {
        Map<ShardId, Long> bytes = new HashMap<>();
        shards.values().stream()
                .filter(shard -> !shard.replicas().isEmpty())
                .forEach(shard -> bytes.put(shard.id(), shard.bytes()));
        Map<String, ClusterLoad.Disk> disks = new HashMap<>();
        reports.forEach((node, report) -> {
            if (report.getDiskTotalBytes() > 0) {
                disks.put(
                        node,
                        new ClusterLoad.Disk(
                                report.getDiskTotalBytes(), report.getDiskFreeBytes(), report.getDiskDegraded()));
            }
        });
        return new ClusterLoad(bytes, disks, absent.keySet(), dead());
    }
}
