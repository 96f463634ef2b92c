package dev.skein.server.admin;

import dev.skein.core.FeatureLevel;
import dev.skein.core.NodeId;
import dev.skein.proto.admin.v1.HookReportsGrpc;
import dev.skein.proto.admin.v1.ReportHooksRequest;
import dev.skein.proto.admin.v1.RequiredHook;
import dev.skein.proto.replication.v1.ChangeHooks;
import dev.skein.proto.replication.v1.ControlCommand;
import dev.skein.proto.replication.v1.ControlRecovery;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.replication.Replication;
import dev.skein.replication.control.FeatureGate;
import dev.skein.server.config.NodeConfig;
import dev.skein.server.peer.ControlPlane;
import dev.skein.server.peer.PeerCall;
import dev.skein.server.peer.PeerCalls;
import dev.skein.server.peer.PeerErrors;
import dev.skein.server.runtime.House;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes this node's subscribe and publish hooks required in the cluster. It reports them once, so that an operator can
 * end a requirement while nodes still have the hook, and again after a forced recovery, which may lose the report.
 * Thread-safe.
 */
public final class HookReporter {

    private static final Logger log = LoggerFactory.getLogger(HookReporter.class);

    private static final long CHECK_MILLIS = 1_000;

    /** A node without a quorum opens its ports after this time, and reports later. */
    private static final long START_WAIT_MILLIS = 2_000;

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final NodeConfig node;
    private final Replication replication;
    private final PeerCalls peers;
    private final ControlPlane control;
    private final PeerCall<?> report;

    private CompletableFuture<?> attempt = CompletableFuture.completedFuture(null);
    private int attempts;

    /** The cluster's recoveries at the time of the last report; null before it. */
    private volatile @Nullable List<ControlRecovery> reportedAfter;

    private volatile String lastProblem = "";

    public HookReporter(NodeConfig node, Replication replication, PeerCalls peers, ControlPlane control) {
        this.node = node;
        this.replication = replication;
        this.peers = peers;
        this.control = control;
        ReportHooksRequest request =
                ReportHooksRequest.newBuilder().addAllHooks(node.channelHooks()).build();
        this.report = PeerCall.write(TIMEOUT, peer -> peer.call(HookReportsGrpc.getReportHooksMethod(), request))
                .locally(() -> HooksService.require(control, request));
    }

    /** Blocks briefly if a hook is new to the cluster, so that it is normally required before this node serves. */
    public void start(House house) {
        if (node.channelHooks().isEmpty()) {
            return;
        }
        CompletableFuture<?> first = reportIfDue();
        house.every(CHECK_MILLIS, this::reportIfDue);
        if (!replication.control().getHooksList().containsAll(node.channelHooks())) {
            first.copy()
                    .completeOnTimeout(null, START_WAIT_MILLIS, TimeUnit.MILLISECONDS)
                    .join();
        }
    }

    /** Ends the requirement of every hook that this storage node lacks. */
    public CompletableFuture<Void> removeOthers() {
        List<RequiredHook> others = replication.control().getHooksList().stream()
                .filter(hook -> !node.channelHooks().contains(hook))
                .toList();
        return others.isEmpty()
                ? CompletableFuture.completedFuture(null)
                : control.propose(ControlCommand.newBuilder()
                        .setChangeHooks(ChangeHooks.newBuilder().addAllRemoved(others)));
    }

    private synchronized CompletableFuture<?> reportIfDue() {
        ControlState state = replication.control();
        List<ControlRecovery> recoveries = state.getRecoveriesList();
        if (attempt.isDone()
                && FeatureGate.level(state) >= FeatureLevel.SAFE_DEFAULTS
                && !recoveries.equals(reportedAfter)) {
            attempt = peers.atNode(target(state), report).handle((response, failure) -> {
                if (failure == null) {
                    reportedAfter = recoveries;
                } else {
                    logOnce(PeerErrors.ofWrite(failure).getText());
                }
                return null;
            });
        }
        return attempt;
    }

    /** A gateway-only node tries the storage nodes in turn. */
    private NodeId target(ControlState state) {
        List<NodeId> members = PeerCalls.members(state);
        return node.isGateway()
                ? members.get(Math.floorMod(attempts++, members.size()))
                : node.self().id();
    }

    private void logOnce(String problem) {
        if (!problem.equals(lastProblem)) {
            lastProblem = problem;
            log.warn("node.edge.hooks: not reported to the cluster yet: {}", problem);
        }
    }
}
