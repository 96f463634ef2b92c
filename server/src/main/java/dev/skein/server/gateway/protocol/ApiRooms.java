package dev.skein.server.gateway.protocol;

import com.google.common.collect.Lists;
import dev.skein.proto.client.v1.DescribeRoomResponse;
import dev.skein.proto.client.v1.ListDirectoryResponse;
import dev.skein.proto.client.v1.ListParticipantsResponse;
import dev.skein.proto.client.v1.ListedRoom;
import dev.skein.proto.client.v1.Participant;
import dev.skein.proto.client.v1.Room;
import dev.skein.proto.client.v1.Totals;
import dev.skein.proto.edge.v1.ApiDirectoryResult;
import dev.skein.proto.edge.v1.ApiListedRoom;
import dev.skein.proto.edge.v1.ApiParticipant;
import dev.skein.proto.edge.v1.ApiParticipantsResult;
import dev.skein.proto.edge.v1.ApiRoom;
import dev.skein.proto.edge.v1.ApiRoomResult;
import dev.skein.proto.edge.v1.ApiTotalsResult;
import dev.skein.wire.RoomChanges;
import java.util.List;

/** Rooms and their participants in the gateway's JSON. */
public final class ApiRooms {

    private ApiRooms() {}

    public static ApiRoomResult described(DescribeRoomResponse response) {
        return ApiRoomResult.newBuilder()
                .setRoom(room(response.getRoom()))
                .setOffset(response.getPosition().getSerial())
                .setEpoch(Publications.epoch(response.getPosition().getEpoch()))
                .build();
    }

    public static ApiParticipantsResult participants(ListParticipantsResponse page) {
        return ApiParticipantsResult.newBuilder()
                .addAllParticipants(Lists.transform(page.getParticipantsList(), ApiRooms::participant))
                .setNext(page.getNext())
                .setOffset(page.getPosition().getSerial())
                .setEpoch(Publications.epoch(page.getPosition().getEpoch()))
                .build();
    }

    public static ApiDirectoryResult directory(ListDirectoryResponse page) {
        ApiDirectoryResult.Builder written = ApiDirectoryResult.newBuilder().setNext(page.getNext());
        page.getRoomsList().forEach(each -> written.addRooms(room(each)));
        return written.build();
    }

    public static ApiTotalsResult totals(Totals totals) {
        return ApiTotalsResult.newBuilder()
                .setUnread(totals.getUnread())
                .setMentions(totals.getMentions())
                .setRooms(totals.getRooms())
                .setMoreUnread(totals.getMoreUnread())
                .setPartial(totals.getPartial())
                .build();
    }

    public static List<ApiListedRoom> listed(List<ListedRoom> rooms) {
        return rooms.stream().map(ApiRooms::listed).toList();
    }

    private static ApiListedRoom listed(ListedRoom listed) {
        long epoch = listed.getPosition().getEpoch();
        ApiListedRoom.Builder written = ApiListedRoom.newBuilder()
                .setRoom(room(listed.getRoom()))
                .setActivity(listed.getActivityMs())
                .setLastMessageOmitted(listed.getLastMessageOmitted())
                .setUnread(listed.getUnread())
                .setMoreUnread(listed.getMoreUnread())
                .setMarkedUnread(listed.getMarkedUnread())
                .setMentions(listed.getMentions())
                .setFirstMention(listed.getFirstMention())
                .setFirstMentionThread(listed.getFirstMentionThread())
                .setFavorite(listed.getFavorite())
                .setSilenced(listed.getSilenced())
                .setOffset(listed.getPosition().getSerial())
                .setEpoch(Publications.epoch(epoch));
        if (listed.hasLastMessage()) {
            written.setLastMessage(ApiChanges.folded(listed.getLastMessage(), epoch));
        }
        return written.build();
    }

    private static ApiRoom.Builder room(Room room) {
        ApiRoom.Builder written = ApiRoom.newBuilder()
                .setChannel(room.getChannel())
                .setOpen(room.getOpen())
                .setHideHistory(room.getHideHistory())
                .setDirect(room.getDirect())
                .setDescription(room.getDescriptionBytes())
                .setParticipants(room.getParticipants())
                .setDirectWith(room.getDirectWith())
                .addAllDirectUsers(room.getDirectUsersList())
                .setSlowModeMs(room.getSlowModeMs())
                .setModeratorsOnly(room.getModeratorsOnly())
                .setVersion(room.getVersion())
                .addAllPins(room.getPinsList())
                .setBlocked(room.getBlocked())
                .setBlocking(room.getBlocking());
        return room.hasOwn() ? written.setOwn(participant(room.getOwn())) : written;
    }

    private static ApiParticipant participant(Participant participant) {
        return ApiParticipant.newBuilder()
                .setUser(participant.getUser())
                .setRole(RoomChanges.word(participant.getRole()))
                .setJoinedOffset(participant.getJoinedSerial())
                .setFirstOffset(participant.getFirstSerial())
                .setMutedUntil(participant.getMutedUntilMs())
                .setRead(participant.getRead())
                .build();
    }
}
