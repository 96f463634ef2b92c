package dev.skein.replication.host;

import com.google.common.util.concurrent.Futures;
import dev.skein.core.FeatureLevel;
import dev.skein.core.NodeId;
import dev.skein.proto.replication.v1.JoinRequest;
import dev.skein.proto.replication.v1.JoinResponse;
import dev.skein.proto.replication.v1.MembershipGrpc;
import dev.skein.proto.replication.v1.NodeRecord;
import dev.skein.replication.ReplicationConfig;
import dev.skein.replication.control.ControlGroup;
import dev.skein.replication.control.Fence;
import dev.skein.replication.jraft.rpc.RaftLinks;
import io.grpc.ManagedChannel;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether a forced recovery has fenced this node while it was cut off. The survivors refuse its links, so it
 * asks the nodes that it has no response from; and all nodes while it has no control leader, because then nobody may
 * have tried them. On the host thread.
 */
final class FenceWatch {

    private static final Logger LOG = LoggerFactory.getLogger(FenceWatch.class);
    private static final long TICK_MILLIS = 500;
    private static final long CALL_TIMEOUT_MILLIS = 2_000;
    private static final long LEADERLESS_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final ReplicationConfig config;
    private final ControlGroup control;
    private final RaftLinks links;
    private final Fence fence;
    private final JoinRequest request;
    private final Consumer<String> stopNode;
    private final Set<String> asking = ConcurrentHashMap.newKeySet();
    private boolean stopped;

    /** @param stopNode told once why this node must stop */
    FenceWatch(
            ReplicationConfig config, ControlGroup control, RaftLinks links, Fence fence, Consumer<String> stopNode) {
        this.config = config;
        this.control = control;
        this.links = links;
        this.fence = fence;
        this.stopNode = stopNode;
        // As a new storage, so that nobody collects acknowledgements for it.
        this.request = OpenStorage.joinRequest(config, FeatureLevel.SUPPORTED)
                .setFresh(true)
                .build();
    }

    void start(NodeThreads threads) {
        control.onState(state -> fence.add(state.getFencedList()));
        threads.repeat(TICK_MILLIS, TICK_MILLIS, "checking for a fence failed", () -> tick(threads.host));
    }

    private void tick(Executor host) {
        if (stopIfFenced()) {
            return;
        }
        boolean leaderless = !control.leads()
                && control.log()
                        .filter(log -> log.silentNanos() > LEADERLESS_NANOS)
                        .isPresent();
        for (NodeRecord node : control.state().getNodesList()) {
            String id = node.getNode();
            boolean suspect = links.unheard().contains(id) || (leaderless && !links.isUp(new NodeId(id)));
            if (suspect && !id.equals(config.self().getNode()) && asking.add(id)) {
                ask(node, host);
            }
        }
    }

    private void ask(NodeRecord node, Executor host) {
        ManagedChannel channel = config.channels().apply(node.getPeerAddress());
        var call = MembershipGrpc.newFutureStub(channel)
                .withDeadlineAfter(CALL_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                .join(request);
        Runnable done = () -> {
            try {
                JoinResponse response = Objects.requireNonNull(Futures.getDone(call));
                host.execute(() -> {
                    fence.learn(response);
                    stopIfFenced();
                });
            } catch (ExecutionException | RejectedExecutionException failed) {
                LOG.debug("no list of fenced nodes from {}: {}", node.getNode(), failed.toString());
            } finally {
                channel.shutdownNow();
                asking.remove(node.getNode());
            }
        };
        call.addListener(done, Runnable::run);
    }

    private boolean stopIfFenced() {
        Optional<String> reason = fence.ownExclusion();
        if (!stopped && reason.isPresent()) {
            stopped = true;
            LOG.error("{}; the node stops", reason.get());
            stopNode.accept(reason.get());
        }
        return stopped;
    }
}
