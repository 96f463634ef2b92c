package dev.skein.local.process;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Measures processes and directories from outside, on Linux. */
public final class Gauges {

    private static final Pattern HISTOGRAM_TOTAL = Pattern.compile("(?m)^Total\\s+\\d+\\s+(\\d+)");
    private static final Pattern HISTOGRAM_FILLER =
            Pattern.compile("(?m)^ *\\d+: +\\d+ +(\\d+) +(?:\\[L)?jdk\\.internal\\.vm\\.Filler");
    private static final Pattern READ_CHARACTERS = Pattern.compile("rchar: (\\d+)");
    private static final Pattern DU_TOTAL = Pattern.compile("(?m)^(\\d+)\\s+total$");

    private Gauges() {}

    /** Bytes of reachable objects. The class histogram begins with a full collection. */
    public static long liveHeapBytes(long pid) throws IOException {
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        return reachableBytes(output(List.of(jcmd, Long.toString(pid), "GC.class_histogram")));
    }

    /** A class histogram's total without its filler objects, which are dead space that was not compacted. */
    public static long reachableBytes(String histogram) throws IOException {
        long filler = HISTOGRAM_FILLER
                .matcher(histogram)
                .results()
                .mapToLong(row -> Long.parseLong(row.group(1)))
                .sum();
        return number(HISTOGRAM_TOTAL, histogram) - filler;
    }

    /** Bytes that the process has read since it started, from files and sockets, cached or not. */
    public static long bytesRead(long pid) throws IOException {
        return number(READ_CHARACTERS, Files.readString(Path.of("/proc", Long.toString(pid), "io")));
    }

    public static long openFiles(long pid) throws IOException {
        try (Stream<Path> descriptors = Files.list(Path.of("/proc", Long.toString(pid), "fd"))) {
            return descriptors.count();
        }
    }

    /** Allocated blocks, which Java cannot see. Sparse files and hard links count as what they occupy. */
    public static long diskBytes(Path directory) throws IOException {
        return number(
                DU_TOTAL, output(List.of("du", "--summarize", "--total", "--block-size=1", directory.toString())));
    }

    /** Bytes of the files of each shard's newest snapshot. */
    public static long snapshotBytes(Path dataDirectory) throws IOException {
        long bytes = 0;
        for (Path group : list(dataDirectory.resolve("groups"))) {
            Path newest = list(group.resolve("snapshot")).stream()
                    .filter(each -> each.getFileName().toString().matches("snapshot_\\d+"))
                    .reduce((one, other) -> index(one) > index(other) ? one : other)
                    .orElse(group.resolve("none"));
            for (Path file : list(newest)) {
                bytes += file.toFile().length();
            }
        }
        return bytes;
    }

    /** A number of {@code /proc/PID/status}, such as {@code Threads}, or {@code VmRSS} in KiB. */
    public static long status(long pid, String field) throws IOException {
        return number(
                Pattern.compile(field + ":\\s+(\\d+)"),
                Files.readString(Path.of("/proc", Long.toString(pid), "status")));
    }

    private static long index(Path snapshot) {
        return Long.parseLong(snapshot.getFileName().toString().substring("snapshot_".length()));
    }

    private static List<Path> list(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.toList();
        }
    }

    /** The exit code is ignored: du reports files that were deleted while it ran. */
    private static String output(List<String> command) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put("LC_ALL", "C");
        Process process = builder.start();
        try (var output = process.getInputStream()) {
            String text = new String(output.readAllBytes(), StandardCharsets.UTF_8);
            process.waitFor();
            return text;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for " + command.get(0));
        }
    }

    private static long number(Pattern pattern, String text) throws IOException {
        Matcher found = pattern.matcher(text);
        if (!found.find()) {
            throw new IOException("output: " + text.lines().limit(3).toList() + " (expected: " + pattern + ")");
        }
        return Long.parseLong(found.group(1));
    }
}
