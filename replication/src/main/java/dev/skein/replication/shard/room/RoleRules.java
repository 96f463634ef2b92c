package dev.skein.replication.shard.room;

import static dev.skein.proto.client.v1.RoomRole.ROOM_ROLE_MEMBER;
import static dev.skein.proto.client.v1.RoomRole.ROOM_ROLE_MODERATOR;
import static dev.skein.proto.client.v1.RoomRole.ROOM_ROLE_OWNER;

import dev.skein.core.Checks;
import dev.skein.proto.client.v1.Change;
import dev.skein.proto.client.v1.ChangeKind;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.client.v1.RoomAction;
import dev.skein.proto.client.v1.RoomChange;
import dev.skein.proto.client.v1.RoomRole;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.ParticipantRecord;
import dev.skein.proto.replication.v1.RoomRecord;
import dev.skein.replication.Mutation;
import dev.skein.wire.ChangeKinds;
import dev.skein.wire.Errors;
import dev.skein.wire.RoomChanges;
import org.jspecify.annotations.Nullable;

/**
 * What a user may write to a room in its present state. Each method returns null, or why not.
 *
 * @param room null if it does not exist
 * @param own the room's record of the author
 * @param isCurrent false while a log from below feature level 9 is replayed
 */
record RoleRules(
        RoomRows rows,
        String channel,
        String author,
        @Nullable RoomRecord room,
        ParticipantRecord own,
        long logTime,
        boolean isCurrent) {

    static RoleRules of(RoomRows rows, String channel, String author, long logTime, boolean isCurrent) {
        RoomRecord room = rows.room(channel);
        return new RoleRules(rows, channel, author, room, rows.own(room, channel, author), logTime, isCurrent);
    }

    /** For any message. */
    @Nullable
    Error denial(MessageBody message) {
        Change change = message.getChange();
        if (ChangeKinds.isOfRoom(change)) {
            return denial(change.getRoom());
        }
        if (room == null || !RoomRows.takesPart(own)) {
            return Mutation.REMOVED_USER_WRITES.isOn() ? null : RoomRefusals.notParticipant(channel);
        }
        boolean takesBack =
                change.getKind() == ChangeKind.CHANGE_KIND_DELETE || change.getKind() == ChangeKind.CHANGE_KIND_UNREACT;
        Error silenced = ChangeKinds.isMarker(change) || (takesBack && !change.getModerator()) ? null : silenced();
        if (silenced != null) {
            return silenced;
        }
        if (ChangeKinds.isKnown(change.getKind()) && change.getTarget() < RoomRows.firstSerial(own)) {
            return hidden("change.target", change.getTarget());
        }
        Error denied = isCurrent && ChangeKinds.hasPayload(change) ? mayWrite(room, message) : null;
        return denied == null && change.getModerator() ? atLeast(ROOM_ROLE_MODERATOR) : denied;
    }

    private @Nullable Error mayWrite(RoomRecord room, MessageBody text) {
        if (text.getThread() != 0 && text.getThread() < RoomRows.firstSerial(own)) {
            return hidden("thread", text.getThread());
        }
        if (room.getDirect()
                && room.getParticipants() < 2
                && !text.hasChange()
                && !RoomChanges.isDirect(channel, author, author)
                && rows.participants(channel, "", 2).size() < 2) {
            return RoomRefusals.conflict("channel", channel, "a conversation that has its other user; open it again");
        }
        return room.getModeratorsOnly() || text.getMentionsEverybody() ? atLeast(ROOM_ROLE_MODERATOR) : null;
    }

    private @Nullable Error denial(RoomChange change) {
        RoomAction action = RoomChanges.action(change, isCurrent);
        if (author.isEmpty()) {
            return RoomRefusals.notParticipant(channel);
        }
        if (action == RoomAction.ROOM_ACTION_CREATE || action == RoomAction.ROOM_ACTION_OPEN_DIRECT) {
            return null;
        }
        boolean blocks = action == RoomAction.ROOM_ACTION_BAN || action == RoomAction.ROOM_ACTION_UNBAN;
        if (blocks && isCurrent && RoomChanges.isDirect(channel)) {
            return mayBlock(change.getUser());
        }
        boolean joins = action == RoomAction.ROOM_ACTION_JOIN;
        if (room == null || !(RoomRows.takesPart(own) || (joins && room.getOpen()))) {
            return RoomRefusals.notParticipant(channel);
        }
        if (RoomChanges.isOfAuthor(action)) {
            return null;
        }
        if (room.getDirect() && blocks) {
            return mayBlock(change.getUser());
        }
        // The last owner cannot leave without handing over, so a mute must not keep them in the room.
        Error silenced = action == RoomAction.ROOM_ACTION_HAND_OVER ? null : silenced();
        return silenced == null ? mayManage(room, change) : silenced;
    }

    private @Nullable Error mayManage(RoomRecord room, RoomChange change) {
        return switch (RoomChanges.action(change, isCurrent)) {
            case ROOM_ACTION_UPDATE -> {
                if (room.getDirect()) {
                    yield null;
                }
                yield atLeast(change.hasOpen() || change.hasHideHistory() ? ROOM_ROLE_OWNER : ROOM_ROLE_MODERATOR);
            }
            case ROOM_ACTION_ADD -> {
                if (change.getRoleValue() > ROOM_ROLE_MEMBER.getNumber()) {
                    yield atLeast(ROOM_ROLE_OWNER);
                }
                yield atLeast(room.getOpen() ? ROOM_ROLE_MEMBER : ROOM_ROLE_MODERATOR);
            }
            case ROOM_ACTION_DELETE, ROOM_ACTION_HAND_OVER -> atLeast(ROOM_ROLE_OWNER);
            case ROOM_ACTION_PIN, ROOM_ACTION_UNPIN -> {
                if (change.getMessage() < RoomRows.firstSerial(own)) {
                    yield hidden("change.room.message", change.getMessage());
                }
                yield room.getDirect() ? null : atLeast(ROOM_ROLE_MODERATOR);
            }
            case ROOM_ACTION_SET_ROLE -> maySetRole(change);
            case ROOM_ACTION_REMOVE, ROOM_ACTION_MUTE, ROOM_ACTION_BAN, ROOM_ACTION_UNBAN ->
                outranks(change.getUser(), ROOM_ROLE_MODERATOR);
            default -> RoomRefusals.role(RoomChanges.word(own.getRole()), "none: only a service may do this");
        };
    }

    /** Anybody may step down, and a repeated promotion to owner passes. */
    private @Nullable Error maySetRole(RoomChange change) {
        if (change.getUser().equals(author)) {
            return atLeast(change.getRole());
        }
        return rows.participant(channel, change.getUser()).getRole() == change.getRole()
                ? atLeast(ROOM_ROLE_OWNER)
                : outranks(change.getUser(), ROOM_ROLE_OWNER);
    }

    private @Nullable Error mayBlock(String user) {
        return !user.equals(author) && RoomChanges.isDirect(channel, author, user)
                ? null
                : RoomRefusals.conflict("user", user, "the other user of this conversation");
    }

    private @Nullable Error outranks(String user, RoomRole needed) {
        ParticipantRecord other = rows.participant(channel, user);
        Error denied = atLeast(needed);
        return denied != null || own.getRoleValue() > other.getRoleValue()
                ? denied
                : RoomRefusals.role(
                        RoomChanges.word(own.getRole()),
                        "a higher one than that of the named user, who is " + RoomChanges.word(other.getRole()));
    }

    private @Nullable Error atLeast(RoomRole needed) {
        return needed != RoomRole.UNRECOGNIZED && own.getRoleValue() >= needed.getNumber()
                ? null
                : RoomRefusals.role(RoomChanges.word(own.getRole()), "at least " + RoomChanges.word(needed));
    }

    /** A participant can be banned only in a direct conversation. */
    private @Nullable Error silenced() {
        if (own.getBanned()) {
            return RoomRefusals.blocked(channel);
        }
        return own.getMutedUntilMs() > logTime ? RoomRefusals.muted(channel, own.getMutedUntilMs()) : null;
    }

    private static Error hidden(String field, long serial) {
        return Errors.of(
                Reason.REASON_PERMISSION_DENIED, Checks.text(field, serial, "a serial from after this user joined"));
    }
}
