package dev.skein.replication.shard.room;

import static dev.skein.replication.shard.room.RoomRows.takesPart;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import dev.skein.core.FeatureLevel;
import dev.skein.core.Limits;
import dev.skein.core.text.Printable;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.client.v1.RoomAction;
import dev.skein.proto.client.v1.RoomChange;
import dev.skein.proto.client.v1.RoomRole;
import dev.skein.proto.replication.v1.ParticipantRecord;
import dev.skein.proto.replication.v1.RoomRecord;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.shard.row.Progress;
import dev.skein.replication.shard.row.Refusals;
import dev.skein.wire.Authors;
import dev.skein.wire.RoomChanges;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Works out what one room change does, without writing it. {@link RoleRules} has checked its author. Used once. */
final class RoomEdit {

    private final RoomRows rows;
    private final Progress progress;
    private final String channel;
    private final long serial;
    private final RoomChange change;
    private final String author;
    private final String subject;
    private final boolean byUser;
    private final @Nullable RoomRecord before;

    private final RoomRecord.Builder room;

    /** The records that differ from the stored ones. */
    private final Map<String, ParticipantRecord> changed = new LinkedHashMap<>();

    /**
     * @param serial that the change gets
     * @throws ReplicationException if the room's state does not allow the change
     */
    RoomEdit(RoomRows rows, Progress progress, String channel, long serial, MessageBody body, boolean byUser) {
        this.rows = rows;
        this.progress = progress;
        this.channel = channel;
        this.serial = serial;
        this.change = body.getChange().getRoom();
        this.author = Authors.user(body);
        this.subject = RoomChanges.subject(body);
        this.byUser = byUser;
        this.before = rows.room(channel);
        this.room = before == null ? RoomRecord.newBuilder() : before.toBuilder();
        plan();
        noteDescriber();
    }

    RoomRecord room() {
        return room.build();
    }

    Map<String, ParticipantRecord> participants() {
        return changed;
    }

    boolean changesRoom() {
        return !room().equals(before);
    }

    boolean changesNothing() {
        return changed.isEmpty() && !changesRoom();
    }

    private void plan() {
        RoomAction action = change.getAction();
        if (before == null && action != RoomAction.ROOM_ACTION_CREATE && action != RoomAction.ROOM_ACTION_OPEN_DIRECT) {
            throw new ReplicationException(RoomRefusals.noRoom(channel));
        }
        switch (action) {
            case ROOM_ACTION_CREATE -> create();
            case ROOM_ACTION_OPEN_DIRECT -> openDirect();
            case ROOM_ACTION_UPDATE -> configure();
            case ROOM_ACTION_ADD, ROOM_ACTION_JOIN -> {
                requireNotDirect();
                admit(subject, RoomChanges.isKnown(change.getRole()) ? change.getRole() : RoomRole.ROOM_ROLE_MEMBER);
            }
            case ROOM_ACTION_LEAVE, ROOM_ACTION_REMOVE -> edit(subject, this::expel);
            case ROOM_ACTION_BAN -> edit(subject, user -> expel(user).setBanned(true));
            case ROOM_ACTION_UNBAN -> edit(subject, this::unban);
            case ROOM_ACTION_FORGET -> forget();
            case ROOM_ACTION_SET_ROLE -> {
                requireNotDirect();
                editParticipant(user -> user.setRoleValue(change.getRoleValue()));
            }
            case ROOM_ACTION_MUTE -> mute();
            case ROOM_ACTION_MARK_UNREAD -> editParticipant(user -> user.setMarkedUnread(true));
            case ROOM_ACTION_UNSPECIFIED, UNRECOGNIZED ->
                throw new ReplicationException(
                        Refusals.malformed("change.room.action", change.getActionValue(), RoomChanges.ACTIONS));
        }
    }

    private void create() {
        require(
                !name().startsWith(RoomChanges.DIRECT_PREFIX),
                "channel",
                channel,
                "a name that does not begin with " + RoomChanges.DIRECT_PREFIX);
        room.clearOpen().clearHideHistory().clearDescription();
        configure();
        if (before == null) {
            requireNoMessages();
            if (!author.isEmpty()) {
                admit(author, RoomRole.ROOM_ROLE_OWNER);
            }
            return;
        }
        // A backend must not take a room that somebody else has prepared for the one that it has created.
        boolean isOwn = author.isEmpty()
                ? room.getParticipants() == 0
                : room.getParticipants() == 1
                        && rows.participant(channel, author).getRole() == RoomRole.ROOM_ROLE_OWNER;
        require(isOwn && !changesRoom(), "channel", channel, "a name that no room has");
    }

    /** A user whom the author has blocked is not brought back, even after the ban is lifted. */
    private void openDirect() {
        String name = RoomChanges.directName(author, subject);
        require(name().equals(name), "channel", channel, "the one named " + name);
        if (before == null) {
            room.setDirect(true);
        }
        admit(author, RoomRole.ROOM_ROLE_MEMBER);
        ParticipantRecord other = rows.participant(channel, subject);
        if (!subject.equals(author) && !other.getBanned() && !other.getStaysOut()) {
            admit(subject, RoomRole.ROOM_ROLE_MEMBER);
        }
    }

    /** A user who could ban the other again after each message could never be blocked in return. */
    private void unban(ParticipantRecord.Builder user) {
        user.setStaysOut(user.getStaysOut() || (user.getBanned() && room.getDirect()))
                .clearBanned();
    }

    private void configure() {
        if (change.hasOpen() || change.hasHideHistory()) {
            requireNotDirect();
        }
        room.setOpen(change.hasOpen() ? change.getOpen() : room.getOpen())
                .setHideHistory(change.hasHideHistory() ? change.getHideHistory() : room.getHideHistory())
                .setDescription(change.hasDescription() ? change.getDescription() : room.getDescription());
    }

    private void forget() {
        edit(subject, ParticipantRecord.Builder::clear);
        if (progress.hasLevel(FeatureLevel.SAFE_DEFAULTS)
                && room.getDescribedBy().equals(subject)) {
            room.clearDescription();
        }
    }

    /** A description outlives its change, so the room records whose erasure must remove it. */
    private void noteDescriber() {
        String earlier = before == null ? "" : before.getDescription();
        if (!progress.hasLevel(FeatureLevel.SAFE_DEFAULTS)
                || room.getDescription().equals(earlier)) {
            return;
        }
        if (room.getDescription().isEmpty()) {
            room.clearDescribedBy().clearDescribedMs();
        } else {
            room.setDescribedBy(author).setDescribedMs(progress.logTime);
        }
    }

    private void mute() {
        if (change.getMuteMs() == 0) {
            edit(subject, ParticipantRecord.Builder::clearMutedUntilMs);
        } else {
            editParticipant(user -> user.setMutedUntilMs(progress.logTime + change.getMuteMs()));
        }
    }

    private void admit(String name, RoomRole role) {
        ParticipantRecord present = rows.participant(channel, name);
        require(!present.getBanned(), "user", name, "one who is not banned from " + channel);
        if (!takesPart(present)) {
            long invitation = byUser && !name.equals(author)
                    ? Hashing.sha256().hashString(name + "\0" + author, UTF_8).asLong() | 1
                    : 0;
            checkLimits(name, invitation);
            edit(
                    name,
                    user -> user.setRole(role)
                            .setInvitation(invitation)
                            .clearStaysOut()
                            .setJoinedSerial(serial)
                            .setJoinedMs(progress.logTime)
                            .setHistoryHidden(room.getHideHistory()));
        }
    }

    /**
     * Other users cannot fill a user's list, so the user and the backend can always add to it. Each of them adds only
     * while more places are free than they have filled, so the last ones are left to others.
     */
    private void checkLimits(String name, long invitation) {
        if (room.getParticipants() >= Limits.PARTICIPANTS_MAX) {
            throw new ReplicationException(RoomRefusals.limit(
                    "participants of " + channel, room.getParticipants() + 1L, "at most " + Limits.PARTICIPANTS_MAX));
        }
        boolean invited = invitation != 0;
        long max = progress.policy.getUserRoomsMax() * (invited ? 3L : 4L) / 4;
        long count = rows.roomCount(name);
        if (count >= max) {
            throw new ReplicationException(RoomRefusals.limit(
                    "rooms of user " + Printable.excerpt(name) + " in this shard",
                    count + 1,
                    "at most " + max + (invited ? " when another user adds them" : "")));
        }
        long own = invited ? rows.invitationCount(name, invitation) : 0;
        if (own >= max - count) {
            throw new ReplicationException(RoomRefusals.limit(
                    "rooms in this shard to which you have added " + Printable.excerpt(name),
                    own + 1,
                    "at most " + (max - count) + " while they have so many"));
        }
    }

    private ParticipantRecord.Builder expel(ParticipantRecord.Builder user) {
        long mutedUntil = user.getMutedUntilMs() > progress.logTime ? user.getMutedUntilMs() : 0;
        boolean banned = user.getBanned();
        return user.clear().setMutedUntilMs(mutedUntil).setBanned(banned);
    }

    private void editParticipant(Consumer<ParticipantRecord.Builder> edit) {
        require(takesPart(rows.participant(channel, subject)), "user", subject, "a participant of " + channel);
        edit(subject, edit);
    }

    private void edit(String name, Consumer<ParticipantRecord.Builder> edit) {
        ParticipantRecord stored = rows.participant(channel, name);
        ParticipantRecord.Builder builder = stored.toBuilder();
        edit.accept(builder);
        ParticipantRecord edited = builder.build();
        if (!edited.equals(stored)) {
            changed.put(name, edited);
            room.setParticipants(room.getParticipants() + (takesPart(edited) ? 1 : 0) - (takesPart(stored) ? 1 : 0));
        }
    }

    /** A user must not make a room of what a service has published for others. */
    private void requireNoMessages() {
        require(!byUser || serial == 1, "channel", channel, "a name that no room has");
    }

    private void requireNotDirect() {
        require(!room.getDirect(), "channel", channel, "a room that is no direct conversation");
    }

    private String name() {
        return channel.substring(channel.indexOf(':') + 1);
    }

    private static void require(boolean holds, String name, String value, String expected) {
        if (!holds) {
            throw new ReplicationException(RoomRefusals.conflict(name, value, expected));
        }
    }
}
