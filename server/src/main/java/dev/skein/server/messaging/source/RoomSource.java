package dev.skein.server.messaging.source;

import dev.skein.core.ShardId;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.node.v1.NodeServiceGrpc;
import dev.skein.proto.node.v1.ReadRoomsRequest;
import dev.skein.proto.node.v1.ReadRoomsResponse;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.ShardReplica;
import dev.skein.server.peer.PeerCall;
import dev.skein.server.peer.PeerCalls;
import dev.skein.server.peer.Requester;
import dev.skein.server.runtime.loop.Loop;
import dev.skein.server.runtime.loop.Loops;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** Sends queries about rooms to the nearest replica. Futures fail with {@link ReplicationException}. Thread-safe. */
public record RoomSource(PeerCalls peers, ReaderPool readers, Loops loops) {

    private static final long ACTIVITY_WAIT_MILLIS = 2_000;

    /** Asks once. The request says whether the leader confirms it. */
    public CompletableFuture<ReadRoomsResponse> read(ShardId shard, ReadRoomsRequest.Builder query, Requester client) {
        ReadRoomsRequest request =
                query.setShard(shard.group()).setShare(client.share()).build();
        long waitMillis = request.hasActivity() ? ACTIVITY_WAIT_MILLIS : 0;
        return peers.onBehalfOf(client)
                .atReplica(
                        shard,
                        PeerCall.read(
                                        Duration.ofMillis(ChannelReads.TIMEOUT_MILLIS + waitMillis),
                                        peer -> peer.download(
                                                NodeServiceGrpc.getReadRoomsMethod(),
                                                request,
                                                ReadRoomsResponse::getError))
                                .attemptTimeout(RemoteSource.CALL_TIMEOUT.plusMillis(waitMillis))
                                .locally(() ->
                                        readHere(peers.locations().replicas().requireLocal(shard), request, client)));
    }

    /** Asks without the leader, and again with its confirmation if the response does not pass a test. */
    public CompletableFuture<ReadRoomsResponse> read(
            ShardId shard, ReadRoomsRequest.Builder query, Requester client, Predicate<ReadRoomsResponse> suffices) {
        return read(shard, query, client)
                .thenCompose(response -> query.getConfirm() || suffices.test(response)
                        ? CompletableFuture.completedFuture(response)
                        : read(shard, query.setConfirm(true), client));
    }

    /** Responds from a replica on this node. */
    public CompletableFuture<ReadRoomsResponse> readHere(
            ShardReplica replica, ReadRoomsRequest request, Requester client) {
        if (request.hasActivity()) {
            return awaitActivity(replica, request);
        }
        return request.getConfirm()
                ? replica.confirmRead().thenCompose(confirmed -> readers.read(client, () -> replica.readRooms(request)))
                : readers.read(client, () -> replica.readRooms(request));
    }

    private CompletableFuture<ReadRoomsResponse> awaitActivity(ShardReplica replica, ReadRoomsRequest request) {
        if (replica.isBehind()) {
            return CompletableFuture.failedFuture(new ReplicationException(
                    Reason.REASON_NO_REPLICA, "shard " + replica.shard() + ": this replica is lagging"));
        }
        Loop loop = loops.of(replica.shard().hashCode());
        CompletableFuture<Void> news = replica.awaitActivity(request.getActivity());
        Loop.Timer timer = loop.schedule(ACTIVITY_WAIT_MILLIS, () -> news.complete(null));
        return news.thenApplyAsync(
                woken -> {
                    timer.cancel();
                    return replica.readRooms(request);
                },
                loop::execute);
    }
}
