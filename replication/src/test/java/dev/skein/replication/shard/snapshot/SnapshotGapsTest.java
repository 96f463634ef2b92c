package dev.skein.replication.shard.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.skein.replication.shard.TestShard;
import dev.skein.replication.shard.read.RetainedEntries;
import dev.skein.replication.shard.row.LoadGuard;
import dev.skein.replication.store.InMemoryShardStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The log releases the gaps that a snapshot reports, so a wrong one would lose messages. */
class SnapshotGapsTest {

    private final TestShard shard = new TestShard(new InMemoryShardStore());

    /** With so many snapshots, some keep the earlier index files and others merge them. */
    @Test
    void theGapsAreExactlyTheEntriesWithoutAStoredMessage(@TempDir Path directory) throws IOException {
        IndexFiles files = new IndexFiles(TestShard.ID, directory);
        StateSnapshots snapshots = new StateSnapshots(TestShard.ID, shard.store, new LoadGuard(), files, () -> 0);
        shard.policy(TestShard.POLICY);
        shard.publish(TestShard.to(TestShard.ROOM, "first"));
        List<Long> ephemeral = new ArrayList<>();
        Random random = new Random(1);
        for (int round = 0; round < 20; round++) {
            for (int i = 0; i < 5; i++) {
                boolean passes = random.nextBoolean();
                shard.publish(TestShard.to(TestShard.ROOM, "text").setEphemeral(passes));
                if (passes) {
                    ephemeral.add(shard.machine.appliedIndex());
                }
            }
            long raftFirstIndex = 1 + random.nextLong(shard.machine.appliedIndex());
            Path snapshot = directory.resolve("snapshot").resolve("snapshot_" + shard.machine.appliedIndex());
            try (SnapshotTask task = new SnapshotTask(snapshots, shard.store, shard.machine.applied())) {
                task.write(Files.createDirectories(snapshot), raftFirstIndex);

                assertEquals(
                        ephemeral.stream()
                                .filter(index -> index >= raftFirstIndex)
                                .toList(),
                        inGaps(task.retained()));
            }
        }
    }

    private static List<Long> inGaps(RetainedEntries retained) {
        return retained.gaps().stream()
                .flatMapToLong(gap -> LongStream.rangeClosed(gap.from(), gap.to()))
                .boxed()
                .toList();
    }
}
