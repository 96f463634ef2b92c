package dev.skein.replication.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import com.google.protobuf.ByteString;
import dev.skein.core.FeatureLevel;
import dev.skein.core.testing.Schedules;
import dev.skein.proto.replication.v1.ShardEntry;
import dev.skein.replication.PublishOutcome;
import dev.skein.replication.nodelog.IndexRange;
import dev.skein.replication.shard.channel.EntryRuns;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.store.Cursor;
import dev.skein.replication.store.InMemoryShardStore;
import dev.skein.replication.store.ShardStore;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Replicas that get the same entries come to the same state, however the entries were batched and however often they restarted. */
@Tag("simulation")
final class DeterminismTest {

    private static final int ENTRIES = 350;

    @Test
    void batchingAndRestartsChangeNoRowAtLevelOne() {
        for (long seed = 0; seed < Schedules.seeds(25); seed++) {
            TreeMap<Long, ByteString> log = log(RandomEntries.atLevel(seed, FeatureLevel.INITIAL));
            TestShard one = new TestShard(new InMemoryShardStore(), log);
            TestShard other = new TestShard(new InMemoryShardStore(), log);
            List<PublishOutcome> outcomes = replay(one, new Random(seed), 1, false);
            List<PublishOutcome> others = replay(other, new Random(seed), 40, true);
            assertEquals(outcomes, others, "seed " + seed);
            assertEquals(one.machine.applied(), other.machine.applied(), "seed " + seed);
            assertEquals(one.dump(), other.dump(), "seed " + seed);
            assertEquals(rows(one.store), rows(other.store), "seed " + seed);
        }
    }

    @Test
    void deadRowsAndHousekeepingDoNotMatter() {
        for (long seed = 0; seed < Schedules.seeds(25); seed++) {
            TreeMap<Long, ByteString> log = log(RandomEntries.ofAnyLevel(seed, ENTRIES));
            TestShard one = new TestShard(new InMemoryShardStore(), log);
            TestShard other = new TestShard(new InMemoryShardStore(), log);
            Map<Long, byte[]> written = new TreeMap<>();
            List<PublishOutcome> outcomes = replay(one, new Random(seed), 1, false, () -> {
                long index = one.machine.appliedIndex();
                written.put(index, one.store.get(Keys.numbered(Keys.ENTRIES, index)));
                one.machine.housekeeping().tidy();
            });
            List<PublishOutcome> others = replay(other, new Random(seed), 40, true, () -> reviveRows(other, written));

            assertEquals(outcomes, others, "seed " + seed);
            assertEquals(one.machine.applied(), other.machine.applied(), "seed " + seed);
            assertEquals(one.dump(), other.dump(), "seed " + seed);
            assertEquals(ComparableRows.replicated(one.store), ComparableRows.replicated(other.store), "seed " + seed);
        }
    }

    @Test
    void housekeepingLeavesNoDeadRowWhateverTheRestarts() {
        for (long seed = 0; seed < Schedules.seeds(25); seed++) {
            TestShard shard = new TestShard(new InMemoryShardStore(), log(new RandomEntries(seed)));
            replay(shard, new Random(seed), 40, true);
            shard.machine.housekeeping().tidy();

            for (long index : shard.retainedIndexes(0, ENTRIES)) {
                boolean hollow = EntryRuns.isHollow(shard.store.get(Keys.numbered(Keys.ENTRIES, index)));
                assertEquals(!hollow, shard.machine.holdsMessages(new IndexRange(index, index)), seed + " " + index);
            }
        }
    }

    /** Puts every row of ENTRIES back that was ever written, dead or not. */
    private static void reviveRows(TestShard shard, Map<Long, byte[]> written) {
        if (shard.machine.featureLevel() >= FeatureLevel.BOUNDED_STATE) {
            shard.store.write(change -> written.forEach((index, row) -> {
                if (row != null && index <= shard.machine.appliedIndex()) {
                    change.accept(Keys.numbered(Keys.ENTRIES, index), row);
                }
            }));
        }
    }

    @Test
    void digestTellsDifferentEffectsApart() {
        TreeMap<Long, ByteString> log = log(1);
        TestShard one = new TestShard(new InMemoryShardStore(), log);
        replay(one, new Random(1), 10, false);
        TreeMap<Long, ByteString> changed = new TreeMap<>(log);
        changed.computeIfPresent(
                300L,
                (index, entry) -> ShardEntry.newBuilder()
                        .setTimeMs(1)
                        .addSections(TestShard.to(TestShard.ROOM, "other"))
                        .build()
                        .toByteString());
        TestShard other = new TestShard(new InMemoryShardStore(), changed);
        replay(other, new Random(1), 10, false);
        assertNotEquals(one.machine.digest(), other.machine.digest());
    }

    private static TreeMap<Long, ByteString> log(long seed) {
        return log(new RandomEntries(seed));
    }

    private static TreeMap<Long, ByteString> log(RandomEntries entries) {
        TreeMap<Long, ByteString> log = new TreeMap<>();
        for (long index = 1; index <= ENTRIES; index++) {
            log.put(index, entries.next().toByteString());
        }
        return log;
    }

    private static List<PublishOutcome> replay(TestShard shard, Random random, int batchMax, boolean restarts) {
        return replay(shard, random, batchMax, restarts, () -> {});
    }

    private static List<PublishOutcome> replay(
            TestShard shard, Random random, int batchMax, boolean restarts, Runnable afterBatch) {
        List<PublishOutcome> outcomes = new ArrayList<>();
        long index = 1;
        while (index <= ENTRIES) {
            ApplyBatch batch = shard.machine.begin();
            for (int i = 1 + random.nextInt(batchMax); i > 0 && index <= ENTRIES; i--) {
                outcomes.addAll(batch.apply(index, 1, shard.log.get(index)));
                index++;
            }
            batch.finish();
            afterBatch.run();
            if (restarts && random.nextInt(3) == 0) {
                shard.restart();
            }
        }
        return outcomes;
    }

    private static List<String> rows(ShardStore store) {
        List<String> rows = new ArrayList<>();
        try (Cursor cursor = store.ascending(new byte[0], new byte[] {(byte) 0xFF})) {
            while (cursor.next()) {
                rows.add(Arrays.toString(cursor.key()) + "=" + Arrays.toString(cursor.value()));
            }
        }
        return rows;
    }
}
