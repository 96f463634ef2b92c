package dev.skein.client.internal.rooms;

import dev.skein.client.Change;
import dev.skein.client.DirectoryPage;
import dev.skein.client.DirectoryQuery;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.ParticipantPage;
import dev.skein.client.ParticipantQuery;
import dev.skein.client.ReactionPage;
import dev.skein.client.ReactionQuery;
import dev.skein.client.Receipt;
import dev.skein.client.Room;
import dev.skein.client.RoomChange;
import dev.skein.client.RoomListListener;
import dev.skein.client.RoomListWatch;
import dev.skein.client.RoomPage;
import dev.skein.client.RoomQuery;
import dev.skein.client.Rooms;
import dev.skein.client.Totals;
import dev.skein.client.internal.core.Wire;
import dev.skein.client.internal.grpc.Requests;
import dev.skein.client.internal.stream.ReopeningStreams;
import dev.skein.core.Checks;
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
import dev.skein.proto.client.v1.MarkAllReadResponse;
import dev.skein.proto.client.v1.RoomsGrpc;
import dev.skein.proto.client.v1.TotalsRequest;
import dev.skein.proto.client.v1.WatchRoomsRequest;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;

/**
 * The calls on rooms. Thread-safe.
 *
 * @param user empty: the credential's
 */
public record RoomRequests(
        Requests requests,
        Duration timeout,
        BiFunction<String, OutgoingMessage, CompletableFuture<Receipt>> publisher,
        ReopeningStreams streams,
        String user)
        implements Rooms {

    @Override
    public Rooms forUser(String name) {
        Checks.check(!name.isEmpty(), "user", "empty", "a name");
        return new RoomRequests(requests, timeout, publisher, streams, name);
    }

    @Override
    public CompletableFuture<Receipt> change(String channel, RoomChange change) {
        OutgoingMessage message = OutgoingMessage.ofChange(Change.ofRoom(change));
        return publisher.apply(channel, user.isEmpty() ? message : message.withUser(user));
    }

    @Override
    public CompletableFuture<String> openDirect(String namespace, String otherUser) {
        return directChannel(namespace, otherUser)
                .thenCompose(channel -> change(channel, RoomChange.of(RoomChange.Action.OPEN_DIRECT, otherUser))
                        .thenApply(_ -> channel));
    }

    @Override
    public CompletableFuture<Receipt> block(String namespace, String otherUser) {
        return directChannel(namespace, otherUser).thenCompose(channel -> change(channel, RoomChange.ban(otherUser)));
    }

    @Override
    public CompletableFuture<Receipt> unblock(String namespace, String otherUser) {
        return directChannel(namespace, otherUser).thenCompose(channel -> change(channel, RoomChange.unban(otherUser)));
    }

    private CompletableFuture<String> directChannel(String namespace, String otherUser) {
        Checks.check(!otherUser.isEmpty(), "otherUser", "empty", "a name");
        return describe(namespace, otherUser).thenApply(Room::channel);
    }

    @Override
    public CompletableFuture<DirectoryPage> directory(DirectoryQuery query) {
        ListDirectoryRequest request = ListDirectoryRequest.newBuilder()
                .setNamespace(query.namespace())
                .setPrefix(query.prefix())
                .setAfter(query.after())
                .setLimit(query.limit())
                .setAll(query.all())
                .setUser(user)
                .build();
        return this.<ListDirectoryResponse>read((stub, answer) -> stub.listDirectory(request, answer))
                .thenApply(page -> RoomResults.directory(query, page));
    }

    @Override
    public CompletableFuture<Totals> totals(String namespace) {
        return this.<dev.skein.proto.client.v1.Totals>read(
                        (stub, answer) -> stub.countTotals(ofAllRooms(namespace), answer))
                .thenApply(sum -> new Totals(
                        sum.getUnread(), sum.getMentions(), sum.getRooms(), sum.getMoreUnread(), sum.getPartial()));
    }

    @Override
    public CompletableFuture<Integer> markAllRead(String namespace) {
        return this.<MarkAllReadResponse>read((stub, answer) -> stub.markAllRead(ofAllRooms(namespace), answer))
                .thenCompose(marked -> marked.getMore()
                        ? markAllRead(namespace).thenApply(rest -> marked.getRooms() + rest)
                        : CompletableFuture.completedFuture(marked.getRooms()));
    }

    private TotalsRequest ofAllRooms(String namespace) {
        return TotalsRequest.newBuilder().setNamespace(namespace).setUser(user).build();
    }

    @Override
    public CompletableFuture<Room> describe(String channel) {
        return describe(channel, "");
    }

    private CompletableFuture<Room> describe(String channel, String directWith) {
        DescribeRoomRequest request = DescribeRoomRequest.newBuilder()
                .setChannel(channel)
                .setDirectWith(directWith)
                .setUser(user)
                .build();
        return this.<DescribeRoomResponse>read((stub, answer) -> stub.describeRoom(request, answer))
                .thenApply(response -> RoomResults.room(response.getRoom(), response.getPosition()));
    }

    @Override
    public CompletableFuture<ParticipantPage> participants(ParticipantQuery query) {
        ListParticipantsRequest request = ListParticipantsRequest.newBuilder()
                .setChannel(query.channel())
                .setAfter(query.after())
                .setLimit(query.limit())
                .setSeen(query.seen())
                .setBanned(query.banned())
                .setUser(user)
                .build();
        return this.<ListParticipantsResponse>read((stub, answer) -> stub.listParticipants(request, answer))
                .thenApply(page -> new ParticipantPage(
                        page.getParticipantsList().stream()
                                .map(RoomResults::participant)
                                .toList(),
                        Wire.position(page.getPosition()),
                        RoomResults.unlessEmpty(page.getNext()).map(query::withAfter)));
    }

    @Override
    public CompletableFuture<ReactionPage> reactions(ReactionQuery query) {
        ListReactionsRequest request = ListReactionsRequest.newBuilder()
                .setChannel(query.channel())
                .setTarget(query.target())
                .setReaction(query.reaction())
                .setUser(user)
                .setAfter(query.after())
                .setLimit(query.limit())
                .build();
        return this.<ListReactionsResponse>read((stub, answer) -> stub.listReactions(request, answer))
                .thenApply(page -> new ReactionPage(
                        page.getUsersList(),
                        Optional.of(page.getNext())
                                .filter(next -> next != 0)
                                .map(next -> new ReactionQuery(
                                        query.channel(), query.target(), query.reaction(), next, query.limit()))));
    }

    @Override
    public CompletableFuture<RoomPage> list(RoomQuery query) {
        ListRoomsRequest request = ListRoomsRequest.newBuilder()
                .setNamespace(query.namespace())
                .setUser(user)
                .setAfter(query.after())
                .setLimit(query.limit())
                .setConsistent(query.consistent())
                .build();
        return this.<ListRoomsResponse>read((stub, answer) -> stub.listRooms(request, answer))
                .thenApply(page -> new RoomPage(
                        RoomResults.listed(page.getRoomsList()),
                        RoomResults.next(query, page.getNext()),
                        page.getPartial()));
    }

    @Override
    public RoomListWatch watch(String namespace, int limit, RoomListListener listener) {
        RoomListStream stream = new RoomListStream(
                WatchRoomsRequest.newBuilder()
                        .setNamespace(namespace)
                        .setUser(user)
                        .setLimit(limit)
                        .build(),
                listener,
                streams);
        streams.open(stream);
        return stream;
    }

    private <T> CompletableFuture<T> read(BiConsumer<RoomsGrpc.RoomsStub, StreamObserver<T>> call) {
        return requests.read(
                timeout,
                (via, millis, answer) ->
                        call.accept(RoomsGrpc.newStub(via).withDeadlineAfter(millis, TimeUnit.MILLISECONDS), answer));
    }
}
