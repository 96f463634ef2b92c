package dev.skein.server.messaging.source;

import com.google.common.util.concurrent.MoreExecutors;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.skein.core.TimeSource;
import dev.skein.proto.client.v1.StoredMessage;
import dev.skein.proto.node.v1.FollowBatch;
import dev.skein.proto.node.v1.FollowEvent;
import dev.skein.proto.node.v1.FollowRequest;
import dev.skein.proto.node.v1.Following;
import dev.skein.proto.node.v1.NodeServiceGrpc;
import dev.skein.replication.ChannelExtent;
import dev.skein.replication.TailBatch;
import dev.skein.replication.TailMessage;
import dev.skein.server.messaging.source.ChannelSource.Follow;
import dev.skein.server.messaging.source.ChannelSource.SourceListener;
import dev.skein.server.peer.locate.WatchedStream;
import dev.skein.server.runtime.loop.Loop;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One follow stream to another node for all channels that are followed there. Thread-safe. While anything is followed an empty
 * request goes out each interval and is echoed; a peer that says nothing for three of them is given up. Whatever ends the stream,
 * every follow on it hears {@code lost}.
 */
final class FollowLink {

    private static final long ECHO = 0;

    private final ManagedChannel channel;
    private final Loop loop;
    private final TimeSource time;
    private final LongSupplier silenceNanosMax;

    // Everything below is guarded by `this`; listeners are called outside the lock.
    private final Map<Long, Entry> follows = new HashMap<>();
    private final Map<Long, CompletableFuture<Void>> flushes = new HashMap<>();
    private @Nullable Stream stream;
    private long lastId;

    FollowLink(ManagedChannel channel, Loop loop, TimeSource time, LongSupplier silenceNanosMax) {
        this.silenceNanosMax = silenceNanosMax;
        this.channel = channel;
        this.loop = loop;
        this.time = time;
    }

    boolean uses(ManagedChannel other) {
        return channel == other;
    }

    synchronized Follow follow(String name, SourceListener listener) {
        long id = ++lastId;
        // Registered first: a new stream may end at once, on this thread.
        follows.put(id, new Entry(name, listener));
        Stream present = stream == null ? open() : stream;
        if (present == stream) {
            present.send(
                    FollowRequest.newBuilder().setFollowId(id).setChannel(name).build());
            present.watch();
        }
        return () -> unfollow(id);
    }

    /** Completes when the listeners have every event that the peer has queued so far, or the stream has ended. */
    synchronized CompletableFuture<Void> flush() {
        if (stream == null) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> echoed = new CompletableFuture<>();
        flushes.put(++lastId, echoed);
        stream.send(FollowRequest.newBuilder().setFollowId(lastId).build());
        return echoed;
    }

    void close() {
        broken(null);
    }

    private Stream open() {
        Stream fresh = new Stream();
        stream = fresh;

        channel.resetConnectBackoff();
        fresh.countBytesOf(channel);
        // gRPC requests one event at a time, so on a pool each would wait for two context switches.
        fresh.start(NodeServiceGrpc.newStub(channel).withExecutor(MoreExecutors.directExecutor())::follow);
        return fresh;
    }

    private synchronized void unfollow(long id) {
        if (follows.remove(id) != null && stream != null) {
            stream.send(
                    FollowRequest.newBuilder().setFollowId(id).setUnfollow(true).build());
        }
    }

    private void heard(Stream from, FollowEvent event) {
        Entry entry;
        CompletableFuture<Void> flush;
        synchronized (this) {
            if (from != stream) {
                return;
            }

            entry = event.hasEnded() ? follows.remove(event.getFollowId()) : follows.get(event.getFollowId());
            flush = entry == null ? flushes.remove(event.getFollowId()) : null;
        }
        if (flush != null) {
            flush.complete(null);
        }
        if (entry != null) {
            tell(entry, event);
        }
    }

    private static void tell(Entry entry, FollowEvent event) {
        switch (event.getEventCase()) {
            case FOLLOWING -> entry.listener.started(extent(event.getFollowing()));
            case BATCH -> appended(entry, event.getBatch());
            case REMOVED -> entry.listener.removed(event.getRemoved(), event.getEffect());
            case TRIMMED -> entry.listener.removed(event.getTrimmed(), event.getEffect());
            case ENDED -> entry.listener.lost();
            case EVENT_NOT_SET -> {}
        }
    }

    /** The peer doesn't say what is retained; a follow only needs the end. */
    private static ChannelExtent extent(Following following) {
        return new ChannelExtent(following.getEpoch(), 1, following.getLastSerial());
    }

    private static void appended(Entry entry, FollowBatch batch) {
        List<TailMessage> messages = new ArrayList<>(batch.getMessagesCount());
        try {
            for (ByteString each : batch.getMessagesList()) {
                messages.add(RemoteSource.message(StoredMessage.parseFrom(each), each));
            }
        } catch (InvalidProtocolBufferException damaged) {
            entry.listener.lost();
            return;
        }
        entry.listener.appended(new TailBatch(entry.channel, batch.getEpoch(), messages));
    }

    private void broken(@Nullable Stream which) {
        List<Entry> orphans;
        List<CompletableFuture<Void>> unanswered;
        synchronized (this) {
            Stream present = stream;
            if (present == null || which != null && which != present) {
                return;
            }
            stream = null;
            orphans = List.copyOf(follows.values());
            follows.clear();
            unanswered = List.copyOf(flushes.values());
            flushes.clear();
            present.cancel();
        }
        orphans.forEach(entry -> entry.listener.lost());
        unanswered.forEach(flush -> flush.complete(null));
    }

    private void check(Stream watched) {
        boolean dead;
        synchronized (this) {
            if (watched == stream && !follows.isEmpty() && !watched.isSilent()) {
                watched.send(FollowRequest.newBuilder().setFollowId(ECHO).build());
                watched.watch();
                return;
            }
            dead = watched == stream && !follows.isEmpty();
        }
        if (dead && channel.getState(false) == ConnectivityState.READY) {
            // The next stream gets a new connection, several seconds before the keepalive would notice.
            channel.enterIdle();
        }
        broken(watched);
    }

    private record Entry(String channel, SourceListener listener) {}

    /** One life of the stream. */
    private final class Stream extends WatchedStream<FollowRequest, FollowEvent> {

        Stream() {
            super(loop, time, silenceNanosMax);
        }

        @Override
        protected void received(FollowEvent response) {
            heard(this, response);
        }

        @Override
        protected void ended() {
            broken(this);
        }

        @Override
        protected void tick() {
            check(this);
        }
    }
}
