package dev.skein.replication.host;

import dev.skein.core.Checks;
import dev.skein.core.FeatureLevel;
import dev.skein.core.NodeId;
import dev.skein.proto.replication.v1.ControlCommand;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.MembershipGrpc;
import dev.skein.proto.replication.v1.NodeRecord;
import dev.skein.proto.replication.v1.PrepareFeatureLevelRequest;
import dev.skein.proto.replication.v1.PrepareFeatureLevelResponse;
import dev.skein.proto.replication.v1.RaiseFeatureLevel;
import dev.skein.replication.ReplicationConfig;
import dev.skein.replication.control.ControlGroup;
import dev.skein.replication.control.FeatureGate;
import dev.skein.replication.jraft.Members;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Raises the cluster's feature level while this node leads the control group.
 *
 * <p>The levels in the control state only say when to try: a node may have been rolled back since it reported. An
 * attempt therefore has three steps. First, every running node confirms the level; this changes nothing, so an
 * unreachable or rolled-back node leaves rollback open for all. Second, every node marks its data directory, after
 * which no older release can start on it. Third, the level is proposed, and apply checks that the marked storages are
 * exactly the registered ones.
 *
 * <p>{@link #look} runs on the host thread. An attempt blocks the given executor, and only one runs at a time.
 */
final class LevelUpgrade {

    private static final Logger LOG = LoggerFactory.getLogger(LevelUpgrade.class);

    private static final long CALL_TIMEOUT_MILLIS = 3_000;

    private final ReplicationConfig config;
    private final ControlGroup control;
    private final RunningNode local;
    private final Executor executor;
    private final AtomicBoolean attempting = new AtomicBoolean();
    /** Owned by the running attempt. The same obstacle is logged once. */
    private String lastObstacle = "";

    LevelUpgrade(ReplicationConfig config, ControlGroup control, RunningNode local, Executor executor) {
        this.config = config;
        this.control = control;
        this.local = local;
        this.executor = executor;
    }

    /** Starts an attempt if all nodes report a higher level that is served, and are connected. */
    void look() {
        ControlState state = control.state();
        int level = Math.min(FeatureGate.reportedByAll(state), FeatureLevel.SUPPORTED);
        if (control.leads()
                && level >= FeatureLevel.SERVED
                && level > FeatureGate.level(state)
                && state.getNodesList().stream().allMatch(this::isConnected)
                && attempting.compareAndSet(false, true)) {
            executor.execute(() -> attempt(state.getNodesList(), level));
        }
    }

    private boolean isSelf(NodeRecord node) {
        return node.getNode().equals(config.self().getNode());
    }

    private boolean isConnected(NodeRecord node) {
        return isSelf(node) || local.hears(new NodeId(node.getNode()));
    }

    private void attempt(List<NodeRecord> nodes, int level) {
        Map<NodeRecord, ManagedChannel> others = new LinkedHashMap<>();
        try {
            nodes.stream()
                    .filter(node -> !isSelf(node))
                    .forEach(node -> others.put(node, config.channels().apply(node.getPeerAddress())));
            PrepareFeatureLevelRequest.Builder request = PrepareFeatureLevelRequest.newBuilder()
                    .setClusterId(config.clusterId())
                    .setLevel(level);
            prepareAll(others, request.build());
            List<String> prepared = prepareAll(others, request.setMark(true).build());
            control.propose(command(level, prepared)).get(CALL_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
            LOG.info("feature level {} is committed", level);
        } catch (ExecutionException | TimeoutException | RuntimeException failed) {
            String obstacle = String.valueOf(failed.getMessage());
            if (!obstacle.equals(lastObstacle)) {
                lastObstacle = obstacle;
                LOG.info("feature level {} is not committed yet: {}", level, obstacle);
            }
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        } finally {
            others.values().forEach(ManagedChannel::shutdownNow);
            attempting.set(false);
        }
    }

    /** Asks all nodes in parallel and returns their Raft identities. Throws unless all agree. */
    private List<String> prepareAll(Map<NodeRecord, ManagedChannel> others, PrepareFeatureLevelRequest request)
            throws InterruptedException {
        Map<NodeRecord, Future<PrepareFeatureLevelResponse>> calls = new LinkedHashMap<>();
        others.forEach((node, channel) -> calls.put(
                node,
                MembershipGrpc.newFutureStub(channel)
                        .withDeadlineAfter(CALL_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                        .prepareFeatureLevel(request)));
        List<String> members = new ArrayList<>();
        for (var call : calls.entrySet()) {
            members.add(memberOf(call.getKey(), call.getValue()));
        }
        members.add(local.prepare(request));
        return members;
    }

    private static String memberOf(NodeRecord node, Future<PrepareFeatureLevelResponse> call)
            throws InterruptedException {
        String registered = Members.text(new NodeId(node.getNode()), node.getStorageIncarnation());
        try {
            String member = call.get().getMember();
            Checks.check(member.equals(registered), "node at " + node.getPeerAddress(), member, registered);
            return member;
        } catch (ExecutionException failed) {
            String reason = Status.fromThrowable(failed).getCode().name();
            throw new IllegalStateException("node " + node.getNode() + " did not confirm it: " + reason, failed);
        }
    }

    private ControlCommand command(int level, List<String> prepared) {
        return config.command()
                .setRaiseFeatureLevel(
                        RaiseFeatureLevel.newBuilder().setLevel(level).addAllPrepared(prepared))
                .build();
    }
}
