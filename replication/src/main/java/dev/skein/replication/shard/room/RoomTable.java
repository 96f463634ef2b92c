package dev.skein.replication.shard.room;

import static dev.skein.replication.shard.room.RoomRows.takesPart;

import dev.skein.core.FeatureLevel;
import dev.skein.proto.client.v1.ChangeKind;
import dev.skein.proto.client.v1.HistoryGap;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.node.v1.RoomActivity;
import dev.skein.proto.replication.v1.ChannelState;
import dev.skein.proto.replication.v1.ParticipantRecord;
import dev.skein.proto.replication.v1.Removal;
import dev.skein.proto.replication.v1.RoomRecord;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.shard.channel.ChannelHead;
import dev.skein.replication.shard.channel.ChannelTable;
import dev.skein.replication.shard.channel.RemovalCause;
import dev.skein.replication.shard.channel.RemovalListener;
import dev.skein.replication.shard.channel.TrimmedRun;
import dev.skein.replication.shard.dedup.Publication;
import dev.skein.replication.shard.row.MessageFields;
import dev.skein.replication.shard.row.PendingWrites;
import dev.skein.replication.shard.row.Progress;
import dev.skein.replication.shard.row.Refusals;
import dev.skein.wire.Authors;
import dev.skein.wire.ChangeKinds;
import dev.skein.wire.MessageTimes;
import dev.skein.wire.ReceiptRuns;
import dev.skein.wire.RoomChanges;
import dev.skein.wire.SectionView;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * What apply does in a namespace with participants. It checks each user's section at its place in the log, so a user
 * who is removed at one serial writes nothing after it. A message costs a few reads and one write here, however many
 * participants its room has. Owned by the apply thread.
 */
public final class RoomTable implements RemovalListener {

    /** Participants whom a deletion removes at once, and then each entry of cleanup. */
    private static final int CLEARED_MAX = 1_024;

    private final BiPredicate<String, Long> hasMessage;
    private final Progress progress;
    private final ChannelTable channels;
    private final RoomRows rows;
    private final RoomWriter writer;

    /** The messages of the rooms that the present entry has deleted. */
    private final List<Removal> purges = new ArrayList<>(0);

    /** Of the present batch. It affects no stored state. */
    private final Set<RoomActivity> activity = new LinkedHashSet<>();

    /** @param hasMessage whether a serial of a channel is a message that can be read */
    public RoomTable(
            PendingWrites writes, Progress progress, ChannelTable channels, BiPredicate<String, Long> hasMessage) {
        this.hasMessage = hasMessage;
        this.progress = progress;
        this.channels = channels;
        this.rows = new RoomRows(writes);
        this.writer = new RoomWriter(writes, progress);
    }

    /** Why a user may not write a section, or null. All its messages have one author, and a change comes alone. */
    public static @Nullable Error denial(RoomRows rows, SectionView section, Progress progress) {
        MessageBody body = MessageFields.decode(section.message(0));
        String author = Authors.user(body);
        Error denied = null;
        for (int part = 0; denied == null && part < section.parts(); part++) {
            denied = RoleRules.of(
                            rows,
                            section.channel(part),
                            author,
                            progress.logTime,
                            progress.hasLevel(FeatureLevel.SAFE_DEFAULTS))
                    .denial(body);
        }
        return denied;
    }

    /** A refusal, or the receipt of a room change without effect. Null if the section is to go on. */
    public @Nullable Publication check(SectionView section) {
        Error denied = section.byUser() ? denial(rows, section, progress) : null;
        if (denied != null) {
            return new Publication.Postponed(denied);
        }
        if (!isRoomChange(section)) {
            return null;
        }
        if (!isCurrent()
                && RoomChanges.hasNewFields(
                        MessageFields.decode(section.message(0)).getChange().getRoom())) {
            return new Publication.Postponed(Refusals.changesPending());
        }
        long last = channels.lastSerial(section.channel(0));
        try {
            RoomDraft draft = edit(section, last + 1);
            if (draft.changesRoom() || !draft.changedParticipants().isEmpty()) {
                return null;
            }
        } catch (ReplicationException refused) {
            // Clients expect these to use their sequence, as they do for a change of a message.
            Reason reason = refused.error().getReason();
            return reason == Reason.REASON_VERSION_CONFLICT || reason == Reason.REASON_TARGET_NOT_FOUND
                    ? new Publication.Denied(refused.error())
                    : new Publication.Postponed(refused.error());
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
        return ChangeKinds.addsText(body.getChange())
                && RoomRows.moderates(rows.participant(section.channel(0), Authors.user(body)));
    }

    /** The longest pause that the own slow mode of a section's rooms asks of its author; 0 if none does. */
    public long slowModeMillis(SectionView section) {
        long longest = 0;
        for (int part = 0; section.byUser() && !section.ephemeral() && part < section.parts(); part++) {
            RoomRecord room = rows.room(section.channel(part));
            if (room != null && room.getSlowModeMs() > longest) {
                MessageBody body = MessageFields.decode(section.message(0));
                boolean isSpared = !ChangeKinds.addsText(body.getChange())
                        || RoomRows.moderates(rows.participant(section.channel(part), Authors.user(body)));
                longest = isSpared ? longest : room.getSlowModeMs();
            }
        }
        return longest;
    }

    /** A section that has passed {@link #check} has added its messages from an ordinal on to a channel, from a serial on. */
    public void stored(String channel, SectionView section, int ordinal, int count, long serial) {
        if (!MessageFields.hasChange(section, 0)) {
            added(channel, section, ordinal, count, serial);
            return;
        }
        MessageBody body = MessageFields.decode(section.message(0));
        ChangeKind kind = body.getChange().getKind();
        if (kind == ChangeKind.CHANGE_KIND_ROOM) {
            write(edit(section, serial));
        } else if (kind == ChangeKind.CHANGE_KIND_READ) {
            marked(channel, Authors.user(body));
        } else if (ChangeKinds.isRevision(kind)) {
            note(channel, "");
        }
    }

    /** Takes a record of a restore, whose channel ends at this serial and time. A room's own record comes first. */
    public void restore(ChannelState state, long lastSerial, long lastMillis) {
        writer.restore(state, lastSerial, lastMillis);
    }

    /** The shard has reached feature level 9. */
    public void upgrade() {
        writer.indexOpenRooms();
    }

    /** The messages of the rooms that were deleted since the last call. The caller removes them. */
    public List<Removal> takePurges() {
        List<Removal> taken = List.copyOf(purges);
        purges.clear();
        return taken;
    }

    /** Whether {@link #sweep} has work. */
    public boolean isClearing() {
        return progress.hasParticipants() && writer.isClearing();
    }

    /** Removes some participants of deleted rooms. */
    public void sweep(long max) {
        writer.sweep((int) Math.min(max, CLEARED_MAX));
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

    private boolean isCurrent() {
        return progress.hasLevel(FeatureLevel.SAFE_DEFAULTS);
    }

    private void added(String channel, SectionView section, int ordinal, int count, long serial) {
        note(channel, "");
        if (!isCurrent()) {
            writer.setActivity(channel, progress.logTime);
            return;
        }
        for (int i = count - 1; i >= 0; i--) {
            MessageBody body = MessageFields.decode(section.message(ordinal + i));
            if (body.getThread() == 0) {
                writer.setActivity(channel, MessageTimes.of(body, progress.logTime));
                break;
            }
        }
        if (RoomChanges.isDirect(channel)) {
            RoomDraft draft = new RoomDraft(rows, progress, channel, serial, progress.logTime);
            DirectEdit.bringBack(draft);
            if (!draft.changedParticipants().isEmpty()) {
                write(draft);
            }
        }
    }

    private RoomDraft edit(SectionView section, long serial) {
        MessageBody body = MessageFields.decode(section.message(0));
        String channel = section.channel(0);
        long millis = Math.min(progress.logTime, MessageTimes.of(body, progress.logTime));
        RoomDraft draft = new RoomDraft(rows, progress, channel, serial, millis);

        new RoomEdit(draft, body, section.byUser()).plan(pin -> hasMessage.test(channel, pin));
        return draft;
    }

    private void write(RoomDraft draft) {
        String channel = draft.channel;
        if (draft.changesRoom()) {
            writer.put(channel, draft.room.build());
            note(channel, "");
        }
        draft.changedParticipants().forEach((user, record) -> {
            if (writer.put(channel, user, record) != 0 || takesPart(record)) {
                note(channel, user);
            }
        });
        if (draft.room.getDirect()) {
            // Each user's entry shows whether they have blocked the other.
            note(channel, "");
        }
        if (draft.room.getDeletedSerial() == draft.serial) {
            writer.setActivity(channel, 0);
            writer.clear(channel, CLEARED_MAX);
            purges.add(Removal.newBuilder()
                    .setChannel(channel)
                    .setFirstSerial(1)
                    .setLastSerial(draft.serial - 1)
                    .build());
        }
    }

    private void marked(String channel, String user) {
        ParticipantRecord record = rows.participant(channel, user);
        if (record.getMarkedUnread()) {
            writer.put(channel, user, record.toBuilder().clearMarkedUnread().build());
        }
        if (takesPart(record)) {
            note(channel, user);
        }
    }

    private void note(String channel, String user) {
        activity.add(RoomActivity.newBuilder().setChannel(channel).setUser(user).build());
    }
}
