package dev.skein.systemtests.faults.environment;

import dev.skein.local.history.History;
import dev.skein.local.history.Leadership;
import dev.skein.local.history.StateDigest;
import dev.skein.local.launch.LocalCluster;
import dev.skein.local.launch.NodeRecord;
import dev.skein.proto.admin.v1.NamespaceStatus;
import dev.skein.proto.admin.v1.ReplicaStatus;
import dev.skein.proto.admin.v1.ShardStatus;
import dev.skein.proto.admin.v1.StatusResponse;
import java.io.IOException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks every node in turn what it knows of leaders and digests, and writes it down. One thread. */
public final class NodeWatch implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(NodeWatch.class);
    private static final long PAUSE_MILLIS = 700;

    private final LocalCluster cluster;
    private final History history;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(work -> {
        Thread thread = new Thread(work, "node-watch");
        thread.setDaemon(true);
        return thread;
    });

    public NodeWatch(LocalCluster cluster, History history) {
        this.cluster = cluster;
        this.history = history;
    }

    /** @param thinning multiplies the time between two turns */
    public void start(int thinning) {
        timer.scheduleWithFixedDelay(this::look, 0, PAUSE_MILLIS * thinning, TimeUnit.MILLISECONDS);
    }

    public void look() {
        try {
            for (NodeRecord node : cluster.state().nodes()) {
                cluster.statusOf(node.id(), true).ifPresent(status -> note(node.id(), status));
            }
        } catch (IOException | RuntimeException e) {
            LOG.debug("polling the nodes failed", e);
        }
    }

    private void note(String node, StatusResponse status) {
        note(node, "control", status.getControl());
        for (NamespaceStatus namespace : status.getNamespacesList()) {
            namespace
                    .getShardStatusList()
                    .forEach(shard -> note(node, namespace.getName() + "/" + shard.getShard(), shard));
        }
    }

    private void note(String node, String group, ShardStatus shard) {
        if (!shard.getLeader().isEmpty()) {
            history.led(new Leadership(group, shard.getTerm(), shard.getLeader()));
        }
        for (ReplicaStatus replica : shard.getReplicasList()) {
            // Only what a node says of itself: index and digest of one moment.
            if (replica.getDigest() != 0 && replica.getNode().equals(node)) {
                history.digest(new StateDigest(group, node, replica.getAppliedIndex(), replica.getDigest()));
            }
        }
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
