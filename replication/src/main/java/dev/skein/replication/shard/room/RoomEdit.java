package dev.skein.replication.shard.room;

import static dev.skein.replication.shard.room.RoomDraft.require;
import static dev.skein.replication.shard.room.RoomRows.takesPart;

import dev.skein.core.Limits;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.client.v1.RoomAction;
import dev.skein.proto.client.v1.RoomChange;
import dev.skein.proto.client.v1.RoomRole;
import dev.skein.proto.replication.v1.ParticipantRecord;
import dev.skein.proto.replication.v1.RoomRecord;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.shard.row.Refusals;
import dev.skein.wire.Authors;
import dev.skein.wire.RoomChanges;
import java.util.function.LongPredicate;

/** Works out what one room change does, in a draft. {@link RoleRules} has checked its author. Used once. */
final class RoomEdit {

    /** Records that are searched for an owner from below feature level 9, whom the room has not counted. */
    private static final int OWNER_SEARCH_MAX = 2_048;

    private final RoomDraft draft;
    private final RoomRecord.Builder room;
    private final RoomChange change;
    private final String author;
    private final String subject;
    private final boolean byUser;
    private final SettingsEdit settings;
    private final DirectEdit direct;

    RoomEdit(RoomDraft draft, MessageBody body, boolean byUser) {
        this.draft = draft;
        this.room = draft.room;
        this.change = body.getChange().getRoom();
        this.author = Authors.user(body);
        this.subject = RoomChanges.subject(body);
        this.byUser = byUser;
        this.settings = new SettingsEdit(draft, author, change);
        this.direct = new DirectEdit(draft, author, subject, byUser);
    }

    /**
     * @param isReadable whether a serial has a message
     * @throws ReplicationException if the room's state does not allow the change
     */
    void plan(LongPredicate isReadable) {
        RoomAction action = RoomChanges.action(change, draft.isCurrent());
        boolean blocks = draft.isCurrent() && RoomChanges.isDirect(draft.channel);
        boolean needsRoom = switch (action) {
            case ROOM_ACTION_CREATE, ROOM_ACTION_OPEN_DIRECT -> false;
            case ROOM_ACTION_BAN -> !blocks;
            case ROOM_ACTION_FORGET -> !room.getDeleted();
            default -> true;
        };
        if (needsRoom && !draft.existed()) {
            throw new ReplicationException(RoomRefusals.noRoom(draft.channel));
        }
        boolean wasOwner = RoomRows.owns(draft.participant(author));
        switch (action) {
            case ROOM_ACTION_CREATE -> create();
            case ROOM_ACTION_OPEN_DIRECT -> direct.open();
            case ROOM_ACTION_UPDATE -> settings.update();
            case ROOM_ACTION_PIN -> settings.pin(isReadable);
            case ROOM_ACTION_UNPIN -> settings.unpin();
            case ROOM_ACTION_DELETE -> delete();
            case ROOM_ACTION_ADD, ROOM_ACTION_JOIN -> add();
            case ROOM_ACTION_LEAVE -> leave();
            case ROOM_ACTION_REMOVE -> draft.edit(subject, draft::expel);
            case ROOM_ACTION_BAN -> ban(blocks);
            case ROOM_ACTION_UNBAN -> unban(blocks);
            case ROOM_ACTION_FORGET -> forget();
            case ROOM_ACTION_SET_ROLE -> setRole(subject, change.getRoleValue());
            case ROOM_ACTION_HAND_OVER -> handOver();
            case ROOM_ACTION_MUTE -> mute();
            case ROOM_ACTION_MARK_UNREAD -> draft.editParticipant(subject, user -> user.setMarkedUnread(true));
            case ROOM_ACTION_PREFER -> draft.editParticipant(subject, this::prefer);
            case ROOM_ACTION_UNSPECIFIED, UNRECOGNIZED ->
                throw new ReplicationException(
                        Refusals.malformed("change.room.action", change.getActionValue(), RoomChanges.ACTIONS));
        }
        if (draft.isCurrent() && wasOwner && !RoomRows.owns(draft.participant(author))) {
            keepAnOwner();
        }
    }

    private void create() {
        String channel = draft.channel;
        require(
                !RoomChanges.isDirect(channel),
                "channel",
                channel,
                "a name that does not begin with " + RoomChanges.DIRECT_PREFIX);
        settings.reset();
        if (draft.existed()) {
            // A backend must not take a room that somebody else has prepared for the one that it has created.
            boolean isOwn = author.isEmpty()
                    ? room.getParticipants() == 0
                    : room.getParticipants() == 1 && RoomRows.owns(draft.participant(author));
            require(isOwn && !draft.changesRoom(), "channel", channel, "a name that no room has");
            return;
        }
        // A user must not make a room of what a service has published for others.
        require(!byUser || draft.serial == room.getDeletedSerial() + 1, "channel", channel, "a name that no room has");
        draft.begin();
        if (!author.isEmpty()) {
            draft.admit(author, RoomRole.ROOM_ROLE_OWNER, "");
        }
    }

    /** The version goes on, so that no condition on the old room holds in a new one. */
    private void delete() {
        long version = RoomRows.version(room);
        room.clear().setDeleted(true).setDeletedSerial(draft.serial).setUpdates(version);
    }

    private void add() {
        draft.requireNotDirect();
        ParticipantRecord present = draft.participant(subject);
        require(!present.getBanned(), "user", subject, "one who is not banned from " + draft.channel);
        boolean invites = byUser && !subject.equals(author);
        if (invites && draft.isCurrent() && !takesPart(present)) {
            require(!present.getStaysOut(), "user", subject, "one who has not chosen to stay out of " + draft.channel);
            draft.edit(author, this::countAddition);
        }
        RoomRole role = RoomChanges.isKnown(change.getRole()) ? change.getRole() : RoomRole.ROOM_ROLE_MEMBER;
        draft.admit(subject, role, invites ? author : "");
    }

    private void countAddition(ParticipantRecord.Builder inviter) {
        if (inviter.getRole() == RoomRole.ROOM_ROLE_MEMBER) {
            inviter.setAdded(inviter.getAdded() + 1);
            if (inviter.getAdded() > Limits.MEMBER_ADDITIONS_MAX) {
                throw new ReplicationException(RoomRefusals.limit(
                        "users whom you have added to " + draft.channel,
                        inviter.getAdded(),
                        "at most " + Limits.MEMBER_ADDITIONS_MAX + " as a member"));
            }
        }
    }

    private void leave() {
        if (change.getStayOut()) {
            draft.requireNotDirect();
        }
        draft.edit(
                subject,
                user -> draft.expel(user)
                        .setStaysOut(change.getStayOut())
                        .setAway(draft.isCurrent() && room.getDirect()));
    }

    private void ban(boolean blocks) {
        if (blocks) {
            direct.block();
        } else {
            draft.edit(subject, user -> draft.expel(user).setBanned(true));
        }
    }

    private void unban(boolean blocks) {
        if (blocks) {
            direct.unblock();
        } else {
            draft.edit(
                    subject,
                    user -> user.setStaysOut(user.getStaysOut() || (user.getBanned() && room.getDirect()))
                            .clearBanned());
        }
    }

    private void forget() {
        draft.edit(subject, ParticipantRecord.Builder::clear);
        if (draft.isCurrent() && room.getDescribedBy().equals(subject)) {
            settings.describe("");
        }
    }

    private void setRole(String name, int role) {
        draft.requireNotDirect();
        draft.editParticipant(name, user -> user.setRoleValue(role));
    }

    private void handOver() {
        require(!subject.equals(author), "user", subject, "another participant");
        setRole(subject, RoomRole.ROOM_ROLE_OWNER_VALUE);
        setRole(author, RoomRole.ROOM_ROLE_MODERATOR_VALUE);
    }

    private void mute() {
        if (change.getMuteMs() == 0) {
            draft.edit(subject, ParticipantRecord.Builder::clearMutedUntilMs);
        } else {
            draft.editParticipant(subject, user -> user.setMutedUntilMs(draft.progress.logTime + change.getMuteMs()));
        }
    }

    private void prefer(ParticipantRecord.Builder user) {
        user.setFavorite(change.hasFavorite() ? change.getFavorite() : user.getFavorite())
                .setSilenced(change.hasSilenced() ? change.getSilenced() : user.getSilenced());
    }

    /** The author is no owner any more. An empty room closes, because nobody could manage those who join it. */
    private void keepAnOwner() {
        if (room.getParticipants() == 0) {
            room.setUpdates(room.getUpdates() + (room.getOpen() ? 1 : 0)).clearOpen();
            return;
        }
        require(
                room.getOwners() > 0
                        || draft.rows.participants(draft.channel, "", OWNER_SEARCH_MAX).stream()
                                .anyMatch(each ->
                                        RoomRows.owns(each) && !each.getUser().equals(author))
                        || change.getAction() == RoomAction.ROOM_ACTION_HAND_OVER,
                "user",
                author,
                "one who is not the last owner; hand the room over, or delete it");
    }
}
