package dev.skein.benchmarks.measure;

import dev.skein.local.process.Gauges;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalDouble;

/**
 * What the servers hold in memory, each on average.
 *
 * @param residentBytes as Linux counts, heap that is free included
 * @param heapBytes that are in use after a collection, which stops a server for a moment; empty where a server is no Java process, or there is no
 *     {@code jcmd}
 */
public record Memory(double residentBytes, OptionalDouble heapBytes) {

    private static final Path JCMD = Path.of(System.getProperty("java.home"), "bin", "jcmd");

    /** Collects garbage in Java processes, then looks at all of them. */
    public static Memory of(List<Long> pids) throws IOException {
        double heap = 0;
        for (long pid : pids) {
            heap += liveHeap(pid) / pids.size();
        }
        double resident = pids.stream()
                .mapToLong(pid -> new ProcessGauge(pid).residentBytes())
                .average()
                .orElse(0);
        return new Memory(resident, Double.isNaN(heap) ? OptionalDouble.empty() : OptionalDouble.of(heap));
    }

    /** Not a number when it can't be told. */
    private static double liveHeap(long pid) throws IOException {
        if (!Files.isExecutable(JCMD)) {
            return Double.NaN;
        }
        // A JVM writes the histogram while its threads are stopped, so it could not read its own from a pipe.
        Path output = Files.createTempFile("histogram", ".txt");
        try {
            new ProcessBuilder(JCMD.toString(), Long.toString(pid), "GC.class_histogram")
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .start()
                    .onExit()
                    .join();
            return total(Files.readString(output, StandardCharsets.ISO_8859_1));
        } finally {
            Files.delete(output);
        }
    }

    /** Not a number if this is no class histogram, as for a server that is no Java process. */
    static double total(String histogram) {
        try {
            return Gauges.reachableBytes(histogram);
        } catch (IOException noHistogram) {
            return Double.NaN;
        }
    }
}
