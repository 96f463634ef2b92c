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
        boolean needsAuthor = RoomChanges.isOfAuthor(action) || action == RoomAction.ROOM_ACTION_OPEN_DIRECT;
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
    }

    private static void checkUser(RoomChange change, String word) {
        int bytes = change.getUserBytes().size();
        if (RoomChanges.configures(change.getAction()) || RoomChanges.isOfAuthor(change.getAction())) {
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

    private static void checkSettings(RoomChange change, String word) {
        boolean hasSettings = change.hasOpen() || change.hasHideHistory() || change.hasDescription();
        Checks.check(
                !hasSettings || RoomChanges.configures(change.getAction()),
                "change.room",
                "open, hide_history or description",
                "none of them with " + word);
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
