package dev.skein.client.internal.rooms;

import dev.skein.client.DirectoryPage;
import dev.skein.client.DirectoryQuery;
import dev.skein.client.ListedRoom;
import dev.skein.client.Participant;
import dev.skein.client.Room;
import dev.skein.client.RoomQuery;
import dev.skein.client.internal.core.MessageReader;
import dev.skein.client.internal.core.RoomWire;
import dev.skein.client.internal.core.Wire;
import dev.skein.proto.client.v1.ListDirectoryResponse;
import dev.skein.proto.client.v1.Position;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Translates what the Rooms service returns. */
final class RoomResults {

    private RoomResults() {}

    static Room room(dev.skein.proto.client.v1.Room room, Position position) {
        return new Room(
                room.getChannel(),
                room.getOpen(),
                room.getHideHistory(),
                room.getDirect(),
                unlessEmpty(room.getDescription()),
                room.getParticipants(),
                room.hasOwn() ? Optional.of(participant(room.getOwn())) : Optional.empty(),
                unlessEmpty(room.getDirectWith()),
                Wire.position(position),
                Duration.ofMillis(room.getSlowModeMs()),
                room.getModeratorsOnly(),
                room.getVersion(),
                room.getPinsList(),
                room.getBlocked(),
                room.getBlocking(),
                room.getDirectUsersList());
    }

    static Participant participant(dev.skein.proto.client.v1.Participant participant) {
        return new Participant(
                participant.getUser(),
                RoomWire.role(participant.getRole()),
                participant.getJoinedSerial(),
                Optional.of(participant.getMutedUntilMs())
                        .filter(millis -> millis != 0)
                        .map(Instant::ofEpochMilli),
                participant.getRead(),
                participant.getFirstSerial());
    }

    static List<ListedRoom> listed(List<dev.skein.proto.client.v1.ListedRoom> rooms) {
        return rooms.stream().map(RoomResults::listed).toList();
    }

    static Optional<RoomQuery> next(RoomQuery query, String cursor) {
        return unlessEmpty(cursor)
                .map(after -> new RoomQuery(query.namespace(), after, query.limit(), query.consistent()));
    }

    static DirectoryPage directory(DirectoryQuery query, ListDirectoryResponse page) {
        return new DirectoryPage(
                page.getRoomsList().stream()
                        .map(each -> room(each, Position.getDefaultInstance()))
                        .toList(),
                unlessEmpty(page.getNext())
                        .map(after -> new DirectoryQuery(
                                query.namespace(), query.prefix(), after, query.limit(), query.all())));
    }

    static Optional<String> unlessEmpty(String text) {
        return text.isEmpty() ? Optional.empty() : Optional.of(text);
    }

    private static ListedRoom listed(dev.skein.proto.client.v1.ListedRoom listed) {
        MessageReader reader = new MessageReader(listed.getRoom().getChannel());
        long epoch = listed.getPosition().getEpoch();
        return new ListedRoom(
                room(listed.getRoom(), listed.getPosition()),
                Instant.ofEpochMilli(listed.getActivityMs()),
                listed.hasLastMessage()
                        ? Optional.of(reader.read(epoch, listed.getLastMessage(), listed.getJson()))
                        : Optional.empty(),
                listed.getLastMessageOmitted(),
                listed.getUnread(),
                listed.getMoreUnread(),
                listed.getMarkedUnread(),
                listed.getMentions(),
                Wire.unlessZero(listed.getFirstMention()),
                Wire.unlessZero(listed.getFirstMentionThread()),
                listed.getFavorite(),
                listed.getSilenced());
    }
}
