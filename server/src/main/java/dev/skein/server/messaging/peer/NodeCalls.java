package dev.skein.server.messaging.peer;

import com.google.common.collect.Iterables;
import com.google.protobuf.MessageLite;
import dev.skein.core.ChannelName;
import dev.skein.core.ChannelPattern;
import dev.skein.core.Checks;
import dev.skein.core.Limits;
import dev.skein.core.ShardId;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.node.v1.ChangePresenceRequest;
import dev.skein.proto.node.v1.ChangePresenceResponse;
import dev.skein.proto.node.v1.ChannelHeadRequest;
import dev.skein.proto.node.v1.ChannelHeadResponse;
import dev.skein.proto.node.v1.CountViewersRequest;
import dev.skein.proto.node.v1.CountViewersResponse;
import dev.skein.proto.node.v1.DescribeEdgeRequest;
import dev.skein.proto.node.v1.DescribeEdgeResponse;
import dev.skein.proto.node.v1.EmulateRequest;
import dev.skein.proto.node.v1.EmulateResponse;
import dev.skein.proto.node.v1.FollowEvent;
import dev.skein.proto.node.v1.FollowRequest;
import dev.skein.proto.node.v1.ForwardFrame;
import dev.skein.proto.node.v1.ForwardResult;
import dev.skein.proto.node.v1.MemberEvents;
import dev.skein.proto.node.v1.NodeServiceGrpc;
import dev.skein.proto.node.v1.ProposeControlRequest;
import dev.skein.proto.node.v1.ProposeControlResponse;
import dev.skein.proto.node.v1.ReadChannelRequest;
import dev.skein.proto.node.v1.ReadChannelResponse;
import dev.skein.proto.node.v1.ReadFoldedRequest;
import dev.skein.proto.node.v1.ReadFoldedResponse;
import dev.skein.proto.node.v1.ReadMembersRequest;
import dev.skein.proto.node.v1.ReadMembersResponse;
import dev.skein.proto.node.v1.ReadRoomsRequest;
import dev.skein.proto.node.v1.ReadRoomsResponse;
import dev.skein.proto.node.v1.ReadUnreadRequest;
import dev.skein.proto.node.v1.ReadUnreadResponse;
import dev.skein.proto.node.v1.RelayEphemeralRequest;
import dev.skein.proto.node.v1.RelayEphemeralResponse;
import dev.skein.proto.node.v1.RemoveMessagesRequest;
import dev.skein.proto.node.v1.RemoveMessagesResponse;
import dev.skein.proto.node.v1.ScanShardRequest;
import dev.skein.proto.node.v1.ScanShardResponse;
import dev.skein.proto.node.v1.SteerSessionsRequest;
import dev.skein.proto.node.v1.SteerSessionsResponse;
import dev.skein.proto.node.v1.WatchMembersRequest;
import dev.skein.replication.ChannelExtent;
import dev.skein.replication.ChannelPage;
import dev.skein.replication.ChannelQuery;
import dev.skein.replication.Replication;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.ShardReplica;
import dev.skein.server.messaging.deletion.LocalRemovals;
import dev.skein.server.messaging.publish.EphemeralRelay;
import dev.skein.server.messaging.publish.PublisherCounts;
import dev.skein.server.messaging.source.ReaderPool;
import dev.skein.server.messaging.source.RoomSource;
import dev.skein.server.messaging.source.ShardPoll;
import dev.skein.server.messaging.source.UnreadSteps;
import dev.skein.server.messaging.summary.ViewerTotals;
import dev.skein.server.peer.PeerErrors;
import dev.skein.server.peer.Requester;
import dev.skein.server.peer.locate.ShardMap;
import dev.skein.server.runtime.loop.Loops;
import dev.skein.wire.Errors;
import io.grpc.Context;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/** The node-to-node calls. Answers for this node's own replicas only; it never asks a third node. */
public final class NodeCalls extends NodeServiceGrpc.NodeServiceImplBase {

    /** Scans of other nodes that may run or wait here at once. */
    private static final int SCANS_MAX = 65_536;

    private final Replication replication;
    private final ShardMap shards;
    private final PublisherCounts counts;
    private final ViewerTotals viewers;
    private final EphemeralRelay relay;
    private final RoomSource rooms;
    private final ReaderPool readers;
    private final Loops loops;
    private final Optional<? extends GatewayCalls> edge;
    private final AtomicInteger streams = new AtomicInteger();
    private final AtomicInteger scans = new AtomicInteger();

    public NodeCalls(
            Replication replication,
            ShardMap shards,
            PublisherCounts counts,
            ViewerTotals viewers,
            EphemeralRelay relay,
            RoomSource rooms,
            Optional<? extends GatewayCalls> edge) {
        this.replication = replication;
        this.shards = shards;
        this.counts = counts;
        this.viewers = viewers;
        this.relay = relay;
        this.rooms = rooms;
        this.readers = rooms.readers();
        this.loops = rooms.loops();
        this.edge = edge;
    }

    @Override
    public StreamObserver<ForwardFrame> forward(StreamObserver<ForwardResult> out) {
        return new ForwardAdapter(replication, shards, counts, (ServerCallStreamObserver<ForwardResult>) out);
    }

    @Override
    public StreamObserver<FollowRequest> follow(StreamObserver<FollowEvent> out) {
        return new FollowAdapter(
                replication, shards, readers, loops.of(streams.incrementAndGet()), (ServerCallStreamObserver<
                                FollowEvent>)
                        out);
    }

    @Override
    public void readChannel(ReadChannelRequest request, StreamObserver<ReadChannelResponse> out) {
        ChannelQuery query = new ChannelQuery(
                        request.getChannel(),
                        request.getFromSerial(),
                        request.getBackward(),
                        Math.max(1, Math.min(request.getMessagesMax(), Limits.HISTORY_PAGE_MAX)),
                        Math.max(1, Math.min(request.getBytesMax(), Limits.HISTORY_PAGE_BYTES_MAX)),
                        request.hasSinceMs() ? OptionalLong.of(request.getSinceMs()) : OptionalLong.empty())
                .withWindow(Integer.toUnsignedLong(request.getWindow()));
        respond(
                read(
                        request.getChannel(),
                        request.getLinearizable(),
                        request.getShare(),
                        replica -> pageOf(replica.read(query))),
                error -> ReadChannelResponse.newBuilder().setError(error).build(),
                out);
    }

    @Override
    public void readFolded(ReadFoldedRequest request, StreamObserver<ReadFoldedResponse> out) {
        respond(
                read(
                        request.getPage().getChannel(),
                        !request.getPage().getLocal(),
                        request.getShare(),
                        replica -> replica.readFolded(request)),
                error -> ReadFoldedResponse.newBuilder().setError(error).build(),
                out);
    }

    @Override
    public void readUnread(ReadUnreadRequest request, StreamObserver<ReadUnreadResponse> out) {
        String first = Iterables.getFirst(request.getChannels().getChannelsList(), "");
        Requester requester = new Requester(request.getShare(), Context.current());
        respond(
                replica(first, !request.getChannels().getLocal())
                        .thenCompose(replica -> new UnreadSteps(replica, request).run(readers, requester))
                        .thenApply(counts -> ReadUnreadResponse.newBuilder()
                                .addAllCounts(counts)
                                .build()),
                error -> ReadUnreadResponse.newBuilder().setError(error).build(),
                out);
    }

    @Override
    public void readRooms(ReadRoomsRequest request, StreamObserver<ReadRoomsResponse> out) {
        Requester requester = new Requester(request.getShare(), Context.current());
        respond(
                CompletableFuture.completedFuture(request.getShard())
                        .thenApply(group -> replication
                                .replica(ShardId.parse(group))
                                .filter(ShardReplica::hasState)
                                .orElseThrow(() -> new ReplicationException(
                                        Reason.REASON_NO_REPLICA,
                                        Checks.text("shard", group, "one with a replica here"))))
                        .thenCompose(replica -> rooms.readHere(replica, request, requester)),
                error -> ReadRoomsResponse.newBuilder().setError(error).build(),
                out);
    }

    @Override
    public void countViewers(CountViewersRequest request, StreamObserver<CountViewersResponse> out) {
        out.onNext(viewers.report(request));
        out.onCompleted();
    }

    @Override
    public void relayEphemeral(RelayEphemeralRequest request, StreamObserver<RelayEphemeralResponse> out) {
        respond(
                relay.receive(request),
                error -> RelayEphemeralResponse.newBuilder().setError(error).build(),
                out);
    }

    @Override
    public void channelHead(ChannelHeadRequest request, StreamObserver<ChannelHeadResponse> out) {
        String channel = request.getChannel();
        respond(
                request.getConfirmOnly()
                        ? replica(channel, true).thenApply(replica -> ChannelHeadResponse.getDefaultInstance())
                        : read(
                                channel,
                                request.getLinearizable(),
                                request.getShare(),
                                replica -> headOf(replica.extent(channel))),
                error -> ChannelHeadResponse.newBuilder().setError(error).build(),
                out);
    }

    @Override
    public void scanShard(ScanShardRequest request, StreamObserver<ScanShardResponse> out) {
        CompletableFuture<ScanShardResponse> page = scan(request, scans.incrementAndGet());
        page.whenComplete((response, failure) -> scans.decrementAndGet());
        respond(page, error -> ScanShardResponse.newBuilder().setError(error).build(), out);
    }

    private CompletableFuture<ScanShardResponse> scan(ScanShardRequest request, int running) {
        if (running > SCANS_MAX) {
            return CompletableFuture.failedFuture(new ReplicationException(
                    Reason.REASON_OVERLOADED, Checks.text("scans", running, "at most " + SCANS_MAX)));
        }
        try {
            ShardId shard = new ShardId(
                    ChannelPattern.parseInNamespace(request.getPattern()).namespace(), request.getShard());
            return replication
                    .replica(shard)
                    .filter(ShardReplica::hasState)
                    .map(replica -> ShardPoll.run(replica, request, readers, loops.here(shard.hashCode())))
                    .orElseGet(() -> CompletableFuture.failedFuture(new ReplicationException(
                            Reason.REASON_NO_REPLICA, Checks.text("shard", shard, "one with a replica here"))));
        } catch (IllegalArgumentException invalid) {
            return CompletableFuture.failedFuture(
                    new ReplicationException(Reason.REASON_INVALID_ARGUMENT, invalid.getMessage()));
        }
    }

    @Override
    public void proposeControl(ProposeControlRequest request, StreamObserver<ProposeControlResponse> out) {
        respond(
                replication
                        .proposeControl(request.getCommand())
                        .thenApply(version -> ProposeControlResponse.newBuilder()
                                .setVersion(version)
                                .build()),
                error -> ProposeControlResponse.newBuilder().setError(error).build(),
                out);
    }

    @Override
    public void emulate(EmulateRequest request, StreamObserver<EmulateResponse> out) {
        edge.map(gateway -> gateway.emulate(request))
                .orElse(CompletableFuture.completedFuture(EmulateResponse.getDefaultInstance()))
                .thenAccept(response -> {
                    out.onNext(response);
                    out.onCompleted();
                });
    }

    @Override
    public void changePresence(ChangePresenceRequest request, StreamObserver<ChangePresenceResponse> out) {
        MemberCalls.change(replication, request, out);
    }

    @Override
    public void removeMessages(RemoveMessagesRequest request, StreamObserver<RemoveMessagesResponse> out) {
        respond(
                new LocalRemovals(replication, shards, readers)
                        .remove(request)
                        .thenApply(result -> RemoveMessagesResponse.newBuilder()
                                .setResult(result)
                                .build()),
                error -> RemoveMessagesResponse.newBuilder().setError(error).build(),
                out);
    }

    @Override
    public void readMembers(ReadMembersRequest request, StreamObserver<ReadMembersResponse> out) {
        respond(
                read(
                        request.getChannel(),
                        request.getLinearizable(),
                        request.getShare(),
                        replica -> MemberCalls.read(replica.presence(), request)),
                error -> ReadMembersResponse.newBuilder().setError(error).build(),
                out);
    }

    @Override
    public void watchMembers(WatchMembersRequest request, StreamObserver<MemberEvents> out) {
        MemberCalls.watch(replication, shards, request.getChannel(), (ServerCallStreamObserver<MemberEvents>) out);
    }

    @Override
    public void steerSessions(SteerSessionsRequest request, StreamObserver<SteerSessionsResponse> out) {
        out.onNext(SteerSessionsResponse.newBuilder()
                .setSessions(edge.isPresent() ? edge.get().steer(request) : 0)
                .build());
        out.onCompleted();
    }

    @Override
    public void describeEdge(DescribeEdgeRequest request, StreamObserver<DescribeEdgeResponse> out) {
        out.onNext(edge.isPresent() ? edge.get().describe(request) : DescribeEdgeResponse.getDefaultInstance());
        out.onCompleted();
    }

    private <T> CompletableFuture<T> read(
            String channel, boolean linearizable, long share, Function<ShardReplica, T> read) {
        Requester requester = new Requester(share, Context.current());
        return replica(channel, linearizable)
                .thenCompose(replica -> readers.read(requester, () -> read.apply(replica)));
    }

    private CompletableFuture<ShardReplica> replica(String channel, boolean linearizable) {
        try {
            return shards.shardOf(ChannelName.parse(channel))
                    .flatMap(replication::replica)
                    .filter(ShardReplica::hasState)
                    .map(replica -> confirmed(replica, linearizable).thenApply(confirmed -> replica))
                    .orElseGet(() -> CompletableFuture.failedFuture(new ReplicationException(Errors.of(
                            Reason.REASON_NO_REPLICA, Checks.text("channel", channel, "one with a replica here")))));
        } catch (IllegalArgumentException invalid) {
            return CompletableFuture.failedFuture(new ReplicationException(
                    Errors.of(Reason.REASON_INVALID_CHANNEL, String.valueOf(invalid.getMessage()))));
        }
    }

    private static CompletableFuture<Void> confirmed(ShardReplica replica, boolean linearizable) {
        return linearizable ? replica.confirmRead() : CompletableFuture.completedFuture(null);
    }

    private static ReadChannelResponse pageOf(ChannelPage page) {
        ReadChannelResponse.Builder response = ReadChannelResponse.newBuilder()
                .setEpoch(page.extent().epoch())
                .setFirstSerial(page.extent().firstSerial())
                .setLastSerial(page.extent().lastSerial())
                .addAllAncestors(page.extent().ancestors())
                .addAllGaps(page.gaps())
                .setNextSerial(page.nextSerial());
        page.messages().forEach(message -> response.addMessages(message.stored()));
        return response.build();
    }

    private static ChannelHeadResponse headOf(ChannelExtent extent) {
        return ChannelHeadResponse.newBuilder()
                .setEpoch(extent.epoch())
                .setFirstSerial(extent.firstSerial())
                .setLastSerial(extent.lastSerial())
                .addAllAncestors(extent.ancestors())
                .build();
    }

    private static <T extends MessageLite> void respond(
            CompletableFuture<T> answer, Function<Error, T> refusal, StreamObserver<T> out) {
        answer.whenComplete((value, failure) -> {
            out.onNext(failure == null ? value : refusal.apply(PeerErrors.ofRead(failure)));
            out.onCompleted();
        });
    }
}
