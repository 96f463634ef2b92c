package dev.skein.server.messaging.source;

import com.google.common.collect.Iterables;
import dev.skein.core.NodeId;
import dev.skein.core.ShardId;
import dev.skein.core.TimeSource;
import dev.skein.proto.client.v1.Position;
import dev.skein.proto.node.v1.ScanShardRequest;
import dev.skein.proto.node.v1.ScanShardResponse;
import dev.skein.replication.ChannelExtent;
import dev.skein.replication.ChannelPage;
import dev.skein.replication.ChannelQuery;
import dev.skein.replication.presence.MemberCounts;
import dev.skein.replication.presence.MemberPage;
import dev.skein.server.peer.PeerCall;
import dev.skein.server.peer.PeerCalls;
import dev.skein.server.peer.Requester;
import dev.skein.server.runtime.loop.Loop;
import dev.skein.server.runtime.loop.Loops;
import java.time.Duration;
import java.util.Collections;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Reads a channel from the nearest replica and goes on to the next one when that fails, until the deadline. Thread-safe.
 */
public final class ChannelReads {

    /** How long a read is tried: an election ends within it. */
    static final long TIMEOUT_MILLIS = 3_000;

    private final Sources sources;
    private final PeerCalls peers;
    private final Admissions admissions;
    private final SharedReads<Head, Head, ChannelExtent> heads;
    private final SharedReads<Page, Page, ChannelPage> pages;
    private final SharedReads<Confirmation, ChannelSource, Boolean> confirmations;

    private record Head(ShardId shard, String channel, boolean linearizable) {}

    private record Page(ShardId shard, ChannelQuery query, boolean linearizable) {}

    private record Confirmation(NodeId replica, String channel) {}

    public ChannelReads(Sources sources, PeerCalls peers, Admissions admissions, Loops loops, TimeSource time) {
        this.sources = sources;
        this.peers = peers;
        this.admissions = admissions;
        heads = SharedReads.ofEqualResults(
                loops,
                time,
                (head, all) ->
                        onBehalfOf(all).start(head.shard, source -> source.head(head.channel, head.linearizable)));
        pages = SharedReads.ofEqualResults(
                loops,
                time,
                (page, all) -> onBehalfOf(all).start(page.shard, source -> source.read(page.query, page.linearizable)));
        confirmations = new SharedReads<>(
                loops,
                time,
                (wanted, replicas, all) -> Iterables.getLast(replicas)
                        .confirm(wanted.channel)
                        .thenApply(confirmed -> Collections.nCopies(replicas.size(), true)));
    }

    private ChannelReads(ChannelReads ofNode, Requester client) {
        sources = ofNode.sources;
        peers = ofNode.peers.onBehalfOf(client);
        admissions = ofNode.admissions;
        heads = ofNode.heads;
        pages = ofNode.pages;
        confirmations = ofNode.confirmations;
    }

    /** See {@link PeerCalls#onBehalfOf}. */
    public ChannelReads onBehalfOf(Requester client) {
        return new ChannelReads(this, client);
    }

    /** The channel's extent. */
    public CompletableFuture<ChannelExtent> head(ShardId shard, String channel, boolean linearizable) {
        Head head = new Head(shard, channel, linearizable);
        Requester client = peers.requester();
        return admissions.apply(shard, channel, client)
                ? admissions.guard(
                        shard,
                        channel,
                        client,
                        new Admissions.Guarded<>(
                                admitted -> heads.read(head, head, client), ChannelReads::end, Admission::visible))
                : heads.read(head, head, client);
    }

    /** A page. */
    public CompletableFuture<ChannelPage> page(ShardId shard, ChannelQuery query, boolean linearizable) {
        if (!admissions.apply(shard, query.channel(), peers.requester())) {
            return read(new Page(shard, query, linearizable));
        }
        return admissions.guard(
                shard,
                query.channel(),
                peers.requester(),
                new Admissions.Guarded<>(
                        admitted -> read(new Page(shard, query.notBefore(admitted.firstSerial()), linearizable)),
                        page -> end(page.extent()),
                        (admitted, page) -> admitted.visible(page, query.backward())));
    }

    private CompletableFuture<ChannelPage> read(Page page) {
        return pages.read(page, page, peers.requester());
    }

    private static Position end(ChannelExtent extent) {
        return Position.newBuilder()
                .setEpoch(extent.epoch())
                .setSerial(extent.lastSerial())
                .build();
    }

    /** For subscriptions, which check each serial themselves. */
    public Admissions admissions() {
        return admissions;
    }

    /** See {@link ChannelSource#confirm}. No other replica is tried. */
    public CompletableFuture<?> confirm(ChannelSource replica, String channel) {
        return confirmations.read(new Confirmation(replica.node(), channel), replica, peers.requester());
    }

    /** See {@link ChannelSource#scan}. */
    public CompletableFuture<ScanShardResponse> scan(ShardId shard, ScanShardRequest request, Loop encoding) {
        return start(shard, source -> source.scan(request, encoding));
    }

    /** Some of a channel's members; confirmed with the leader. */
    public CompletableFuture<MemberPage> members(ShardId shard, String channel, String after, int max) {
        return ofPresence(shard, channel, source -> source.members(channel, after, max));
    }

    /** How many are in a channel; confirmed with the leader. */
    public CompletableFuture<MemberCounts> memberCounts(ShardId shard, String channel) {
        return ofPresence(shard, channel, source -> source.memberCounts(channel));
    }

    private <T> CompletableFuture<T> ofPresence(
            ShardId shard, String channel, Function<ChannelSource, CompletableFuture<T>> read) {
        return admissions.apply(shard, channel, peers.requester())
                ? admissions
                        .admit(shard, channel, peers.requester(), Long.MAX_VALUE)
                        .thenCompose(admitted -> start(shard, read))
                : start(shard, read);
    }

    private <T> CompletableFuture<T> start(ShardId shard, Function<ChannelSource, CompletableFuture<T>> read) {
        PeerCall<T> call = PeerCall.read(Duration.ofMillis(TIMEOUT_MILLIS), peer -> read.apply(sources.remote(peer)))
                .locally(() -> read.apply(sources.local(shard, peers.requester())))
                .attemptTimeout(RemoteSource.CALL_TIMEOUT);
        return peers.atReplica(shard, call);
    }
}
