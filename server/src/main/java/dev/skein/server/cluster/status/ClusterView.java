package dev.skein.server.cluster.status;

import dev.skein.core.Checks;
import dev.skein.core.NodeId;
import dev.skein.core.ShardId;
import dev.skein.proto.admin.v1.CheckStopResponse;
import dev.skein.proto.admin.v1.DrainResponse;
import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.admin.v1.ShardPlacement;
import dev.skein.proto.admin.v1.StatusResponse;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.gossip.v1.MemberRecord;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.replication.ReplicaReport;
import dev.skein.replication.Replication;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.control.FeatureGate;
import dev.skein.replication.control.Placement;
import dev.skein.replication.control.RequiredAccess;
import dev.skein.replication.control.Topology;
import dev.skein.router.RouterNode;
import dev.skein.router.RouterNode.MemberState;
import dev.skein.server.config.ClusterConfig;
import dev.skein.wire.Errors;
import java.util.List;
import java.util.function.Supplier;

/** The cluster as this node knows it. Thread-safe; nothing here blocks. */
public final class ClusterView {

    private final NodeId self;
    private final ClusterConfig cluster;
    private final String clusterId;
    private final Replication replication;
    private final RouterNode router;
    private final Supplier<MemberRecord> facts;

    /** @param facts this node's own facts, newest */
    public ClusterView(
            NodeId self,
            ClusterConfig cluster,
            String clusterId,
            Replication replication,
            RouterNode router,
            Supplier<MemberRecord> facts) {
        this.self = self;
        this.cluster = cluster;
        this.clusterId = clusterId;
        this.replication = replication;
        this.router = router;
        this.facts = facts;
    }

    /** The node that answers. */
    public NodeId self() {
        return self;
    }

    /** The answer to Status. */
    public StatusResponse status(boolean everyShard) {
        Snapshot snapshot = snapshot();
        ReplicaReport control = replication.controlReport();
        StatusReport report = new StatusReport(
                snapshot,
                Topology.regions(snapshot.control(), cluster.regions()),
                control.shard().group());
        List<String> voters = control.voters().stream().map(NodeId::value).toList();
        StatusResponse.Builder status = StatusResponse.newBuilder();
        replication.balancing().ifPresent(balancer -> status.setBalancer(balancer.status()));
        return status.setClusterId(clusterId)
                .setClusterName(cluster.name())
                .setAnsweredBy(self.value())
                .addAllWarnings(warnings(snapshot.control()))
                .addAllNodes(report.nodes())
                .addAllNamespaces(report.namespaces(everyShard))
                .setControl(report.control(voters))
                .setFeatureLevel(FeatureGate.level(snapshot.control()))
                .build();
    }

    private static List<String> warnings(ControlState control) {
        return RequiredAccess.stillOpen(control).stream()
                .map(node -> "node " + node + " still admits everybody; restart it with node.access")
                .toList();
    }

    /** Refuses a node that nobody has heard of. */
    public void checkKnown(String node) {
        List<String> known = snapshot().nodeNames();
        if (!known.contains(node)) {
            throw new ReplicationException(Errors.of(
                    Reason.REASON_NOT_FOUND, Checks.text("node", node, "one of " + String.join(", ", known))));
        }
    }

    /** Shards that need a node: it is to hold a replica or still votes, most of the others lack messages, or nobody can say now. */
    public int shardsNeeding(String node) {
        Snapshot snapshot = snapshot();
        int shards = 0;
        for (Namespace namespace : snapshot.control().getNamespacesList()) {
            for (ShardPlacement placement : namespace.getPlacementsList()) {
                ShardId shard = new ShardId(namespace.getSpec().getName(), placement.getShard());
                shards += needs(snapshot, placement, shard.group(), node) ? 1 : 0;
            }
        }
        return shards;
    }

    private static boolean needs(Snapshot snapshot, ShardPlacement placement, String group, String node) {
        boolean votes = snapshot.leader(group)
                .map(leader -> leader.getValue().getVotersList().contains(node))
                .orElse(true);
        long whole = placement.getVotersList().stream()
                .filter(voter -> snapshot.isWhole(group, voter))
                .count();
        return votes || Placement.isOn(placement, node) || whole <= placement.getVotersCount() / 2;
    }

    /** Sessions that a node still has; 0 when it is gone. */
    public int sessionsOn(String node) {
        return snapshot()
                .member(node)
                .filter(member -> member.state() == MemberState.ALIVE || member.state() == MemberState.SUSPECT)
                .map(member -> member.record().getSessions())
                .orElse(0);
    }

    /** Whether some shard is to have a replica on a node. */
    public boolean isPlaced(String node) {
        return replication.control().getNamespacesList().stream()
                .flatMap(namespace -> namespace.getPlacementsList().stream())
                .anyMatch(placement -> Placement.isOn(placement, node));
    }

    /** How much this node still has to hand over. */
    public DrainResponse drainProgress() {
        return DrainResponse.newBuilder()
                .setShardsLed(replication.leaderships())
                .setSessions(facts.get().getSessions())
                .build();
    }

    /** Whether a member may stop now. The answer rests on gossip, so it can be a few seconds old. */
    public CheckStopResponse checkStop(String node) {
        Snapshot snapshot = snapshot();
        if (snapshot.control().getVersion() == 0) {
            throw new ReplicationException(Reason.REASON_STARTING, "the node has not received the control state yet");
        }
        List<String> members = snapshot.nodeNames().stream()
                .filter(name -> snapshot.node(name).isPresent()
                        || snapshot.member(name)
                                .filter(member -> member.record().getGateway())
                                .isPresent())
                .toList();
        if (!members.contains(node)) {
            throw new ReplicationException(
                    Reason.REASON_NOT_FOUND, Checks.text("node", node, "a member: " + String.join(", ", members)));
        }
        return safety(snapshot).checkStop(node);
    }

    /** What this node still has to catch up with; empty if nothing. */
    public String lag() {
        return safety(snapshot()).lag(self.value());
    }

    private RestartSafety safety(Snapshot snapshot) {
        return new RestartSafety(snapshot, replication.controlReport().shard().group());
    }

    private Snapshot snapshot() {
        return new Snapshot(replication.control(), router.members(), facts.get());
    }
}
