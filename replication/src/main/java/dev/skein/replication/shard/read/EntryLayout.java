package dev.skein.replication.shard.read;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import dev.skein.proto.replication.v1.PublishSection;
import dev.skein.replication.shard.channel.Slice;
import dev.skein.replication.shard.channel.SliceLocator;
import dev.skein.wire.SectionView;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the places of slices in an entry that is being applied. Clients encode the sections, and only protobuf's usual
 * encoding gets a place. {@link PlacedRuns} reads them back.
 */
public final class EntryLayout implements SliceLocator {

    private static final int UNUSUAL = -1;

    private final EntryView entry;
    private final List<Section> sections = new ArrayList<>();

    private record Section(SectionView view, int offset, int producerOffset) {}

    public EntryLayout(EntryView entry) {
        this.entry = entry;
    }

    /** Takes the entry's next section. */
    public void add(SectionView section) {
        if (entry.hasBlockChecksums()) {
            int offset = entry.sectionOffset(sections.size());
            sections.add(new Section(section, offset, producerOffset(section, offset)));
        }
    }

    @Override
    public Slice.@Nullable Place locate(Slice slice) {
        Section section = sections.isEmpty() ? null : sections.get(slice.section());
        if (section == null || section.producerOffset == UNUSUAL) {
            return null;
        }
        int start = section.view.messageOffset(slice.ordinal());
        int firstBytes = section.view.messageBytes(slice.ordinal());
        int end = start + firstBytes;
        for (int i = slice.ordinal() + 1; i < slice.ordinal() + slice.count(); i++) {
            int bytes = section.view.messageBytes(i);
            end += 1 + CodedOutputStream.computeUInt32SizeNoTag(bytes) + bytes;
            if (section.view.messageOffset(i) + bytes != end) {
                return null;
            }
        }
        return new Slice.Place(section.offset + start, firstBytes, end - start - firstBytes, section.producerOffset);
    }

    private static int producerOffset(SectionView section, int offset) {
        if (section.producer().isEmpty()) {
            return 0;
        }
        ByteString usual = PublishSection.newBuilder()
                .setProducer(section.producer())
                .setFirstSequence(section.firstSequence())
                .build()
                .toByteString();
        return section.firstSequence() != 0 && section.bytes().startsWith(usual) ? offset : UNUSUAL;
    }
}
