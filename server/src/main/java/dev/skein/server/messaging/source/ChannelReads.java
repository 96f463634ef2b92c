package dev.skein.server.messaging.source;

import dev.skein.core.ShardId;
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
import java.time.Duration;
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

    public ChannelReads(Sources sources, PeerCalls peers) {
        this.sources = sources;
        this.peers = peers;
    }

    /** See {@link PeerCalls#onBehalfOf}. */
    public ChannelReads onBehalfOf(Requester client) {
        return new ChannelReads(sources, peers.onBehalfOf(client));
    }

    /** The channel's extent. */
    public CompletableFuture<ChannelExtent> head(ShardId shard, String channel, boolean linearizable) {
        return start(shard, source -> source.head(channel, linearizable));
    }

    /** A page. */
    public CompletableFuture<ChannelPage> page(ShardId shard, ChannelQuery query, boolean linearizable) {
        return start(shard, source -> source.read(query, linearizable));
    }

    /** See {@link ChannelSource#scan}. */
    public CompletableFuture<ScanShardResponse> scan(ShardId shard, ScanShardRequest request, Loop encoding) {
        return start(shard, source -> source.scan(request, encoding));
    }

    /** Some of a channel's members; confirmed with the leader. */
    public CompletableFuture<MemberPage> members(ShardId shard, String channel, String after, int max) {
        return start(shard, source -> source.members(channel, after, max));
    }

    /** How many are in a channel; confirmed with the leader. */
    public CompletableFuture<MemberCounts> memberCounts(ShardId shard, String channel) {
        return start(shard, source -> source.memberCounts(channel));
    }

    private <T> CompletableFuture<T> start(ShardId shard, Function<ChannelSource, CompletableFuture<T>> read) {
        PeerCall<T> call = PeerCall.read(Duration.ofMillis(TIMEOUT_MILLIS), peer -> read.apply(sources.remote(peer)))
                .locally(() -> read.apply(sources.local(shard, peers.requester())))
                .attemptTimeout(RemoteSource.CALL_TIMEOUT);
        return peers.atReplica(shard, call);
    }
}
