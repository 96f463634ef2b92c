package dev.skein.replication.balance;

import com.codahale.metrics.Gauge;
import dev.skein.core.NodeId;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.GroupLeadership;
import dev.skein.proto.replication.v1.LoadReport;
import dev.skein.proto.replication.v1.NodeRecord;
import dev.skein.proto.replication.v1.ReplicaLoad;
import dev.skein.replication.ReplicationConfig;
import dev.skein.replication.disk.DiskWatch;
import dev.skein.replication.group.HostedShard;
import dev.skein.replication.jraft.rpc.RaftLinks;
import dev.skein.replication.nodelog.NodeLog;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Measures this node for the balancer. The balance thread calls {@link #observe}; any thread may ask for a report. */
public final class LocalLoad {

    /** A longer time between two observations means that this process was paused, and proves nothing about peers. */
    private static final long STEP_MILLIS_MAX = 5_000;

    private final ReplicationConfig config;
    private final Map<String, HostedShard> groups;
    private final RaftLinks links;
    private final DiskWatch disk;
    private final ReplicaSizes sizes;
    private volatile Map<String, Long> silentMillis = Map.of();
    private volatile long diskTotalBytes;
    private long observedNanos;
    private Supplier<OptionalLong> restingRevision = OptionalLong::empty;
    private OptionalLong measuredRevision = OptionalLong.empty();

    /** @param groups a live, thread-safe view of the local replicas by group */
    public LocalLoad(
            ReplicationConfig config, Map<String, HostedShard> groups, RaftLinks links, NodeLog log, DiskWatch disk) {
        this.config = config;
        this.groups = groups;
        this.links = links;
        this.disk = disk;
        this.sizes = new ReplicaSizes(log);
        this.observedNanos = config.time().nanoTime();
        config.metrics().gauge("disk.total_bytes", () -> (Gauge<Long>) () -> diskTotalBytes > 0 ? diskTotalBytes : -1);
    }

    /** Sets the source of {@link dev.skein.replication.Replication#restingRevision}, before the balancer starts. */
    public void restsWhile(Supplier<OptionalLong> revision) {
        restingRevision = revision;
    }

    /**
     * Looks at peers, replicas and the disk; may block for the disk.
     *
     * @param connected whether a control leader polls this node. The silence of peers grows only then, so the first
     *     node to return after its region's outage does not declare the others dead
     */
    void observe(ControlState state, boolean connected) {
        long now = config.time().nanoTime();
        long step = connected ? Math.min(STEP_MILLIS_MAX, TimeUnit.NANOSECONDS.toMillis(now - observedNanos)) : 0;
        observedNanos = now;
        Map<String, Long> silent = new HashMap<>();
        for (NodeRecord node : state.getNodesList()) {
            if (!reaches(node.getNode())) {
                Long before = silentMillis.get(node.getNode());
                silent.put(node.getNode(), before == null ? 0 : before + step);
            }
        }
        silentMillis = Map.copyOf(silent);
        diskTotalBytes = config.dataDirectory().toFile().getTotalSpace();
        OptionalLong revision = restingRevision.get();
        if (revision.isEmpty() || !revision.equals(measuredRevision)) {
            Map<String, HostedShard> replicas = Map.copyOf(groups);
            boolean complete = sizes.refresh(replicas.keySet(), group -> isFetching(replicas.get(group)), now);
            measuredRevision = complete ? revision : OptionalLong.empty();
        }
    }

    /** Whether every node was reachable, and every replica here at rest, at the last observation. */
    boolean isIdle() {
        return silentMillis.isEmpty() && restingRevision.get().isPresent();
    }

    boolean reaches(String node) {
        NodeId peer = new NodeId(node);
        return node.equals(config.self().getNode()) || (links.isUp(peer) && links.hears(peer));
    }

    LoadReport report() {
        long free = disk.freeBytes();
        LoadReport.Builder report = LoadReport.newBuilder()
                .setDiskTotalBytes(free < 0 ? 0 : diskTotalBytes)
                .setDiskFreeBytes(Math.max(0, free))
                .setDiskDegraded(!disk.wantsLeadership())
                .putAllSilentMs(silentMillis);
        groups.forEach((group, replica) -> report.addReplicas(load(group, replica)));
        return report.build();
    }

    private ReplicaLoad load(String group, HostedShard replica) {
        ReplicaLoad.Builder load = ReplicaLoad.newBuilder()
                .setGroup(group)
                .setBytes(sizes.bytes(group) + replica.snapshotBytes())
                .setFetching(isFetching(replica))
                .setLagging(!replica.isFenced() && (!replica.hasState() || replica.isBehind()));
        replica.leadership()
                .ifPresent(status -> load.setLeadership(GroupLeadership.newBuilder()
                        .setTerm(status.term())
                        .addAllVoters(status.voters())
                        .addAllLearners(status.learners())));
        return load.build();
    }

    private static boolean isFetching(@Nullable HostedShard replica) {
        return replica != null && replica.isFetching();
    }
}
