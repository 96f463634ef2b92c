package dev.skein.server.gateway.console;

import com.google.common.base.Suppliers;
import dev.skein.proto.admin.v1.NamespaceStatus;
import dev.skein.proto.admin.v1.NodeStatus;
import dev.skein.proto.admin.v1.ReplicaStatus;
import dev.skein.proto.admin.v1.ShardStatus;
import dev.skein.proto.admin.v1.StatusResponse;
import dev.skein.proto.gossip.v1.NodeVitals;
import dev.skein.router.RouterNode.MemberState;
import dev.skein.router.RouterNode.MemberView;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** Disk, replica lag, version, certificate and rates of each node, and the rates of the whole cluster. Immutable. */
final class NodeFigures {

    private record Lag(String shard, long entries) {}

    private final Map<String, NodeVitals> vitals = new HashMap<>();
    private final Supplier<Map<String, Lag>> largestLags;
    private final long sessions;

    /** @param status the cluster, with every shard */
    NodeFigures(StatusResponse status, List<MemberView> members) {
        members.forEach(member -> vitals.put(member.record().getNode(), current(member)));
        largestLags = Suppliers.memoize(() -> largestLags(status));
        sessions = members.stream()
                .filter(member -> member.state() == MemberState.ALIVE)
                .mapToLong(member -> member.record().getSessions())
                .sum();
    }

    /** The figures of all nodes together, by the name of their line in the charts. */
    Map<String, Double> cluster() {
        Map<String, Double> lines = Latencies.percentiles(vitals.values());
        lines.put(
                "publishedPerSecond",
                vitals.values().stream()
                        .mapToDouble(NodeVitals::getPublishedPerSecond)
                        .sum());
        lines.put(
                "deliveredPerSecond",
                vitals.values().stream()
                        .mapToDouble(NodeVitals::getDeliveredPerSecond)
                        .sum());
        lines.put("sessions", (double) sessions);
        return lines;
    }

    /** The fields of one node. What the node does not report is 0 or empty. */
    Map<String, Object> of(NodeStatus node) {
        NodeVitals own = vitals.getOrDefault(node.getNode(), NodeVitals.getDefaultInstance());
        Lag lag = largestLags.get().getOrDefault(node.getNode(), new Lag("", 0));
        Map<String, Object> written = new LinkedHashMap<>();
        written.put("version", own.getVersion().isEmpty() ? node.getVersion() : own.getVersion());
        written.put("featureLevel", node.getFeatureLevel());
        written.put("diskFreeBytes", own.getDiskFreeBytes());
        written.put("diskTotalBytes", own.getDiskTotalBytes());
        written.put("certificateExpiresMs", own.getCertificateExpiresMs());
        written.put("publishedPerSecond", own.getPublishedPerSecond());
        written.put("deliveredPerSecond", own.getDeliveredPerSecond());
        written.put("lagEntries", lag.entries());
        written.put("lagShard", lag.shard());
        written.put("entriesMissing", node.getCatchUp().getEntriesMissing());
        return written;
    }

    /** The last rates of a node that stopped reporting are not current. */
    private static NodeVitals current(MemberView member) {
        NodeVitals reported = member.record().getVitals();
        return member.state() == MemberState.ALIVE
                ? reported
                : reported.toBuilder()
                        .clearPublishedPerSecond()
                        .clearDeliveredPerSecond()
                        .clearRecentTimes()
                        .build();
    }

    private static Map<String, Lag> largestLags(StatusResponse status) {
        Map<String, Lag> byNode = new HashMap<>();
        for (NamespaceStatus namespace : status.getNamespacesList()) {
            for (ShardStatus shard : namespace.getShardStatusList()) {
                shard.getReplicasList().forEach(replica -> note(byNode, namespace, shard, replica));
            }
        }
        return byNode;
    }

    private static void note(
            Map<String, Lag> largestLags, NamespaceStatus namespace, ShardStatus shard, ReplicaStatus replica) {
        // A leaving replica receives no more entries, so its lag only grows.
        if (replica.getLag() > 0 && !replica.getRole().equals("leaving")) {
            Lag lag = new Lag(namespace.getName() + "/" + shard.getShard(), replica.getLag());
            largestLags.merge(replica.getNode(), lag, (one, other) -> one.entries() >= other.entries() ? one : other);
        }
    }
}
