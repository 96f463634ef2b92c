package dev.skein.systemtests.faults.storage;

import dev.skein.systemtests.faults.environment.Ground;
import dev.skein.systemtests.faults.environment.Workload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** The table files of {@code log/index}, the RocksDB directory with the positions of a node's log records. */
final class LogIndexFiles implements DerivedIndex {

    /** A node keeps an index from 1 MiB of log on. */
    private static final int FILL_MESSAGES = 50;

    private static final int FILL_MESSAGE_BYTES = 24_000;
    private static final Duration FILL_TIME = Duration.ofSeconds(2);

    private final Ground ground;
    private final String node;
    private final Path directory;

    LogIndexFiles(Ground ground, String node) {
        this.ground = ground;
        this.node = node;
        this.directory = ground.cluster().data(node).resolve(Path.of("log", "index"));
    }

    @Override
    public List<Path> files() {
        return DataFiles.children(directory).stream()
                .filter(file -> file.toString().endsWith(".sst"))
                .toList();
    }

    /** The index is saved when a segment begins, and every start begins one. */
    @Override
    public void provoke() throws IOException, InterruptedException {
        String text = "x".repeat(FILL_MESSAGE_BYTES);
        for (int i = 0; i < FILL_MESSAGES; i++) {
            ground.fleet().chat(ground.regions().get(0)).offer(Workload.BULK_CHANNEL, "bulk", text);
            Thread.sleep(FILL_TIME.toMillis() / FILL_MESSAGES);
        }
        ground.processes().kill(List.of(node));
        ground.processes().start(List.of(node));
    }

    /** RocksDB gives every new database a new identity. */
    @Override
    public Rebuild watch(Path file) throws IOException {
        Path identity = directory.resolve("IDENTITY");
        String before = Files.readString(identity);
        return () -> {
            try {
                return !Files.readString(identity).equals(before) && !files().isEmpty();
            } catch (NoSuchFileException rebuilding) {
                return false;
            }
        };
    }
}
