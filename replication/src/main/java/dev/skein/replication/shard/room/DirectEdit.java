package dev.skein.replication.shard.room;

import static dev.skein.proto.client.v1.RoomRole.ROOM_ROLE_MEMBER;
import static dev.skein.replication.shard.room.RoomDraft.require;

import dev.skein.proto.replication.v1.ParticipantRecord;
import dev.skein.wire.RoomChanges;

/**
 * The changes of a direct conversation. A ban there is a block: the user keeps their seat, and may not write. Whoever
 * leaves keeps a record, from which the next message brings them back.
 *
 * @param other the user whom the change names
 */
record DirectEdit(RoomDraft draft, String author, String other, boolean byUser) {

    /** A message is being stored. */
    static void bringBack(RoomDraft draft) {
        if (draft.existed() && draft.room.getParticipants() < 2) {
            draft.rows.participants(draft.channel, "", 2).stream()
                    .filter(user -> !RoomRows.takesPart(user))
                    .forEach(user -> draft.seat(user.getUser(), ROOM_ROLE_MEMBER, 0));
        }
    }

    void open() {
        begin();
        boolean isBlocked = draft.participant(author).getBanned();
        require(draft.isCurrent() || !isBlocked, "user", author, "one who is not banned from " + draft.channel);
        draft.admit(author, ROOM_ROLE_MEMBER, "");
        ParticipantRecord invited = draft.participant(other);
        if (draft.isCurrent() ? !isBlocked : !invited.getBanned() && !invited.getStaysOut()) {
            draft.admit(other, ROOM_ROLE_MEMBER, byUser ? author : "");
        }
    }

    /** It needs no conversation, so that a user can block before the first message. */
    void block() {
        if (!author.isEmpty()) {
            begin();
            draft.edit(author, user -> user.setAway(user.getRole() != ROOM_ROLE_MEMBER));
        }
        require(draft.room.getDirect(), "channel", draft.channel, "a room that has been created");
        draft.edit(other, user -> user.setBanned(true));
    }

    void unblock() {
        draft.edit(
                other,
                user -> user.setAway(user.getAway() || (user.getBanned() && user.getRole() != ROOM_ROLE_MEMBER))
                        .clearBanned());
    }

    private void begin() {
        String name = RoomChanges.directName(author, other);
        require(RoomChanges.isDirect(draft.channel, author, other), "channel", draft.channel, "the one named " + name);
        if (!draft.existed()) {
            draft.begin();
            draft.room.setDirect(true);
        }
    }
}
