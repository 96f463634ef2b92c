package dev.skein.server.messaging.room;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.collect.Multimap;
import com.google.common.collect.Multimaps;
import com.google.common.primitives.Longs;
import dev.skein.core.Checks;
import dev.skein.core.Limits;
import dev.skein.core.ShardId;
import dev.skein.core.text.Printable;
import dev.skein.proto.client.v1.ListRoomsResponse;
import dev.skein.proto.client.v1.ListedRoom;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.node.v1.ListedQuery;
import dev.skein.proto.node.v1.RankQuery;
import dev.skein.proto.node.v1.RankedRoom;
import dev.skein.proto.node.v1.ReadRoomsRequest;
import dev.skein.proto.node.v1.ReadRoomsResponse;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.RoomOrder;
import dev.skein.server.messaging.source.RoomSource;
import dev.skein.server.peer.Reply;
import dev.skein.server.peer.Requester;
import dev.skein.server.peer.locate.NamespaceFacts;
import dev.skein.wire.ChannelHash;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * Reads one user's list of rooms in two rounds. Each shard ranks its own rooms of the user, which costs one row for
 * each. Only the rooms that make the page are then read in full. Thread-safe.
 */
record ListReader(RoomSource source, NamespaceFacts namespace, String user, Requester client, Freshness freshness) {

    /** Begins the cursor of a favorite room. */
    private static final String FAVORITE = "f";

    /** How current each shard's response must be. */
    interface Freshness {

        Freshness NEAREST = new Freshness() {};

        Freshness CONFIRMED = new Freshness() {
            @Override
            public boolean confirms() {
                return true;
            }
        };

        default boolean confirms() {
            return false;
        }

        /** If not, the shard is not asked, and the result is partial. */
        default boolean isAvailable(int shard) {
            return true;
        }

        /** If not, the shard is asked again with its leader's confirmation. */
        default boolean suffices(int shard, ReadRoomsResponse response) {
            return true;
        }
    }

    /** What the available shards have responded. */
    record Gathered<T>(List<T> found, boolean partial) {

        /** @throws ReplicationException if a shard has not responded */
        List<T> complete() {
            if (partial) {
                throw new ReplicationException(
                        Reason.REASON_NO_REPLICA, "a shard of the namespace is unavailable; retry");
            }
            return found;
        }
    }

    /** @throws IllegalArgumentException if the cursor is malformed */
    CompletableFuture<ListRoomsResponse> page(String after, int limit) {
        RankQuery.Builder query = RankQuery.newBuilder().setLimit(limit + 1);
        if (!after.isEmpty()) {
            query.setAfter(parse(after));
        }
        return rank(query.build()).thenCompose(ranked -> {
            List<RankedRoom> page = ranked.found.stream()
                    .sorted(RoomOrder.LATEST_FIRST)
                    .limit(limit)
                    .toList();
            return listed(page.stream().map(RankedRoom::getChannel).toList())
                    .thenApply(listed -> fit(page, listed.found, ranked.found.size())
                            .setPartial(ranked.partial || listed.partial)
                            .build());
        });
    }

    /** Strangers can add a user to rooms and fill their entries, so a page ends at a size. */
    private static ListRoomsResponse.Builder fit(List<RankedRoom> page, List<ListedRoom> listed, int rankedCount) {
        Map<String, ListedRoom> byChannel =
                Maps.uniqueIndex(listed, room -> room.getRoom().getChannel());
        List<ListedRoom> kept = new ArrayList<>();
        int passed = 0;
        for (long bytes = 0; passed < page.size() && bytes < Limits.ROOM_LIST_BYTES_MAX; passed++) {
            ListedRoom room = byChannel.get(page.get(passed).getChannel());
            if (room != null) {
                kept.add(forClient(room));
                bytes += EntryPace.bytes(room);
            }
        }
        kept.sort(Comparator.comparing(ListReader::rankOf, RoomOrder.LATEST_FIRST));
        return ListRoomsResponse.newBuilder()
                .addAllRooms(kept)
                .setNext(rankedCount > passed ? cursor(page.get(passed - 1)) : "");
    }

    /** With the hash of the inviter, the user could confirm the name of one who was erased. */
    static ListedRoom forClient(ListedRoom room) {
        return room.getInvitation() == 0
                ? room
                : room.toBuilder().clearInvitation().build();
    }

    /** In no order. */
    CompletableFuture<Gathered<RankedRoom>> rank(RankQuery query) {
        return gather(
                IntStream.range(0, namespace.shards()).boxed().toList(),
                shard -> ReadRoomsRequest.newBuilder().setRank(query),
                ReadRoomsResponse::getRankedList);
    }

    CompletableFuture<Gathered<ReadRoomsResponse>> fromAll(ReadRoomsRequest query) {
        return gather(IntStream.range(0, namespace.shards()).boxed().toList(), shard -> query.toBuilder(), List::of);
    }

    /** The entries of those rooms in which the user takes part, in no order. */
    CompletableFuture<Gathered<ListedRoom>> listed(Collection<String> channels) {
        Multimap<Integer, String> byShard =
                Multimaps.index(channels, channel -> ChannelHash.shardOf(channel, namespace.shards()));
        return gather(
                byShard.keySet(),
                shard -> ReadRoomsRequest.newBuilder()
                        .setListed(ListedQuery.newBuilder().addAllChannels(byShard.get(shard))),
                response -> Lists.transform(
                        response.getListedList(),
                        room -> room.toBuilder()
                                .setJson(namespace.requiresJson())
                                .build()));
    }

    /** Fails only if every shard that was asked does. */
    private <T> CompletableFuture<Gathered<T>> gather(
            Collection<Integer> shards,
            IntFunction<ReadRoomsRequest.Builder> query,
            Function<ReadRoomsResponse, List<T>> part) {
        List<CompletableFuture<ReadRoomsResponse>> reads = shards.stream()
                .filter(freshness::isAvailable)
                .map(shard -> source.read(
                        new ShardId(namespace.name(), shard),
                        query.apply(shard).setUser(user).setConfirm(freshness.confirms()),
                        client,
                        response -> freshness.suffices(shard, response)))
                .toList();
        return CompletableFuture.allOf(reads.toArray(CompletableFuture<?>[]::new))
                .handle((all, failure) -> {
                    List<CompletableFuture<ReadRoomsResponse>> succeeded = reads.stream()
                            .filter(read -> !read.isCompletedExceptionally())
                            .toList();
                    if (failure != null && succeeded.isEmpty()) {
                        throw Reply.asRefusal(failure);
                    }
                    List<T> found = new ArrayList<>();
                    succeeded.forEach(read -> found.addAll(part.apply(read.join())));
                    return new Gathered<>(found, succeeded.size() < shards.size());
                });
    }

    private static RankedRoom rankOf(ListedRoom listed) {
        return RankedRoom.newBuilder()
                .setChannel(listed.getRoom().getChannel())
                .setActivityMs(listed.getActivityMs())
                .setFavorite(listed.getFavorite())
                .build();
    }

    private static String cursor(RankedRoom last) {
        return (last.getFavorite() ? FAVORITE : "") + last.getActivityMs() + "." + last.getChannel();
    }

    private static RankedRoom parse(String cursor) {
        boolean favorite = cursor.startsWith(FAVORITE);
        int dot = cursor.indexOf('.');
        Long millis = dot < 0 ? null : Longs.tryParse(cursor.substring(favorite ? FAVORITE.length() : 0, dot));
        if (millis == null) {
            throw new IllegalArgumentException(Checks.text("after", Printable.excerpt(cursor), "the `next` of a page"));
        }
        return RankedRoom.newBuilder()
                .setActivityMs(millis)
                .setFavorite(favorite)
                .setChannel(cursor.substring(dot + 1))
                .build();
    }
}
