package dev.skein.replication.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.core.FeatureLevel;
import dev.skein.proto.client.v1.FoldedHistoryRequest;
import dev.skein.proto.client.v1.UnreadCount;
import dev.skein.proto.node.v1.ReadFoldedRequest;
import dev.skein.proto.node.v1.ReadFoldedResponse;
import dev.skein.proto.node.v1.ReadUnreadRequest;
import dev.skein.proto.replication.v1.ShardEntry;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.shard.row.Table;
import dev.skein.replication.store.InMemoryShardStore;
import dev.skein.replication.store.ShardStore;
import java.io.IOException;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * A replica that fell behind and loaded a snapshot matches one that applied every entry, in every {@link Table}. The
 * expectations do not come from a table's kind, so a wrong kind fails here too.
 */
final class TableTest {
    private static final int SEEDS = 15;
    private static final int ENTRIES = 600;
    private static final int ROUND_ENTRIES = 50;

    /** A replica's own work, which a load must keep. */
    private static final Set<Table> KEPT = EnumSet.of(Table.ERASURES, Table.EXPIRIES, Table.EXPIRY_SCANS);

    /** Trimmed runs leave dead rows, which each replica removes at its own pace. The dumps compare the live ones. */
    private static final Set<Table> WITH_DEAD_ROWS = EnumSet.of(Table.ENTRIES, Table.RUNS);

    /**
     * The indexer sorts postings when it has time. A rebuild queues changes without an original at its own time, and
     * finds a closer bound for an original's last change. It also packs the lists of messages anew. Folded history
     * and unread counts compare the rest of those rows.
     */
    private static final Set<Table> DIFFERENT =
            EnumSet.of(Table.SEGMENTS, Table.GONE, Table.OBSOLETE, Table.ORIGINALS, Table.MESSAGE_LISTS);

    /**
     * Only ids that exceed an eighth of the heap fill them, so they get only the stale row. See {@code IdLookupTest}.
     */
    private static final Set<Table> NEVER_FILLED = EnumSet.of(Table.SPILLED_IDS, Table.SPILLED_BLOCKS);

    private final Set<Table> filled = EnumSet.copyOf(NEVER_FILLED);

    @Test
    void aReplicaThatLoadsASnapshotMatchesOneThatAppliedEveryEntry() throws IOException {
        for (int seed = 0; seed < SEEDS; seed++) {
            run(seed);
        }

        assertEquals(Set.of(), EnumSet.complementOf(EnumSet.copyOf(filled)), "RandomEntries never fills these tables");
    }

    @Test
    void everyKeyByteBelongsToOneTable() throws IllegalAccessException {
        List<Byte> keys = new ArrayList<>();
        for (Field field : Keys.class.getFields()) {
            if (field.getType() == byte.class) {
                keys.add(field.getByte(null));
            }
        }

        assertEquals(
                keys.stream().sorted().toList(),
                Stream.of(Table.values()).map(Table::key).distinct().sorted().toList());
        assertEquals(-1, keys.indexOf(ShardStore.HEAD_JOURNAL), "the store keeps its journal under this byte");
    }

    @Test
    void aSnapshotOfLevelOneHasTheLineageOfAForcedRecovery() throws IOException {
        TestShard shard = TestShard.atLevel(new InMemoryShardStore(), FeatureLevel.INITIAL);
        shard.publish(TestShard.to(TestShard.ROOM, "before"));
        shard.apply(ShardEntry.newBuilder().setNewEpoch(2));
        shard.publish(TestShard.to(TestShard.ROOM, "after"));

        assertEquals(1, rows(shard.copy(), Table.LINEAGE).size());
    }

    private void run(int seed) throws IOException {
        RandomEntries entries = RandomEntries.ofAnyLevel(seed, ENTRIES);
        TestShard leader = new TestShard(new InMemoryShardStore());
        TestShard follower = new TestShard(new InMemoryShardStore(), leader.log);
        for (long index = 1; index <= ENTRIES; index++) {
            leader.log.put(index, entries.next().toByteString());
            leader.applyLogged(index);
            if (index % ROUND_ENTRIES == 0) {
                loadAndCompare(leader, follower, "seed " + seed + ", entry " + index + ", table ");
            } else if (index % ROUND_ENTRIES < ROUND_ENTRIES / 2) {
                follower.applyLogged(index);
            }
        }
    }

    private void loadAndCompare(TestShard leader, TestShard follower, String where) throws IOException {
        Map<Table, List<String>> before = new EnumMap<>(Table.class);
        KEPT.forEach(table -> before.put(table, rows(follower, table)));
        Set<Table> cleared = EnumSet.allOf(Table.class);
        Stream.of(KEPT, WITH_DEAD_ROWS, Set.of(Table.SEGMENTS)).forEach(cleared::removeAll);
        follower.store.write(change -> cleared.forEach(table -> change.accept(staleKey(table), new byte[1])));

        assertTrue(follower.load(leader, leader.snapshot()));

        assertEquals(leader.dump(), follower.dump(), where + "index");
        assertEquals(folded(leader), folded(follower), where + Table.ORIGINALS);
        assertEquals(unread(leader), unread(follower), where + Table.MESSAGE_LISTS);
        cleared.forEach(table -> assertNull(follower.store.get(staleKey(table)), where + table));
        before.forEach((table, own) -> assertTrue(rows(follower, table).containsAll(own), where + table));
        for (Table table : Table.values()) {
            if (cleared.contains(table) && !DIFFERENT.contains(table)) {
                assertEquals(rows(leader, table), rows(follower, table), where + table);
            }
            if (!rows(follower, table).isEmpty()) {
                filled.add(table);
            }
        }
    }

    private static List<ReadFoldedResponse> folded(TestShard shard) {
        return shard.machine.channels("", "", 100).keySet().stream()
                .filter(channel -> shard.machine.policy().getChanges())
                .map(channel -> shard.machine.readFolded(ReadFoldedRequest.newBuilder()
                        .setBytesMax(1 << 20)
                        .setPage(FoldedHistoryRequest.newBuilder()
                                .setChannel(channel)
                                .setUser("u1")
                                .setLimit(100))
                        .build()))
                .toList();
    }

    private static List<UnreadCount> unread(TestShard shard) {
        ReadUnreadRequest.Builder request = ReadUnreadRequest.newBuilder().setUnreadMax(1_000);
        request.getChannelsBuilder()
                .setUser("u1")
                .addAllChannels(shard.machine.channels("", "", 100).keySet());
        return shard.machine.policy().getChanges() ? shard.machine.countUnread(request.build()) : List.of();
    }

    private static byte[] staleKey(Table table) {
        return new byte[] {table.key(), 's', 't', 'a', 'l', 'e', 0};
    }

    private static List<String> rows(TestShard shard, Table table) {
        // A queue's first row, and a room's bound of its mentions, are hints that a rebuild chooses anew.
        Predicate<String> isHint = row -> (table == Table.IMPORTED && row.indexOf('=') == 2)
                || (table == Table.MENTIONS && row.contains("00".repeat(2 * Long.BYTES) + "="));
        return ComparableRows.of(shard.store, table.key()).stream()
                .filter(isHint.negate())
                .toList();
    }
}
