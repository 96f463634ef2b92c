package dev.skein.systemtests.faults.soak;

import dev.skein.local.launch.LocalCluster;
import dev.skein.local.process.Gauges;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;

/** Samples what the nodes use. One thread calls it, while every node runs. */
final class Resources {
    private static final double MEBIBYTE = 1 << 20;

    private final Plot heap = new Plot("live heap, MiB", 2);
    private final Plot resident = new Plot("resident memory, MiB", 0);
    private final Plot descriptors = new Plot("open descriptors", 10);
    private final Plot threads = new Plot("threads", 5);

    /** A log segment comes and goes. */
    private final Plot disk = new Plot("disk, MiB", 4);

    private final Plot p99 = new Plot("publish p99, ms", 20);

    void sample(double minute, LocalCluster cluster, Ledger ledger) throws IOException {
        p99.samples().add(new Plot.Sample("clients", 0, minute, ledger.takeP99Millis()));
        for (var node : cluster.state().nodes()) {
            long pid = node.process().pid();
            heap.samples().add(new Plot.Sample(node.id(), pid, minute, Gauges.liveHeapBytes(pid) / MEBIBYTE));
            resident.samples().add(new Plot.Sample(node.id(), pid, minute, Gauges.status(pid, "VmRSS") / 1024.0));
            descriptors.samples().add(new Plot.Sample(node.id(), pid, minute, (double) Gauges.openFiles(pid)));
            threads.samples().add(new Plot.Sample(node.id(), pid, minute, (double) Gauges.status(pid, "Threads")));
            disk.samples()
                    .add(new Plot.Sample(node.id(), 0, minute, Gauges.diskBytes(cluster.data(node.id())) / MEBIBYTE));
        }
    }

    List<Plot> plots() {
        return List.of(heap, resident, descriptors, threads, disk, p99);
    }

    /** The newest sample of each plot. */
    @Override
    public String toString() {
        return plots().stream()
                .map(plot -> plot.title() + ": "
                        + Math.round(
                                plot.samples().get(plot.samples().size() - 1).value()))
                .collect(Collectors.joining("; "));
    }
}
