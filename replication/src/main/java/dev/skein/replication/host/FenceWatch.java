package dev.skein.replication.host;

import com.google.common.util.concurrent.Futures;
import com.google.protobuf.ByteString;
import dev.skein.core.FeatureLevel;
import dev.skein.core.NodeId;
import dev.skein.proto.replication.v1.JoinRequest;
import dev.skein.proto.replication.v1.JoinResponse;
import dev.skein.proto.replication.v1.MembershipGrpc;
import dev.skein.proto.replication.v1.NodeRecord;
import dev.skein.replication.ReplicationConfig;
import dev.skein.replication.control.ControlGroup;
import dev.skein.replication.control.Fence;
import dev.skein.replication.control.KnownMembers;
import dev.skein.replication.control.LinkGuard;
import dev.skein.replication.jraft.rpc.RaftLinks;
import io.grpc.ManagedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether a forced recovery has fenced this node while it was cut off. Usually a survivor refuses its link
 * and says so. Because TLS may refuse the link first, the node also asks the nodes that it has no response from; and
 * all nodes while it has no control leader, because then it may have tried none. Without a leader it asks the seeds too,
 * and the responses tell {@link KnownMembers} of nodes that have joined or moved. On the host thread.
 */
final class FenceWatch {

    private static final Logger LOG = LoggerFactory.getLogger(FenceWatch.class);
    private static final long TICK_MILLIS = 1_000;
    private static final long CALL_TIMEOUT_MILLIS = 2_000;
    private static final long LEADERLESS_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final ReplicationConfig config;
    private final ControlGroup control;
    private final RaftLinks links;
    private final Fence fence;
    private final NodeThreads threads;
    private final KnownMembers members;
    private final JoinRequest.Builder request;
    private final Consumer<String> stopNode;

    /** One call at a time: an overloaded cluster looks the same, and needs no more connections. */
    private volatile boolean asking;

    private int turn;
    private boolean stopped;

    /** @param stopNode told once why this node must stop */
    FenceWatch(
            ReplicationConfig config,
            ControlGroup control,
            RaftLinks links,
            Fence fence,
            KnownMembers members,
            NodeThreads threads,
            Consumer<String> stopNode) {
        this.config = config;
        this.control = control;
        this.links = links;
        this.fence = fence;
        this.members = members;
        this.threads = threads;
        this.stopNode = stopNode;
        // As a new storage, so that nobody collects acknowledgements for it.
        this.request = OpenStorage.joinRequest(config, FeatureLevel.SUPPORTED).setFresh(true);
    }

    void start(ByteString storageId, LinkGuard guard) {
        request.setStorageId(storageId);
        guard.whenRefused(node -> learn(() -> fence.refusedBy(node.value())));
        control.onState(state -> fence.add(state.getFencedList()));
        threads.repeat(TICK_MILLIS, TICK_MILLIS, "checking for a fence failed", this::tick);
    }

    private void learn(Runnable change) {
        try {
            threads.host.execute(() -> {
                change.run();
                stopIfFenced();
            });
        } catch (RejectedExecutionException closing) {
            LOG.debug("a fence is ignored: the node is stopping");
        }
    }

    private void tick() {
        // The founders of a new cluster have nobody to ask.
        if (stopIfFenced() || asking || members.state().getVersion() == 0) {
            return;
        }
        boolean leaderless = !control.leads()
                && control.log()
                        .filter(log -> log.silentNanos() > LEADERLESS_NANOS)
                        .isPresent();
        List<String> suspects = members.state().getNodesList().stream()
                .filter(node -> !node.getNode().equals(config.self().getNode()))
                .filter(node -> leaderless
                        ? !links.isUp(new NodeId(node.getNode()))
                        : links.unheard().contains(node.getNode()))
                .map(NodeRecord::getPeerAddress)
                .collect(Collectors.toCollection(ArrayList::new));
        if (leaderless
                || (!control.leads() && control.leader().filter(links::isUp).isEmpty())) {
            suspects.addAll(0, config.seeds().get());
        }
        if (!suspects.isEmpty()) {
            ask(suspects.get(Math.floorMod(turn++, suspects.size())));
        }
    }

    private void ask(String address) {
        ManagedChannel channel = config.channels().apply(address);
        var call = MembershipGrpc.newFutureStub(channel)
                .withDeadlineAfter(CALL_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                .join(request.build());
        Runnable done = () -> {
            try {
                JoinResponse response = Objects.requireNonNull(Futures.getDone(call));
                learn(() -> {
                    fence.learn(response);
                    if (fence.trusts(response)) {
                        members.learn(response);
                    }
                });
            } catch (ExecutionException failed) {
                LOG.debug("no list of fenced nodes from {}: {}", address, failed.toString());
            } finally {
                channel.shutdownNow();
                asking = false;
            }
        };
        asking = true;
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
