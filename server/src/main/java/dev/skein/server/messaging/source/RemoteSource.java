package dev.skein.server.messaging.source;

import com.google.protobuf.ByteString;
import dev.skein.core.NodeId;
import dev.skein.proto.client.v1.StoredMessage;
import dev.skein.proto.node.v1.ChannelHeadRequest;
import dev.skein.proto.node.v1.ChannelHeadResponse;
import dev.skein.proto.node.v1.NodeServiceGrpc;
import dev.skein.proto.node.v1.ReadChannelRequest;
import dev.skein.proto.node.v1.ReadChannelResponse;
import dev.skein.proto.node.v1.ReadMembersRequest;
import dev.skein.proto.node.v1.ReadMembersResponse;
import dev.skein.proto.node.v1.ScanShardRequest;
import dev.skein.proto.node.v1.ScanShardResponse;
import dev.skein.replication.ChannelExtent;
import dev.skein.replication.ChannelPage;
import dev.skein.replication.ChannelQuery;
import dev.skein.replication.TailMessage;
import dev.skein.replication.presence.MemberCounts;
import dev.skein.replication.presence.MemberPage;
import dev.skein.replication.presence.ShardPresence;
import dev.skein.server.peer.Peer;
import dev.skein.server.runtime.loop.Loop;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** A replica on another node: pages by unary calls, the tail over the one follow stream to that node. */
final class RemoteSource implements ChannelSource {

    /** A node whose response takes longer to begin is given up for this read. */
    static final Duration CALL_TIMEOUT = Duration.ofMillis(1_500);

    private final Peer peer;
    private final FollowLink link;

    RemoteSource(Peer peer, FollowLink link) {
        this.peer = peer;
        this.link = link;
    }

    @Override
    public NodeId node() {
        return peer.node();
    }

    @Override
    public CompletableFuture<ChannelPage> read(ChannelQuery query, boolean linearizable) {
        ReadChannelRequest.Builder request = ReadChannelRequest.newBuilder()
                .setChannel(query.channel())
                .setFromSerial(query.fromSerial())
                .setBackward(query.backward())
                .setWindow((int) query.window())
                .setMessagesMax(query.messagesMax())
                .setBytesMax(query.bytesMax())
                .setShare(peer.requester().share())
                .setLinearizable(linearizable);
        query.sinceMillis().ifPresent(request::setSinceMs);
        return peer.download(NodeServiceGrpc.getReadChannelMethod(), request.build(), ReadChannelResponse::getError)
                .thenApply(RemoteSource::page);
    }

    @Override
    public CompletableFuture<ScanShardResponse> scan(ScanShardRequest request, Loop loop) {
        return new Peer(peer.node(), peer.channel(), peer.timeout().plusMillis(request.getWaitMs()), peer.requester())
                .download(NodeServiceGrpc.getScanShardMethod(), request, ScanShardResponse::getError);
    }

    @Override
    public CompletableFuture<ChannelExtent> head(String name, boolean linearizable) {
        return head(ChannelHeadRequest.newBuilder().setChannel(name).setLinearizable(linearizable));
    }

    private CompletableFuture<ChannelExtent> head(ChannelHeadRequest.Builder wanted) {
        ChannelHeadRequest request = wanted.setShare(peer.requester().share()).build();
        return peer.download(NodeServiceGrpc.getChannelHeadMethod(), request, ChannelHeadResponse::getError)
                .thenApply(RemoteSource::extent);
    }

    @Override
    public CompletableFuture<MemberPage> members(String name, String after, int max) {
        return readMembers(name, after, max)
                .thenApply(response -> new MemberPage(
                        response.getMembersList().stream()
                                .map(MemberWatch::member)
                                .toList(),
                        response.getMore()));
    }

    @Override
    public CompletableFuture<MemberCounts> memberCounts(String name) {
        return readMembers(name, "", 0)
                .thenApply(response -> new MemberCounts(response.getMemberCount(), response.getUserCount()));
    }

    private CompletableFuture<ReadMembersResponse> readMembers(String name, String after, int max) {
        ReadMembersRequest request = ReadMembersRequest.newBuilder()
                .setChannel(name)
                .setAfter(after)
                .setMax(max)
                .setShare(peer.requester().share())
                .setLinearizable(true)
                .build();
        return peer.download(NodeServiceGrpc.getReadMembersMethod(), request, ReadMembersResponse::getError);
    }

    @Override
    public Follow watch(String name, ShardPresence.Listener listener) {
        return MemberWatch.open(peer.channel(), name, listener);
    }

    @Override
    public Follow follow(String name, SourceListener listener) {
        return link.follow(name, listener);
    }

    @Override
    public CompletableFuture<Void> confirm(String name) {
        return head(ChannelHeadRequest.newBuilder()
                        .setChannel(name)
                        .setLinearizable(true)
                        .setConfirmOnly(true))
                .thenCompose(confirmed -> link.flush());
    }

    private static ChannelPage page(ReadChannelResponse response) {
        var extent = new ChannelExtent(
                response.getEpoch(), response.getFirstSerial(), response.getLastSerial(), response.getAncestorsList());
        var messages =
                response.getMessagesList().stream().map(RemoteSource::message).toList();
        return new ChannelPage(extent, messages, response.getGapsList(), response.getNextSerial());
    }

    private static ChannelExtent extent(ChannelHeadResponse response) {
        return new ChannelExtent(
                response.getEpoch(), response.getFirstSerial(), response.getLastSerial(), response.getAncestorsList());
    }

    private static TailMessage message(StoredMessage stored) {
        return message(stored, stored.toByteString());
    }

    /** A message as another node sent it. */
    static TailMessage message(StoredMessage stored, ByteString encoded) {
        long expires = TailMessage.expiry(stored.getTimeMs(), stored.getBody().getTtlMs());
        return new TailMessage(stored.getSerial(), stored.getTimeMs(), stored.getEphemeral(), encoded, expires);
    }
}
