package dev.skein.replication.shard.room;

import static dev.skein.replication.shard.room.RoomRows.takesPart;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import dev.skein.core.FeatureLevel;
import dev.skein.core.Limits;
import dev.skein.core.text.Printable;
import dev.skein.proto.client.v1.RoomRole;
import dev.skein.proto.replication.v1.ParticipantRecord;
import dev.skein.proto.replication.v1.RoomRecord;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.shard.row.Progress;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A room and its participants while one message changes them. It writes nothing. Used once, by the apply thread. */
final class RoomDraft {

    final RoomRows rows;
    final Progress progress;
    final String channel;
    final long serial;
    final RoomRecord.Builder room;

    private final @Nullable RoomRecord stored;
    private final long timeMillis;

    /** The records that differ from the stored ones. */
    private final Map<String, ParticipantRecord> changed = new LinkedHashMap<>();

    /**
     * @param serial of the message
     * @param timeMillis the time that its readers are shown
     */
    RoomDraft(RoomRows rows, Progress progress, String channel, long serial, long timeMillis) {
        this.rows = rows;
        this.progress = progress;
        this.channel = channel;
        this.serial = serial;
        this.timeMillis = timeMillis;
        this.stored = rows.record(channel);
        this.room = stored == null ? RoomRecord.newBuilder() : stored.toBuilder();
    }

    /** False while a log from below feature level 9 is replayed. */
    boolean isCurrent() {
        return progress.hasLevel(FeatureLevel.SAFE_DEFAULTS);
    }

    boolean existed() {
        return stored != null && !stored.getDeleted();
    }

    boolean changesRoom() {
        return !room.build().equals(stored);
    }

    Map<String, ParticipantRecord> changedParticipants() {
        return changed;
    }

    ParticipantRecord participant(String name) {
        ParticipantRecord edited = changed.get(name);
        return edited == null ? rows.participant(channel, name) : edited;
    }

    /** Takes a name that no room has. */
    void begin() {
        require(
                !room.getDeleted() || !rows.isClearing(channel),
                "channel",
                channel,
                "a name whose deletion has ended; retry in some seconds");
        room.clearDeleted();
    }

    /** @param inviter the other user who adds them; empty if they join, or a service adds them */
    void admit(String name, RoomRole role, String inviter) {
        if (!takesPart(participant(name))) {
            long invitation = inviter.isEmpty()
                    ? 0
                    : Hashing.sha256().hashString(name + "\0" + inviter, UTF_8).asLong() | 1;
            checkLimits(name, invitation);
            seat(name, role, invitation);
        }
    }

    /** Makes a user a participant, whatever the limits say. */
    void seat(String name, RoomRole role, long invitation) {
        edit(
                name,
                user -> user.setRole(role)
                        .setInvitation(invitation)
                        .clearStaysOut()
                        .clearAway()
                        .setJoinedSerial(serial)
                        .setJoinedMs(timeMillis)
                        .setDeletedSerial(room.getDeletedSerial())
                        .setHistoryHidden(room.getHideHistory()));
    }

    /** Keeps what leaving and returning must not undo. */
    ParticipantRecord.Builder expel(ParticipantRecord.Builder user) {
        ParticipantRecord before = user.build();
        return user.clear()
                .setMutedUntilMs(before.getMutedUntilMs() > progress.logTime ? before.getMutedUntilMs() : 0)
                .setBanned(before.getBanned())
                .setAdded(before.getAdded())
                .setStaysOut(before.getStaysOut() && isCurrent());
    }

    void editParticipant(String name, Consumer<ParticipantRecord.Builder> edit) {
        require(takesPart(participant(name)), "user", name, "a participant of " + channel);
        edit(name, edit);
    }

    void edit(String name, Consumer<ParticipantRecord.Builder> edit) {
        ParticipantRecord before = participant(name);
        ParticipantRecord.Builder builder = before.toBuilder();
        edit.accept(builder);
        ParticipantRecord after = builder.build();
        if (after.equals(before)) {
            return;
        }
        changed.put(name, after);
        if (!room.getDeleted()) {
            room.setParticipants(room.getParticipants() + (takesPart(after) ? 1 : 0) - (takesPart(before) ? 1 : 0));
        }
        if (isCurrent()) {
            int more = (RoomRows.owns(after) ? 1 : 0) - (RoomRows.owns(before) ? 1 : 0);
            room.setOwners(Math.max(0, room.getOwners() + more));
        }
    }

    void requireNotDirect() {
        require(!room.getDirect(), "channel", channel, "a room that is no direct conversation");
    }

    static void require(boolean holds, String name, String value, String expected) {
        if (!holds) {
            throw new ReplicationException(RoomRefusals.conflict(name, value, expected));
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
}
