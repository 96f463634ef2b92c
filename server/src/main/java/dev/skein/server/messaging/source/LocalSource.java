package dev.skein.server.messaging.source;

import dev.skein.core.NodeId;
import dev.skein.proto.node.v1.ScanShardRequest;
import dev.skein.proto.node.v1.ScanShardResponse;
import dev.skein.replication.ChannelExtent;
import dev.skein.replication.ChannelPage;
import dev.skein.replication.ChannelQuery;
import dev.skein.replication.ShardReplica;
import dev.skein.replication.ShardReplica.Following;
import dev.skein.replication.presence.MemberCounts;
import dev.skein.replication.presence.MemberPage;
import dev.skein.replication.presence.ShardPresence;
import dev.skein.server.peer.Requester;
import dev.skein.server.runtime.loop.Loop;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The replica on this node. */
final class LocalSource implements ChannelSource {

    private final NodeId self;
    private final ShardReplica replica;
    private final ReaderPool readers;
    private final Requester requester;

    LocalSource(NodeId self, ShardReplica replica, ReaderPool readers, Requester requester) {
        this.self = self;
        this.replica = replica;
        this.readers = readers;
        this.requester = requester;
    }

    @Override
    public NodeId node() {
        return self;
    }

    @Override
    public CompletableFuture<ChannelPage> read(ChannelQuery query, boolean linearizable) {
        return confirmed(linearizable, () -> replica.read(query));
    }

    @Override
    public CompletableFuture<ScanShardResponse> scan(ScanShardRequest request, Loop loop) {
        return ShardPoll.run(replica, request, readers, loop);
    }

    @Override
    public CompletableFuture<ChannelExtent> head(String channel, boolean linearizable) {
        return confirmed(linearizable, () -> replica.extent(channel));
    }

    @Override
    public CompletableFuture<MemberPage> members(String channel, String after, int max) {
        return confirmed(true, () -> replica.presence().members(channel, after, max));
    }

    @Override
    public CompletableFuture<MemberCounts> memberCounts(String channel) {
        return confirmed(true, () -> replica.presence().counts(channel));
    }

    @Override
    public Follow watch(String channel, ShardPresence.Listener listener) {
        ShardPresence.Watch watch = replica.presence().watch(channel, listener);
        listener.changed(List.of());
        return watch::close;
    }

    @Override
    public Follow follow(String channel, SourceListener listener) {
        CompletableFuture<Following> following = readers.read(() -> replica.follow(channel, listener));
        following.whenComplete((running, failure) -> {
            if (failure == null) {
                listener.started(running.start());
            } else {
                listener.lost();
            }
        });
        return () -> following.thenAccept(Following::close);
    }

    @Override
    public CompletableFuture<Void> confirm(String channel) {
        return replica.confirmRead();
    }

    private <T> CompletableFuture<T> confirmed(boolean linearizable, Supplier<T> read) {
        return linearizable
                ? replica.confirmRead().thenCompose(confirmed -> readers.read(requester, read))
                : readers.read(requester, read);
    }
}
