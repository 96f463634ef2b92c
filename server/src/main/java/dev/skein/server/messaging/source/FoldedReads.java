package dev.skein.server.messaging.source;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.Lists;
import com.google.common.primitives.Booleans;
import com.google.common.primitives.Longs;
import dev.skein.core.Checks;
import dev.skein.core.FeatureLevel;
import dev.skein.core.Limits;
import dev.skein.core.ShardId;
import dev.skein.core.TimeSource;
import dev.skein.proto.client.v1.CountUnreadRequest;
import dev.skein.proto.client.v1.CountUnreadResponse;
import dev.skein.proto.client.v1.FoldedHistoryRequest;
import dev.skein.proto.client.v1.FoldedHistoryResponse;
import dev.skein.proto.client.v1.Position;
import dev.skein.proto.client.v1.UnreadCount;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.node.v1.NodeServiceGrpc;
import dev.skein.proto.node.v1.ReadFoldedRequest;
import dev.skein.proto.node.v1.ReadFoldedResponse;
import dev.skein.proto.node.v1.ReadUnreadRequest;
import dev.skein.proto.node.v1.ReadUnreadResponse;
import dev.skein.replication.FoldedViews;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.ShardReplica;
import dev.skein.replication.shard.room.RoomRefusals;
import dev.skein.server.access.PartialRead;
import dev.skein.server.peer.Peer;
import dev.skein.server.peer.PeerCall;
import dev.skein.server.peer.PeerCalls;
import dev.skein.server.peer.Reply;
import dev.skein.server.peer.Requester;
import dev.skein.server.peer.locate.NamespaceFacts;
import dev.skein.server.peer.locate.ShardMap;
import dev.skein.server.runtime.loop.Loops;
import dev.skein.wire.FoldedQueries;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads folded history and unread counts from the nearest replicas, for every front end. The caller has checked the
 * permissions and named the user. Futures fail with {@link ReplicationException}. Thread-safe.
 */
public final class FoldedReads {
    private static final int PAGE_DEFAULT = 50;

    /** A request for more channels counts less far in each. */
    private static final int FULLY_COUNTED_CHANNELS = 100;

    /** An outline corrects a room that its viewer sees already, so it can wait longer for the rest of a crowd. */
    private static final long OUTLINE_CROWD_MILLIS = 500;

    private final ShardMap shards;
    private final PeerCalls peers;
    private final ReaderPool readers;
    private final Admissions admissions;
    private final SharedReads<Page, String, FoldedHistoryResponse> pages;
    private final SharedReads<Page, String, FoldedHistoryResponse> outlines;

    /** A request without the parts that differ from caller to caller. */
    private record Page(ShardId shard, ReadFoldedRequest request) {}

    public FoldedReads(ShardMap shards, RoomSource rooms, Admissions admissions, TimeSource time) {
        Loops loops = rooms.loops();
        this.shards = shards;
        this.peers = rooms.peers();
        this.readers = rooms.readers();
        this.admissions = admissions;
        SharedReads.Source<Page, String, FoldedHistoryResponse> source =
                (page, viewers, all) -> onBehalfOf(all).readForAll(page, viewers);
        pages = new SharedReads<>(loops, time, source);
        outlines = new SharedReads<>(loops, time, OUTLINE_CROWD_MILLIS, source);
    }

    private FoldedReads(FoldedReads ofNode, Requester client) {
        shards = ofNode.shards;
        peers = ofNode.peers.onBehalfOf(client);
        readers = ofNode.readers;
        admissions = ofNode.admissions;
        pages = ofNode.pages;
        outlines = ofNode.outlines;
    }

    /** See {@link PeerCalls#onBehalfOf}. */
    public FoldedReads onBehalfOf(Requester client) {
        return new FoldedReads(this, client);
    }

    public CompletableFuture<FoldedHistoryResponse> page(FoldedHistoryRequest request, int messagesMax, int bytesMax) {
        return checked(() -> {
            int limit = request.getLimit();
            Checks.check(
                    limit >= 0 && limit <= messagesMax, "limit", Integer.toUnsignedLong(limit), "1 to " + messagesMax);
            Checks.check(request.getBefore() >= 0, "before", request.getBefore(), "a serial");
            Checks.check(request.getIncludes() >= 0, "includes", request.getIncludes(), "a serial");
            checkUser(request.getUser(), 0);
            checkPlace(request);
            ShardMap.Located channel = locate(request.getChannel());
            boolean json = shards.namespace(channel.name().namespace())
                    .map(NamespaceFacts::requiresJson)
                    .orElse(false);
            return admitted(
                            channel.shard(),
                            ReadFoldedRequest.newBuilder()
                                    .setBytesMax(bytesMax)
                                    .setPage(request.toBuilder()
                                            .setChannel(channel.name().full())
                                            .setLimit(limit == 0 ? PAGE_DEFAULT : limit))
                                    .build())
                    .thenApply(page -> page.toBuilder().setJson(json).build());
        });
    }

    /** Whether this node reads a channel from a replica of its own. */
    public boolean hasReplicaOf(String channel) {
        return peers.locations()
                .replicas()
                .local(shards.locate(channel).shard())
                .isPresent();
    }

    /**
     * The outlines of some messages, for the node itself.
     *
     * @param serials ascending
     * @param includes the nearest replica responds if it has this serial; empty: only once the leader has confirmed it
     */
    public CompletableFuture<FoldedHistoryResponse> outlines(
            ShardMap.Located channel, List<Long> serials, OptionalLong includes) {
        FoldedHistoryRequest.Builder page = FoldedHistoryRequest.newBuilder()
                .setChannel(channel.name().full())
                .setOutline(true)
                .setLocal(includes.isPresent());
        return readPage(
                        channel.shard(),
                        ReadFoldedRequest.newBuilder().setPage(page).addAllSerials(serials))
                .thenCompose(
                        read -> includes.isPresent() && isBehind(read.getPage().getPosition(), includes.getAsLong())
                                ? outlines(channel, serials, OptionalLong.empty())
                                : CompletableFuture.completedFuture(read.getPage()));
    }

    private CompletableFuture<FoldedHistoryResponse> admitted(ShardId shard, ReadFoldedRequest request) {
        return admissions.apply(shard, request.getPage().getChannel(), peers.requester())
                ? admissions.guard(
                        shard,
                        request.getPage().getChannel(),
                        peers.requester(),
                        new Admissions.Guarded<>(
                                admitted -> page(shard, from(admitted, request)),
                                FoldedHistoryResponse::getPosition,
                                Admission::visible))
                : page(shard, request);
    }

    /** The newest page and the ones before it stay the same for all users, who then share their reads. */
    private static ReadFoldedRequest from(Admission admission, ReadFoldedRequest request) {
        return FoldedQueries.needsLevel9(request.getPage())
                ? request.toBuilder().setFirstSerial(admission.firstSerial()).build()
                : request;
    }

    private void checkPlace(FoldedHistoryRequest request) {
        if (!FoldedQueries.needsLevel9(request)) {
            return;
        }
        shards.requireLevel(FeatureLevel.SAFE_DEFAULTS, "this page");
        Checks.check(
                request.getAfter() >= 0 && request.getAfter() < Long.MAX_VALUE,
                "after",
                request.getAfter(),
                "a serial");
        Checks.check(request.getAround() >= 0, "around", request.getAround(), "a serial");
        Checks.check(request.getAtMs() >= 0, "at", request.getAtMs(), "milliseconds since 1970");
        Checks.check(request.getThread() >= 0, "thread", request.getThread(), "a serial");
        int moves = Booleans.countTrue(
                request.hasAfter(), request.getAround() != 0, request.getAtMs() != 0, request.getFirstUnread());
        Checks.check(
                moves + (request.getBefore() == 0 ? 0 : 1) <= 1,
                "before, after, around, at and first_unread",
                "several",
                "at most one of them");
        Checks.check(
                !request.getPinned() || (moves == 0 && request.getThread() == 0),
                "pinned",
                true,
                "with no place but before, and no thread");
        checkUser(request.getUser(), request.getFirstUnread() ? 1 : 0);
    }

    private CompletableFuture<FoldedHistoryResponse> page(ShardId shard, ReadFoldedRequest request) {
        FoldedHistoryRequest wanted = request.getPage();
        long needed = Longs.max(
                wanted.getIncludes(),
                wanted.getBefore() - 1,
                wanted.getAfter(),
                wanted.getAround(),
                wanted.getThread());
        return readShared(shard, request)
                .thenCompose(page -> wanted.getLocal() && isBehind(page.getPosition(), needed)
                        ? page(
                                shard,
                                request.toBuilder()
                                        .setPage(wanted.toBuilder().setLocal(false))
                                        .build())
                        : CompletableFuture.completedFuture(page));
    }

    private CompletableFuture<FoldedHistoryResponse> readShared(ShardId shard, ReadFoldedRequest request) {
        ReadFoldedRequest.Builder common = request.toBuilder();
        common.getPageBuilder()
                .clearIncludes()
                .setUser(request.getPage().getFirstUnread() ? request.getPage().getUser() : "");
        return (request.getPage().getOutline() ? outlines : pages)
                .read(new Page(shard, common.build()), request.getPage().getUser(), peers.requester());
    }

    private CompletableFuture<List<FoldedHistoryResponse>> readForAll(Page page, List<String> viewers) {
        return readPage(page.shard, page.request.toBuilder().addAllViewers(viewers))
                .thenApply(shared ->
                        Lists.transform(shared.getViewsList(), view -> FoldedViews.apply(shared.getPage(), view)));
    }

    private CompletableFuture<ReadFoldedResponse> readPage(ShardId shard, ReadFoldedRequest.Builder wanted) {
        ReadFoldedRequest request = wanted.setShare(peers.requester().share()).build();
        return read(
                shard,
                request.getPage().getLocal(),
                replica -> replica.readFoldedFromMemory(request)
                        .map(CompletableFuture::completedFuture)
                        .orElseGet(() -> readers.read(peers.requester(), () -> replica.readFolded(request))),
                peer -> peer.download(NodeServiceGrpc.getReadFoldedMethod(), request, ReadFoldedResponse::getError));
    }

    /** Counts the channels that remain of a read, and reports the refused ones. Fails if none can be counted. */
    public CompletableFuture<CountUnreadResponse> unread(PartialRead<Error> read, boolean local, String user) {
        if (read.remaining().size() <= Limits.UNREAD_CHANNELS_MAX) {
            read.check(this::problem);
        }
        Error failure = read.failure();
        if (failure != null) {
            return CompletableFuture.failedFuture(new ReplicationException(failure));
        }
        CountUnreadRequest request = CountUnreadRequest.newBuilder()
                .addAllChannels(read.remaining())
                .setLocal(local)
                .setUser(user)
                .build();
        return unread(request)
                .thenApply(counted -> CountUnreadResponse.newBuilder()
                        .addAllCounts(read.merge(
                                counted.getCountsList(),
                                (channel, error) -> UnreadCount.newBuilder()
                                        .setChannel(channel)
                                        .setError(error)
                                        .build()))
                        .build());
    }

    private @Nullable Error problem(String written) {
        try {
            ShardMap.Located located = locate(written);
            boolean isGuest = "".equals(peers.requester().participant());
            return isGuest && admissions.apply(located.shard(), located.name().full(), peers.requester())
                    ? RoomRefusals.notParticipant(written)
                    : null;
        } catch (ReplicationException refused) {
            return refused.error();
        }
    }

    /** One read for each shard. */
    private CompletableFuture<CountUnreadResponse> unread(CountUnreadRequest request) {
        return checked(() -> {
            int count = request.getChannelsCount();
            Checks.check(
                    count >= 1 && count <= Limits.UNREAD_CHANNELS_MAX,
                    "channels",
                    count,
                    "1 to " + Limits.UNREAD_CHANNELS_MAX);
            checkUser(request.getUser(), 1);
            List<ShardMap.Located> channels =
                    request.getChannelsList().stream().map(this::locate).toList();
            Map<ShardId, Set<String>> byShard = new HashMap<>();
            channels.forEach(channel -> byShard.computeIfAbsent(channel.shard(), first -> new HashSet<>())
                    .add(channel.name().full()));
            Map<String, UnreadCount> found = new ConcurrentHashMap<>();
            CompletableFuture<?>[] reads = byShard.entrySet().stream()
                    .map(each -> unread(each.getKey(), each.getValue(), request)
                            .thenAccept(counts -> counts.forEach(one -> found.put(one.getChannel(), one))))
                    .toArray(CompletableFuture<?>[]::new);
            return CompletableFuture.allOf(reads).thenApply(all -> {
                CountUnreadResponse.Builder response = CountUnreadResponse.newBuilder();
                for (int i = 0; i < count; i++) {
                    response.addCounts(Objects.requireNonNull(
                                    found.get(channels.get(i).name().full()))
                            .toBuilder()
                            .setChannel(request.getChannels(i)));
                }
                return response.build();
            });
        });
    }

    private CompletableFuture<List<UnreadCount>> unread(ShardId shard, Set<String> channels, CountUnreadRequest all) {
        ReadUnreadRequest request = ReadUnreadRequest.newBuilder()
                .setChannels(all.toBuilder().clearChannels().addAllChannels(channels))
                .setShare(peers.requester().share())
                .setUnreadMax(Limits.UNREAD_MAX / (all.getChannelsCount() > FULLY_COUNTED_CHANNELS ? 10 : 1))
                .build();
        return read(
                shard,
                all.getLocal(),
                replica -> new UnreadSteps(replica, request).run(readers, peers.requester()),
                peer -> peer.download(NodeServiceGrpc.getReadUnreadMethod(), request, ReadUnreadResponse::getError)
                        .thenApply(ReadUnreadResponse::getCountsList));
    }

    private <T> CompletableFuture<T> read(
            ShardId shard,
            boolean local,
            Function<ShardReplica, CompletableFuture<T>> here,
            Function<Peer, CompletableFuture<T>> there) {
        return peers.atReplica(
                shard,
                PeerCall.read(Duration.ofMillis(ChannelReads.TIMEOUT_MILLIS), there)
                        .attemptTimeout(RemoteSource.CALL_TIMEOUT)
                        .locally(() -> {
                            ShardReplica replica = peers.locations().replicas().requireLocal(shard);
                            CompletableFuture<Void> current =
                                    local ? CompletableFuture.completedFuture(null) : replica.confirmRead();
                            return current.thenCompose(confirmed -> here.apply(replica));
                        }));
    }

    /** A replica without an epoch has applied nothing yet. */
    private static boolean isBehind(Position end, long serial) {
        return end.getEpoch() == 0 || end.getSerial() < serial;
    }

    private ShardMap.Located locate(String written) {
        ShardMap.Located channel = shards.locate(written);
        shards.namespace(channel.name().namespace())
                .filter(facts -> !facts.changes())
                .ifPresent(facts -> {
                    throw new ReplicationException(facts.changesOff());
                });
        return channel;
    }

    private static void checkUser(String user, int bytesMin) {
        int bytes = user.getBytes(UTF_8).length;
        Checks.check(
                bytes >= bytesMin && bytes <= Limits.AUTHOR_BYTES_MAX,
                "user",
                bytes + " bytes",
                "a user of 1 to " + Limits.AUTHOR_BYTES_MAX + " bytes");
    }

    private static <T> CompletableFuture<T> checked(Supplier<CompletableFuture<T>> read) {
        try {
            return read.get();
        } catch (IllegalArgumentException | ReplicationException refused) {
            return CompletableFuture.failedFuture(Reply.asRefusal(refused));
        }
    }
}
