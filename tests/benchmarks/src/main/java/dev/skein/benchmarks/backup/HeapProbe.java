package dev.skein.benchmarks.backup;

import dev.skein.backup.model.BackupProgress;
import dev.skein.benchmarks.harness.ServerProcess;
import dev.skein.benchmarks.measure.Memory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryUsage;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/** Measures live heap twice during an operation, which waits meanwhile, and keeps the largest values. */
final class HeapProbe implements Consumer<BackupProgress> {

    private static final double STEP = 0.35;
    private static final double MIB = 1 << 20;

    private final List<Long> servers;
    private final long clientBytesBefore = liveBytes();
    private double nextFraction = STEP;
    private volatile double clientMib;
    private volatile double serverMib;

    HeapProbe(List<ServerProcess> servers) {
        this.servers = servers.stream().map(ServerProcess::pid).toList();
    }

    /** What the operation adds to this process. */
    double clientMib() {
        return clientMib;
    }

    /** Of a server, on average. */
    double serverMib() {
        return serverMib;
    }

    @Override
    public void accept(BackupProgress progress) {
        if (progress.fraction() < nextFraction || nextFraction >= 1) {
            return;
        }
        nextFraction += STEP;
        clientMib = Math.max(clientMib, (liveBytes() - clientBytesBefore) / MIB);
        try {
            serverMib = Math.max(serverMib, Memory.of(servers).heapBytes().orElse(Double.NaN) / MIB);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private static long liveBytes() {
        System.gc();
        // As of the end of the collection: the present usage counts every thread's new allocation buffer.
        return ManagementFactory.getMemoryPoolMXBeans().stream()
                .map(MemoryPoolMXBean::getCollectionUsage)
                .filter(Objects::nonNull)
                .mapToLong(MemoryUsage::getUsed)
                .sum();
    }
}
