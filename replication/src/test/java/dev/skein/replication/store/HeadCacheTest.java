package dev.skein.replication.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.HashMultiset;
import com.google.common.primitives.Ints;
import com.google.protobuf.ByteString;
import dev.skein.replication.shard.row.PendingWrites;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The store with its cache and journal, against a plain sorted map. */
class HeadCacheTest {

    private static final byte[] FROM = {0};
    private static final byte[] TO = {ShardStore.HEAD_JOURNAL};

    private final InMemoryShardStore below = new InMemoryShardStore();

    private record OpenView(StoreView actual, StoreView expected) {}

    @ParameterizedTest
    @CsvSource({"1, 0", "2, 2000", "3, 5000", "4, 5000", "5, 1000000", "6, 1000000"})
    void viewsAndRestartsAgreeWithASortedMap(long seed, long memory) {
        Random random = new Random(seed);
        InMemoryShardStore model = new InMemoryShardStore();
        GatheringShardStore store = open(memory);
        List<OpenView> views = new ArrayList<>();
        for (int step = 0; step < 3_000; step++) {
            if (step > 300) {
                store.journalHeads();
            }
            StoreChanges changes = changes(random, seed % 2 == 1);
            store.write(changes);
            model.write(changes);
            switch (random.nextInt(20)) {
                case 0 -> views.add(new OpenView(store.view(), model.view()));
                case 1 -> {
                    if (!views.isEmpty()) {
                        checkAndClose(views.remove(random.nextInt(views.size())));
                    }
                }
                case 2, 3, 4 -> {
                    store.flush();
                    GatheringShardStore restarted = open(memory);
                    assertSameRows(model, restarted);
                    store = random.nextInt(30) == 0 ? restarted : store;
                }
                default -> assertArrayEquals(model.get(head(step % 100)), store.get(head(step % 100)));
            }
        }
        views.forEach(HeadCacheTest::checkAndClose);
    }

    @ParameterizedTest
    @CsvSource({"1, 2000", "2, 5000", "3, 1000000"})
    void aBatchReachesItsHeadsHoweverOldItsAddressesAre(long seed, long memory) {
        Random random = new Random(seed);
        InMemoryShardStore model = new InMemoryShardStore();
        GatheringShardStore store = open(memory);
        long[] addresses = new long[100];
        for (int step = 0; step < 600; step++) {
            store.journalHeads();
            if (step % 20 == 0) {
                readAll(store, model, addresses);
            }
            OpenView before = new OpenView(store.view(), model.view());
            for (StoreChanges changes : List.of(batch(random, addresses), changes(random, false))) {
                store.write(changes);
                model.write(changes);
                assertSameRows(before.expected(), before.actual());
            }
            checkAndClose(before);
            if (step % 5 == 0) {
                store.flush();
                assertSameRows(model, open(memory));
            }
            if (step % 150 == 3) {
                store.clear();
                model.clear();
            }
        }
    }

    @Test
    void changesGoToAJournalOfBoundedSize() {
        GatheringShardStore store = open(1 << 20);
        store.journalHeads();
        for (int i = 0; i < 50_000; i++) {
            put(store, i < 100 ? i : i % 90, i);
        }
        assertArrayEquals(Ints.toByteArray(7), below.get(head(7)));
        assertTrue(rows(below.ascending(TO, new byte[] {'z'})).size() < 16);
    }

    @Test
    void aQuietShardGivesUpWhatAnotherNeeds() {
        MemoryBudget budget = new MemoryBudget(10_000);
        GatheringShardStore quiet = new GatheringShardStore(below, () -> 0, () -> 0, budget);
        IntStream.range(0, 500).forEach(i -> put(quiet, i, i));
        GatheringShardStore busy = new GatheringShardStore(new InMemoryShardStore(), () -> 0, () -> 0, budget);
        IntStream.range(0, 500).forEach(i -> put(busy, i, i));
        quiet.shrink();
        assertTrue(quiet.cachedHeadBytes() + busy.cachedHeadBytes() <= 10_000);
    }

    @Test
    void tellsTheChangedHeadsUnlessOneHasLeft() {
        GatheringShardStore store = open(1 << 20);
        put(store, 1, 1);
        put(store, 2, 1);
        try (StoreView view = store.view()) {
            put(store, 2, 2);
            assertArrayEquals(
                    new byte[][] {head(2)},
                    view.headsChangedSince(view.version(), 1).orElseThrow().toArray());
            assertEquals(Optional.empty(), view.headsChangedSince(view.version(), 0));
            store.write(change -> change.accept(head(1), null));
            assertEquals(Optional.empty(), view.headsChangedSince(view.version(), 9));
        }
    }

    private GatheringShardStore open(long memory) {
        return new GatheringShardStore(below, () -> 1 << 20, () -> 0, new MemoryBudget(memory));
    }

    private static void put(ShardStore store, int head, int value) {
        store.write(change -> change.accept(head(head), Ints.toByteArray(value)));
    }

    private static StoreChanges changes(Random random, boolean oversized) {
        Map<byte[], byte[]> changes = new TreeMap<>(Arrays::compareUnsigned);
        for (int i = random.nextInt(8); i >= 0; i--) {
            byte[] key = head(random.nextInt(1 + random.nextInt(100)));
            key[0] = random.nextInt(5) == 0 ? (byte) 'E' : key[0];
            byte[] value =
                    new byte[oversized && random.nextInt(500) == 0 ? FlatRows.ROW_BYTES_MAX : random.nextInt(40)];
            random.nextBytes(value);
            changes.put(key, random.nextInt(10) == 0 ? null : value);
        }
        return changes::forEach;
    }

    private static void readAll(StoreReader store, StoreReader model, long[] addresses) {
        List<byte[]> keys = IntStream.range(0, addresses.length)
                .mapToObj(HeadCacheTest::head)
                .toList();
        byte[][] found = new byte[keys.size()][];
        store.readHeads(keys, (ordinal, array, from, to, address) -> {
            found[ordinal] = Arrays.copyOfRange(array, from, to);
            addresses[ordinal] = address;
        });
        assertArrayEquals(keys.stream().map(model::get).toArray(), found);
    }

    private StoreChanges batch(Random random, long[] addresses) {
        HeadBatch batch = new HeadBatch(10);
        byte[] buffer = new byte[60];
        for (int number : random.ints(10, 0, addresses.length).distinct().toArray()) {
            random.nextBytes(buffer);
            batch.add(head(number), addresses[number], buffer, random.nextInt(buffer.length));
        }
        PendingWrites writes = new PendingWrites(below);
        writes.changeHeads(batch);
        return writes;
    }

    private static byte[] head(int number) {
        return ("Hroom." + number).getBytes(UTF_8);
    }

    private static void checkAndClose(OpenView view) {
        assertSameRows(view.expected(), view.actual());
        assertEquals(
                HashMultiset.create(rows(view.expected().heads())),
                HashMultiset.create(rows(view.actual().heads())));
        view.actual().close();
    }

    private static void assertSameRows(StoreReader expected, StoreReader actual) {
        assertEquals(rows(expected.ascending(FROM, TO)), rows(actual.ascending(FROM, TO)));
        assertEquals(rows(expected.descending(head(2), head(6))), rows(actual.descending(head(2), head(6))));
        for (int i = 0; i < 100; i++) {
            assertArrayEquals(expected.get(head(i)), actual.get(head(i)));
        }
    }

    private static List<List<ByteString>> rows(Cursor cursor) {
        List<List<ByteString>> rows = new ArrayList<>();
        try (cursor) {
            while (cursor.next()) {
                rows.add(List.of(ByteString.copyFrom(cursor.key()), ByteString.copyFrom(cursor.value())));
            }
        }
        return rows;
    }
}
