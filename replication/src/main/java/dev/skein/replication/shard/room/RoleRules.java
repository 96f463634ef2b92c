package dev.skein.replication.shard.room;

import static dev.skein.proto.client.v1.RoomRole.ROOM_ROLE_MEMBER;
import static dev.skein.proto.client.v1.RoomRole.ROOM_ROLE_MODERATOR;
import static dev.skein.proto.client.v1.RoomRole.ROOM_ROLE_OWNER;

import dev.skein.core.Checks;
import dev.skein.proto.client.v1.Change;
import dev.skein.proto.client.v1.ChangeKind;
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
 * @param own the room's record of the author
 */
record RoleRules(RoomRows rows, String channel, String author, ParticipantRecord own, long logTime) {

    RoleRules(RoomRows rows, String channel, String author, long logTime) {
        this(rows, channel, author, rows.participant(channel, author), logTime);
    }

    /** For any message. Its change may be unset. */
    @Nullable
    Error denial(Change change) {
        if (ChangeKinds.isOfRoom(change)) {
            return denial(change.getRoom());
        }
        if (!RoomRows.takesPart(own)) {
            return Mutation.REMOVED_USER_WRITES.isOn() ? null : RoomRefusals.notParticipant(channel);
        }
        boolean takesBack =
                change.getKind() == ChangeKind.CHANGE_KIND_DELETE || change.getKind() == ChangeKind.CHANGE_KIND_UNREACT;
        if (isMuted() && !ChangeKinds.isMarker(change) && (!takesBack || change.getModerator())) {
            return RoomRefusals.muted(channel, own.getMutedUntilMs());
        }
        if (ChangeKinds.isKnown(change.getKind()) && change.getTarget() < RoomRows.firstSerial(own)) {
            return Errors.of(
                    Reason.REASON_PERMISSION_DENIED,
                    Checks.text("change.target", change.getTarget(), "a serial from after this user joined"));
        }
        return change.getModerator() ? atLeast(ROOM_ROLE_MODERATOR) : null;
    }

    private @Nullable Error denial(RoomChange change) {
        RoomAction action = change.getAction();
        if (author.isEmpty()) {
            return RoomRefusals.notParticipant(channel);
        }
        if (action == RoomAction.ROOM_ACTION_CREATE || action == RoomAction.ROOM_ACTION_OPEN_DIRECT) {
            return null;
        }
        RoomRecord room = rows.room(channel);
        boolean joins = action == RoomAction.ROOM_ACTION_JOIN;
        if (room == null || !(RoomRows.takesPart(own) || (joins && room.getOpen()))) {
            return RoomRefusals.notParticipant(channel);
        }
        if (RoomChanges.isOfAuthor(action)) {
            return null;
        }
        if (room.getDirect() && (action == RoomAction.ROOM_ACTION_BAN || action == RoomAction.ROOM_ACTION_UNBAN)) {
            return mayBlock(change.getUser());
        }
        return isMuted() ? RoomRefusals.muted(channel, own.getMutedUntilMs()) : mayManage(room, change);
    }

    private @Nullable Error mayManage(RoomRecord room, RoomChange change) {
        return switch (change.getAction()) {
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
        return !user.equals(author) && channel.endsWith(":" + RoomChanges.directName(author, user))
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

    private boolean isMuted() {
        return own.getMutedUntilMs() > logTime;
    }
}
