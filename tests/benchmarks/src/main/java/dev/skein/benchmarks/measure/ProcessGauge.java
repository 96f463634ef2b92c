package dev.skein.benchmarks.measure;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What one process has used since it started, as Linux tells in {@code /proc}. Elsewhere, and for a process that is gone, everything is 0.
 */
public final class ProcessGauge {

    /** Linux tells processor time to user space in hundredths of a second, whatever the kernel counts in. */
    private static final double TICKS_PER_SECOND = 100;

    private static final int USER_TIME = 11;
    private static final int SYSTEM_TIME = 12;

    private static final String SOCKET = "socket:[";

    private final Path folder;

    public ProcessGauge(long pid) {
        this(Path.of("/proc", Long.toString(pid)));
    }

    ProcessGauge(Path folder) {
        this.folder = folder;
    }

    /** Seconds of processor time, of all its threads. */
    public double cpuSeconds() {
        String stat = read("stat");
        int command = stat.lastIndexOf(')');
        if (command < 0) {
            return 0;
        }
        // The second field is the command in brackets and may hold anything.
        String[] fields = stat.substring(command + 2).split(" ");
        return (Long.parseLong(fields[USER_TIME]) + Long.parseLong(fields[SYSTEM_TIME])) / TICKS_PER_SECOND;
    }

    /** Resident memory. */
    public long residentBytes() {
        return number(read("status"), "VmRSS:") * 1024;
    }

    /** Bytes that calls of the read family have returned, also from the page cache. */
    public long readBytes() {
        return number(read("io"), "rchar:");
    }

    /** Bytes sent towards the disk: whole pages, each time one becomes dirty. */
    public long writtenBytes() {
        return number(read("io"), "write_bytes:");
    }

    /**
     * The only system calls that Linux counts for an unprivileged reader: {@code read}, {@code write}, their {@code p}
     * and {@code v} variants, and {@code sendfile} and {@code copy_file_range}, which count twice.
     */
    long ioCalls() {
        String io = read("io");
        return number(io, "syscr:") + number(io, "syscw:");
    }

    /** Its threads by id. The directory of a thread has the same files as that of a process. */
    Map<String, ProcessGauge> threads() {
        return list("task").stream()
                .collect(Collectors.toMap(task -> task.getFileName().toString(), ProcessGauge::new));
    }

    /** At most 15 characters. */
    String name() {
        return read("comm").strip();
    }

    /** The counters of this thread; empty if it has ended. */
    Optional<ThreadUsage> threadUsage() {
        String cpuNanos = read("schedstat").split(" ", 2)[0];
        long ioCalls = ioCalls();
        // Read last: if it is there, the thread was alive for the other files too.
        String status = read("status");
        return status.isEmpty()
                ? Optional.empty()
                : Optional.of(new ThreadUsage(
                        1,
                        cpuNanos.isEmpty() ? 0 : Long.parseLong(cpuNanos),
                        number(status, "voluntary_ctxt_switches:"),
                        number(status, "nonvoluntary_ctxt_switches:"),
                        ioCalls));
    }

    /** The inodes of its open sockets. */
    Set<Long> socketInodes() {
        Set<Long> inodes = new HashSet<>();
        for (Path descriptor : list("fd")) {
            String target = target(descriptor);
            if (target.startsWith(SOCKET)) {
                inodes.add(Long.parseLong(target.substring(SOCKET.length(), target.length() - 1)));
            }
        }
        return inodes;
    }

    private static String target(Path link) {
        try {
            return Files.readSymbolicLink(link).toString();
        } catch (IOException closed) {
            return "";
        }
    }

    private List<Path> list(String name) {
        try (Stream<Path> entries = Files.list(folder.resolve(name))) {
            return entries.distinct().toList();
        } catch (IOException | UncheckedIOException gone) {
            return List.of();
        }
    }

    private static long number(String text, String name) {
        return text.lines()
                .filter(line -> line.startsWith(name))
                .map(line -> line.replaceAll("[^0-9]", ""))
                .mapToLong(Long::parseLong)
                .findFirst()
                .orElse(0);
    }

    private String read(String name) {
        try {
            return Files.readString(folder.resolve(name));
        } catch (IOException gone) {
            return "";
        }
    }
}
