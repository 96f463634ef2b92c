package dev.skein.replication.shard.room;

import static dev.skein.replication.shard.room.RoomRows.takesPart;

import dev.skein.core.FeatureLevel;
import dev.skein.proto.replication.v1.ChannelState;
import dev.skein.proto.replication.v1.ParticipantRecord;
import dev.skein.proto.replication.v1.RoomRecord;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.shard.row.PendingWrites;
import dev.skein.replication.shard.row.Progress;
import dev.skein.replication.shard.row.RowWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/** Writes the records of rooms, and keeps the indexes by user and of open rooms equal to them. Owned by the apply thread. */
final class RoomWriter {

    private final PendingWrites writes;
    private final Progress progress;
    private final RoomRows rows;

    /** False once it is known that no deleted room has records left. */
    private boolean mayBeClearing = true;

    RoomWriter(PendingWrites writes, Progress progress) {
        this.writes = writes;
        this.progress = progress;
        this.rows = new RoomRows(writes);
    }

    /** Takes a record of a restore, whose channel ends at this serial and time. A room's own record comes first. */
    void restore(ChannelState state, long lastSerial, long lastMillis) {
        String channel = state.getChannel();
        RoomRecord stored = rows.record(channel);
        if (stored == null ? !state.hasRoom() : stored.getDeleted()) {
            return;
        }
        RoomRecord.Builder room = stored == null ? restored(state.getRoom(), lastSerial) : stored.toBuilder();
        for (ParticipantRecord user : room.getDeleted() ? List.<ParticipantRecord>of() : state.getParticipantsList()) {
            ParticipantRecord restored = user.toBuilder()
                    .clearUser()
                    .setJoinedSerial(Math.min(user.getJoinedSerial(), lastSerial + 1))
                    .setDeletedSerial(Math.min(user.getDeletedSerial(), lastSerial))
                    .build();
            if (isCurrent() && RoomRows.owns(user) && !RoomRows.owns(rows.participant(channel, user.getUser()))) {
                room.setOwners(room.getOwners() + 1);
            }
            room.setParticipants(room.getParticipants() + put(channel, user.getUser(), restored));
        }
        put(channel, room.build());
        long activityMillis = Math.min(state.getRoom().getActivityMs(), lastMillis);
        if (activityMillis != 0) {
            setActivity(channel, activityMillis);
        }
    }

    /** Later serials will be assigned again. */
    private static RoomRecord.Builder restored(RoomRecord room, long lastSerial) {
        return room.toBuilder()
                .clearActivityMs()
                .clearParticipants()
                .clearOwners()
                .setDeletedSerial(Math.min(room.getDeletedSerial(), lastSerial))
                .clearPins()
                .addAllPins(room.getPinsList().stream()
                        .filter(pin -> pin <= lastSerial)
                        .toList());
    }

    /** The shard has reached feature level 9. */
    void indexOpenRooms() {
        for (List<String> some = rows.directory("", "", true, 1_024);
                !some.isEmpty();
                some = rows.directory("", some.getLast(), true, 1_024)) {
            some.stream()
                    .filter(channel ->
                            Objects.requireNonNull(rows.room(channel)).getOpen())
                    .forEach(channel -> writes.put(RoomRows.userKey("", RoomRows.OPEN, channel), row(0)));
        }
    }

    void put(String channel, RoomRecord room) {
        if (isCurrent()) {
            RoomRecord before = Objects.requireNonNullElse(rows.record(channel), RoomRecord.getDefaultInstance());
            indexKeys(channel, before).forEach(writes::remove);
            indexKeys(channel, room).forEach(key -> writes.put(key, row(0)));
        }
        put(RoomRows.key(Keys.ROOMS, channel), room.toByteArray());
    }

    /** Replaces a record in both tables. Returns by how much the number of participants has changed. */
    int put(String channel, String user, ParticipantRecord record) {
        ParticipantRecord before = rows.participant(channel, user);
        byte[] key = RoomRows.participantKey(channel, user);
        if (!before.equals(ParticipantRecord.getDefaultInstance())) {
            writes.remove(key);
            writes.remove(indexKey(channel, user, before));
        }
        if (!record.equals(ParticipantRecord.getDefaultInstance())) {
            put(key, record.toByteArray());
            writes.put(indexKey(channel, user, record), RoomRows.indexRow(record));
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

    void setActivity(String channel, long millis) {
        setCount(RoomRows.key(Keys.ROOM_ACTIVITY, channel), millis);
    }

    /** Removes some of a deleted room's records, and returns how many. The rest is left to {@link #sweep}. */
    int clear(String channel, int max) {
        List<ParticipantRecord> left = rows.participants(channel, "", max + 1);
        left.stream().limit(max).forEach(each -> put(channel, each.getUser(), ParticipantRecord.getDefaultInstance()));
        setCount(RoomRows.userKey("", RoomRows.CLEARING, channel), left.size() > max ? 1 : 0);
        mayBeClearing |= left.size() > max;
        return Math.min(max, left.size());
    }

    boolean isClearing() {
        mayBeClearing = mayBeClearing && !rows.roomsOf("", RoomRows.CLEARING, 1).isEmpty();
        return mayBeClearing;
    }

    void sweep(int max) {
        for (int left = max; left > 0 && isClearing(); ) {
            left -= 1 + clear(rows.roomsOf("", RoomRows.CLEARING, 1).getFirst().getChannel(), left);
        }
    }

    private boolean isCurrent() {
        return progress.hasLevel(FeatureLevel.SAFE_DEFAULTS);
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

    private void put(byte[] key, byte[] value) {
        writes.put(key, value);
        progress.digest.add(Arrays.hashCode(value));
    }

    private static List<byte[]> indexKeys(String channel, RoomRecord room) {
        List<byte[]> keys = new ArrayList<>(2);
        if (!room.getDescribedBy().isEmpty()) {
            keys.add(RoomRows.userKey(room.getDescribedBy(), RoomRows.DESCRIBED, channel));
        }
        if (room.getOpen()) {
            keys.add(RoomRows.userKey("", RoomRows.OPEN, channel));
        }
        return keys;
    }

    private static byte[] indexKey(String channel, String user, ParticipantRecord record) {
        return RoomRows.userKey(user, takesPart(record) ? RoomRows.PRESENT : RoomRows.FORMER, channel);
    }

    private static byte[] row(long number) {
        return new RowWriter().number(number).done();
    }
}
