package dev.skein.server.gateway.session;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import dev.skein.core.Checks;
import dev.skein.proto.client.v1.RoomListUpdate;
import dev.skein.proto.client.v1.WatchRoomsRequest;
import dev.skein.proto.edge.v1.ApiDirectoryRequest;
import dev.skein.proto.edge.v1.ApiParticipantsRequest;
import dev.skein.proto.edge.v1.ApiReactionsRequest;
import dev.skein.proto.edge.v1.ApiRoomRequest;
import dev.skein.proto.edge.v1.ApiRoomsRequest;
import dev.skein.proto.edge.v1.ApiTotalsRequest;
import dev.skein.proto.edge.v1.Push;
import dev.skein.proto.edge.v1.Reply;
import dev.skein.proto.edge.v1.RoomListPush;
import dev.skein.proto.edge.v1.RpcWatchRoomsRequest;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.replication.ReplicationException;
import dev.skein.server.access.Caller;
import dev.skein.server.access.ChangeRights;
import dev.skein.server.access.PartialRead;
import dev.skein.server.gateway.channel.EdgeParts;
import dev.skein.server.gateway.channel.RoomMethods;
import dev.skein.server.gateway.protocol.ApiRooms;
import dev.skein.server.gateway.protocol.Codecs;
import dev.skein.server.gateway.protocol.Refusal;
import dev.skein.server.messaging.room.RoomListSink;
import dev.skein.server.messaging.room.RoomReads;
import dev.skein.wire.Errors;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * A session's reads of rooms, and the lists that it watches. The methods throw {@link IllegalArgumentException} for an
 * invalid request. Owned by the session's loop.
 */
final class SessionRooms {

    private final EdgeParts parts;
    private final SessionParts session;
    private final Asking asking;
    private final BooleanSupplier transportReady;

    /** What ends the watch of each namespace. Most sessions have none. */
    private Map<String, Runnable> watches = Map.of();

    SessionRooms(EdgeParts parts, SessionParts session, Asking asking, BooleanSupplier transportReady) {
        this.parts = parts;
        this.session = session;
        this.asking = asking;
        this.transportReady = transportReady;
    }

    void describe(int commandId, ApiRoomRequest request) {
        String user = request.getDirectWith().isEmpty() ? reader(request.getUser()) : user(request.getUser());
        read(commandId, RoomMethods.channelOf(request, user), methods -> methods.describe(request, user));
    }

    void participants(int commandId, ApiParticipantsRequest request) {
        ApiParticipantsRequest own =
                request.toBuilder().setUser(reader(request.getUser())).build();
        read(commandId, request.getChannel(), methods -> methods.participants(own));
    }

    void reactions(int commandId, ApiReactionsRequest request) {
        ApiReactionsRequest own =
                request.toBuilder().setUser(reader(request.getUser())).build();
        read(commandId, request.getChannel(), methods -> methods.reactions(own));
    }

    void list(int commandId, ApiRoomsRequest request) {
        String user = user(request.getUser());
        Caller caller = session.credential().caller();
        Error denied = caller == null ? null : new ChangeRights(caller).mayHaveRooms(request.getNamespace());
        if (denied != null) {
            session.client().refuse(commandId, Refusal.of(denied));
            return;
        }
        asking.readAll(
                commandId,
                new PartialRead<>(List.of()),
                true,
                () -> methods().list(request, user),
                page -> reply(commandId, RoomMethods.written(page, caller)));
    }

    void directory(int commandId, ApiDirectoryRequest request) {
        String user = reader(request.getUser());
        cover(commandId, request.getNamespace(), request.getPrefix(), methods -> methods.directory(request, user));
    }

    void totals(int commandId, ApiTotalsRequest request) {
        String user = user(request.getUser());
        cover(commandId, request.getNamespace(), "", methods -> methods.totals(request.getNamespace(), user));
    }

    void markAllRead(int commandId, ApiTotalsRequest request) {
        String user = user(request.getUser());
        cover(commandId, request.getNamespace(), "", methods -> methods.markAllRead(request.getNamespace(), user));
    }

    void watch(int commandId, RpcWatchRoomsRequest request) {
        stop(request.getNamespace());
        try {
            if (!request.getStop()) {
                start(request);
            }
            reply(commandId, Empty.getDefaultInstance());
        } catch (ReplicationException refused) {
            session.client().refuse(commandId, Refusal.of(refused.error()));
        }
    }

    void close() {
        watches.values().forEach(Runnable::run);
        watches = Map.of();
    }

    private void start(RpcWatchRoomsRequest request) {
        Caller caller = session.credential().caller();
        Error denied = caller == null ? null : new ChangeRights(caller).mayList(request.getNamespace(), "");
        if (denied != null) {
            throw new ReplicationException(denied);
        }
        WatchRoomsRequest wanted = WatchRoomsRequest.newBuilder()
                .setNamespace(request.getNamespace())
                .setUser(session.credential().user())
                .setLimit(request.getLimit())
                .build();
        Runnable stop = parts.roomLists()
                .watch(wanted, Caller.shareOf(caller), session.client().loop(), new Sink(request));
        watches = new HashMap<>(watches);
        watches.put(request.getNamespace(), stop);
    }

    private void stop(String namespace) {
        if (watches.containsKey(namespace)) {
            watches.remove(namespace).run();
        }
    }

    private <T extends Message> void read(
            int commandId, String channel, Function<RoomMethods, CompletableFuture<T>> read) {
        Checks.check(!channel.isEmpty(), "channel", "missing", "a channel");
        asking.readAll(
                commandId,
                new PartialRead<>(List.of(channel)),
                true,
                () -> read.apply(methods()),
                result -> reply(commandId, result));
    }

    /** A call on all rooms with a prefix. Without access control, clients take part in nothing. */
    private <T extends Message> void cover(
            int commandId, String namespace, String prefix, Function<RoomMethods, CompletableFuture<T>> call) {
        Caller caller = session.credential().caller();
        Error denied = caller == null
                ? Errors.of(
                        Reason.REASON_PERMISSION_DENIED,
                        Checks.text("user", "none", "one with a token, on a node with access control"))
                : new ChangeRights(caller).mayCover(namespace, prefix, "");
        if (denied != null) {
            session.client().refuse(commandId, Refusal.of(denied));
            return;
        }
        asking.readAll(
                commandId,
                new PartialRead<>(List.of()),
                true,
                () -> call.apply(methods()),
                result -> reply(commandId, result));
    }

    private RoomMethods methods() {
        return new RoomMethods(parts, session.credential().requester());
    }

    /** Whose rights a read of a room has. Empty for a service, which reads every room. */
    private String reader(String named) {
        String user = user(named);
        return session.credential().requester().participant() == null ? "" : user;
    }

    private String user(String named) {
        return session.credential().userUnlessNamed(named);
    }

    private void reply(int commandId, Message result) {
        session.client().reply(ReservedMethod.reply(commandId, result));
    }

    private final class Sink implements RoomListSink {

        private final RpcWatchRoomsRequest request;

        Sink(RpcWatchRoomsRequest request) {
            this.request = request;
        }

        @Override
        public boolean isReady() {
            return transportReady.getAsBoolean();
        }

        @Override
        public void update(RoomListUpdate update) {
            Caller caller = session.credential().caller();
            // A refreshed token may no longer reach the namespace.
            Error denied = caller == null ? null : caller.mayKnow(request.getNamespace());
            if (denied != null) {
                ended(denied);
                return;
            }
            push(RoomListPush.newBuilder()
                    .setReset(update.getReset())
                    .addAllRooms(ApiRooms.listed(RoomReads.visibleTo(caller, update.getRoomsList())))
                    .addAllRemoved(update.getRemovedList())
                    .setNext(update.getNext())
                    .setPartial(update.getPartial()));
        }

        @Override
        public void ended(Error error) {
            stop(request.getNamespace());
            push(RoomListPush.newBuilder().setError(Refusal.of(error)));
        }

        private void push(RoomListPush.Builder update) {
            update.setSkeinRooms(request.getNamespace()).setId(request.getId());
            Push.Builder push = Push.newBuilder();
            push.getMessageBuilder().setData(ByteString.copyFrom(Codecs.JSON.write(update.build())));
            session.client().reply(Reply.newBuilder().setPush(push).build());
        }
    }
}
