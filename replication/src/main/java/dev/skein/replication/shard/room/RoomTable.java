package dev.skein.replication.shard.room;

import static dev.skein.replication.shard.room.RoomRows.takesPart;

import dev.skein.core.FeatureLevel;
import dev.skein.proto.client.v1.ChangeKind;
import dev.skein.proto.client.v1.HistoryGap;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.node.v1.RoomActivity;
import dev.skein.proto.replication.v1.ChannelState;
import dev.skein.proto.replication.v1.ParticipantRecord;
import dev.skein.proto.replication.v1.RoomRecord;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.shard.channel.ChannelHead;
import dev.skein.replication.shard.channel.ChannelTable;
import dev.skein.replication.shard.channel.RemovalCause;
import dev.skein.replication.shard.channel.RemovalListener;
import dev.skein.replication.shard.channel.TrimmedRun;
import dev.skein.replication.shard.dedup.Publication;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.shard.row.MessageFields;
import dev.skein.replication.shard.row.PendingWrites;
import dev.skein.replication.shard.row.Progress;
import dev.skein.replication.shard.row.RowWriter;
import dev.skein.wire.Authors;
import dev.skein.wire.ChangeKinds;
import dev.skein.wire.ReceiptRuns;
import dev.skein.wire.SectionView;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What apply does in a namespace with participants. It checks each user's section at its place in the log, so a user
 * who is removed at one serial writes nothing after it. A message costs one read and one write here, however many
 * participants its room has. Owned by the apply thread.
 */
public final class RoomTable implements RemovalListener {

    private final PendingWrites writes;
    private final Progress progress;
    private final ChannelTable channels;
    private final RoomRows rows;

    /** Of the present batch. It affects no stored state. */
    private final Set<RoomActivity> activity = new LinkedHashSet<>();

    public RoomTable(PendingWrites writes, Progress progress, ChannelTable channels) {
        this.writes = writes;
        this.progress = progress;
        this.channels = channels;
        this.rows = new RoomRows(writes);
    }

    /** Why a user may not write a section, or null. All its messages have one author, and a change comes alone. */
    public static @Nullable Error denial(RoomRows rows, SectionView section, long timeMillis) {
        MessageBody body = MessageFields.decode(section.message(0));
        String author = Authors.user(body);
        Error denied = null;
        for (int part = 0; denied == null && part < section.parts(); part++) {
            denied = new RoleRules(rows, section.channel(part), author, timeMillis).denial(body.getChange());
        }
        return denied;
    }

    /** A refusal, or the receipt of a room change without effect. Null if the section is to go on. */
    public @Nullable Publication check(SectionView section) {
        Error denied = section.byUser() ? denial(rows, section, progress.logTime) : null;
        if (denied != null) {
            return new Publication.Postponed(denied);
        }
        if (!isRoomChange(section)) {
            return null;
        }
        long last = channels.lastSerial(section.channel(0));
        try {
            if (!edit(section, last + 1).changesNothing()) {
                return null;
            }
        } catch (ReplicationException refused) {
            return new Publication.Postponed(refused.error());
        }
        ReceiptRuns receipts = new ReceiptRuns(progress.epoch());
        receipts.add(last, progress.shardSerial, progress.logTime, true);
        return new Publication.Taken(receipts.build());
    }

    public static boolean isRoomChange(SectionView section) {
        return section.messages() == 1
                && MessageFields.hasChange(section, 0)
                && ChangeKinds.isOfRoom(MessageFields.decode(section.message(0)).getChange());
    }

    /** Whether it is a read marker whose author has flagged the room. */
    public boolean clearsUnread(SectionView section) {
        MessageBody body = MessageFields.decode(section.message(0));
        return ChangeKinds.isMarker(body.getChange())
                && rows.participant(section.channel(0), Authors.user(body)).getMarkedUnread();
    }

    /** Whether slow mode spares a section. */
    public boolean isOfModerator(SectionView section) {
        MessageBody body = MessageFields.decode(section.message(0));
        return !body.hasChange() && RoomRows.moderates(rows.participant(section.channel(0), Authors.user(body)));
    }

    /** A section that has passed {@link #check} has added messages to a channel, from this serial on. */
    public void stored(String channel, SectionView section, long serial) {
        if (!MessageFields.hasChange(section, 0)) {
            setActivity(channel, progress.logTime);
            note(channel, "");
            return;
        }
        MessageBody body = MessageFields.decode(section.message(0));
        ChangeKind kind = body.getChange().getKind();
        if (kind == ChangeKind.CHANGE_KIND_ROOM) {
            write(channel, edit(section, serial));
        } else if (kind == ChangeKind.CHANGE_KIND_READ) {
            marked(channel, Authors.user(body));
        } else if (ChangeKinds.isRevision(kind)) {
            note(channel, "");
        }
    }

    /** Takes a record of a restore, whose channel ends at this serial and time. A room's own record comes first. */
    public void restore(ChannelState state, long lastSerial, long lastMillis) {
        String channel = state.getChannel();
        RoomRecord stored = rows.room(channel);
        if (stored == null && !state.hasRoom()) {
            return;
        }
        RoomRecord.Builder room =
                stored == null ? state.getRoom().toBuilder().clearActivityMs().clearParticipants() : stored.toBuilder();
        for (ParticipantRecord user : state.getParticipantsList()) {
            ParticipantRecord restored = user.toBuilder()
                    .clearUser()
                    .setJoinedSerial(Math.min(user.getJoinedSerial(), lastSerial + 1))
                    .build();
            room.setParticipants(room.getParticipants() + put(channel, user.getUser(), restored));
        }
        put(channel, room.build());
        long activityMillis = Math.min(state.getRoom().getActivityMs(), lastMillis);
        if (activityMillis != 0) {
            setActivity(channel, activityMillis);
        }
    }

    /** What has changed in users' lists since the last call. */
    public List<RoomActivity> takeActivity() {
        List<RoomActivity> taken = List.copyOf(activity);
        activity.clear();
        return taken;
    }

    @Override
    public void hidden(ChannelHead head, HistoryGap range, RemovalCause cause) {
        boolean shows = switch (cause) {
            case DELETED, DELETED_BY_CHANGE, EXPIRED, LETTER_ENDED -> true;
            case RESTORED,
                    SUPERSEDED,
                    WITH_ORIGINAL,
                    WITH_TRIMMED_ORIGINAL,
                    REPLACED_BY_EDIT,
                    REPLACED_BY_MARKER,
                    COMPACTED,
                    REACTION_CLEARED -> false;
        };
        if (shows && progress.hasParticipants()) {
            note(head.channel(), "");
        }
    }

    @Override
    public void trimmed(ChannelHead head, TrimmedRun run) {
        if (progress.hasParticipants() && run.wasReadable()) {
            note(head.channel(), "");
        }
    }

    private RoomEdit edit(SectionView section, long serial) {
        MessageBody body = MessageFields.decode(section.message(0));
        return new RoomEdit(rows, progress, section.channel(0), serial, body, section.byUser());
    }

    private void write(String channel, RoomEdit edit) {
        if (edit.changesRoom()) {
            put(channel, edit.room());
            note(channel, "");
        }
        edit.participants().forEach((user, record) -> {
            if (put(channel, user, record) != 0 || takesPart(record)) {
                note(channel, user);
            }
        });
    }

    private void marked(String channel, String user) {
        ParticipantRecord record = rows.participant(channel, user);
        if (record.getMarkedUnread()) {
            put(channel, user, record.toBuilder().clearMarkedUnread().build());
        }
        if (takesPart(record)) {
            note(channel, user);
        }
    }

    private void put(String channel, RoomRecord room) {
        if (progress.hasLevel(FeatureLevel.SAFE_DEFAULTS)) {
            RoomRecord before = rows.room(channel);
            if (before != null && !before.getDescribedBy().isEmpty()) {
                writes.remove(RoomRows.userKey(before.getDescribedBy(), RoomRows.DESCRIBED, channel));
            }
            if (!room.getDescribedBy().isEmpty()) {
                writes.put(RoomRows.userKey(room.getDescribedBy(), RoomRows.DESCRIBED, channel), row(0));
            }
        }
        put(RoomRows.key(Keys.ROOMS, channel), room.toByteArray());
    }

    /** Replaces a record in both tables. Returns by how much the number of participants has changed. */
    private int put(String channel, String user, ParticipantRecord record) {
        ParticipantRecord before = rows.participant(channel, user);
        byte[] key = RoomRows.participantKey(channel, user);
        if (!before.equals(ParticipantRecord.getDefaultInstance())) {
            writes.remove(key);
            writes.remove(indexKey(channel, user, before));
        }
        if (!record.equals(ParticipantRecord.getDefaultInstance())) {
            put(key, record.toByteArray());
            writes.put(indexKey(channel, user, record), row(record.getJoinedMs()));
        }
        int more = (takesPart(record) ? 1 : 0) - (takesPart(before) ? 1 : 0);
        if (more != 0) {
            setCount(RoomRows.userKey(user, RoomRows.COUNT, ""), rows.roomCount(user) + more);
        }
        if (before.getInvitation() != record.getInvitation()) {
            countInvitation(user, before.getInvitation(), -1);
            countInvitation(user, record.getInvitation(), 1);
        }
        return more;
    }

    private void countInvitation(String user, long invitation, int more) {
        if (invitation != 0) {
            setCount(RoomRows.invitationKey(user, invitation), rows.invitationCount(user, invitation) + more);
        }
    }

    private void setCount(byte[] key, long count) {
        if (count == 0) {
            writes.remove(key);
        } else {
            writes.put(key, row(count));
        }
    }

    private void setActivity(String channel, long millis) {
        writes.put(RoomRows.key(Keys.ROOM_ACTIVITY, channel), row(millis));
    }

    private void put(byte[] key, byte[] value) {
        writes.put(key, value);
        progress.digest.add(Arrays.hashCode(value));
    }

    private void note(String channel, String user) {
        activity.add(RoomActivity.newBuilder().setChannel(channel).setUser(user).build());
    }

    private static byte[] indexKey(String channel, String user, ParticipantRecord record) {
        return RoomRows.userKey(user, takesPart(record) ? RoomRows.PRESENT : RoomRows.FORMER, channel);
    }

    private static byte[] row(long number) {
        return new RowWriter().number(number).done();
    }
}
