package dev.skein.replication.nodelog.segmented;

import static dev.skein.core.testing.Eventually.eventually;
import static dev.skein.replication.nodelog.segmented.Records.data;
import static dev.skein.replication.nodelog.segmented.Records.sized;
import static dev.skein.replication.nodelog.segmented.Records.text;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.replication.nodelog.FsyncMode;
import dev.skein.replication.nodelog.GroupLog;
import dev.skein.replication.nodelog.NodeLog;
import dev.skein.replication.nodelog.NodeLogDamagedException;
import dev.skein.replication.nodelog.NodeLogFailedException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SegmentedNodeLogTest extends NodeLogContract {

    @TempDir
    Path directory;

    @Override
    NodeLog open() {
        return new LogDirectory(directory.resolve("contract")).open();
    }

    @Test
    void groupsThatWaitTogetherShareSyncsAndAreAllReadable() throws Exception {
        LogDirectory files = new LogDirectory(directory.resolve("log"));
        files.config = files.config.withSegmentBytes(64 << 10);
        int groups = 16;
        int appends = 50;
        ExecutorService threads = Executors.newFixedThreadPool(groups);
        try (SegmentedNodeLog log = files.open()) {
            List<CompletableFuture<Void>> all = new ArrayList<>();
            for (int number = 0; number < groups; number++) {
                GroupLog group = log.group("g" + number);
                all.add(CompletableFuture.runAsync(() -> appendAll(group, appends), threads));
            }
            CompletableFuture.allOf(all.toArray(CompletableFuture[]::new)).get();
            for (int number = 0; number < groups; number++) {
                assertEquals(appends * 2, log.group("g" + number).lastIndex());
            }
            long syncs = files.metrics.timer("nodelog.fsync").getCount();
            assertTrue(syncs < groups * appends, "syncs: " + syncs);
        } finally {
            threads.shutdown();
        }
        try (SegmentedNodeLog log = files.open()) {
            GroupLog group = log.group("g7");
            assertEquals("index 99", text(group.read(99)));
        }
    }

    @Test
    void workThatComesTogetherSharesOneSyncWithoutAThreadForEach() throws Exception {
        LogDirectory files = new LogDirectory(directory.resolve("log"));
        int groups = 200;
        try (SegmentedNodeLog log = files.open()) {
            List<GroupLog> all =
                    IntStream.range(0, groups).mapToObj(i -> log.group("g" + i)).toList();
            CountDownLatch gate = new CountDownLatch(1);
            log.writer().execute(() -> await(gate));
            long before = files.metrics.timer("nodelog.fsync").getCount();
            List<CompletableFuture<String>> read = all.stream()
                    .map(group -> CompletableFuture.supplyAsync(
                            () -> {
                                group.append(data(1, 3, 1));
                                return text(group.read(3));
                            },
                            log.writer()))
                    .toList();
            gate.countDown();
            for (CompletableFuture<String> each : read) {
                assertEquals("index 3", each.get());
            }
            long syncs = files.metrics.timer("nodelog.fsync").getCount() - before;
            assertTrue(syncs <= 8, "syncs: " + syncs);
        }
    }

    @Test
    void workThatCameFirstIsNotHeldUpByWhatComesAfterItsWrite() throws Exception {
        LogDirectory files = new LogDirectory(directory.resolve("log"));
        try (SegmentedNodeLog log = files.open()) {
            GroupLog first = log.group("first");
            GroupLog second = log.group("second");
            GroupLog third = log.group("third");
            List<String> ended = new CopyOnWriteArrayList<>();
            CountDownLatch gate = new CountDownLatch(1);
            log.writer().execute(() -> await(gate));
            CompletableFuture<Void> one = CompletableFuture.runAsync(
                    () -> {
                        first.append(data(1, 1, 1));
                        ended.add("first");
                    },
                    log.writer());
            CompletableFuture<Void> three = new CompletableFuture<>();
            CompletableFuture<Void> two = CompletableFuture.runAsync(
                    () -> {
                        second.append(data(1, 1, 1));
                        log.writer().execute(() -> {
                            third.append(data(1, 1, 1));
                            ended.add("third");
                            three.complete(null);
                        });
                        second.append(data(2, 2, 1));
                        ended.add("second");
                    },
                    log.writer());
            gate.countDown();
            CompletableFuture.allOf(one, two, three).get();
            assertEquals(List.of("second", "first", "third"), ended);
        }
    }

    @Test
    void workIsRefusedOnceTheLogHasEnded() {
        LogDirectory files = new LogDirectory(directory.resolve("log"));
        SegmentedNodeLog log = files.open();
        log.close();
        assertThrows(RejectedExecutionException.class, () -> log.writer().execute(() -> {}));
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException unexpected) {
            throw new IllegalStateException(unexpected);
        }
    }

    private static void appendAll(GroupLog group, int appends) {
        for (int turn = 0; turn < appends; turn++) {
            group.append(data(turn * 2L + 1, turn * 2L + 2, 1));
            assertEquals("index " + (turn * 2 + 2), text(group.read(turn * 2L + 2)));
        }
    }

    @Test
    void intervalGroupsDoNotWaitForASyncButTruncationsDo() {
        LogDirectory files = new LogDirectory(directory.resolve("log"));
        files.syncEvery(Duration.ofHours(1));
        try (SegmentedNodeLog log = files.open()) {
            GroupLog group = log.group("g");
            group.fsync(FsyncMode.INTERVAL);
            long before = files.metrics.timer("nodelog.fsync").getCount();

            group.append(data(1, 5, 1));
            assertEquals(before, files.metrics.timer("nodelog.fsync").getCount());
            assertEquals("index 5", text(group.read(5)));

            group.truncateSuffix(3);
            assertEquals(before + 1, files.metrics.timer("nodelog.fsync").getCount());
        }
    }

    @Test
    void intervalGroupsAreSyncedWithinTheInterval() {
        LogDirectory files = new LogDirectory(directory.resolve("log"));
        files.syncEvery(Duration.ofMillis(5));
        try (SegmentedNodeLog log = files.open()) {
            GroupLog group = log.group("g");
            group.fsync(FsyncMode.INTERVAL);
            long before = files.metrics.timer("nodelog.fsync").getCount();
            group.append(data(1, 5, 1));

            eventually("synced", () -> files.metrics.timer("nodelog.fsync").getCount() > before);
        }
    }

    @Test
    void aGroupReadsWhileAnInterruptedThreadReadsToo() {
        try (SegmentedNodeLog log = new LogDirectory(directory.resolve("log")).open()) {
            GroupLog group = log.group("g");
            group.append(data(1, 5, 1));

            Thread.currentThread().interrupt();
            assertEquals("index 2", text(group.read(2)));
            assertTrue(Thread.interrupted());
            assertEquals("index 3", text(group.read(3)));
        }
    }

    @Test
    void refusesAfterClose() {
        SegmentedNodeLog log = new LogDirectory(directory.resolve("log")).open();
        GroupLog group = log.group("g");
        log.close();

        assertThrows(NodeLogFailedException.class, () -> group.append(data(1, 1, 1)));
    }

    @Test
    void aRecordThatChangedOnDiskIsNamedWhenRead() {
        LogDirectory files = new LogDirectory(directory.resolve("log"));
        try (SegmentedNodeLog log = files.open()) {
            GroupLog group = log.group("g");
            group.append(sized(1, 3, 1, 100));
            byte[] bytes = LogDirectory.bytes(files.segments().get(0));
            bytes[indexOf(bytes, Records.filled(2, 100)) + 50] ^= 4;
            LogDirectory.write(files.segments().get(0), bytes);

            NodeLogDamagedException damaged = assertThrows(NodeLogDamagedException.class, () -> group.read(2));
            assertTrue(damaged.getMessage().contains("group g index 2"), damaged.getMessage());
            assertEquals(3, group.read(3).orElseThrow().index());
        }
    }

    private static int indexOf(byte[] bytes, byte[] wanted) {
        int at = 0;
        while (!Arrays.equals(bytes, at, at + wanted.length, wanted, 0, wanted.length)) {
            at++;
        }
        return at;
    }
}
