package dev.skein.server.admin.stateless;

import dev.skein.core.Checks;
import dev.skein.core.FeatureLevel;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.node.v1.ControlFrame;
import dev.skein.proto.node.v1.ControlHeartbeat;
import dev.skein.proto.node.v1.WatchControlRequest;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.replication.Balancing;
import dev.skein.replication.Replication;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.control.FeatureGate;
import dev.skein.router.gossip.GossipConfig;
import dev.skein.server.admin.RevocationHold;
import dev.skein.server.runtime.House;
import dev.skein.server.runtime.NodeContext;
import dev.skein.wire.Errors;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Streams a storage node's control state to gateways. A gateway that reads slowly skips versions. Thread-safe. */
public final class ControlFeed {

    private static final long HEARTBEAT_MILLIS = 1_000;

    private final NodeContext context;
    private final Replication replication;
    private final Supplier<List<String>> regions;
    private final Executor house;
    private final Set<Watcher> watchers = ConcurrentHashMap.newKeySet();
    private volatile boolean open;

    /** @param regions the cluster's present regions */
    public ControlFeed(NodeContext context, Replication replication, Supplier<List<String>> regions, House house) {
        this.context = context;
        this.replication = replication;
        this.regions = regions;
        this.house = house.timed();
        replication.onControl(state -> {
            if (!watchers.isEmpty()) {
                post(() -> watchers.forEach(Watcher::sendUpdate));
            }
        });
        house.every(HEARTBEAT_MILLIS, () -> watchers.forEach(Watcher::sendHeartbeat));
    }

    /** Accepts gateways from now on. */
    public void open() {
        open = true;
    }

    /** The names of the gateways that have received a state from this node, and still follow it. */
    public List<String> gateways() {
        return watchers.stream()
                .filter(watcher -> watcher.sent != null)
                .map(watcher -> watcher.request.getNode())
                .filter(name -> !name.isEmpty())
                .toList();
    }

    /** Whether this node or a gateway that follows it accepts tokens of unlimited lifetime. */
    public boolean hasUnlimitedTokens() {
        return RevocationHold.isNeededBy(context.config().node())
                || watchers.stream().anyMatch(watcher -> watcher.request.getUnlimitedTokens());
    }

    void watch(WatchControlRequest request, StreamObserver<ControlFrame> caller) {
        ServerCallStreamObserver<ControlFrame> stream = (ServerCallStreamObserver<ControlFrame>) caller;
        Watcher watcher = new Watcher(request, stream);
        stream.setOnCancelHandler(() -> watchers.remove(watcher));
        stream.setOnReadyHandler(() -> post(watcher::sendUpdate));
        if (watchers.size() >= GossipConfig.MEMBERS_MAX) {
            String text = Checks.text("gateways", watchers.size() + 1, "at most " + GossipConfig.MEMBERS_MAX);
            caller.onError(Errors.toStatus(Errors.overloaded(text)));
            return;
        }
        watchers.add(watcher);
        post(watcher::sendUpdate);
    }

    /** @throws ReplicationException if this node cannot serve the gateway */
    private void check(WatchControlRequest gateway, ControlState state) {
        refuseUnless(
                gateway.getClusterId().equals(context.clusterId()),
                Reason.REASON_CLUSTER_MISMATCH,
                Checks.text("cluster_id", gateway.getClusterId(), context.clusterId()));
        refuseUnless(
                open && state.getVersion() > 0 && replication.quarantined().isEmpty(),
                Reason.REASON_STARTING,
                "node " + context.id() + " has not joined the cluster yet");
        refuseUnless(
                !replication.isBehindLog(state),
                Reason.REASON_STARTING,
                "node " + context.id() + " has not reached the control group since its start");
        FeatureGate.requireServing(state);
        refuseUnless(
                state.getNodesList().stream().noneMatch(node -> node.getNode().equals(gateway.getNode())),
                Reason.REASON_DUPLICATE_NODE,
                Checks.text("node.id", gateway.getNode(), "an id that no storage node has"));
        refuseUnless(
                regions.get().contains(gateway.getRegion()),
                Reason.REASON_INVALID_ARGUMENT,
                Checks.text("node.region", gateway.getRegion(), "one of " + String.join(", ", regions.get())));
        // From this level on, a gateway reads in the state that it must stop. Refused here, it would serve on.
        boolean checksItself = FeatureGate.level(state) >= FeatureLevel.SAFE_DEFAULTS;
        refuseUnless(
                checksItself
                        || gateway.getAccessControl()
                        || context.config().node().access().isEmpty(),
                Reason.REASON_INVALID_ARGUMENT,
                Checks.text("node.access", "missing", "access control, as on storage node " + context.id()));
    }

    private static void refuseUnless(boolean holds, Reason reason, String text) {
        if (!holds) {
            throw new ReplicationException(reason, text);
        }
    }

    private void post(Runnable task) {
        try {
            house.execute(task);
        } catch (RejectedExecutionException stopping) {
            // The streams end with the peer port.
        }
    }

    /** One gateway's stream. Owned by the housekeeping thread. */
    private final class Watcher {

        private final WatchControlRequest request;
        private final ServerCallStreamObserver<ControlFrame> stream;
        private final ControlFrames frames;
        /** The rest of the update to {@link #sent}. It may be large, so it follows the stream's flow control. */
        private final Queue<ControlFrame> unsent = new ArrayDeque<>();

        private volatile @Nullable ControlState sent;

        Watcher(WatchControlRequest request, ServerCallStreamObserver<ControlFrame> stream) {
            this.request = request;
            this.stream = stream;
            this.frames = new ControlFrames(RevocationFrames.sending(request.getRevocationStampsList()));
        }

        void sendUpdate() {
            ControlState state = replication.control();
            if (!watchers.contains(this) || !flush() || state.equals(sent)) {
                return;
            }
            try {
                check(request, state);
                unsent.addAll(frames.encode(state, context.id().value()));
                sent = state;
                flush();
            } catch (ReplicationException refused) {
                watchers.remove(this);
                stream.onError(Errors.toStatus(refused.error()));
            }
        }

        /** Returns whether the stream is ready for another update. */
        private boolean flush() {
            while (!unsent.isEmpty() && stream.isReady()) {
                stream.onNext(unsent.remove());
            }
            return unsent.isEmpty() && stream.isReady();
        }

        void sendHeartbeat() {
            if (sent != null && unsent.isEmpty() && stream.isReady()) {
                boolean hasLeader = replication.controlLeader().isPresent()
                        && replication.disk().takesEntries();
                ControlHeartbeat.Builder heartbeat =
                        ControlHeartbeat.newBuilder().setHasLeader(hasLeader);
                replication.balancing().map(Balancing::status).ifPresent(heartbeat::setBalancer);
                stream.onNext(ControlFrame.newBuilder().setHeartbeat(heartbeat).build());
            }
        }
    }
}
