package dev.skein.benchmarks.measure;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Differences of counters, on a directory laid out like {@code /proc/PID}. */
class CountersTest {

    @TempDir
    private Path process = Path.of("");

    @Test
    void threadsOfOnePoolAreAddedUpAndANewThreadCountsFromZero() throws IOException {
        thread(1, "skein-io-1-1", 100);
        thread(2, "C2 CompilerThre", 50);
        ThreadCounters before = new ThreadCounters(processes());
        thread(1, "skein-io-1-1", 107);
        thread(3, "skein-io-1-12", 3);

        assertEquals(
                Map.of(
                        "skein-io", new ThreadUsage(2, 10_000, 10, 20, 70),
                        "C2 CompilerThre", new ThreadUsage(1, 0, 0, 0, 0)),
                new ThreadCounters(processes()).since(before));
    }

    @Test
    void aThreadThatEndsWhileItIsReadIsLeftOut() throws IOException {
        thread(1, "worker", 100);
        ThreadCounters before = new ThreadCounters(processes());
        Files.delete(process.resolve("task/1/status"));

        assertEquals(Map.of(), new ThreadCounters(processes()).since(before));
    }

    @Test
    void onlyTheSocketsOfTheProcessCountAndANewOneCountsFromZero() throws IOException {
        Path descriptors = Files.createDirectories(process.resolve("fd"));
        List<String> targets = List.of("socket:[11]", "socket:[11]", "socket:[12]", "socket:[13]", "pipe:[99]");
        for (int i = 0; i < targets.size(); i++) {
            Files.createSymbolicLink(descriptors.resolve("" + i), Path.of(targets.get(i)));
        }
        SocketCounters before = new SocketCounters(socket(11, 1_000, 10) + socket(13, 5, 1) + socket(99, 1, 1));
        SocketCounters after = new SocketCounters(socket(11, 1_300, 13) + socket(12, 40, 2) + socket(99, 900, 9));

        assertEquals(new Sent(340, 5), after.since(before, processes()));
    }

    private List<ProcessGauge> processes() {
        return List.of(new ProcessGauge(process));
    }

    private void thread(int id, String name, int work) throws IOException {
        Path task = Files.createDirectories(process.resolve("task/" + id));
        Files.writeString(task.resolve("comm"), name + "\n");
        Files.writeString(task.resolve("schedstat"), work * 1_000 + " 5 6\n");
        Files.writeString(task.resolve("io"), "rchar: 9\nsyscr: " + 3 * work + "\nsyscw: " + 4 * work + "\n");
        Files.writeString(
                task.resolve("status"),
                "voluntary_ctxt_switches:\t" + work + "\nnonvoluntary_ctxt_switches:\t" + 2 * work + "\n");
    }

    private static String socket(int inode, int bytes, int segments) {
        return "ESTAB 0 0 127.0.0.1:1 127.0.0.1:2 ino:" + inode + " sk:1 <-> cwnd:18 bytes_sent:" + bytes
                + " bytes_acked:7 segs_out:77 data_segs_out:" + segments + " data_segs_in:7\n";
    }
}
