package dev.skein.replication.shard.read;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.WireFormat;
import dev.skein.core.Checks;
import dev.skein.proto.replication.v1.Cleanup;
import dev.skein.proto.replication.v1.ConsumerCommand;
import dev.skein.proto.replication.v1.ImportBatch;
import dev.skein.proto.replication.v1.LetterCommand;
import dev.skein.proto.replication.v1.PresenceChange;
import dev.skein.proto.replication.v1.Removal;
import dev.skein.proto.replication.v1.ShardEntry;
import dev.skein.proto.replication.v1.ShardPolicy;
import dev.skein.proto.replication.v1.ShardRecovery;
import dev.skein.replication.UnsupportedFormatException;
import dev.skein.wire.ByteRange;
import dev.skein.wire.SectionView;
import dev.skein.wire.WireReader;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A serialised {@link ShardEntry}, read where it lies. A section is looked at when it is asked for. */
public final class EntryView {

    private static final int NEW_EPOCH_TAG = ShardEntry.NEW_EPOCH_FIELD_NUMBER << 3 | WireFormat.WIRETYPE_FIXED64;

    private final List<ByteRange> sections = new ArrayList<>();
    private final List<PresenceChange> presence = new ArrayList<>();
    private final List<ConsumerCommand> consumers = new ArrayList<>();
    private long timeMillis;
    private long trimBeforeMillis;
    private @Nullable ShardPolicy policy;
    private @Nullable Cleanup cleanup;
    private @Nullable Removal removal;
    private @Nullable ImportBatch restore;
    private @Nullable LetterCommand letters;
    private @Nullable ShardRecovery recovery;
    private long newEpoch;

    private final ByteRange range;
    private boolean blockChecksums;

    private EntryView(ByteRange range) {
        this.range = range;
    }

    /** @throws UnsupportedFormatException if a later release wrote the entry */
    public static EntryView of(ByteString bytes) throws InvalidProtocolBufferException {
        return of(ByteRange.of(bytes));
    }

    /** See {@link #of(ByteString)}. The sections are views of the range's array. */
    public static EntryView of(ByteRange range) throws InvalidProtocolBufferException {
        EntryView entry = new EntryView(range);
        WireReader in = new WireReader(range.array(), range.from(), range.to());
        for (int tag = in.tag(); tag != 0; tag = in.tag()) {
            entry.field(tag, range.array(), in);
        }
        return entry;
    }

    public long timeMillis() {
        return timeMillis;
    }

    /** 0: nothing goes. */
    public long trimBeforeMillis() {
        return trimBeforeMillis;
    }

    public @Nullable ShardPolicy policy() {
        return policy;
    }

    public @Nullable Cleanup cleanup() {
        return cleanup;
    }

    public @Nullable Removal removal() {
        return removal;
    }

    public @Nullable ImportBatch restore() {
        return restore;
    }

    public @Nullable LetterCommand letters() {
        return letters;
    }

    /** 0: none. */
    public long newEpoch() {
        return newEpoch;
    }

    public @Nullable ShardRecovery recovery() {
        return recovery;
    }

    public int sections() {
        return sections.size();
    }

    public SectionView section(int ordinal) throws InvalidProtocolBufferException {
        return SectionView.of(sections.get(ordinal));
    }

    /** Where a section begins in the entry. */
    int sectionOffset(int ordinal) {
        return sections.get(ordinal).from() - range.from();
    }

    /** Whether the entry ends with {@link BlockChecksums}. */
    public boolean hasBlockChecksums() {
        return blockChecksums;
    }

    public List<PresenceChange> presence() {
        return presence;
    }

    public List<ConsumerCommand> consumers() {
        return consumers;
    }

    private void field(int tag, byte[] array, WireReader in) throws InvalidProtocolBufferException {
        int field = WireFormat.getTagFieldNumber(tag);
        switch (WireFormat.getTagWireType(tag)) {
            case WireFormat.WIRETYPE_LENGTH_DELIMITED -> {
                int length = in.length();
                bytes(field, new ByteRange(array, in.position() - length, in.position()));
            }
            case WireFormat.WIRETYPE_VARINT -> number(field, in.varint());
            default -> {
                in.skip(tag);
                if (tag != NEW_EPOCH_TAG) {
                    throw unknown("a shard entry", field);
                }
                newEpoch = ByteBuffer.wrap(array).order(ByteOrder.LITTLE_ENDIAN).getLong(in.position() - Long.BYTES);
            }
        }
    }

    private void bytes(int field, ByteRange value) throws InvalidProtocolBufferException {
        if (field == ShardEntry.SECTIONS_FIELD_NUMBER) {
            sections.add(value);
        } else if (field == ShardEntry.POLICY_FIELD_NUMBER) {
            policy = ShardPolicy.parseFrom(value.toByteString());
            UnsupportedFormatException.checkLevel("a shard policy", policy.getFeatureLevel());
            checkKnown("a shard policy", policy);
        } else if (field == ShardEntry.PRESENCE_FIELD_NUMBER) {
            presence.add(PresenceChange.parseFrom(value.toByteString()));
        } else if (field == ShardEntry.CLEANUP_FIELD_NUMBER) {
            cleanup = Cleanup.parseFrom(value.toByteString());
            checkKnown("a shard entry's cleanup", cleanup);
        } else if (field == ShardEntry.REMOVAL_FIELD_NUMBER) {
            removal = Removal.parseFrom(value.toByteString());
            checkKnown("a shard entry's removal", removal);
        } else if (field == ShardEntry.RESTORE_FIELD_NUMBER) {
            restore = ImportBatch.parseFrom(value.toByteString());
            checkKnown("a shard entry's import", restore);
        } else if (field == ShardEntry.CONSUMERS_FIELD_NUMBER) {
            ConsumerCommand command = ConsumerCommand.parseFrom(value.toByteString());
            checkKnown("a consumer command", command);
            consumers.add(command);
        } else if (field == ShardEntry.BLOCK_CHECKSUMS_FIELD_NUMBER) {
            blockChecksums = BlockChecksums.isInPlace(range, value);
        } else if (field == ShardEntry.LETTERS_FIELD_NUMBER) {
            letters = LetterCommand.parseFrom(value.toByteString());
            checkKnown("a dead-letter command", letters);
        } else if (field == ShardEntry.RECOVERY_FIELD_NUMBER) {
            recovery = ShardRecovery.parseFrom(value.toByteString());
            checkKnown("a shard entry's recovery", recovery);
        } else {
            throw unknown("a shard entry", field);
        }
    }

    private void number(int field, long value) {
        if (field == ShardEntry.TIME_MS_FIELD_NUMBER) {
            timeMillis = value;
        } else if (field == ShardEntry.TRIM_BEFORE_MS_FIELD_NUMBER) {
            trimBeforeMillis = value;
        } else {
            throw unknown("a shard entry", field);
        }
    }

    /** Not recursive: sections and a policy's settings come from clients, which must not be able to stop a node. */
    private static void checkKnown(String source, Message message) {
        Set<Integer> fields = message.getUnknownFields().asMap().keySet();
        if (!fields.isEmpty()) {
            throw unknown(source, fields.iterator().next());
        }
    }

    private static UnsupportedFormatException unknown(String source, int field) {
        return new UnsupportedFormatException(Checks.text("field of " + source, field, "one that this release knows"));
    }
}
