package dev.skein.replication.shard.room;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import dev.skein.proto.client.v1.RoomRole;
import dev.skein.proto.replication.v1.ParticipantRecord;
import dev.skein.proto.replication.v1.RoomRecord;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.shard.row.RowReader;
import dev.skein.replication.shard.row.StateBrokenException;
import dev.skein.replication.store.Cursor;
import dev.skein.replication.store.StoreReader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ObjLongConsumer;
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

    private static final byte[] NOTHING = {};

    public static boolean takesPart(ParticipantRecord user) {
        return user.getRole() != RoomRole.ROOM_ROLE_UNSPECIFIED;
    }

    public static boolean moderates(ParticipantRecord user) {
        return user.getRoleValue() >= RoomRole.ROOM_ROLE_MODERATOR_VALUE;
    }

    /** The first serial that a user may read; 0 if they are no participant. */
    public static long firstSerial(ParticipantRecord user) {
        if (!takesPart(user)) {
            return 0;
        }
        return user.getHistoryHidden() ? user.getJoinedSerial() : 1;
    }

    public @Nullable RoomRecord room(String channel) {
        byte[] row = state.get(key(Keys.ROOMS, channel));
        return row == null ? null : parse(RoomRecord.parser(), row);
    }

    /** Log time of the last original message; 0 if there was none. */
    public long activityMillis(String channel) {
        return number(state.get(key(Keys.ROOM_ACTIVITY, channel)));
    }

    /** The default instance if the room keeps nothing about the user. */
    public ParticipantRecord participant(String channel, String user) {
        byte[] row = state.get(participantKey(channel, user));
        return row == null ? ParticipantRecord.getDefaultInstance() : parse(ParticipantRecord.parser(), row);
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

    /**
     * Passes on each of a user's rooms, with the log time at which they joined.
     *
     * @param withFormer also every other room that keeps something of the user. A room may then come twice
     */
    public void forEachRoom(String user, boolean withFormer, ObjLongConsumer<String> room) {
        forEachRoom(user, PRESENT, withFormer ? FORMER : PRESENT, room);
        if (withFormer) {
            forEachRoom(user, DESCRIBED, DESCRIBED, room);
        }
    }

    private void forEachRoom(String user, int firstPart, int lastPart, ObjLongConsumer<String> room) {
        byte[] from = userKey(user, firstPart, "");
        try (Cursor rows = state.ascending(from, userKey(user, lastPart + 1, ""))) {
            while (rows.next()) {
                room.accept(text(rows.key(), from.length), number(rows.value()));
            }
        }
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
