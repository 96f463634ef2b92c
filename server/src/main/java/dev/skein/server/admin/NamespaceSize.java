package dev.skein.server.admin;

import dev.skein.core.ShardId;
import dev.skein.proto.admin.v1.AdminGrpc;
import dev.skein.proto.admin.v1.ChannelSummary;
import dev.skein.proto.admin.v1.DeleteNamespaceResponse;
import dev.skein.proto.admin.v1.ListChannelsRequest;
import dev.skein.proto.admin.v1.ListChannelsResponse;
import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.admin.v1.ShardPlacement;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.ShardReplica;
import dev.skein.server.peer.Blocking;
import dev.skein.server.peer.Peer;
import dev.skein.server.peer.PeerCall;
import dev.skein.server.peer.PeerCalls;
import dev.skein.server.peer.PeerErrors;
import io.grpc.Deadline;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Counts what a namespace retains, for the preview of its deletion. Thread-safe; never blocks. */
public final class NamespaceSize {

    /** Below the time that a client allows one attempt. */
    private static final Duration PATIENCE = Duration.ofMillis(2_500);

    private static final Duration PAGE_PATIENCE = Duration.ofSeconds(1);

    private final PeerCalls peers;
    private final Executor blocking;

    /** @param blocking runs the reads of local replicas */
    public NamespaceSize(PeerCalls peers, Executor blocking) {
        this.peers = peers;
        this.blocking = blocking;
    }

    CompletableFuture<DeleteNamespaceResponse> of(Namespace namespace) {
        DeleteNamespaceResponse.Builder size =
                DeleteNamespaceResponse.newBuilder().setNamespace(namespace);
        Deadline deadline = Deadline.after(PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
        // A node whose admin threads are all busy refuses here, and the client retries.
        blocking.execute(() -> {});
        return Blocking.supply(() -> {
            for (ShardPlacement placement : namespace.getPlacementsList()) {
                try {
                    count(new ShardId(namespace.getSpec().getName(), placement.getShard()), deadline, size);
                } catch (CompletionException | TimeoutException incomplete) {
                    size.setShardsNotCounted(size.getShardsNotCounted() + 1);
                }
            }
            return size.build();
        });
    }

    private void count(ShardId shard, Deadline deadline, DeleteNamespaceResponse.Builder size) throws TimeoutException {
        String after = "";
        List<ChannelSummary> page;
        do {
            page = page(shard, after, deadline);
            for (ChannelSummary channel : page) {
                long messages = Math.max(0, channel.getLastSerial() - channel.getFirstSerial() + 1);
                size.setChannels(size.getChannels() + Long.signum(messages)).setMessages(size.getMessages() + messages);
                after = channel.getChannel();
            }
        } while (page.size() >= AdminService.CHANNELS_OF_A_PAGE);
    }

    private List<ChannelSummary> page(ShardId shard, String after, Deadline deadline) throws TimeoutException {
        long millisLeft = deadline.timeRemaining(TimeUnit.MILLISECONDS);
        if (millisLeft <= 0) {
            throw new TimeoutException();
        }
        ListChannelsRequest request = ListChannelsRequest.newBuilder()
                .setNamespace(shard.namespace())
                .setShard(shard.number())
                .setAfter(after)
                .build();
        PeerCall<ListChannelsResponse> call = PeerCall.read(
                        Duration.ofMillis(millisLeft), replica -> remote(replica, request))
                .locally(() -> local(shard, request))
                .attemptTimeout(PAGE_PATIENCE)
                .oncePerNode();
        return peers.atReplica(shard, call)
                .thenApply(ListChannelsResponse::getChannelsList)
                .orTimeout(millisLeft, TimeUnit.MILLISECONDS)
                .join();
    }

    /** A replica that has not learned of the namespace yet says nothing about the others. */
    private static CompletableFuture<ListChannelsResponse> remote(Peer replica, ListChannelsRequest request) {
        return replica.call(AdminGrpc.getListChannelsMethod(), request).exceptionallyCompose(failure -> {
            Error error = PeerErrors.ofRead(failure);
            return CompletableFuture.failedFuture(
                    PeerErrors.isFinal(error)
                            ? new ReplicationException(Reason.REASON_NO_REPLICA, error.getText())
                            : failure);
        });
    }

    private CompletableFuture<ListChannelsResponse> local(ShardId shard, ListChannelsRequest request) {
        ShardReplica replica = peers.locations().replicas().requireLocal(shard);
        return CompletableFuture.supplyAsync(() -> AdminService.channels(replica, request), blocking);
    }
}
