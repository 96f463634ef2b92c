package dev.skein.server.grpc;

import com.google.protobuf.MessageLite;
import dev.skein.core.Limits;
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
import dev.skein.proto.client.v1.Totals;
import dev.skein.proto.client.v1.TotalsRequest;
import dev.skein.proto.client.v1.WatchRoomsRequest;
import dev.skein.server.access.Caller;
import dev.skein.server.access.ChangeRights;
import dev.skein.server.access.PartialRead;
import dev.skein.server.grpc.wire.FrameBytes;
import dev.skein.server.grpc.wire.FrameMarshaller;
import dev.skein.server.messaging.MessagingServices;
import dev.skein.server.messaging.publish.Publisher;
import dev.skein.server.messaging.room.RoomLists;
import dev.skein.server.messaging.room.RoomReads;
import dev.skein.server.messaging.room.RoomTotals;
import dev.skein.server.peer.Requester;
import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;

/** The Rooms service. It is bound by hand, because its stream counts as a session and writes bytes. Thread-safe. */
public final class RoomCalls implements BindableService {

    private static final MethodDescriptor<WatchRoomsRequest, FrameBytes> WATCH =
            RoomsGrpc.getWatchRoomsMethod().toBuilder(
                            RoomsGrpc.getWatchRoomsMethod().getRequestMarshaller(), FrameMarshaller.INSTANCE)
                    .build();

    private final UnaryCalls unary;
    private final Sessions sessions;
    private final RoomReads reads;
    private final RoomLists lists;
    private final Publisher.Parts publishing;

    public RoomCalls(MessagingCalls calls, MessagingServices messaging) {
        this.unary = calls.unary();
        this.sessions = calls.sessions();
        this.reads = messaging.rooms();
        this.lists = messaging.roomLists();
        this.publishing = messaging.publishing();
    }

    @Override
    public ServerServiceDefinition bindService() {
        ServiceDescriptor generated = RoomsGrpc.getServiceDescriptor();
        ServiceDescriptor descriptor = ServiceDescriptor.newBuilder(generated.getName())
                .setSchemaDescriptor(generated.getSchemaDescriptor())
                .addMethod(RoomsGrpc.getDescribeRoomMethod())
                .addMethod(RoomsGrpc.getListParticipantsMethod())
                .addMethod(RoomsGrpc.getListReactionsMethod())
                .addMethod(RoomsGrpc.getListRoomsMethod())
                .addMethod(WATCH)
                .addMethod(RoomsGrpc.getListDirectoryMethod())
                .addMethod(RoomsGrpc.getCountTotalsMethod())
                .addMethod(RoomsGrpc.getMarkAllReadMethod())
                .build();
        return ServerServiceDefinition.builder(descriptor)
                .addMethod(RoomsGrpc.getDescribeRoomMethod(), ServerCalls.asyncUnaryCall(this::describe))
                .addMethod(RoomsGrpc.getListParticipantsMethod(), ServerCalls.asyncUnaryCall(this::participants))
                .addMethod(RoomsGrpc.getListReactionsMethod(), ServerCalls.asyncUnaryCall(this::reactions))
                .addMethod(RoomsGrpc.getListRoomsMethod(), ServerCalls.asyncUnaryCall(this::list))
                .addMethod(WATCH, ServerCalls.asyncServerStreamingCall(this::watch))
                .addMethod(RoomsGrpc.getListDirectoryMethod(), ServerCalls.asyncUnaryCall(this::directory))
                .addMethod(RoomsGrpc.getCountTotalsMethod(), ServerCalls.asyncUnaryCall(this::totals))
                .addMethod(RoomsGrpc.getMarkAllReadMethod(), ServerCalls.asyncUnaryCall(this::markAllRead))
                .build();
    }

    private void describe(DescribeRoomRequest request, StreamObserver<DescribeRoomResponse> out) {
        DescribeRoomRequest named =
                request.toBuilder().setUser(ChangeCalls.user(request.getUser())).build();
        read(RoomReads.channelOf(named), request.getUser(), out, ofCall -> ofCall.describe(named));
    }

    private void participants(ListParticipantsRequest request, StreamObserver<ListParticipantsResponse> out) {
        read(
                request.getChannel(),
                request.getUser(),
                out,
                ofCall -> ofCall.participants(request, Limits.HISTORY_PAGE_MAX));
    }

    private void reactions(ListReactionsRequest request, StreamObserver<ListReactionsResponse> out) {
        read(
                request.getChannel(),
                request.getUser(),
                out,
                ofCall -> ofCall.reactions(request, Limits.HISTORY_PAGE_MAX));
    }

    private void list(ListRoomsRequest request, StreamObserver<ListRoomsResponse> out) {
        Caller client = Caller.ofCall();
        RoomReads ofCall = reads.onBehalfOf(Requester.ofCall());
        ListRoomsRequest named =
                request.toBuilder().setUser(ChangeCalls.user(request.getUser())).build();
        unary.read(
                out,
                new PartialRead<>(List.of()),
                true,
                caller -> new ChangeRights(caller).mayList(request.getNamespace(), request.getUser()),
                () -> ofCall.list(named)
                        .thenApply(page -> page.toBuilder()
                                .clearRooms()
                                .addAllRooms(RoomReads.visibleTo(client, page.getRoomsList()))
                                .build()));
    }

    private void directory(ListDirectoryRequest request, StreamObserver<ListDirectoryResponse> out) {
        RoomReads ofCall = reads.onBehalfOf(Requester.ofCall());
        ListDirectoryRequest named =
                request.toBuilder().setUser(ChangeCalls.user(request.getUser())).build();
        unary.read(
                out,
                new PartialRead<>(List.of()),
                true,
                caller -> new ChangeRights(caller)
                        .mayCover(request.getNamespace(), request.getPrefix(), request.getUser()),
                () -> ofCall.directory(named));
    }

    private void totals(TotalsRequest request, StreamObserver<Totals> out) {
        ofAllRooms(request, out, RoomTotals::count);
    }

    private void markAllRead(TotalsRequest request, StreamObserver<MarkAllReadResponse> out) {
        ofAllRooms(request, out, RoomTotals::markAllRead);
    }

    private <T extends MessageLite> void ofAllRooms(
            TotalsRequest request,
            StreamObserver<T> out,
            BiFunction<RoomTotals, TotalsRequest, CompletableFuture<T>> call) {
        RoomTotals totals = new RoomTotals(reads.onBehalfOf(Requester.ofCall()), publishing);
        TotalsRequest named =
                request.toBuilder().setUser(ChangeCalls.user(request.getUser())).build();
        unary.read(
                out,
                new PartialRead<>(List.of()),
                true,
                caller -> new ChangeRights(caller).mayCover(request.getNamespace(), "", request.getUser()),
                () -> call.apply(totals, named));
    }

    private void watch(WatchRoomsRequest request, StreamObserver<FrameBytes> out) {
        ServerStream.open(sessions, out, admission -> new RoomListStream(admission, lists, request));
    }

    private <T extends MessageLite> void read(
            String channel, String named, StreamObserver<T> out, Function<RoomReads, CompletableFuture<T>> read) {
        RoomReads ofCall = reads.onBehalfOf(Requester.ofCall());
        unary.read(
                out,
                new PartialRead<>(List.of(channel)),
                true,
                caller -> new ChangeRights(caller).mayRead(List.of(channel), named),
                () -> read.apply(ofCall));
    }
}
