package dev.skein.server.gateway.channel;

import dev.skein.core.Checks;
import dev.skein.proto.client.v1.DescribeRoomRequest;
import dev.skein.proto.client.v1.ListDirectoryRequest;
import dev.skein.proto.client.v1.ListParticipantsRequest;
import dev.skein.proto.client.v1.ListReactionsRequest;
import dev.skein.proto.client.v1.ListRoomsRequest;
import dev.skein.proto.client.v1.ListRoomsResponse;
import dev.skein.proto.client.v1.TotalsRequest;
import dev.skein.proto.edge.v1.ApiDirectoryRequest;
import dev.skein.proto.edge.v1.ApiDirectoryResult;
import dev.skein.proto.edge.v1.ApiMarkAllReadResult;
import dev.skein.proto.edge.v1.ApiParticipantsRequest;
import dev.skein.proto.edge.v1.ApiParticipantsResult;
import dev.skein.proto.edge.v1.ApiReactionsRequest;
import dev.skein.proto.edge.v1.ApiReactionsResult;
import dev.skein.proto.edge.v1.ApiRoomRequest;
import dev.skein.proto.edge.v1.ApiRoomResult;
import dev.skein.proto.edge.v1.ApiRoomsRequest;
import dev.skein.proto.edge.v1.ApiRoomsResult;
import dev.skein.proto.edge.v1.ApiTotalsResult;
import dev.skein.server.access.Caller;
import dev.skein.server.access.token.PrivateChannels;
import dev.skein.server.gateway.protocol.ApiRooms;
import dev.skein.server.gateway.protocol.EdgeLimits;
import dev.skein.server.messaging.room.RoomReads;
import dev.skein.server.messaging.room.RoomTotals;
import dev.skein.server.peer.Requester;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The reads of rooms for clients and the server API, after the permissions were checked. Thread-safe. */
public record RoomMethods(EdgeParts parts, Requester requester) {

    /**
     * The channel whose permission a description needs.
     *
     * @throws IllegalArgumentException unless the request names a room in exactly one way
     */
    public static String channelOf(ApiRoomRequest request, String user) {
        boolean direct = !request.getDirectWith().isEmpty();
        Checks.check(
                request.getChannel().isEmpty() == direct
                        && request.getNamespace().isEmpty() != direct,
                "request",
                "other fields",
                "channel, or else namespace and direct_with");
        return direct ? RoomReads.channelOf(describing(request, user)) : request.getChannel();
    }

    public CompletableFuture<ApiRoomResult> describe(ApiRoomRequest request, String user) {
        return reads().describe(describing(request, user)).thenApply(ApiRooms::described);
    }

    public CompletableFuture<ApiParticipantsResult> participants(ApiParticipantsRequest request) {
        ListParticipantsRequest page = ListParticipantsRequest.newBuilder()
                .setChannel(PrivateChannels.normalize(request.getChannel()))
                .setAfter(request.getAfter())
                .setLimit(request.getLimit())
                .setSeen(request.getSeen())
                .setBanned(request.getBanned())
                .setUser(request.getUser())
                .build();
        return reads().participants(page, EdgeLimits.HISTORY_MAX).thenApply(ApiRooms::participants);
    }

    public CompletableFuture<ApiReactionsResult> reactions(ApiReactionsRequest request) {
        ListReactionsRequest page = ListReactionsRequest.newBuilder()
                .setChannel(PrivateChannels.normalize(request.getChannel()))
                .setTarget(request.getTarget())
                .setReaction(request.getReaction())
                .setUser(request.getUser())
                .setAfter(request.getAfter())
                .setLimit(request.getLimit())
                .build();
        return reads().reactions(page, EdgeLimits.HISTORY_MAX)
                .thenApply(found -> ApiReactionsResult.newBuilder()
                        .addAllUsers(found.getUsersList())
                        .setNext(found.getNext())
                        .build());
    }

    /** Pass the page to {@link #written}. */
    public CompletableFuture<ListRoomsResponse> list(ApiRoomsRequest request, String user) {
        return reads().list(ListRoomsRequest.newBuilder()
                .setNamespace(request.getNamespace())
                .setUser(user)
                .setAfter(request.getAfter())
                .setLimit(request.getLimit())
                .setConsistent(request.getConsistent())
                .build());
    }

    public CompletableFuture<ApiDirectoryResult> directory(ApiDirectoryRequest request, String user) {
        return reads().directory(ListDirectoryRequest.newBuilder()
                        .setNamespace(request.getNamespace())
                        .setPrefix(request.getPrefix())
                        .setAfter(request.getAfter())
                        .setLimit(request.getLimit())
                        .setAll(request.getAll())
                        .setUser(user)
                        .build())
                .thenApply(ApiRooms::directory);
    }

    public CompletableFuture<ApiTotalsResult> totals(String namespace, String user) {
        return new RoomTotals(reads(), parts.publishing())
                .count(ofAllRooms(namespace, user))
                .thenApply(ApiRooms::totals);
    }

    public CompletableFuture<ApiMarkAllReadResult> markAllRead(String namespace, String user) {
        return new RoomTotals(reads(), parts.publishing())
                .markAllRead(ofAllRooms(namespace, user))
                .thenApply(marked -> ApiMarkAllReadResult.newBuilder()
                        .setRooms(marked.getRooms())
                        .setMore(marked.getMore())
                        .build());
    }

    /** A page as far as the caller may see it. Call it on the caller's loop. */
    public static ApiRoomsResult written(ListRoomsResponse page, @Nullable Caller caller) {
        return ApiRoomsResult.newBuilder()
                .addAllRooms(ApiRooms.listed(RoomReads.visibleTo(caller, page.getRoomsList())))
                .setNext(page.getNext())
                .setPartial(page.getPartial())
                .build();
    }

    private static DescribeRoomRequest describing(ApiRoomRequest request, String user) {
        return DescribeRoomRequest.newBuilder()
                .setChannel(
                        request.getDirectWith().isEmpty()
                                ? PrivateChannels.normalize(request.getChannel())
                                : request.getNamespace())
                .setDirectWith(request.getDirectWith())
                .setUser(user)
                .build();
    }

    private static TotalsRequest ofAllRooms(String namespace, String user) {
        return TotalsRequest.newBuilder().setNamespace(namespace).setUser(user).build();
    }

    private RoomReads reads() {
        return parts.rooms().onBehalfOf(requester);
    }
}
