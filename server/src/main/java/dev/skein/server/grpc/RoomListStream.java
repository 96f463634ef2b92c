package dev.skein.server.grpc;

import dev.skein.proto.client.v1.RoomListUpdate;
import dev.skein.proto.client.v1.WatchRoomsRequest;
import dev.skein.proto.error.v1.Error;
import dev.skein.replication.ReplicationException;
import dev.skein.server.access.Caller;
import dev.skein.server.access.ChangeRights;
import dev.skein.server.grpc.wire.FrameBytes;
import dev.skein.server.messaging.room.RoomListSink;
import dev.skein.server.messaging.room.RoomLists;
import dev.skein.server.messaging.room.RoomReads;
import dev.skein.server.peer.Reply;
import org.jspecify.annotations.Nullable;

/** One call of the {@code WatchRooms} RPC. Owned by one loop. */
final class RoomListStream extends ServerStream implements RoomListSink {

    private final RoomLists lists;
    private final WatchRoomsRequest request;
    private Runnable stop = () -> {};

    RoomListStream(Sessions.Admission admission, RoomLists lists, WatchRoomsRequest request) {
        super(admission, request.getHeartbeatMs());
        this.lists = lists;
        this.request = request;
    }

    @Override
    public int subscriptionCount() {
        return 1;
    }

    @Override
    void begin() {
        Error denied =
                caller == null ? null : new ChangeRights(caller).mayList(request.getNamespace(), request.getUser());
        if (denied != null) {
            fail(denied);
        } else if (!ended) {
            String user = caller == null ? request.getUser() : new ChangeRights(caller).user(request.getUser());
            try {
                stop = lists.watch(request.toBuilder().setUser(user).build(), Caller.shareOf(caller), loop, this);
            } catch (IllegalArgumentException | ReplicationException refused) {
                fail(Reply.asRefusal(refused).error());
            }
        }
    }

    @Override
    public boolean isReady() {
        return transport.isReady();
    }

    @Override
    public void update(RoomListUpdate update) {
        respond(update.toBuilder().clearRooms().addAllRooms(RoomReads.visibleTo(caller, update.getRoomsList())));
    }

    @Override
    public void ended(Error error) {
        fail(error);
    }

    /** A client that reads nothing would otherwise keep its list in memory. */
    @Override
    boolean isHeldUp() {
        return true;
    }

    /** The watch finds out by itself. */
    @Override
    void go() {}

    @Override
    void sendHeartbeat() {
        respond(RoomListUpdate.newBuilder().setHeartbeat(true));
    }

    @Override
    void subscriptionClosed(int id, @Nullable Error error) {
        throw new IllegalStateException("a list of rooms has no subscriptions of channels");
    }

    @Override
    void release() {
        stop.run();
    }

    private void respond(RoomListUpdate.Builder update) {
        send(new FrameBytes(update.build().toByteArray()));
    }
}
