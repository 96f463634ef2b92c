package dev.skein.replication.shard.read;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.skein.replication.shard.row.StateBrokenException;
import dev.skein.wire.SectionView;
import org.jspecify.annotations.Nullable;

/** An entry that was read back from the log. Each section is looked through once, by whoever needs it first. Thread-safe. */
final class StoredEntry {

    private final long index;
    private final int size;
    private final EntryView entry;
    private final @Nullable SectionView[] sections;

    /** Set once a scan has found every message stored, so that its next page need not work that out again. */
    volatile @Nullable PlainEntry plain;

    /** @throws StateBrokenException when the bytes are no shard entry */
    StoredEntry(long index, ByteString bytes) {
        this.index = index;
        this.size = bytes.size();
        try {
            this.entry = EntryView.of(bytes);
        } catch (InvalidProtocolBufferException e) {
            throw new StateBrokenException("entry " + index + " isn't a shard entry", e);
        }
        this.sections = new SectionView[entry.sections()];
    }

    /** Bytes. */
    int size() {
        return size;
    }

    int sections() {
        return sections.length;
    }

    /** @throws StateBrokenException when it is malformed */
    synchronized SectionView section(int ordinal) {
        SectionView section = sections[ordinal];
        if (section == null) {
            try {
                section = entry.section(ordinal);
            } catch (InvalidProtocolBufferException e) {
                throw new StateBrokenException("entry " + index + " holds a malformed section", e);
            }
            sections[ordinal] = section;
        }
        return section;
    }
}
