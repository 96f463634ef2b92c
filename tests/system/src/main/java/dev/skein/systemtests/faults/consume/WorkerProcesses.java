package dev.skein.systemtests.faults.consume;

import dev.skein.local.check.ConsumersHold.Event;
import dev.skein.local.launch.LocalCluster;
import dev.skein.local.process.JavaCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Five workers, spread over the regions. A killed one is replaced at once. Thread-safe. */
final class WorkerProcesses implements AutoCloseable {

    static final int WORKERS = 5;
    private static final List<String> JVM_FLAGS = List.of("-Xmx96m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");

    private final LocalCluster cluster;
    private final List<String> regions;
    private final Path directory;
    private final Random random;
    private final List<Process> running = new ArrayList<>();
    private final List<Path> journals = new ArrayList<>();

    WorkerProcesses(LocalCluster cluster, List<String> regions, Path directory, long seed) {
        this.cluster = cluster;
        this.regions = regions;
        this.directory = directory;
        this.random = new Random(seed);
    }

    synchronized void start() throws IOException {
        Files.createDirectories(directory);
        for (int slot = 0; slot < WORKERS; slot++) {
            running.add(launch(slot));
        }
    }

    /** Kills a worker that has handled something, if the one drawn has. */
    synchronized void killOne() throws IOException {
        if (running.isEmpty()) {
            return;
        }
        int slot = random.nextInt(WORKERS);
        Path journal = journals.stream()
                .filter(path -> String.valueOf(path.getFileName()).startsWith("worker-" + slot))
                .reduce((first, last) -> last)
                .orElseThrow();
        if (journal.toFile().length() > 0) {
            running.get(slot).destroyForcibly();
            running.set(slot, launch(slot));
        }
    }

    synchronized int killed() {
        return journals.size() - WORKERS;
    }

    synchronized List<Event> events(String kind) throws IOException {
        List<Event> events = new ArrayList<>();
        for (Path journal : journals) {
            events.addAll(WorkerMain.read(journal, kind));
        }
        return events;
    }

    @Override
    public synchronized void close() {
        running.forEach(Process::destroyForcibly);
        running.clear();
    }

    private Process launch(int slot) throws IOException {
        String region = regions.get(slot % regions.size());
        String name = "worker-" + slot + "." + journals.size();
        Path journal = directory.resolve(name);
        journals.add(journal);
        List<String> arguments = new ArrayList<>(List.of(
                journal.toString(),
                region,
                Integer.toString(cluster.clientProxy(region).getPort())));
        cluster.state().nodes().forEach(node -> arguments.add(node.client()));
        return new ProcessBuilder(new JavaCommand(JVM_FLAGS, WorkerMain.class.getName(), arguments).line())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve(name + ".log").toFile())
                .start();
    }
}
