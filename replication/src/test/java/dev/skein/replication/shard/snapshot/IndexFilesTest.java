package dev.skein.replication.shard.snapshot;

import static dev.skein.replication.shard.TestShard.to;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.MetricRegistry;
import com.google.protobuf.ByteString;
import dev.skein.core.FeatureLevel;
import dev.skein.core.FileTree;
import dev.skein.core.TimeSource;
import dev.skein.core.testing.Schedules;
import dev.skein.proto.admin.v1.Retention;
import dev.skein.proto.replication.v1.Cleanup;
import dev.skein.proto.replication.v1.ShardEntry;
import dev.skein.proto.replication.v1.ShardPolicy;
import dev.skein.replication.DumpedMessage;
import dev.skein.replication.nodelog.IndexRange;
import dev.skein.replication.shard.ApplyBatch;
import dev.skein.replication.shard.ComparableRows;
import dev.skein.replication.shard.RandomEntries;
import dev.skein.replication.shard.ShardMachine;
import dev.skein.replication.shard.ShardMetrics;
import dev.skein.replication.shard.SnapshotCopy;
import dev.skein.replication.shard.TestShard;
import dev.skein.replication.shard.TombstoneStore;
import dev.skein.replication.shard.read.RetainedEntries;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.store.Cursor;
import dev.skein.replication.store.GatheredStores;
import dev.skein.replication.store.ShardStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Snapshots that leave the message index out, and the files that hold it. */
class IndexFilesTest {

    private static final ShardPolicy POLICY = TestShard.POLICY;

    @TempDir
    Path temporary;

    /** Entry i is at position i - 1. */
    private final List<ByteString> log = new ArrayList<>();

    private final class Replica {
        final Path directory;
        final IndexFiles files;
        ShardStore store;
        ShardMachine machine;
        Path snapshot;
        RetainedEntries retained;

        Replica(String name) {
            directory = temporary.resolve(name);
            files = new IndexFiles(TestShard.ID, directory);
            loseStore();
        }

        void loseStore() {
            store = GatheredStores.inMemory();
            machine = new ShardMachine(
                    TestShard.ID,
                    store,
                    index -> Optional.of(log.get((int) index - 1)),
                    TimeSource.system(),
                    new ShardMetrics(new MetricRegistry()),
                    files);
            machine.indexer().configure(Runnable::run, TestShard.SMALL_INDEX);
        }

        Replica catchUp() {
            ApplyBatch batch = machine.begin();
            for (long index = machine.appliedIndex() + 1; index <= log.size(); index++) {
                batch.apply(index, 1, log.get((int) index - 1));
            }
            batch.finish();
            return this;
        }

        Path next(long index) throws IOException {
            return Files.createDirectories(directory.resolve("snapshot").resolve("snapshot_" + index));
        }

        void replaceSnapshot(Path next) throws IOException {
            if (snapshot != null && !snapshot.equals(next)) {
                FileTree.delete(snapshot);
            }
            snapshot = next;
            machine.snapshots().deleteUnused();
        }

        void takeSnapshot() throws IOException {
            try (SnapshotTask task = machine.prepareSnapshot()) {
                Path next = next(task.point().index());
                task.write(next, task.point().index() + 1);
                retained = task.retained();
                replaceSnapshot(next);
            }
        }

        /** Returns the index files that it had to copy. */
        List<String> install(Replica source) throws IOException {
            Path next = next(source.machine.appliedIndex());
            List<String> lacking = SnapshotCopy.copy(source.snapshot, source.files, next, files);
            assertTrue(machine.loadSnapshot(next));
            replaceSnapshot(next);
            return lacking;
        }

        List<DumpedMessage> dump() {
            List<DumpedMessage> rows = new ArrayList<>();
            machine.dump(rows::add);
            return rows;
        }

        int rows(byte table) {
            int count = 0;
            try (Cursor rows = store.ascending(Keys.start(table), Keys.end(table))) {
                while (rows.next()) {
                    count++;
                }
            }
            return count;
        }

        List<Path> indexFiles() throws IOException {
            try (Stream<Path> all = Files.list(directory.resolve(IndexFiles.DIRECTORY))) {
                return all.sorted().toList();
            }
        }

        long indexBytes() throws IOException {
            return indexFiles().stream()
                    .mapToLong(file -> file.toFile().length())
                    .sum();
        }
    }

    private void append(ShardEntry.Builder entry) {
        log.add(entry.setTimeMs(1_000L + log.size()).build().toByteString());
    }

    private void publish(int messages) {
        for (int i = 0; i < messages; i++) {
            append(ShardEntry.newBuilder().addSections(to("default:room" + i % 10, "text")));
        }
    }

    private Replica leader(ShardPolicy policy, int messages) throws IOException {
        append(ShardEntry.newBuilder().setPolicy(policy));
        publish(messages);
        Replica leader = new Replica("leader").catchUp();
        leader.takeSnapshot();
        return leader;
    }

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Schedules.seeds(8));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("simulation")
    void replicasThatInstallAndRebuildAgreeWithOneThatAppliedEverything(long seed) throws IOException {
        RandomEntries entries = RandomEntries.ofAnyLevel(seed, 1_600);
        Random random = new Random(seed);
        Replica reference = new Replica("reference");
        List<Replica> replicas = List.of(new Replica("a"), new Replica("b"), new Replica("c"));
        for (int round = 0; round < 40; round++) {
            for (int i = 1 + random.nextInt(80); i > 0; i--) {
                log.add(entries.next().toByteString());
            }
            int chosen = random.nextInt(3);
            Replica source = replicas.get(chosen).catchUp();
            source.takeSnapshot();
            Replica behind = replicas.get((chosen + 1 + random.nextInt(2)) % 3);
            behind.install(source);
            if (random.nextBoolean()) {
                Replica rebuilt = random.nextBoolean() ? source : behind;
                rebuilt.loseStore();
                rebuilt.machine.loadSnapshot(rebuilt.snapshot);
            }
            reference.catchUp();
            for (Replica replica : List.of(source, behind)) {
                assertEquals(reference.machine.applied(), replica.machine.applied(), "round " + round);
                assertEquals(reference.dump(), replica.dump(), "round " + round);
                assertEquals(ComparableRows.replicated(reference.store), ComparableRows.replicated(replica.store));
                assertTrue(replica.rows(Keys.RUNS) <= reference.rows(Keys.RUNS), "round " + round);
            }
        }
    }

    @Test
    void aSnapshotDoesNotGrowWithTheHistory() throws IOException {
        Replica leader = leader(POLICY, 1_600);
        long small = leader.machine.snapshotBytes(leader.snapshot);
        List<Path> first = leader.indexFiles();
        publish(14_400);
        leader.catchUp().takeSnapshot();

        assertTrue(leader.machine.snapshotBytes(leader.snapshot) <= small * 1.2);
        assertTrue(leader.indexFiles().containsAll(first), "earlier files are not written again");
    }

    @Test
    void aSnapshotPassesNoTombstonesOfSequencesOrMessageIds() throws IOException {
        TombstoneStore store = new TombstoneStore();
        TestShard shard = new TestShard(store);
        shard.policy(POLICY.toBuilder()
                .setFeatureLevel(FeatureLevel.CONSUMER_GROUPS)
                .setDedupWindowMs(10)
                .build());
        for (int sequence = 1; sequence <= 500; sequence++) {
            shard.now += 5;
            shard.publish(TestShard.withIds(TestShard.ROOM, sequence + "=text")
                    .setProducer(TestShard.ALICE)
                    .setFirstSequence(sequence)
                    .setConfirmedSequence(sequence - 1));
        }
        long before = store.tombstonesPassed();
        List<byte[]> keys = new ArrayList<>();

        for (byte table : List.of(Keys.SEQUENCES, Keys.MESSAGE_IDS, Keys.ID_EXPIRY)) {
            LiveRows.forEach(store, table, (key, value) -> keys.add(key));
        }

        assertEquals(before, store.tombstonesPassed());
        assertEquals(1 + 2 + 2, keys.size());
    }

    @Test
    void aSnapshotWritesOnlyTheHeadsThatChangedUnlessTheBaseIsCorrupt() throws IOException {
        append(ShardEntry.newBuilder().setPolicy(POLICY));
        for (int i = 0; i < 500; i++) {
            append(ShardEntry.newBuilder().addSections(to("default:room" + i, "text")));
        }
        Replica leader = new Replica("leader").catchUp();
        leader.takeSnapshot();
        Path base = Files.createLink(temporary.resolve("base"), leader.snapshot.resolve(SnapshotFile.HEADS));

        for (int changed : List.of(5, 2)) {
            publish(changed);
            leader.catchUp().takeSnapshot();
        }
        assertTrue(Files.isSameFile(base, leader.snapshot.resolve(SnapshotFile.HEADS)));
        assertTrue(Files.size(leader.snapshot.resolve(SnapshotFile.NAME)) < 1_000);
        Replica follower = new Replica("follower");
        follower.install(leader);
        assertEquals(leader.dump(), follower.dump());

        Files.write(base, new byte[20], StandardOpenOption.WRITE);
        assertThrows(
                SnapshotDamagedException.class, () -> leader.machine.snapshots().verify(leader.snapshot));
        publish(1);
        leader.catchUp().takeSnapshot();
        follower.install(leader);
        assertEquals(leader.dump(), follower.dump());
    }

    @Test
    void featureLevelOneWritesNoIndexFiles() throws IOException {
        Replica leader = leader(TestShard.policyOfLevel(FeatureLevel.INITIAL), 100);

        assertFalse(IndexFiles.areNeededBy(leader.snapshot));
        assertFalse(Files.exists(leader.directory.resolve(IndexFiles.DIRECTORY)));
    }

    @Test
    void aReplicaThatFellBehindCopiesOnlyWhatItMissed() throws IOException {
        Replica leader = leader(POLICY, 500);
        Replica follower = new Replica("follower").catchUp();
        follower.takeSnapshot();
        publish(100);
        leader.catchUp().takeSnapshot();

        assertEquals(List.of("501-601-601.idx"), follower.install(leader));
        assertEquals(leader.dump(), follower.dump());
    }

    @Test
    void smallFilesAreMergedAndExpiredOnesEmptied() throws IOException {
        Replica leader = leader(POLICY, 20);
        for (int i = 0; i < 50; i++) {
            publish(20);
            leader.catchUp().takeSnapshot();
            assertTrue(leader.indexFiles().size() <= 9);
        }
        append(ShardEntry.newBuilder()
                .setTrimBeforeMs(Long.MAX_VALUE)
                .setCleanup(Cleanup.newBuilder().setBudget(10_000)));
        leader.catchUp().takeSnapshot();

        assertEquals(log.size() + 1, leader.retained.from());
        assertTrue(leader.indexBytes() < 200, leader.indexFiles().toString());
    }

    @Test
    void rowsThatRetentionByCountRemovedLeaveTheFilesAndTheLog() throws IOException {
        Retention twenty = Retention.newBuilder().setMessagesPerChannel(20).build();
        append(ShardEntry.newBuilder().setPolicy(POLICY.toBuilder().setRetention(twenty)));
        append(ShardEntry.newBuilder().addSections(to("default:quiet", "stays")));
        publish(200);
        Replica leader = new Replica("leader").catchUp();
        leader.takeSnapshot();
        Path first = leader.indexFiles().get(0);
        publish(200);
        leader.catchUp().machine.housekeeping().tidy();
        leader.takeSnapshot();

        assertEquals(2, leader.retained.from());
        assertTrue(leader.retained.gaps().contains(new IndexRange(3, 202)), leader.retained.toString());
        assertFalse(Files.exists(first));
        assertFalse(leader.machine.snapshots().hasWork());
    }

    @Test
    void aCorruptOrMissingFileIsWrittenAgainFromTheStore() throws IOException {
        Replica leader = leader(POLICY, 300);
        List<DumpedMessage> before = leader.dump();
        Path file = leader.indexFiles().get(0);
        byte[] bytes = Files.readAllBytes(file);
        for (int at = 0; at < bytes.length + 97; at += 97) {
            if (at < bytes.length) {
                byte[] flipped = bytes.clone();
                flipped[at] ^= 4;
                Files.write(file, flipped);
            } else {
                Files.delete(file);
            }

            assertEquals(1, leader.files.scrub(read -> {}), "byte " + at);
            assertTrue(leader.files.takeIncomplete());
            assertTrue(leader.machine.snapshots().review(log.size(), 1).isPresent());
            assertEquals(0, leader.files.scrub(read -> {}));
        }
        leader.loseStore();
        leader.machine.loadSnapshot(leader.snapshot);
        assertEquals(before, leader.dump());
    }

    @Test
    void aSnapshotWithACorruptFileLeavesTheStateAsItWas() throws IOException {
        Replica leader = leader(POLICY, 300);
        Files.write(leader.indexFiles().get(0), new byte[100]);
        leader.loseStore();

        assertThrows(SnapshotDamagedException.class, () -> leader.machine.loadSnapshot(leader.snapshot));
        assertEquals(0, leader.rows(Keys.HEADS));
    }

    @Test
    void onlyNamesOfIndexFilesAreServed() {
        Replica leader = new Replica("leader");

        assertThrows(IOException.class, () -> leader.files.serve("../snapshot/snapshot_1/state", false));
    }
}
