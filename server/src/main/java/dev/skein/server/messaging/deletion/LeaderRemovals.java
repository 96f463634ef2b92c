package dev.skein.server.messaging.deletion;

import dev.skein.core.Checks;
import dev.skein.core.NodeId;
import dev.skein.core.ShardId;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.error.v1.RetryClass;
import dev.skein.proto.node.v1.NodeServiceGrpc;
import dev.skein.proto.node.v1.RemoveMessagesRequest;
import dev.skein.proto.node.v1.RemoveMessagesResponse;
import dev.skein.proto.replication.v1.RemovalResult;
import dev.skein.replication.ReplicationException;
import dev.skein.server.messaging.publish.Refusals;
import dev.skein.server.messaging.source.ChannelReads;
import dev.skein.server.peer.UnaryAnswer;
import dev.skein.server.peer.locate.LeaderDirectory;
import dev.skein.server.peer.locate.PeerChannels;
import dev.skein.server.runtime.loop.Loop;
import dev.skein.wire.Errors;
import io.grpc.ManagedChannel;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Takes a removal to its shard's leader, and retries through an election. Its request id makes that safe. */
public final class LeaderRemovals {

    /** Shorter than one attempt of the Java client, which then gets the reason and not a timeout of its own. */
    private static final long TIMEOUT_MILLIS = 3_000;

    private static final long PAUSE_MILLIS = 50;

    private final NodeId self;
    private final LocalRemovals local;
    private final LeaderDirectory leaders;
    private final PeerChannels channels;
    private final Loop loop;

    public LeaderRemovals(NodeId self, LocalRemovals local, LeaderDirectory leaders, PeerChannels channels, Loop loop) {
        this.self = self;
        this.local = local;
        this.leaders = leaders;
        this.channels = channels;
        this.loop = loop;
    }

    /** Fails with {@link ReplicationException}; with OUTCOME_UNKNOWN if an attempt may have been proposed. */
    CompletableFuture<RemovalResult> remove(ShardId shard, RemoveMessagesRequest request) {
        Attempts attempts = new Attempts(shard, request);
        loop.execute(attempts::start);
        return attempts.result;
    }

    private CompletableFuture<RemovalResult> send(NodeId target, RemoveMessagesRequest request) {
        if (target.equals(self)) {
            return local.remove(request);
        }
        Optional<ManagedChannel> channel = channels.to(target);
        if (channel.isEmpty()) {
            return CompletableFuture.failedFuture(new ReplicationException(
                    Reason.REASON_NO_REPLICA, Checks.text("node", target, "a member of the cluster")));
        }
        var stub = NodeServiceGrpc.newStub(channel.get()).withDeadlineAfter(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
        return UnaryAnswer.<RemoveMessagesResponse>of(out -> stub.removeMessages(request, out))
                .handle((response, failure) -> {
                    if (failure != null) {
                        throw new ReplicationException(
                                Reason.REASON_OUTCOME_UNKNOWN,
                                "node " + target + " did not respond: " + failure.getMessage());
                    }
                    if (response.hasError()) {
                        throw new ReplicationException(response.getError());
                    }
                    return response.getResult();
                });
    }

    /** One removal over all its attempts. Owned by the loop. */
    private final class Attempts {

        private final ShardId shard;
        private final RemoveMessagesRequest request;
        private final CompletableFuture<RemovalResult> result = new CompletableFuture<>();

        private Error lastRefusal;
        private boolean underWay;
        private boolean maybeProposed;

        Attempts(ShardId shard, RemoveMessagesRequest request) {
            this.shard = shard;
            this.request = request;
            this.lastRefusal = Errors.of(Reason.REASON_NO_LEADER, "no leader of shard " + shard + " responded");
        }

        void start() {
            Loop.Timer timeout = loop.schedule(TIMEOUT_MILLIS, this::giveUp);
            result.whenComplete((done, failure) -> timeout.cancel());
            next();
        }

        private void next() {
            if (result.isDone()) {
                return;
            }
            Optional<NodeId> target = leaders.target(shard);
            if (target.isEmpty()) {
                loop.schedule(PAUSE_MILLIS, this::next);
                return;
            }
            underWay = true;
            send(target.get(), request)
                    .whenComplete((removed, failure) -> loop.execute(() -> {
                        underWay = false;
                        if (failure == null) {
                            result.complete(removed);
                        } else {
                            refused(target.get(), ChannelReads.errorOf(failure));
                        }
                    }));
        }

        private void refused(NodeId target, Error error) {
            lastRefusal = error;
            RetryClass retry = Errors.retryClass(error.getReason());
            maybeProposed |= retry == RetryClass.RETRY_CLASS_UNKNOWN_OUTCOME;
            if (retry == RetryClass.RETRY_CLASS_NEVER || retry == RetryClass.RETRY_CLASS_AFTER_RESUME) {
                giveUp();
                return;
            }
            if (retry != RetryClass.RETRY_CLASS_SAME_TARGET) {
                leaders.refused(shard, target, Refusals.leader(error));
            }
            loop.schedule(PAUSE_MILLIS, this::next);
        }

        private void giveUp() {
            boolean unknown = (underWay || maybeProposed) && !request.getDryRun();
            result.completeExceptionally(new ReplicationException(
                    unknown
                            ? Errors.of(
                                    Reason.REASON_OUTCOME_UNKNOWN,
                                    "the deletion may still take effect: " + lastRefusal.getText())
                            : lastRefusal));
        }
    }
}
