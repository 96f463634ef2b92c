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

    /** Gives each write a file of its own. */
    private static final long SMALL = 1_280;

    private static final long LARGE = 64 << 20;

    @TempDir
    private Path directory;

    @Test
    void anOutcomeReplacesTheBeginningInEitherOrder() throws IOException {
        AuditStore store = open("a", SMALL);
        store.add(List.of(entry(1, "a1", 10, ""), entry(4, "a2", 20, "done")));
        store.add(List.of(entry(2, "a1", 10, "done"), entry(3, "a2", 20, ""), entry(5, "a3", 30, "")));

        assertEquals(List.of("a3 ", "a2 done", "a1 done"), all(open("a", SMALL), 100));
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
        AuditStore store = open("a", SMALL);
        for (int i = 0; i < entries.size(); i += 3) {
            store.add(entries.subList(i, i + 3));
        }

        assertEquals(expected, all(store, 7));
        assertEquals(expected, all(store, 30));
    }

    @Test
    void aCorruptEntryAndATornTailAreSkippedAndFetchedAgain() throws IOException {
        List<AuditEntry> entries = entries(1, 5);
        AuditStore healthy = open("healthy", LARGE);
        healthy.add(entries);
        open("damaged", LARGE).add(entries);
        Path file = files("damaged").get(0);
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length / 2] ^= 1;
        Files.write(file, Arrays.copyOf(bytes, bytes.length - 3));

        AuditStore damaged = open("damaged", LARGE);
        assertEquals(List.of("a4 done", "a2 done", "a1 done"), all(damaged, 100));
        damaged.add(healthy.missingFrom(damaged.holdings()).getEntriesList());

        assertEquals(all(healthy, 100), all(open("damaged", LARGE), 100));
    }

    @Test
    void theLogIsBoundedAndDoesNotTakeDroppedEntriesBack() throws IOException {
        AuditStore small = open("small", SMALL);
        AuditStore large = open("large", LARGE);
        List<AuditEntry> entries = entries(10, 99);
        large.add(entries);
        for (AuditEntry entry : entries) {
            small.add(List.of(entry, entry));
        }

        AuditStore reopened = open("small", SMALL);
        assertFull("small", SMALL);
        assertEquals(99 - all(reopened, 100).size(), droppedThroughMs(reopened));
        assertEquals(List.of(), large.missingFrom(reopened.holdings()).getEntriesList());
    }

    @Test
    void aHigherLimitDropsNothingAndALowerOneAppliesWithTheNextFile() throws IOException {
        AuditStore store = open("a", SMALL);
        for (AuditEntry entry : entries(10, 97)) {
            store.add(List.of(entry));
        }
        int kept = all(store, 100).size();

        store = open("a", 2 * SMALL);
        store.add(entries(98, 98));
        assertEquals(kept + 1, all(store, 100).size());

        store = open("a", SMALL / 2);
        store.add(entries(99, 99));
        assertFull("a", SMALL / 2);
        assertEquals(99 - all(store, 100).size(), droppedThroughMs(open("a", SMALL)));
    }

    @Test
    void aBadPageTokenIsRefused() {
        ReadAuditRequest request =
                ReadAuditRequest.newBuilder().setPageToken("x").build();

        assertTrue(assertThrows(IllegalArgumentException.class, () -> new AuditSearch(request))
                .getMessage()
                .startsWith("page_token: "));
    }

    private AuditStore open(String name, long bytesMax) throws IOException {
        return new AuditStore(directory.resolve(name), bytesMax, TimeSource.system());
    }

    /** The files take the limit, give or take two entries. */
    private void assertFull(String name, long bytesMax) throws IOException {
        long bytes =
                files(name).stream().mapToLong(file -> file.toFile().length()).sum();
        assertEquals((double) bytesMax, (double) bytes, 64);
    }

    private static long droppedThroughMs(AuditStore store) throws IOException {
        return store.read(new AuditSearch(ReadAuditRequest.getDefaultInstance()))
                .getDroppedThroughMs();
    }

    private static List<AuditEntry> entries(long first, long last) {
        return LongStream.rangeClosed(first, last)
                .mapToObj(i -> entry(i, "a" + i, i, "done"))
                .toList();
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
