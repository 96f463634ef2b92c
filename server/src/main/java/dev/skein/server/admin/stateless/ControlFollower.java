package dev.skein.server.admin.stateless;

import dev.skein.core.Checks;
import dev.skein.core.NodeId;
import dev.skein.core.ShardId;
import dev.skein.proto.admin.v1.BalancerStatus;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.ControlCommand;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.NodeRecord;
import dev.skein.replication.Balancing;
import dev.skein.replication.ClusterLoad;
import dev.skein.replication.ReplicaReport;
import dev.skein.replication.ReplicaRole;
import dev.skein.replication.Replication;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.ShardReplica;
import dev.skein.replication.control.FeatureGate;
import dev.skein.server.runtime.House;
import dev.skein.server.runtime.NodeContext;
import dev.skein.server.runtime.startup.ExitCode;
import dev.skein.server.runtime.startup.StartException;
import dev.skein.wire.Errors;
import io.grpc.BindableService;
import io.grpc.Channel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A gateway's {@link Replication}: it has no replica, and a copy of the control state in memory. Thread-safe. */
public final class ControlFollower implements Replication {

    /** Refusals that retrying does not cure. */
    private static final Set<Reason> FINAL =
            Set.of(Reason.REASON_CLUSTER_MISMATCH, Reason.REASON_DUPLICATE_NODE, Reason.REASON_INVALID_ARGUMENT);

    /** One refusal may come from a node that lags, or from a stale seed. */
    private static final int REFUSALS_MAX = 10;

    private final NodeContext context;
    private final Consumer<StartException> failed;
    private final ControlSource source;
    private final Random random;
    private final CompletableFuture<Void> first = new CompletableFuture<>();
    private final List<Consumer<ControlState>> listeners = new ArrayList<>();
    private volatile ControlState state = ControlState.getDefaultInstance();

    /** @param failed told when the cluster moves to a feature level that this node does not support */
    public ControlFollower(NodeContext context, House house, Consumer<StartException> failed) {
        this.context = context;
        this.failed = failed;
        this.random = new Random(context.random().nextLong());
        this.source = new ControlSource(context, this::candidates, new Receiver(), house);
        context.metrics()
                .registerGauge("gateway.control_age_seconds", () -> source.age().toMillis() / 1_000.0);
    }

    /**
     * Blocks until a storage node has sent the control state.
     *
     * @throws StartException when the cluster refuses this gateway
     */
    public void start() {
        source.start();
        try {
            first.get();
        } catch (ExecutionException refused) {
            throw (StartException) Objects.requireNonNull(refused.getCause());
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            throw new StartException(ExitCode.FAILED, "interrupted while waiting for a storage node", stopping);
        }
    }

    /** The time since a storage node sent a state or a heartbeat. */
    public Duration silence() {
        return source.silence();
    }

    Optional<Channel> storageNode() {
        return source.channel();
    }

    /**
     * Whether a state replaces the known one. Versions only grow, except that a forced recovery may lose commands. It
     * fences nodes, which tells the states after it from those before.
     */
    static boolean supersedes(ControlState offered, ControlState known) {
        if (hasLaterFence(offered, known)) {
            return true;
        }
        return !hasLaterFence(known, offered) && offered.getVersion() >= known.getVersion();
    }

    private static boolean hasLaterFence(ControlState state, ControlState other) {
        return state.getFencedList().stream()
                .anyMatch(fence -> other.getFencedList().stream()
                        .noneMatch(earlier -> earlier.getNode().equals(fence.getNode())
                                && earlier.getStorageIncarnation() >= fence.getStorageIncarnation()));
    }

    /** The storage nodes of this region in random order, then the others, then the seeds. */
    private List<String> candidates() {
        List<NodeRecord> nodes = new ArrayList<>(state.getNodesList());
        Collections.shuffle(nodes, random);
        nodes.sort(Comparator.comparing(
                node -> !node.getRegion().equals(context.self().region())));
        return Stream.concat(nodes.stream().map(NodeRecord::getPeerAddress), context.peers().seeds().stream())
                .distinct()
                .toList();
    }

    @Override
    public ControlState control() {
        return state;
    }

    @Override
    public void onControl(Consumer<ControlState> listener) {
        synchronized (listeners) {
            listeners.add(listener);
            listener.accept(state);
        }
    }

    @Override
    public ReplicaReport controlReport() {
        ControlState now = state;
        long version = now.getVersion();
        List<NodeId> voters =
                now.getControlVotersList().stream().map(NodeId::new).toList();
        return new ReplicaReport(
                new ShardId("control", 0),
                ReplicaRole.LEARNER,
                0,
                Optional.empty(),
                0,
                version,
                version,
                version,
                version,
                voters,
                List.of(),
                Optional.empty(),
                0,
                0);
    }

    @Override
    public Optional<NodeId> controlLeader() {
        return Optional.empty();
    }

    @Override
    public CompletableFuture<Long> proposeControl(ControlCommand command) {
        return CompletableFuture.failedFuture(
                new ReplicationException(Reason.REASON_NOT_LEADER, "node " + context.id() + " is a gateway"));
    }

    @Override
    public Optional<Balancing> balancing() {
        return source.balancer().map(ReportedBalancing::new);
    }

    @Override
    public Optional<ShardReplica> replica(ShardId shard) {
        return Optional.empty();
    }

    @Override
    public List<ShardReplica> replicas() {
        return List.of();
    }

    @Override
    public List<BindableService> services() {
        return List.of();
    }

    @Override
    public void drain(boolean on) {}

    @Override
    public int leaderships() {
        return 0;
    }

    @Override
    public Optional<String> quarantined() {
        return Optional.empty();
    }

    @Override
    public void close() {
        source.close();
    }

    private record ReportedBalancing(BalancerStatus status) implements Balancing {
        @Override
        public CompletableFuture<ClusterLoad> load() {
            return CompletableFuture.failedFuture(
                    new ReplicationException(Reason.REASON_NO_REPLICA, "a gateway does not collect the nodes' sizes"));
        }
    }

    private final class Receiver implements ControlSource.Receiver {

        private int refusals;

        @Override
        public boolean offer(ControlState offered) {
            int supported = context.config().node().featureLevelMax();
            if (FeatureGate.level(offered) > supported) {
                String text =
                        Checks.text("feature level of the cluster", FeatureGate.level(offered), "at most " + supported);
                StartException tooNew = new StartException(
                        ExitCode.UNSUPPORTED_FORMAT, text + "; upgrade the gateway, or raise its node.featureLevelMax");
                first.completeExceptionally(tooNew);
                failed.accept(tooNew);
                return false;
            }
            synchronized (listeners) {
                if (!supersedes(offered, state)) {
                    return false;
                }
                if (!offered.equals(state)) {
                    state = offered;
                    listeners.forEach(listener -> listener.accept(offered));
                }
            }
            first.complete(null);
            return true;
        }

        @Override
        public ControlState known() {
            return state;
        }

        @Override
        public void refused(Error error) {
            if (FINAL.contains(error.getReason()) && ++refusals == REFUSALS_MAX) {
                first.completeExceptionally(new StartException(
                        ExitCode.BAD_CONFIGURATION,
                        "the cluster refuses this node: " + Errors.shortName(error.getReason()) + ": "
                                + error.getText()));
            }
        }
    }
}
