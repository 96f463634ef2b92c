package dev.skein.server.messaging.summary;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Iterables;
import com.google.common.collect.Multiset;
import com.google.common.hash.Hashing;
import dev.skein.core.ShardId;
import dev.skein.proto.client.v1.Summary;
import dev.skein.proto.node.v1.CountViewersRequest;
import dev.skein.proto.node.v1.CountViewersResponse;
import dev.skein.proto.node.v1.NodeServiceGrpc;
import dev.skein.server.access.Caller;
import dev.skein.server.peer.PeerCall;
import dev.skein.server.peer.PeerCalls;
import dev.skein.server.peer.locate.ShardMap.Located;
import dev.skein.server.runtime.loop.Loop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Counts this node's viewers, and exchanges the counts for the cluster's {@link ViewerTotals}. That costs one call per
 * shard and interval, however many viewers come and go, and nothing while there are none. Thread-safe.
 */
public final class ViewerCounts {
    static final long INTERVAL_MILLIS = 2_000;

    /** Telling a crowd costs a write to each socket, so a change of less than this waits for some reports. */
    static final int SMALL_CHANGE_PERCENT = 5;

    static final int SMALL_CHANGE_REPORTS = 10;

    /** Keeps a report below 1 MB. Further channels of the shard get no count. */
    private static final int CHANNELS_OF_SHARD_MAX = 65_536;

    /** Counted subscriptions of one user on a node, so that they leave that report to others. More get no count. */
    private static final int USER_VIEWERS_MAX = 4_096;

    private final PeerCalls peers;
    private final ViewerTotals totals;
    private final Loop loop;
    private final long reporter = UUID.randomUUID().getLeastSignificantBits();

    /** A shard stays until it has been reported as empty. */
    private final Map<ShardId, Map<Located, Room>> shards = new HashMap<>();

    private final Multiset<Long> shares = HashMultiset.create();
    private boolean scheduled;

    /** @param totals this node's own, for the shards that it leads */
    public ViewerCounts(PeerCalls peers, ViewerTotals totals, Loop loop) {
        this.peers = peers;
        this.totals = totals;
        this.loop = loop;
    }

    /** One counted subscription. */
    public final class Viewer {
        private final Room room;
        private final long share;

        private Viewer(Room room, long share) {
            this.room = room;
            this.share = share;
        }

        /** The same object until the count changes; null before the first count. */
        @Nullable
        SharedSummary everywhere() {
            return room.everywhere;
        }

        void leave() {
            synchronized (ViewerCounts.this) {
                shares.remove(share);
                if (--room.here == 0) {
                    shards.getOrDefault(room.channel.shard(), new HashMap<>()).remove(room.channel);
                }
            }
        }
    }

    /** The viewers of one channel. */
    private static final class Room {
        private final Located channel;
        private final long hash;
        private Runnable changed = () -> {};
        private int here;
        private int reportsSinceChange;
        private volatile @Nullable SharedSummary everywhere;

        private Room(Located channel) {
            this.channel = channel;
            hash = Hashing.sha256().hashString(channel.name().full(), UTF_8).asLong();
        }

        /** A partial count must not make the audience seem to shrink when a leader changes. */
        private void counted(long viewers, boolean partial) {
            SharedSummary known = everywhere;
            long before = known == null ? 0 : known.summary().getViewers();
            reportsSinceChange = Math.min(reportsSinceChange + 1, SMALL_CHANGE_REPORTS);
            boolean isDue = reportsSinceChange == SMALL_CHANGE_REPORTS
                    || 100 * Math.abs(viewers - before) >= SMALL_CHANGE_PERCENT * before;
            if (isDue && (partial ? viewers > before : viewers != before)) {
                reportsSinceChange = 0;
                everywhere = new SharedSummary(Summary.newBuilder().setViewers(viewers));
                changed.run();
            }
        }
    }

    /**
     * Counts one more viewer, until it leaves.
     *
     * @param changed wakes the channel's subscriptions; it must not block
     * @return null if the user has too many
     */
    public synchronized @Nullable Viewer enter(Located channel, long share, Runnable changed) {
        if (share != Caller.SERVICE_SHARE && shares.count(share) >= USER_VIEWERS_MAX) {
            return null;
        }
        shares.add(share);
        Room room = shards.computeIfAbsent(channel.shard(), first -> new HashMap<>())
                .computeIfAbsent(channel, Room::new);
        room.here++;
        room.changed = changed;
        if (!scheduled) {
            scheduled = true;
            loop.execute(this::reportAll);
        }
        return new Viewer(room, share);
    }

    private void reportAll() {
        List<Runnable> reports = new ArrayList<>();
        synchronized (this) {
            shards.forEach((shard, rooms) -> reports.add(prepare(shard, rooms)));
            shards.values().removeIf(Map::isEmpty);
            scheduled = !reports.isEmpty();
        }
        if (!reports.isEmpty()) {
            loop.schedule(INTERVAL_MILLIS, this::reportAll);
            reports.forEach(Runnable::run);
        }
    }

    private Runnable prepare(ShardId shard, Map<Located, Room> all) {
        List<Room> rooms = new ArrayList<>();
        CountViewersRequest.Builder request =
                CountViewersRequest.newBuilder().setShard(shard.toString()).setReporter(reporter);
        for (Room room : Iterables.limit(all.values(), CHANNELS_OF_SHARD_MAX)) {
            rooms.add(room);
            request.addChannels(room.hash).addViewers(room.here);
        }
        return () -> report(shard, request.build(), rooms);
    }

    /** After a failure, the counts stay as they are until the next report. */
    private void report(ShardId shard, CountViewersRequest request, List<Room> rooms) {
        PeerCall<CountViewersResponse> call = PeerCall.read(
                        Duration.ofMillis(INTERVAL_MILLIS),
                        leader -> leader.call(
                                NodeServiceGrpc.getCountViewersMethod(), request, CountViewersResponse::getError))
                .locally(() -> CompletableFuture.completedFuture(totals.report(request)))
                .once();
        var _ = peers.atLeader(shard, call).thenAccept(response -> counted(rooms, response));
    }

    private synchronized void counted(List<Room> rooms, CountViewersResponse response) {
        for (int i = 0; i < Math.min(rooms.size(), response.getViewersCount()); i++) {
            rooms.get(i).counted(response.getViewers(i), response.getPartial());
        }
    }
}
