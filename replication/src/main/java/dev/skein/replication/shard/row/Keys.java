package dev.skein.replication.shard.row;

import com.google.protobuf.ByteString;
import dev.skein.replication.store.ShardStore;
import dev.skein.wire.ChannelKey;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Keys of a shard's rows. The first byte is the table. Numbers are big-endian, so that rows sort by them; a channel's name ends
 * with a zero byte, which no name contains, so that no name is a prefix of another's rows.
 */
public final class Keys {

    /** One row: {@link Progress}. */
    public static final byte META = 'M';
    /** Channel name to {@code ChannelHead}. */
    public static final byte HEADS = ShardStore.HEADS;
    /** Channel name, first serial to a full {@code RunBlock}. */
    public static final byte RUNS = 'R';
    /** Raft index to the {@code EntryRuns} of that entry: retention in log order. */
    public static final byte ENTRIES = 'E';
    /** Producer to {@code Producer}. */
    public static final byte PRODUCERS = 'P';
    /** Time, producer: when to look whether it fell silent; one row per producer. */
    public static final byte PRODUCER_CHECKS = 'Q';
    /** Producer, first sequence to {@code RememberedSection}. */
    public static final byte SEQUENCES = 'S';
    /** Channel name, message id to the original's place. */
    public static final byte MESSAGE_IDS = 'I';
    /** Raft index to time and message ids of that entry: when to forget them. */
    public static final byte ID_EXPIRY = 'X';

    /** Holder to {@code PresenceHolder}. */
    public static final byte HOLDERS = 'L';
    /** Channel name, client to {@code PresenceRow}. */
    public static final byte MEMBERS = 'N';
    /** Holder, channel name, client to nothing: whose members leave with it. */
    public static final byte HELD = 'O';
    /** Channel name to its numbers of members and users. */
    public static final byte MEMBER_COUNTS = 'C';
    /** Channel name, user to the number of its members. */
    public static final byte MEMBER_USERS = 'U';

    /** Channel name, last serial to the first serial and cause of a gap: see {@code Gaps}. */
    public static final byte GAPS = 'D';

    /** Channel name, first serial to a range of runs that need no postings: see {@code Hole}. */
    public static final byte HOLES = 'o';

    /** Channel name, hash of a message key to the serial and Raft index of its latest message. */
    public static final byte LATEST = 'K';

    /** Channel name, serial to the hash of the message's key: {@link #LATEST} the other way round. */
    public static final byte KEYED = 'J';

    /** Channel name to what it shares with earlier epochs: see {@code Lineage}. */
    public static final byte LINEAGE = 'A';

    /** Request id to the result of a recent removal, and ordinal of the removal to its request id. */
    public static final byte REMOVALS = 'V';

    /** Group name to its {@code GroupRows}; the table byte alone to the latest version of the definitions. */
    public static final byte CONSUMERS = 'G';

    /** Group name, bucket to the channels that are ahead of its floor or behind it: see {@code ChannelBuckets}. */
    public static final byte CONSUMER_CHANNELS = 'F';

    /** Group name, bucket to the channels in which retention removed messages before they were consumed. */
    public static final byte CONSUMER_LOSSES = 'B';

    /** The tables of dead letters: see {@code LetterRows}. */
    public static final byte LETTERS = 'd';

    /** Raft index, kind to an {@link ErasureTask}. Local to a replica, like the next two: no snapshot holds it. */
    public static final byte ERASURES = 'Y';

    /** Time, Raft index: when to look for expired messages in an entry. */
    public static final byte EXPIRIES = 'T';

    /** Raft index to the first of the entries up to it that may lack a row of {@link #EXPIRIES}. */
    public static final byte EXPIRY_SCANS = 'W';

    /**
     * Segment, then channel and serial, to a block of postings. A segment with its highest bit set, then a number, to
     * the keys of its blocks. The table byte alone to the list of segments. Local.
     */
    public static final byte SEGMENTS = 's';

    /** Number to a block of message ids; the table byte alone to the first of those numbers. From level 7 on. */
    public static final byte ID_BLOCKS = 'x';

    /** Channel name, message id to the number of its block, for ids that did not fit into memory. Local. */
    public static final byte SPILLED_IDS = 'y';

    /** Number of a block whose ids are in {@link #SPILLED_IDS}, to nothing. Local. */
    public static final byte SPILLED_BLOCKS = 'z';

    /** Channel name, serial to the state of an original message. Derived from labels, like the next three. */
    public static final byte ORIGINALS = 'e';

    /** Channel name, target, reaction or 0, serial to an edit, append or reaction. */
    public static final byte CHANGES_BY_TARGET = 'f';

    /** Channel name, user, target, reaction, serial to a reaction; with target and reaction 0 to a read marker. */
    public static final byte CHANGES_BY_USER = 'g';

    /** Time, serial, channel name: when to remove the changes of a message that is gone. Replicas may differ in it. */
    public static final byte GONE = 'q';

    /** Time, serial, channel name: a deletion or a withdrawn reaction that is to be compacted. Like {@link #GONE}. */
    public static final byte OBSOLETE = 'r';

    /** Channel name, last serial to a list of original messages: see {@code MessageLists}. Derived from labels. */
    public static final byte MESSAGE_LISTS = 'l';

    /**
     * Channel name, parent, serial to the state of a reply, as in {@link #ORIGINALS}; with the parent 0 to its parent.
     * From level 9 on and derived from labels, like the next two.
     */
    public static final byte REPLIES = 'j';

    /** Channel name, hash of a user, serial to a mention: see {@code Mentions}. */
    public static final byte MENTIONS = 'm';

    /** Time, serial, channel name: an imported message, for retention by age. See {@code GoneQueue}. */
    public static final byte IMPORTED = 'n';

    /** Hash of a channel and a user to the time of their last message, and the end of their pause. From level 8 on. */
    public static final byte PAUSES = 'p';

    /** End of a pause, its hash: when to remove the row of {@link #PAUSES}. */
    public static final byte PAUSE_ENDS = 'u';

    /** Channel name to its {@code RoomRecord}. From level 8 on, like the next three. See {@code RoomRows}. */
    public static final byte ROOMS = 'a';

    /** Channel name to the log time of its last original message, in a namespace with participants. */
    public static final byte ROOM_ACTIVITY = 'b';

    /** Channel name, user to their {@code ParticipantRecord}. */
    public static final byte PARTICIPANTS = 'c';

    /** User, channel name to when they joined: {@link #PARTICIPANTS} the other way round, and a count for each user. */
    public static final byte USER_ROOMS = 'i';

    /** Where the name is in a key of {@link #HEADS}; one byte follows it. */
    public static final int HEAD_NAME_AT = 1;

    public static final int PRODUCER_BYTES = 16;
    public static final int HOLDER_BYTES = 16;

    private static final byte NAME_END = 0;

    private Keys() {}

    /** Where a table starts. */
    public static byte[] start(byte table) {
        return new byte[] {table};
    }

    /** Where a table ends, exclusive. */
    public static byte[] end(byte table) {
        return new byte[] {(byte) (table + 1)};
    }

    public static byte[] meta() {
        return start(META);
    }

    public static byte[] head(String channel) {
        return named(HEADS, channel, 0).array();
    }

    public static byte[] head(ChannelKey channel) {
        byte[] key = new byte[HEAD_NAME_AT + channel.size() + 1];
        key[0] = HEADS;
        channel.copyTo(key, HEAD_NAME_AT);
        return key;
    }

    /** Where the heads of channels begin whose names begin so. */
    public static byte[] heads(String prefix) {
        byte[] name = prefix.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(1 + name.length).put(HEADS).put(name).array();
    }

    /** Of the block that starts with a serial, by its channel's key of {@link #HEADS}. */
    public static byte[] run(byte[] head, long firstSerial) {
        return ofChannel(RUNS, head, firstSerial);
    }

    /** A channel's key in another table, by its key of {@link #HEADS}, with more bytes after the name. */
    public static byte[] ofChannel(byte table, byte[] head, byte[] more) {
        byte[] key = Arrays.copyOf(head, head.length + more.length);
        key[0] = table;
        System.arraycopy(more, 0, key, head.length, more.length);
        return key;
    }

    /** The same with a number after the name. */
    public static byte[] ofChannel(byte table, byte[] head, long number) {
        byte[] key = Arrays.copyOf(head, head.length + Long.BYTES);
        key[0] = table;
        return ByteBuffer.wrap(key).putLong(head.length, number).array();
    }

    /** The same with two numbers. */
    public static byte[] ofChannel(byte table, byte[] head, long first, long second) {
        return ofChannel(
                table,
                head,
                ByteBuffer.allocate(2 * Long.BYTES)
                        .putLong(first)
                        .putLong(second)
                        .array());
    }

    /** A key of two numbers. */
    public static byte[] numbered(byte table, long first, long second) {
        return ByteBuffer.allocate(1 + 2 * Long.BYTES)
                .put(table)
                .putLong(first)
                .putLong(second)
                .array();
    }

    /** Past the last block of a channel. */
    public static byte[] runsEnd(String channel) {
        byte[] key = named(RUNS, channel, 0).array();
        key[key.length - 1] = NAME_END + 1;
        return key;
    }

    /** Where the rows of an index, or after it, start in a table that is ordered by index or time. */
    public static byte[] numbered(byte table, long number) {
        return ByteBuffer.allocate(1 + Long.BYTES).put(table).putLong(number).array();
    }

    public static byte[] producer(ByteString producer) {
        ByteBuffer key = ByteBuffer.allocate(1 + PRODUCER_BYTES).put(PRODUCERS);
        producer.copyTo(key);
        return key.array();
    }

    /** A key of {@link #PRODUCER_CHECKS} or {@link #PAUSE_ENDS}. */
    public static byte[] timed(byte table, long time, ByteString id) {
        ByteBuffer key =
                ByteBuffer.allocate(1 + Long.BYTES + id.size()).put(table).putLong(time);
        id.copyTo(key);
        return key.array();
    }

    public static byte[] pause(ByteString hash) {
        return of(PAUSES, hash, 0).array();
    }

    public static byte[] sequence(ByteString producer, long sequence) {
        ByteBuffer key = ByteBuffer.allocate(1 + PRODUCER_BYTES + Long.BYTES).put(SEQUENCES);
        producer.copyTo(key);
        return key.putLong(sequence).array();
    }

    public static byte[] messageId(String channel, ByteString id) {
        ByteBuffer key = named(MESSAGE_IDS, channel, id.size());
        id.copyTo(key);
        return key.array();
    }

    public static byte[] spilledId(ChannelKey channel, ByteString id) {
        byte[] key = new byte[2 + channel.size() + id.size()];
        key[0] = SPILLED_IDS;
        channel.copyTo(key, 1);
        id.copyTo(key, 2 + channel.size());
        return key;
    }

    /** Channel of a {@link #spilledId} key. */
    public static String idChannel(ByteString key) {
        return key.substring(1, nameEnd(key)).toStringUtf8();
    }

    /** Message id of a {@link #spilledId} key. */
    public static ByteString id(ByteString key) {
        return key.substring(nameEnd(key) + 1);
    }

    private static int nameEnd(ByteString key) {
        int at = 1;
        while (key.byteAt(at) != NAME_END) {
            at++;
        }
        return at;
    }

    public static byte[] consumerDefinitions() {
        return start(CONSUMERS);
    }

    public static byte[] consumer(String group) {
        return named(CONSUMERS, group, 0).array();
    }

    /** A key of {@link #CONSUMER_CHANNELS} or {@link #CONSUMER_LOSSES}. */
    public static byte[] consumerBucket(byte table, String group, int bucket) {
        return named(table, group, Short.BYTES).putShort((short) bucket).array();
    }

    public static byte[] holder(ByteString holder) {
        return of(HOLDERS, holder, 0).array();
    }

    /** Holder of a {@link #HOLDERS} key. */
    public static ByteString holder(byte[] key) {
        return ByteString.copyFrom(key, 1, HOLDER_BYTES);
    }

    public static byte[] member(String channel, String client) {
        byte[] end = client.getBytes(StandardCharsets.UTF_8);
        return named(MEMBERS, channel, end.length).put(end).array();
    }

    /** Where a channel's members begin. */
    public static byte[] members(String channel) {
        return named(MEMBERS, channel, 0).array();
    }

    /** Past the last member of a channel. */
    public static byte[] membersEnd(String channel) {
        byte[] key = named(MEMBERS, channel, 0).array();
        key[key.length - 1] = NAME_END + 1;
        return key;
    }

    /** Client of a {@link #MEMBERS} key of this channel. */
    public static String memberClient(byte[] key, String channel) {
        int from = 2 + channel.getBytes(StandardCharsets.UTF_8).length;
        return new String(key, from, key.length - from, StandardCharsets.UTF_8);
    }

    public static byte[] memberCounts(String channel) {
        return named(MEMBER_COUNTS, channel, 0).array();
    }

    public static byte[] memberUser(String channel, String user) {
        byte[] end = user.getBytes(StandardCharsets.UTF_8);
        return named(MEMBER_USERS, channel, end.length).put(end).array();
    }

    public static byte[] held(ByteString holder, String channel, String client) {
        byte[] name = channel.getBytes(StandardCharsets.UTF_8);
        byte[] end = client.getBytes(StandardCharsets.UTF_8);
        return of(HELD, holder, name.length + 1 + end.length)
                .put(name)
                .put(NAME_END)
                .put(end)
                .array();
    }

    /** Where what a holder holds begins. */
    public static byte[] held(ByteString holder) {
        return of(HELD, holder, 0).array();
    }

    /** Channel of a {@link #HELD} key. */
    public static String heldChannel(byte[] key) {
        return new String(key, 1 + HOLDER_BYTES, heldNameEnd(key) - 1 - HOLDER_BYTES, StandardCharsets.UTF_8);
    }

    /** Client of a {@link #HELD} key. */
    public static String heldClient(byte[] key) {
        int from = heldNameEnd(key) + 1;
        return new String(key, from, key.length - from, StandardCharsets.UTF_8);
    }

    private static int heldNameEnd(byte[] key) {
        int at = 1 + HOLDER_BYTES;
        while (key[at] != NAME_END) {
            at++;
        }
        return at;
    }

    private static ByteBuffer of(byte table, ByteString holder, int more) {
        ByteBuffer key = ByteBuffer.allocate(1 + holder.size() + more).put(table);
        holder.copyTo(key);
        return key;
    }

    /** The number right behind the table byte. */
    public static long number(byte[] key) {
        return ByteBuffer.wrap(key).getLong(1);
    }

    /** First serial of a {@link #RUNS} key; sequence of a {@link #SEQUENCES} key. */
    public static long lastNumber(byte[] key) {
        return ByteBuffer.wrap(key).getLong(key.length - Long.BYTES);
    }

    /** Channel of a {@link #HEADS} key. */
    public static String headChannel(byte[] key) {
        return new String(key, HEAD_NAME_AT, key.length - HEAD_NAME_AT - 1, StandardCharsets.UTF_8);
    }

    /** Channel of a {@link #RUNS} key. */
    public static String runChannel(byte[] key) {
        return new String(key, HEAD_NAME_AT, key.length - HEAD_NAME_AT - 1 - Long.BYTES, StandardCharsets.UTF_8);
    }

    /** Whether a key of {@link #HEADS} is this channel's. */
    public static boolean isHeadOf(byte[] key, ChannelKey channel) {
        return channel.isAt(key, HEAD_NAME_AT, key.length - 1);
    }

    /** The id of a {@link #timed} key. */
    public static ByteString timedId(byte[] key) {
        return ByteString.copyFrom(key, 1 + Long.BYTES, key.length - 1 - Long.BYTES);
    }

    /** The next key in order: turns an inclusive bound into an exclusive one and the other way round. */
    public static byte[] after(byte[] key) {
        return Arrays.copyOf(key, key.length + 1);
    }

    private static ByteBuffer named(byte table, String channel, int more) {
        byte[] name = channel.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(1 + name.length + 1 + more)
                .put(table)
                .put(name)
                .put(NAME_END);
    }
}
