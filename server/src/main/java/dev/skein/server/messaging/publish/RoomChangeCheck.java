package dev.skein.server.messaging.publish;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.skein.core.Checks;
import dev.skein.core.Limits;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.client.v1.RoomAction;
import dev.skein.proto.client.v1.RoomChange;
import dev.skein.server.runtime.JsonText;
import dev.skein.wire.Authors;
import dev.skein.wire.RoomChanges;

/** What a room change must look like. Whether the room and its author's role allow it is decided in apply. */
final class RoomChangeCheck {

    private RoomChangeCheck() {}

    /** @throws IllegalArgumentException naming the field */
    static void check(MessageBody body) {
        RoomChange change = body.getChange().getRoom();
        RoomAction action = change.getAction();
        Checks.check(RoomChanges.isKnown(action), "change.room.action", change.getActionValue(), RoomChanges.ACTIONS);
        String word = RoomChanges.word(action);
        boolean needsAuthor = RoomChanges.isOfAuthor(action)
                || action == RoomAction.ROOM_ACTION_OPEN_DIRECT
                || action == RoomAction.ROOM_ACTION_HAND_OVER;
        Checks.check(!needsAuthor || !Authors.user(body).isEmpty(), "user", "none", "a user with " + word);
        checkUser(change, word);
        checkRole(change, word);
        long muteMax = action == RoomAction.ROOM_ACTION_MUTE ? Limits.MUTE_MS_MAX : 0;
        Checks.check(
                change.getMuteMs() >= 0 && change.getMuteMs() <= muteMax,
                "change.room.mute_ms",
                Long.toUnsignedString(change.getMuteMs()),
                muteMax == 0 ? "none with " + word : "0 to " + muteMax);
        checkSettings(change, word);
        checkOptions(change, word);
    }

    private static void checkUser(RoomChange change, String word) {
        int bytes = change.getUserBytes().size();
        if (RoomChanges.isOfRoom(change.getAction()) || RoomChanges.isOfAuthor(change.getAction())) {
            Checks.check(bytes == 0, "change.room.user bytes", bytes, "none with " + word);
        } else {
            Checks.check(
                    bytes >= 1 && bytes <= Limits.AUTHOR_BYTES_MAX,
                    "change.room.user bytes",
                    bytes,
                    "1 to " + Limits.AUTHOR_BYTES_MAX);
        }
    }

    private static void checkRole(RoomChange change, String word) {
        int role = change.getRoleValue();
        boolean takesRole = change.getAction() == RoomAction.ROOM_ACTION_SET_ROLE
                || (change.getAction() == RoomAction.ROOM_ACTION_ADD && role != 0);
        Checks.check(
                takesRole ? RoomChanges.isKnown(change.getRole()) : role == 0,
                "change.room.role",
                role == 0 ? "none" : role,
                takesRole ? RoomChanges.ROLES : "none with " + word);
    }

    private static void checkOptions(RoomChange change, String word) {
        RoomAction action = change.getAction();
        String none = "none with " + word;
        long version = change.getExpectedVersion();
        Checks.check(
                version == 0 || action == RoomAction.ROOM_ACTION_UPDATE, "change.room.expected_version", version, none);
        boolean pins = RoomChanges.isPin(action);
        long message = change.getMessage();
        Checks.check(
                pins ? message >= 1 : message == 0, "change.room.message", message, pins ? "a serial, from 1" : none);
        Checks.check(
                !change.getStayOut() || action == RoomAction.ROOM_ACTION_LEAVE, "change.room.stay_out", true, none);
        boolean prefers = action == RoomAction.ROOM_ACTION_PREFER;
        Checks.check(
                prefers == (change.hasFavorite() || change.hasSilenced()),
                "change.room.favorite and silenced",
                prefers ? "neither" : "set",
                prefers ? "at least one of them" : none);
    }

    private static void checkSettings(RoomChange change, String word) {
        Checks.check(
                !RoomChanges.hasSettings(change) || RoomChanges.configures(change.getAction()),
                "change.room",
                "settings or a description",
                "none of them with " + word);
        long slowMode = change.getSlowModeMs();
        Checks.check(
                slowMode >= 0 && slowMode <= Limits.PAUSE_MS_MAX,
                "change.room.slow_mode_ms",
                Long.toUnsignedString(slowMode),
                "0 to " + Limits.PAUSE_MS_MAX);
        int bytes = change.getDescriptionBytes().size();
        Checks.check(
                bytes <= Limits.ROOM_DESCRIPTION_BYTES_MAX,
                "change.room.description bytes",
                bytes,
                "at most " + Limits.ROOM_DESCRIPTION_BYTES_MAX);
        String problem = bytes == 0
                ? null
                : JsonText.problem(change.getDescriptionBytes().toByteArray(), false);
        Checks.check(problem == null, "change.room.description", String.valueOf(problem), "JSON");
        // Subscribers get it inside the change, which must itself be JSON that the gateway can send.
        Checks.check(
                bytes == 0 || JsonText.problem(("[" + change.getDescription() + "]").getBytes(UTF_8), false) == null,
                "change.room.description",
                "nested 128 levels deep",
                "at most 127");
    }
}
