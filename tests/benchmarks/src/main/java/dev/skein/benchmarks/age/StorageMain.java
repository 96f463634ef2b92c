package dev.skein.benchmarks.age;

import com.codahale.metrics.MetricRegistry;
import dev.skein.core.ShardId;
import dev.skein.core.TimeSource;
import dev.skein.local.process.Gauges;
import dev.skein.replication.nodelog.NodeLogConfig;
import dev.skein.replication.nodelog.StorageId;
import dev.skein.replication.nodelog.segmented.SegmentedNodeLog;
import dev.skein.replication.store.RocksStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * The process of the part {@code storage}: one node's log and store without Raft. Arguments: {@code write} or
 * {@code read}, directory, messages per shard, segment bytes, entries between snapshots. It prints lines of
 * {@code name=number}, and ends without closing anything, as in a crash.
 */
public final class StorageMain {

    static final int READS_PER_SHARD = 1_000;
    private static final int STEPS = 20;

    private StorageMain() {}

    /** Entry point. */
    public static void main(String[] args) {
        int status = 1;
        try {
            List<DrivenShard> shards = open(Path.of(args[1]), Integer.parseInt(args[3]), Long.parseLong(args[4]));
            if (args[0].equals("write")) {
                write(shards, Long.parseLong(args[2]));
            } else {
                read(shards, Long.parseLong(args[2]));
            }
            print("done", 1);
            status = 0;
        } catch (IOException | RuntimeException failed) {
            System.out.println("error: " + failed);
        } finally {
            Runtime.getRuntime().halt(status);
        }
    }

    private static List<DrivenShard> open(Path directory, int segmentBytes, long snapshotEntries) {
        SegmentedNodeLog log = SegmentedNodeLog.open(
                NodeLogConfig.in(directory.resolve("log")).withSegmentBytes(segmentBytes),
                new StorageId(1, 1),
                TimeSource.system(),
                new MetricRegistry(),
                failure -> System.out.println("error: " + failure));
        RocksStore store = RocksStore.open(directory.resolve("store"));
        List<DrivenShard> shards = new ArrayList<>();
        for (int number = 0; number < Clusters.SHARDS; number++) {
            ShardId shard = new ShardId("bench", number);
            Path own = directory.resolve("groups").resolve(Integer.toString(number));
            shards.add(new DrivenShard(shard, log.group(shard.group()), store, own, snapshotEntries));
        }
        return shards;
    }

    private static void write(List<DrivenShard> shards, long messages) {
        for (int step = 1; step <= STEPS; step++) {
            long goal = messages * step / STEPS;
            // Shards take turns batch by batch, so that their entries are interleaved in the log.
            while (shards.stream().anyMatch(shard -> shard.messages() < goal)) {
                shards.parallelStream().forEach(shard -> writeBatch(shard, goal));
            }
            print("written", goal * shards.size());
            if (step == STEPS / 10 || step == STEPS) {
                print(step == STEPS ? "largeHeapBytes" : "smallHeapBytes", liveHeapBytes());
            }
        }
    }

    private static void writeBatch(DrivenShard shard, long goal) {
        try {
            shard.write(goal);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private static void read(List<DrivenShard> shards, long messages) throws IOException {
        shards.forEach(DrivenShard::replay);
        print("restartMillis", ManagementFactory.getRuntimeMXBean().getUptime());
        print("restartBytesRead", Gauges.bytesRead(ProcessHandle.current().pid()));
        Random random = new Random(messages);
        long started = System.nanoTime();
        for (DrivenShard shard : shards) {
            shard.verify(0);
            shard.verify(messages - 1);
            for (int read = 2; read < READS_PER_SHARD; read++) {
                shard.verify(random.nextLong(messages));
            }
        }
        print("readMicros", (System.nanoTime() - started) / 1_000 / READS_PER_SHARD / shards.size());
    }

    private static long liveHeapBytes() {
        ManagementFactory.getMemoryMXBean().gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }

    private static void print(String name, long value) {
        System.out.println(name + "=" + value);
    }
}
