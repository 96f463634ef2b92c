package dev.skein.backup.internal.format;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.backup.model.BackupException;
import dev.skein.proto.backup.v1.ShardHeader;
import dev.skein.proto.backup.v1.ShardRecord;
import dev.skein.proto.replication.v1.ChannelRecord;
import dev.skein.proto.replication.v1.ExportChunk;
import dev.skein.proto.replication.v1.ShardSummary;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Shard files that hold only the channel records that have changed. */
class ChannelDeltaTest {

    private final Random random = new Random(1);
    private final List<ShardFile> files = new ArrayList<>();

    /** The shard: the last serial in each record of each channel. */
    private final NavigableMap<String, List<Long>> channels = new TreeMap<>();

    @TempDir
    Path root;

    @Test
    void everyFileYieldsTheChannelsAndTheProgressOfItsTime() {
        List<List<ChannelRecord>> expected = new ArrayList<>();
        for (int round = 0; round < 80; round++) {
            for (int changes = round == 0 ? 400 : random.nextInt(8); changes > 0; changes--) {
                String name = "chat:" + random.nextInt(300);
                channels.put(name, random.longs(random.nextInt(4), 1, 4).boxed().toList());
            }
            addFile();
            ChannelRecords numbering = new ChannelRecords();
            expected.add(export().stream()
                    .flatMap(chunk -> numbering.of(chunk).stream())
                    .toList());
        }

        assertEquals(
                expected,
                ShardFile.linked(files).stream().map(ChannelDeltaTest::read).toList());
        assertTrue(files.stream()
                        .filter(file -> file.record().getHeader().getChannelDelta())
                        .count()
                > 60);
    }

    @Test
    void aCompleteListFollowsABoundedNumberOfDeltasButNoEmptyOnes() {
        IntStream.range(0, 5_000).forEach(i -> channels.put("chat:" + random.nextLong(), List.of(1L)));
        addFile();
        for (int i = 0; i < 2 * ShardFile.CHANNEL_FILES_MAX; i++) {
            assertTrue(addFile().getHeader().getChannelDelta());
        }
        for (long serial = 1; serial < ShardFile.CHANNEL_FILES_MAX; serial++) {
            channels.put("chat:busy", List.of(serial));
            assertEquals(1, addFile().getChangedChannels());
        }
        assertFalse(addFile().getHeader().getChannelDelta());
    }

    @Test
    void aDeltaIsNeverTakenForACompleteList() throws IOException {
        channels.put("chat:a", List.of(1L));
        addFile();
        addFile();

        assertEquals(
                BackupException.Problem.DAMAGED,
                assertThrows(BackupException.class, files.get(1)::channels).problem());
        assertEquals(1, ByteBuffer.wrap(Files.readAllBytes(root.resolve("0"))).getInt(Long.BYTES));
        assertEquals(2, ByteBuffer.wrap(Files.readAllBytes(root.resolve("1"))).getInt(Long.BYTES));
    }

    private ShardRecord addFile() {
        ShardFile previous = files.isEmpty() ? null : ShardFile.linked(files).get(files.size() - 1);
        BackupFile path = new LocalFile(root.resolve("" + files.size()));
        ShardHeader header = ShardHeader.newBuilder()
                .setAfterIndex(files.size())
                .setChannelDelta(previous != null && previous.acceptsDelta())
                .build();
        Optional<ShardRecord> record = Optional.empty();
        try (ShardFileWriter writer = ShardFileWriter.create(path, header);
                ChannelDelta delta = header.getChannelDelta() ? new ChannelDelta(previous, writer) : null) {
            for (ExportChunk chunk : export()) {
                record = delta == null ? writer.write(chunk) : delta.write(chunk);
            }
        }
        files.add(new ShardFile(path, record.orElseThrow()));
        return record.orElseThrow();
    }

    /** Chunks end within channels too. */
    private List<ExportChunk> export() {
        List<ExportChunk> chunks = new ArrayList<>();
        ExportChunk.Builder chunk = ExportChunk.newBuilder();
        channels.forEach((name, records) -> {
            if (records.size() == 2) {
                chunk.addPendingBuilder()
                        .setGroup("mail")
                        .addChannelsBuilder()
                        .setChannel(name)
                        .setDoneThrough(records.get(1));
            }
            for (long serial : records) {
                chunk.addChannelsBuilder().setChannel(name).setLastSerial(serial);
                if (chunk.getChannelsCount() == 100) {
                    chunks.add(chunk.build());
                    chunk.clear();
                }
            }
        });
        chunks.add(chunk.setThroughIndex(files.size() + 1L)
                .setEnd(ShardSummary.getDefaultInstance())
                .build());
        return chunks;
    }

    private static List<ChannelRecord> read(ShardFile file) {
        List<ChannelRecord> records = new ArrayList<>();
        try (ChannelListReader reader = file.channels()) {
            while (reader.hasNext()) {
                records.add(reader.next());
            }
        }
        return records;
    }
}
