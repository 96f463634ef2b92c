package dev.skein.server.audit.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.core.TimeSource;
import dev.skein.proto.admin.v1.AuditEntry;
import dev.skein.proto.admin.v1.AuditRecord;
import dev.skein.proto.admin.v1.ReadAuditRequest;
import dev.skein.proto.admin.v1.ReadAuditResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AuditStoreTest {

    private static final long ORIGIN = 7;

    @TempDir
    private Path directory;

    @Test
    void anOutcomeReplacesTheBeginningInEitherOrder() throws IOException {
        AuditStore store = open("a", 1);
        store.add(List.of(entry(1, "a1", 10, ""), entry(4, "a2", 20, "done")));
        store.add(List.of(entry(2, "a1", 10, "done"), entry(3, "a2", 20, ""), entry(5, "a3", 30, "")));

        assertEquals(List.of("a3 ", "a2 done", "a1 done"), all(open("a", 1), 100));
    }

    @Test
    void pagesReturnEveryRecordOnceWhateverTheOrderOfArrival() throws IOException {
        List<AuditEntry> entries = new ArrayList<>();
        for (int i = 10; i < 40; i++) {
            entries.add(entry(i, "a" + i, i / 4, "done"));
        }
        List<String> expected =
                IntStream.range(0, 30).mapToObj(i -> "a" + (39 - i) + " done").toList();
        Collections.shuffle(entries, new Random(1));
        AuditStore store = open("a", 1);
        for (int i = 0; i < entries.size(); i += 3) {
            store.add(entries.subList(i, i + 3));
        }

        assertEquals(expected, all(store, 7));
        assertEquals(expected, all(store, 30));
    }

    @Test
    void aCorruptEntryAndATornTailAreSkippedAndFetchedAgain() throws IOException {
        List<AuditEntry> entries = LongStream.rangeClosed(1, 5)
                .mapToObj(i -> entry(i, "a" + i, i, "done"))
                .toList();
        AuditStore healthy = open("healthy", AuditStore.SEGMENT_BYTES);
        healthy.add(entries);
        open("damaged", AuditStore.SEGMENT_BYTES).add(entries);
        Path file = files("damaged").get(0);
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length / 2] ^= 1;
        Files.write(file, Arrays.copyOf(bytes, bytes.length - 3));

        AuditStore damaged = open("damaged", AuditStore.SEGMENT_BYTES);
        assertEquals(List.of("a4 done", "a2 done", "a1 done"), all(damaged, 100));
        damaged.add(healthy.missingFrom(damaged.holdings()).getEntriesList());

        assertEquals(all(healthy, 100), all(open("damaged", AuditStore.SEGMENT_BYTES), 100));
    }

    @Test
    void theLogIsBoundedAndDoesNotTakeDroppedEntriesBack() throws IOException {
        AuditStore small = open("small", 1);
        AuditStore large = open("large", AuditStore.SEGMENT_BYTES);
        List<AuditEntry> entries = LongStream.rangeClosed(1, AuditStore.SEGMENTS_MAX + 6)
                .mapToObj(i -> entry(i, "a" + i, i, "done"))
                .toList();
        large.add(entries);
        for (AuditEntry entry : entries) {
            small.add(List.of(entry, entry));
        }

        AuditStore reopened = open("small", 1);
        assertEquals(AuditStore.SEGMENTS_MAX, files("small").size());
        assertEquals(
                6,
                reopened.read(new AuditSearch(ReadAuditRequest.getDefaultInstance()))
                        .getDroppedThroughMs());
        assertEquals(List.of(), large.missingFrom(reopened.holdings()).getEntriesList());
    }

    @Test
    void aBadPageTokenIsRefused() {
        ReadAuditRequest request =
                ReadAuditRequest.newBuilder().setPageToken("x").build();

        assertTrue(assertThrows(IllegalArgumentException.class, () -> new AuditSearch(request))
                .getMessage()
                .startsWith("page_token: "));
    }

    private AuditStore open(String name, int segmentBytes) throws IOException {
        return new AuditStore(directory.resolve(name), segmentBytes, TimeSource.system());
    }

    private List<Path> files(String name) throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve(name))) {
            return files.toList();
        }
    }

    private static List<String> all(AuditStore store, int limit) throws IOException {
        List<String> found = new ArrayList<>();
        String token = "";
        do {
            ReadAuditResponse page = store.read(new AuditSearch(ReadAuditRequest.newBuilder()
                    .setLimit(limit)
                    .setPageToken(token)
                    .build()));
            page.getRecordsList().forEach(record -> found.add(record.getId() + " " + record.getResult()));
            token = page.getNextPageToken();
        } while (!token.isEmpty());
        return found;
    }

    private static AuditEntry entry(long sequence, String id, long timeMs, String result) {
        return AuditEntry.newBuilder()
                .setOrigin(ORIGIN)
                .setSequence(sequence)
                .setRecord(AuditRecord.newBuilder().setId(id).setTimeMs(timeMs).setResult(result))
                .build();
    }
}
