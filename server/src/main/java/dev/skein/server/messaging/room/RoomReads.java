package dev.skein.server.messaging.room;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import dev.skein.core.Checks;
import dev.skein.core.FeatureLevel;
import dev.skein.core.Limits;
import dev.skein.proto.client.v1.Change;
import dev.skein.proto.client.v1.DescribeRoomRequest;
import dev.skein.proto.client.v1.DescribeRoomResponse;
import dev.skein.proto.client.v1.ListDirectoryRequest;
import dev.skein.proto.client.v1.ListDirectoryResponse;
import dev.skein.proto.client.v1.ListParticipantsRequest;
import dev.skein.proto.client.v1.ListParticipantsResponse;
import dev.skein.proto.client.v1.ListReactionsRequest;
import dev.skein.proto.client.v1.ListReactionsResponse;
import dev.skein.proto.client.v1.ListRoomsRequest;
import dev.skein.proto.client.v1.ListRoomsResponse;
import dev.skein.proto.client.v1.ListedRoom;
import dev.skein.proto.client.v1.Room;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.node.v1.ReadRoomsRequest;
import dev.skein.proto.node.v1.ReadRoomsResponse;
import dev.skein.replication.ReplicationException;
import dev.skein.server.access.Caller;
import dev.skein.server.messaging.publish.EmojiSpelling;
import dev.skein.server.messaging.source.RoomSource;
import dev.skein.server.peer.PeerErrors;
import dev.skein.server.peer.Reply;
import dev.skein.server.peer.Requester;
import dev.skein.server.peer.locate.NamespaceFacts;
import dev.skein.server.peer.locate.ShardMap;
import dev.skein.wire.Errors;
import dev.skein.wire.RoomChanges;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The reads of rooms, for every front end. The caller has checked the permissions and named the user; the replicas
 * check that a user takes part. Futures fail with {@link ReplicationException}. Thread-safe.
 */
public record RoomReads(ShardMap shards, RoomSource source, Requester client) {

    private static final int PAGE_DEFAULT = 100;
    private static final int ROOM_PAGE_DEFAULT = 30;

    public RoomReads onBehalfOf(Requester requester) {
        return new RoomReads(shards, source, requester);
    }

    /** The channel that a request describes, as its permission is checked. */
    public static String channelOf(DescribeRoomRequest request) {
        return request.getDirectWith().isEmpty()
                ? request.getChannel()
                : request.getChannel() + ":" + RoomChanges.directName(request.getUser(), request.getDirectWith());
    }

    public CompletableFuture<DescribeRoomResponse> describe(DescribeRoomRequest request) {
        return checked(() -> {
            boolean direct = !request.getDirectWith().isEmpty();
            if (direct) {
                withParticipants(request.getChannel());
                checkUser("user", request.getUser());
                checkUser("direct_with", request.getDirectWith());
            }
            ShardMap.Located room = locate(channelOf(request));
            CompletableFuture<DescribeRoomResponse> described = read(
                            room,
                            query(room, request.getUser())
                                    .setDescribe(room.name().full()))
                    .thenApply(ReadRoomsResponse::getDescribed);
            // A service asks this to learn whether a user takes part, so an outsider is no error.
            boolean forUser = client.participant() == null && !request.getUser().isEmpty();
            return direct || forUser ? described.exceptionally(failure -> onlyChannel(room, failure)) : described;
        });
    }

    public CompletableFuture<ListParticipantsResponse> participants(ListParticipantsRequest request, int limitMax) {
        return checked(() -> {
            ShardMap.Located room = locate(request.getChannel());
            Checks.check(request.getSeen() >= 0, "seen", request.getSeen(), "a serial");
            return read(
                            room,
                            query(room, request.getUser())
                                    .setParticipants(request.toBuilder()
                                            .setChannel(room.name().full())
                                            .setLimit(limit(request.getLimit(), PAGE_DEFAULT, limitMax))))
                    .thenApply(ReadRoomsResponse::getParticipants);
        });
    }

    public CompletableFuture<ListReactionsResponse> reactions(ListReactionsRequest request, int limitMax) {
        return checked(() -> {
            ShardMap.Located room = shards.locate(request.getChannel());
            NamespaceFacts facts = facts(room.name().namespace());
            if (!facts.changes()) {
                throw new ReplicationException(facts.changesOff());
            }
            int bytes = request.getReactionBytes().size();
            Checks.check(
                    bytes >= 1 && bytes <= Limits.REACTION_BYTES_MAX,
                    "reaction bytes",
                    bytes,
                    "1 to " + Limits.REACTION_BYTES_MAX);
            Checks.check(request.getTarget() >= 1, "target", request.getTarget(), "a serial, from 1");
            Checks.check(request.getAfter() >= 0, "after", request.getAfter(), "the `next` of a page");
            Change spelled = EmojiSpelling.asStored(
                    Change.newBuilder().setReaction(request.getReaction()).build(), shards.rooms(facts.name()));
            ListReactionsRequest asSent = request.toBuilder()
                    .setChannel(room.name().full())
                    .setLimit(limit(request.getLimit(), PAGE_DEFAULT, limitMax))
                    .build();
            // Only a reaction from before the namespace normalised emoji can have another spelling than the normal one.
            return read(room, query(room, request.getUser()).setReactions(asSent))
                    .thenCompose(found -> found.getReactions().equals(ListReactionsResponse.getDefaultInstance())
                                    && !spelled.getReaction().equals(asSent.getReaction())
                            ? read(
                                    room,
                                    query(room, request.getUser())
                                            .setReactions(asSent.toBuilder().setReaction(spelled.getReaction())))
                            : CompletableFuture.completedFuture(found))
                    .thenApply(ReadRoomsResponse::getReactions);
        });
    }

    public CompletableFuture<ListRoomsResponse> list(ListRoomsRequest request) {
        return checked(() -> {
            checkUser("user", request.getUser());
            ListReader.Freshness freshness =
                    request.getConsistent() ? ListReader.Freshness.CONFIRMED : ListReader.Freshness.NEAREST;
            return new ListReader(
                            source, withParticipants(request.getNamespace()), request.getUser(), client, freshness)
                    .page(request.getAfter(), roomLimit(request.getLimit()));
        });
    }

    /** Each shard names its first rooms, and the page has the first of those. */
    public CompletableFuture<ListDirectoryResponse> directory(ListDirectoryRequest request) {
        return checked(() -> {
            if (request.getAll()
                    && (client.participant() != null || !request.getUser().isEmpty())) {
                throw new ReplicationException(
                        Errors.of(Reason.REASON_PERMISSION_DENIED, Checks.text("all", true, "false for a user")));
            }
            int limit = roomLimit(request.getLimit());
            ReadRoomsRequest.Builder query = ReadRoomsRequest.newBuilder()
                    .setDirectory(request.toBuilder().setLimit(limit + 1));
            return askAll(request.getNamespace(), request.getUser(), query).thenApply(shards -> {
                List<Room> rooms = shards.complete().stream()
                        .flatMap(shard -> shard.getDirectoryList().stream())
                        .sorted(Comparator.comparing(
                                Room::getChannelBytes, ByteString.unsignedLexicographicalComparator()))
                        .toList();
                return ListDirectoryResponse.newBuilder()
                        .addAllRooms(Iterables.limit(rooms, limit))
                        .setNext(rooms.size() > limit ? rooms.get(limit - 1).getChannel() : "")
                        .build();
            });
        });
    }

    /** Sends a query of feature level 9 to every shard of a namespace, confirmed with its leader. */
    CompletableFuture<ListReader.Gathered<ReadRoomsResponse>> askAll(
            String namespace, String user, ReadRoomsRequest.Builder query) {
        shards.requireLevel(FeatureLevel.SAFE_DEFAULTS, "this call");
        return new ListReader(source, withParticipants(namespace), user, client, ListReader.Freshness.CONFIRMED)
                .fromAll(query.build());
    }

    /** Listed rooms as far as the caller may see them. Call it on the caller's loop. */
    public static List<ListedRoom> visibleTo(@Nullable Caller caller, List<ListedRoom> rooms) {
        return rooms.stream()
                .map(listed -> caller == null
                                || caller.rights().mayPreview(listed.getRoom().getChannel())
                        ? listed
                        : withoutContent(listed))
                .toList();
    }

    private static ListedRoom withoutContent(ListedRoom listed) {
        Room.Builder room = Room.newBuilder().setChannel(listed.getRoom().getChannel());
        room.getOwnBuilder()
                .setUser(listed.getRoom().getOwn().getUser())
                .setRole(listed.getRoom().getOwn().getRole());
        return ListedRoom.newBuilder()
                .setRoom(room)
                .setActivityMs(listed.getActivityMs())
                .setFavorite(listed.getFavorite())
                .build();
    }

    /** @throws ReplicationException if the namespace does not exist, or has no participants */
    NamespaceFacts withParticipants(String namespace) {
        NamespaceFacts facts = facts(namespace);
        if (!shards.rooms(namespace).getParticipants()) {
            throw new ReplicationException(facts.participantsOff());
        }
        return facts;
    }

    static int roomLimit(int asked) {
        return limit(asked, ROOM_PAGE_DEFAULT, Limits.ROOM_PAGE_MAX);
    }

    static void checkUser(String field, String user) {
        int bytes = user.getBytes(UTF_8).length;
        Checks.check(
                bytes >= 1 && bytes <= Limits.AUTHOR_BYTES_MAX,
                field,
                bytes + " bytes",
                "a user of 1 to " + Limits.AUTHOR_BYTES_MAX + " bytes");
    }

    private NamespaceFacts facts(String namespace) {
        return shards.namespace(namespace).orElseThrow(() -> new ReplicationException(shards.unknown(namespace)));
    }

    private ShardMap.Located locate(String written) {
        ShardMap.Located room = shards.locate(written);
        withParticipants(room.name().namespace());
        return room;
    }

    /** A read has the rights of the caller, or of the user whom a service names. */
    private ReadRoomsRequest.Builder query(ShardMap.Located room, String named) {
        String participant = client.participant() != null || named.isEmpty() ? client.participant() : named;
        ReadRoomsRequest.Builder query = ReadRoomsRequest.newBuilder().setConfirm(true);
        return participant != null && shards.rooms(room.name().namespace()).getParticipants()
                ? query.setByUser(true).setUser(participant)
                : query;
    }

    private CompletableFuture<ReadRoomsResponse> read(ShardMap.Located room, ReadRoomsRequest.Builder query) {
        return source.read(room.shard(), query, client);
    }

    private static DescribeRoomResponse onlyChannel(ShardMap.Located room, Throwable failure) {
        var error = PeerErrors.ofRead(failure);
        if (error.getReason() != Reason.REASON_NOT_PARTICIPANT && error.getReason() != Reason.REASON_ROOM_CONFLICT) {
            throw new ReplicationException(error);
        }
        return DescribeRoomResponse.newBuilder()
                .setRoom(Room.newBuilder().setChannel(room.name().full()))
                .build();
    }

    private static int limit(int asked, int usual, int max) {
        Checks.check(asked >= 0 && asked <= max, "limit", Integer.toUnsignedLong(asked), "1 to " + max);
        return asked == 0 ? usual : asked;
    }

    static <T> CompletableFuture<T> checked(Supplier<CompletableFuture<T>> read) {
        try {
            return read.get();
        } catch (IllegalArgumentException | ReplicationException refused) {
            return CompletableFuture.failedFuture(Reply.asRefusal(refused));
        }
    }
}
