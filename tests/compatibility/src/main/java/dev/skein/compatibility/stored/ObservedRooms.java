package dev.skein.compatibility.stored;

import dev.skein.proto.client.v1.DescribeRoomRequest;
import dev.skein.proto.client.v1.ListParticipantsRequest;
import dev.skein.proto.client.v1.ListRoomsRequest;
import dev.skein.proto.client.v1.ListedRoom;
import dev.skein.proto.client.v1.Participant;
import dev.skein.proto.client.v1.Room;
import dev.skein.proto.client.v1.RoomsGrpc;
import java.util.List;
import java.util.function.Consumer;

/** The lines of {@link ObservedState} for a namespace with participants. */
final class ObservedRooms {
    private final RoomsGrpc.RoomsBlockingStub rooms;
    private final Consumer<Object[]> lines;

    ObservedRooms(FixtureNode node, Consumer<Object[]> lines) {
        this.rooms = RoomsGrpc.newBlockingStub(node.channel());
        this.lines = lines;
    }

    void observe(String namespace, List<String> channels) {
        channels.forEach(this::room);
        FixtureRooms.USERS.forEach(user -> list(namespace, user));
    }

    private void room(String channel) {
        Room room = rooms.describeRoom(
                        DescribeRoomRequest.newBuilder().setChannel(channel).build())
                .getRoom();
        add("room", channel, room.getOpen(), room.getHideHistory(), room.getDirect(), room.getParticipants());
        add("room description", channel, '"' + room.getDescription() + '"');
        for (boolean banned : new boolean[] {false, true}) {
            ListParticipantsRequest request = ListParticipantsRequest.newBuilder()
                    .setChannel(channel)
                    .setBanned(banned)
                    .build();
            for (Participant each : rooms.listParticipants(request).getParticipantsList()) {
                add(
                        banned ? "banned" : "participant",
                        channel,
                        each.getUser(),
                        each.getRole(),
                        each.getJoinedSerial(),
                        each.getMutedUntilMs(),
                        each.getRead());
            }
        }
    }

    private void list(String namespace, String user) {
        ListRoomsRequest request = ListRoomsRequest.newBuilder()
                .setNamespace(namespace)
                .setUser(user)
                .setConsistent(true)
                .build();
        for (ListedRoom each : rooms.listRooms(request).getRoomsList()) {
            add(
                    "listed",
                    user,
                    each.getRoom().getChannel(),
                    "with=" + each.getRoom().getDirectWith(),
                    each.getActivityMs(),
                    each.getLastMessage().getMessage().getSerial(),
                    each.getUnread(),
                    each.getMarkedUnread());
        }
    }

    private void add(Object... words) {
        lines.accept(words);
    }
}
