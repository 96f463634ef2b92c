package dev.skein.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import dev.skein.proto.client.v1.Section;
import dev.skein.proto.replication.v1.PublishSection;
import dev.skein.proto.replication.v1.SectionChannel;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * A serialised {@link PublishSection}, read where it lies: offsets instead of objects. Messages have ordinals from 0, counted
 * through all channels; the channels are called parts, because one may come twice. Immutable, though it only views its bytes.
 */
public final class SectionView {

    private static final int STRING = WireFormat.WIRETYPE_LENGTH_DELIMITED;
    private static final int NUMBER = WireFormat.WIRETYPE_VARINT;

    private final ByteRange range;
    private ByteString producer = ByteString.EMPTY;
    private long firstSequence;
    private long confirmedSequence;
    private boolean conditional;
    private long expectedLastSerial;
    private boolean atomic;
    private boolean ephemeral;
    private boolean compareIds;
    private long owner;
    private long producerIdleMillis;
    private long pauseMillis;
    private boolean onlyRetry;
    private boolean byUser;
    private int appendBytes;

    private int parts;

    /** Where the name of each part's channel begins and ends, in turn. */
    private int[] names = new int[2];

    /** Ordinal of the first message of each part, and at the end the number of messages. */
    private int[] firsts = new int[2];

    private int messages;
    private int[] starts = new int[4];
    private int[] ends = new int[4];

    private SectionView(ByteRange range) {
        this.range = range;
    }

    /**
     * Reads a section.
     *
     * @throws InvalidProtocolBufferException when the bytes are no section
     */
    public static SectionView of(ByteString bytes) throws InvalidProtocolBufferException {
        return of(ByteRange.of(bytes));
    }

    /** See {@link #of(ByteString)}. */
    public static SectionView of(ByteRange range) throws InvalidProtocolBufferException {
        SectionView view = new SectionView(range);
        view.read(false);
        return view;
    }

    /** The view of a section that this process has built. */
    public static SectionView of(Section.Builder section) {
        try {
            return of(section.build().toByteString());
        } catch (InvalidProtocolBufferException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    /** As {@link #of(ByteRange)}, for bytes that a client has encoded; see {@link WireReader#strictVarint}. */
    public static SectionView fromClient(ByteRange range) throws InvalidProtocolBufferException {
        SectionView view = new SectionView(range);
        view.read(true);
        return view;
    }

    /** The section's bytes. */
    public ByteString bytes() {
        return range.toByteString();
    }

    /** How many bytes the section has. */
    public int size() {
        return range.size();
    }

    public ByteString producer() {
        return producer;
    }

    public long firstSequence() {
        return firstSequence;
    }

    /** Unsigned; 0 when the producer confirms nothing. */
    public long confirmedSequence() {
        return confirmedSequence;
    }

    public boolean hasExpectedLastSerial() {
        return conditional;
    }

    public long expectedLastSerial() {
        return expectedLastSerial;
    }

    public boolean atomic() {
        return atomic;
    }

    public boolean ephemeral() {
        return ephemeral;
    }

    /** Whether a retry is recognised by its message ids, and not by all its bytes. */
    public boolean compareIds() {
        return compareIds;
    }

    /** Whose producer it is; 0 unless a user sent it. */
    public long owner() {
        return owner;
    }

    /** Unsigned; 0 for the default. */
    public long producerIdleMillis() {
        return producerIdleMillis;
    }

    /** Unsigned; 0 unless slow mode or an interval between read markers applies. */
    public long pauseMillis() {
        return pauseMillis;
    }

    /** Whether it must not store anything new. */
    public boolean onlyRetry() {
        return onlyRetry;
    }

    /** Whether its author must be a participant of its rooms. */
    public boolean byUser() {
        return byUser;
    }

    /** The least that its append counts towards the limit of appended bytes. */
    public int appendBytes() {
        return appendBytes;
    }

    /** The section with the fields that are set in another. Of a field that comes twice, the last one counts. */
    public SectionView with(PublishSection.Builder fields) {
        try {
            return of(bytes().concat(fields.build().toByteString()));
        } catch (InvalidProtocolBufferException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    public int parts() {
        return parts;
    }

    /** A part's channel, decoded with each call; what is no UTF-8 becomes U+FFFD. */
    public String channel(int part) {
        int from = names[2 * part];
        return new String(range.array(), from, names[2 * part + 1] - from, StandardCharsets.UTF_8);
    }

    /** The same as a key; a name of printable ASCII is neither decoded nor copied. */
    public ChannelKey channelKey(int part) {
        return ChannelKey.of(range.array(), names[2 * part], names[2 * part + 1]);
    }

    /** Ordinal of a part's first message; of {@code parts()}: the number of all messages. */
    public int first(int part) {
        return firsts[part];
    }

    /** The part that a message is in, provided that no part is empty. */
    public int partOf(int ordinal) {
        int found = Arrays.binarySearch(firsts, 0, parts, ordinal);
        return found >= 0 ? found : -found - 2;
    }

    /** All messages. */
    public int messages() {
        return messages;
    }

    /** A message's body, not copied. */
    public ByteString message(int ordinal) {
        return new ByteRange(range.array(), starts[ordinal], ends[ordinal]).toByteString();
    }

    /** Where a body begins, counted from the start of the section. */
    public int messageOffset(int ordinal) {
        return starts[ordinal] - range.from();
    }

    public int messageBytes(int ordinal) {
        return ends[ordinal] - starts[ordinal];
    }

    /** Bytes of all bodies. */
    public long messageBytes() {
        long sum = 0;
        for (int i = 0; i < messages; i++) {
            sum += messageBytes(i);
        }
        return sum;
    }

    /** Continues a checksum over a message's body. */
    public void checksum(int ordinal, CRC32C crc) {
        crc.update(range.array(), starts[ordinal], messageBytes(ordinal));
    }

    /** A reader of this section, to be set to what it should read. */
    public WireReader reader() {
        return new WireReader(range.array(), range.from(), range.from());
    }

    /** Makes a reader of this section read a message's body. */
    public void body(int ordinal, WireReader reader) {
        reader.reset(starts[ordinal], ends[ordinal]);
    }

    private void read(boolean strict) throws InvalidProtocolBufferException {
        WireReader in = new WireReader(range.array(), range.from(), range.to());
        WireReader ofPart = reader();
        for (int tag = in.tag(); tag != 0; tag = in.tag()) {
            int field = WireFormat.getTagFieldNumber(tag);
            int type = WireFormat.getTagWireType(tag);
            if (type == STRING && field == PublishSection.CHANNELS_FIELD_NUMBER) {
                int length = in.length();
                ofPart.reset(in.position() - length, in.position());
                part(ofPart);
            } else if (type == STRING && field == PublishSection.PRODUCER_FIELD_NUMBER) {
                int length = in.length();
                producer = in.slice(in.position() - length, in.position());
            } else if (type == NUMBER) {
                number(field, strict ? in.strictVarint() : in.varint());
            } else {
                in.skip(tag);
            }
        }
        firsts[parts] = messages;
    }

    private void number(int field, long value) {
        switch (field) {
            case PublishSection.FIRST_SEQUENCE_FIELD_NUMBER -> firstSequence = value;
            case PublishSection.CONFIRMED_SEQUENCE_FIELD_NUMBER -> confirmedSequence = value;
            case PublishSection.EXPECTED_LAST_SERIAL_FIELD_NUMBER -> {
                conditional = true;
                expectedLastSerial = value;
            }
            case PublishSection.ATOMIC_FIELD_NUMBER -> atomic = value != 0;
            case PublishSection.EPHEMERAL_FIELD_NUMBER -> ephemeral = value != 0;
            case PublishSection.COMPARE_IDS_FIELD_NUMBER -> compareIds = value != 0;
            case PublishSection.OWNER_FIELD_NUMBER -> owner = value;
            case PublishSection.PRODUCER_IDLE_MS_FIELD_NUMBER -> producerIdleMillis = value;
            case PublishSection.PAUSE_MS_FIELD_NUMBER -> pauseMillis = value;
            case PublishSection.ONLY_RETRY_FIELD_NUMBER -> onlyRetry = value != 0;
            case PublishSection.BY_USER_FIELD_NUMBER -> byUser = value != 0;
            case PublishSection.APPEND_BYTES_FIELD_NUMBER -> appendBytes = (int) value & Integer.MAX_VALUE;

            default -> {
                // a field of a later version
            }
        }
    }

    private void part(WireReader in) throws InvalidProtocolBufferException {
        if (2 * parts == names.length) {
            names = Arrays.copyOf(names, names.length * 4);
            firsts = Arrays.copyOf(firsts, parts * 4 + 1);
        }
        firsts[parts] = messages;

        for (int tag = in.tag(); tag != 0; tag = in.tag()) {
            int field = WireFormat.getTagFieldNumber(tag);
            boolean string = WireFormat.getTagWireType(tag) == STRING;
            if (string && field == SectionChannel.MESSAGES_FIELD_NUMBER) {
                int length = in.length();
                message(in.position() - length, in.position());
            } else if (string && field == SectionChannel.CHANNEL_FIELD_NUMBER) {
                int length = in.length();
                names[2 * parts] = in.position() - length;
                names[2 * parts + 1] = in.position();
            } else {
                in.skip(tag);
            }
        }
        parts++;
    }

    private void message(int from, int to) {
        if (messages == starts.length) {
            starts = Arrays.copyOf(starts, messages * 4);
            ends = Arrays.copyOf(ends, messages * 4);
        }
        starts[messages] = from;
        ends[messages++] = to;
    }
}
