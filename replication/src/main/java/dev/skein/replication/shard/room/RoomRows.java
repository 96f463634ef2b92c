package dev.skein.replication.shard.room;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.primitives.Bytes;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import dev.skein.proto.client.v1.RoomRole;
import dev.skein.proto.node.v1.RankedRoom;
import dev.skein.proto.replication.v1.ParticipantRecord;
import dev.skein.proto.replication.v1.RoomRecord;
import dev.skein.proto.replication.v1.RoomRecordOrBuilder;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.shard.row.RowReader;
import dev.skein.replication.shard.row.RowWriter;
import dev.skein.replication.shard.row.StateBrokenException;
import dev.skein.replication.store.Cursor;
import dev.skein.replication.store.StoreReader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The keys of the tables of rooms, and lookups in them. */
public record RoomRows(StoreReader state) {

    /** The parts of a user's rows in {@link Keys#USER_ROOMS}. */
    static final byte COUNT = 0;

    static final byte PRESENT = 1;

    /** Rooms that keep a ban or a mute. They are apart, so that bans cannot slow down a user's list. */
    static final byte FORMER = 2;

    /** For each user who has added this one to rooms, to how many of the present ones. */
    private static final byte INVITATIONS = 3;

    /** Rooms whose description the user has written. */
    static final byte DESCRIBED = 4;

    /** Of the nameless user, from feature level 9 on: the open rooms. */
    static final byte OPEN = 5;

    /** Likewise: the deleted rooms that still have records of participants. */
    static final byte CLEARING = 6;

    private static final byte[] NOTHING = {};

    public static boolean takesPart(ParticipantRecord user) {
        return user.getRole() != RoomRole.ROOM_ROLE_UNSPECIFIED;
    }

    public static boolean moderates(ParticipantRecord user) {
        return user.getRoleValue() >= RoomRole.ROOM_ROLE_MODERATOR_VALUE;
    }

    static boolean owns(ParticipantRecord user) {
        return user.getRole() == RoomRole.ROOM_ROLE_OWNER;
    }

    public static long version(RoomRecordOrBuilder room) {
        return room.getUpdates() + 1;
    }

    /** The first serial that a user may read; 0 if they are no participant. */
    public static long firstSerial(ParticipantRecord user) {
        if (!takesPart(user)) {
            return 0;
        }
        return user.getHistoryHidden() ? user.getJoinedSerial() : user.getDeletedSerial() + 1;
    }

    public @Nullable RoomRecord room(String channel) {
        RoomRecord room = record(channel);
        return room == null || room.getDeleted() ? null : room;
    }

    /** The same, or else what is left of a deleted room. */
    public @Nullable RoomRecord record(String channel) {
        byte[] row = state.get(key(Keys.ROOMS, channel));
        return row == null ? null : parse(RoomRecord.parser(), row);
    }

    /** The time of the last message that is no change or reply; 0 if there was none. */
    public long activityMillis(String channel) {
        return number(state.get(key(Keys.ROOM_ACTIVITY, channel)));
    }

    /** The default instance if the room keeps nothing about the user. */
    public ParticipantRecord participant(String channel, String user) {
        byte[] row = state.get(participantKey(channel, user));
        return row == null ? ParticipantRecord.getDefaultInstance() : parse(ParticipantRecord.parser(), row);
    }

    /** The same, unless it is left over from a deleted room. Whatever admits a user asks this. */
    public ParticipantRecord own(String channel, String user) {
        return own(room(channel), channel, user);
    }

    /** The same for a caller that has read the room. */
    public ParticipantRecord own(@Nullable RoomRecord room, String channel, String user) {
        return room == null ? ParticipantRecord.getDefaultInstance() : participant(channel, user);
    }

    boolean isClearing(String channel) {
        return state.get(userKey("", CLEARING, channel)) != null;
    }

    /** The names of the first open rooms, or of all rooms, that have a prefix and follow a name. */
    public List<String> directory(String prefix, String after, boolean all, int max) {
        byte[] table = all ? Keys.start(Keys.ROOMS) : userKey("", OPEN, "");
        byte[] first = Bytes.concat(table, prefix.getBytes(UTF_8));
        byte[] next = Bytes.concat(table, after.getBytes(UTF_8), new byte[] {1});
        byte[] end = Bytes.concat(first, new byte[] {-1});
        List<String> found = new ArrayList<>();
        if (Arrays.compareUnsigned(next, end) >= 0) {
            return found;
        }
        try (Cursor rows = state.ascending(Arrays.compareUnsigned(first, next) > 0 ? first : next, end)) {
            while (found.size() < max && rows.next()) {
                if (!all) {
                    found.add(text(rows.key(), table.length));
                } else if (!parse(RoomRecord.parser(), rows.value()).getDeleted()) {
                    found.add(Keys.headChannel(rows.key()));
                }
            }
        }
        return found;
    }

    /** The first records after a name, each with its user. No user has the empty name. */
    public List<ParticipantRecord> participants(String channel, String after, int max) {
        byte[] end = key(Keys.PARTICIPANTS, channel);
        int nameAt = end.length;
        end[nameAt - 1]++;
        List<ParticipantRecord> found = new ArrayList<>();
        try (Cursor rows = state.ascending(Keys.after(participantKey(channel, after)), end)) {
            while (found.size() < max && rows.next()) {
                found.add(parse(ParticipantRecord.parser(), rows.value()).toBuilder()
                        .setUser(text(rows.key(), nameAt))
                        .build());
            }
        }
        return found;
    }

    /** In how many of the shard's rooms a user is a participant. */
    long roomCount(String user) {
        return number(state.get(userKey(user, COUNT, "")));
    }

    /** How many of those rooms have the same {@link ParticipantRecord#getInvitation}. */
    long invitationCount(String user, long invitation) {
        return number(state.get(invitationKey(user, invitation)));
    }

    static byte[] invitationKey(String user, long invitation) {
        return userKey(user, INVITATIONS, Long.toHexString(invitation));
    }

    /** A user's rooms by name, each with the time at which they joined as its activity. */
    public List<RankedRoom> roomsOf(String user) {
        return roomsOf(user, PRESENT, Integer.MAX_VALUE);
    }

    /** Some of the rooms that keep anything of a user. A room may come twice. */
    public List<RankedRoom> knowing(String user, int max) {
        return Stream.of(PRESENT, FORMER, DESCRIBED)
                .flatMap(part -> roomsOf(user, part, max).stream())
                .limit(max)
                .toList();
    }

    List<RankedRoom> roomsOf(String user, int part, int max) {
        byte[] from = userKey(user, part, "");
        List<RankedRoom> found = new ArrayList<>();
        try (Cursor rows = state.ascending(from, userKey(user, part + 1, ""))) {
            while (found.size() < max && rows.next()) {
                RowReader row = new RowReader(rows.value());
                found.add(RankedRoom.newBuilder()
                        .setChannel(text(rows.key(), from.length))
                        .setActivityMs(row.number())
                        .setFavorite(row.hasMore())
                        .build());
            }
        }
        return found;
    }

    /** A row of a user's rooms. */
    static byte[] indexRow(ParticipantRecord user) {
        RowWriter row = new RowWriter().number(user.getJoinedMs());
        return (user.getFavorite() ? row.number(1) : row).done();
    }

    static byte[] key(byte table, String channel) {
        return Keys.ofChannel(table, Keys.head(channel), NOTHING);
    }

    static byte[] participantKey(String channel, String user) {
        return Keys.ofChannel(Keys.PARTICIPANTS, Keys.head(channel), user.getBytes(UTF_8));
    }

    /** A user's name may contain any character, so its length precedes it. */
    static byte[] userKey(String user, int part, String channel) {
        byte[] name = user.getBytes(UTF_8);
        byte[] room = channel.getBytes(UTF_8);
        return ByteBuffer.allocate(2 + Integer.BYTES + name.length + room.length)
                .put(Keys.USER_ROOMS)
                .putInt(name.length)
                .put(name)
                .put((byte) part)
                .put(room)
                .array();
    }

    private static String text(byte[] key, int from) {
        return new String(key, from, key.length - from, UTF_8);
    }

    private static long number(byte @Nullable [] row) {
        return row == null ? 0 : new RowReader(row).number();
    }

    private static <T> T parse(Parser<T> parser, byte[] row) {
        try {
            return parser.parseFrom(row);
        } catch (InvalidProtocolBufferException corrupt) {
            throw new StateBrokenException("a row of a room cannot be decoded", corrupt);
        }
    }
}
