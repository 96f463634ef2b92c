package dev.skein.replication.shard.read;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import dev.skein.core.TimeSource;
import dev.skein.proto.replication.v1.ImportBatch;
import dev.skein.proto.replication.v1.PublishSection;
import dev.skein.proto.replication.v1.SectionChannel;
import dev.skein.proto.replication.v1.ShardEntry;
import dev.skein.replication.ChannelPage;
import dev.skein.replication.ChannelQuery;
import dev.skein.replication.nodelog.RecordBytes;
import dev.skein.replication.shard.ImportEntries;
import dev.skein.replication.shard.TestShard;
import dev.skein.replication.shard.removal.Redactor;
import dev.skein.replication.shard.row.LoadGuard;
import dev.skein.replication.store.InMemoryShardStore;
import java.io.IOException;
import java.util.Arrays;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Reads by offset return what reads of whole entries return. */
class PlacedRunsTest {

    private static final int CHANNELS = 100;
    private static final long INDEX = 2;

    private final TestShard shard = new TestShard(new InMemoryShardStore());
    private final Disk disk = new Disk();

    /** One entry. Only its reads by offset can be damaged. */
    private final class Disk implements EntrySource, RecordBytes {
        byte[] bytes;
        long bytesRead;
        int reads;

        @Override
        public Optional<ByteString> read(long index) {
            bytesRead += size();
            reads++;
            return Optional.of(shard.log.get(index));
        }

        @Override
        public byte[] read(int offset, int length) {
            bytesRead += length;
            reads++;
            return Arrays.copyOfRange(bytes, offset, offset + length);
        }

        @Override
        public Optional<RecordBytes> open(long index) {
            return Optional.of(this);
        }

        @Override
        public int size() {
            return bytes.length;
        }
    }

    @Test
    void aPageReadsOnlyTheBlocksOfItsMessages() {
        apply(
                section().toByteString(),
                section().toBuilder()
                        .clearProducer()
                        .clearFirstSequence()
                        .build()
                        .toByteString());
        assertSamePages();
        assertTrue(disk.bytesRead < CHANNELS * 2_500, () -> "read: " + disk.bytesRead);
    }

    @Test
    void aPageOfRestoredMessagesReadsOnlyTheirBlocks() {
        ImportBatch.Builder batch = ImportBatch.newBuilder().setThrough(1);
        for (SectionChannel part : section().getChannelsList()) {
            batch.addRunsBuilder()
                    .setChannel(part.getChannel())
                    .setFirstSerial(1)
                    .setTimeMs(shard.now)
                    .setProducer(TestShard.ALICE)
                    .setFirstSequence(7)
                    .addAllBodies(part.getMessagesList());
        }
        apply(ImportEntries.entry(batch.build()).build().toByteArray());
        assertSamePages();
        assertTrue(disk.bytesRead < CHANNELS * 2_500, () -> "read: " + disk.bytesRead);
    }

    @Test
    void subscriptionsThatCatchUpTogetherShareTheWholeEntry() {
        apply(section().toByteString());
        readEveryChannel(false);
        // By offset, each channel would take four. This takes about ten, and as many after each garbage collection.
        assertTrue(disk.reads < 3 * CHANNELS, () -> "reads: " + disk.reads);
    }

    @Test
    void openingManyRoomsNeverReadsTheWholeEntry() {
        apply(section().toByteString());
        readEveryChannel(true);
        assertEquals(4 * CHANNELS, disk.reads);
    }

    @Test
    void corruptionAnywhereLeadsToTheWholeEntry() {
        apply(section().toByteString());
        for (int at = disk.size() - 1; at >= 0; at -= 997) {
            disk.bytes[at] ^= 1;
            assertSamePages();
            disk.bytes[at] ^= 1;
        }
    }

    @Test
    void aFieldThatIsSetTwiceCountsWithItsLastValue() {
        apply(PublishSection.newBuilder()
                .setProducer(TestShard.ALICE)
                .setFirstSequence(99)
                .build()
                .toByteString()
                .concat(section().toByteString()));
        assertSamePages();
    }

    @Test
    void aSliceMaySpanTwoPartsOfASection() {
        apply(section().toBuilder()
                .addChannels(TestShard.part(channel(CHANNELS - 1), "more"))
                .build()
                .toByteString());
        assertSamePages();
    }

    @Test
    void erasureRewritesTheChecksums() {
        // The second section repeats the first, so its bodies are erased.
        apply(section().toByteString(), section().toByteString());
        try (Redactor redactor = shard.machine.erasure().redactor(0)) {
            disk.bytes = redactor.redact(INDEX, shard.log.get(INDEX)).toByteArray();
        }
        assertTrue(Redactor.isRedacted(ByteString.copyFrom(disk.bytes)));
        assertDoesNotThrow(() -> BlockChecksums.read(disk, 0, disk.size()));
    }

    @Test
    void everySizeOfEntryHasItsField() throws IOException {
        for (int size = 2_048; size < 3_100; size++) {
            disk.bytes = new byte[size + BlockChecksums.bytesFor(size)];
            BlockChecksums.write(disk.bytes);
            assertEquals(size, BlockChecksums.read(disk, 0, disk.size()).size());
        }
    }

    private void apply(ByteString... sections) {
        UnknownFieldSet.Field.Builder field = UnknownFieldSet.Field.newBuilder();
        Stream.of(sections).forEach(field::addLengthDelimited);
        apply(UnknownFieldSet.newBuilder()
                .addField(ShardEntry.SECTIONS_FIELD_NUMBER, field.build())
                .build()
                .toByteArray());
    }

    private void apply(byte[] entry) {
        shard.policy(TestShard.POLICY.toBuilder().build());
        disk.bytes = Arrays.copyOf(entry, entry.length + BlockChecksums.bytesFor(entry.length));
        BlockChecksums.write(disk.bytes);
        shard.log.put(INDEX, ByteString.copyFrom(disk.bytes));
        shard.applyLogged(INDEX);
    }

    private void readEveryChannel(boolean backward) {
        ChannelReader reader = new ChannelReader(shard.store, disk, TimeSource.system(), new LoadGuard());
        for (int i = 0; i < CHANNELS; i++) {
            ChannelQuery query = new ChannelQuery(channel(i), 2, backward, 10, 1 << 20, OptionalLong.empty());
            ChannelPage page = reader.read(query);
            assertEquals(2, page.messages().size());
            assertEquals(shard.machine.read(query).messages(), page.messages());
        }
    }

    private void assertSamePages() {
        for (int i = 0; i < CHANNELS; i++) {
            ChannelQuery query = ChannelQuery.forward(channel(i), 1, 10, 1 << 20);
            ChannelPage page = new ChannelReader(shard.store, disk, TimeSource.system(), new LoadGuard()).read(query);
            assertFalse(page.messages().isEmpty());
            assertEquals(shard.machine.read(query).messages(), page.messages());
        }
    }

    private static PublishSection section() {
        PublishSection.Builder section =
                PublishSection.newBuilder().setProducer(TestShard.ALICE).setFirstSequence(1);
        for (int i = 0; i < CHANNELS; i++) {
            section.addChannels(TestShard.part(channel(i), "a".repeat(i), "", "b".repeat(2 * i)));
        }
        return section.build();
    }

    private static String channel(int number) {
        return "default:c" + number;
    }
}
