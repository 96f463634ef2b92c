package dev.skein.cli.rooms;

import dev.skein.cli.output.Json;
import dev.skein.cli.output.MessageFormat;
import dev.skein.cli.output.Output;
import dev.skein.cli.output.RoomChangeFormat;
import dev.skein.client.ListedRoom;
import dev.skein.client.Participant;
import dev.skein.client.Room;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Prints rooms and participants. As JSON, a list has one line for each element. */
final class RoomFormat {
    private static final String NONE = "-";

    private RoomFormat() {}

    static void printRoom(Output output, Room room) {
        var table = new Output.Table("CHANNEL", "ACCESS", "HISTORY", "PARTICIPANTS", "ROLE", "DESCRIPTION");
        table.row(
                room.channel(),
                room.direct() ? "direct" : room.open() ? "open" : "private",
                room.hideHistory() ? "hidden" : "shown",
                room.participants(),
                role(room),
                room.description().orElse(NONE));
        output.print(json(room), table);
    }

    static void printRooms(Output output, List<ListedRoom> rooms) {
        if (output.json()) {
            rooms.forEach(listed -> output.print(json(listed), ""));
            return;
        }
        var table = new Output.Table("CHANNEL", "ROLE", "ACTIVITY", "UNREAD", "WITH", "DESCRIPTION");
        rooms.forEach(listed -> table.row(
                listed.room().channel(),
                role(listed.room()),
                listed.activity(),
                listed.unread() + (listed.moreUnread() ? "+" : "") + (listed.markedUnread() ? " (marked)" : ""),
                listed.room().directWith().orElse(NONE),
                listed.room().description().orElse(NONE)));
        table.lines().forEach(output::line);
    }

    static void printParticipants(Output output, List<Participant> participants) {
        if (output.json()) {
            participants.forEach(participant -> output.print(json(participant), ""));
            return;
        }
        var table = new Output.Table("USER", "ROLE", "JOINED", "READ", "MUTED UNTIL");
        participants.forEach(participant -> table.row(
                participant.user(),
                role(participant),
                participant.joinedSerial(),
                participant.read(),
                participant.mutedUntil().map(Instant::toString).orElse(NONE)));
        table.lines().forEach(output::line);
    }

    private static String role(Room room) {
        return room.own().map(RoomFormat::role).orElse(NONE);
    }

    private static String role(Participant participant) {
        return Objects.requireNonNullElse(RoomChangeFormat.word(participant.role()), NONE);
    }

    private static Map<String, Object> json(Room room) {
        Map<String, Object> json = Json.of(
                "channel", room.channel(),
                "open", room.open(),
                "hideHistory", room.hideHistory(),
                "direct", room.direct(),
                "directWith", room.directWith().orElse(null),
                "description", room.description().orElse(null),
                "participants", room.participants(),
                "own", room.own().map(RoomFormat::json).orElse(null),
                "epoch", room.position().epoch(),
                "serial", room.position().serial());
        json.putAll(Json.of(
                "slowModeMs", room.slowMode().toMillis(),
                "moderatorsOnly", room.moderatorsOnly(),
                "version", room.version(),
                "pins", room.pins()));
        return json;
    }

    private static Map<String, Object> json(ListedRoom listed) {
        Map<String, Object> json = json(listed.room());
        json.putAll(Json.of(
                "activity", listed.activity().toString(),
                "unread", listed.unread(),
                "moreUnread", listed.moreUnread(),
                "markedUnread", listed.markedUnread(),
                "lastMessage", listed.lastMessage().map(MessageFormat::json).orElse(null),
                "lastMessageOmitted", listed.lastMessageOmitted()));
        json.putAll(Json.of(
                "mentions", listed.mentions(),
                "favorite", listed.favorite(),
                "silenced", listed.silenced()));
        return json;
    }

    private static Map<String, Object> json(Participant participant) {
        return Json.of(
                "user", participant.user(),
                "role", RoomChangeFormat.word(participant.role()),
                "joinedSerial", participant.joinedSerial(),
                "read", participant.read(),
                "mutedUntil", participant.mutedUntil().map(Instant::toString).orElse(null));
    }
}
