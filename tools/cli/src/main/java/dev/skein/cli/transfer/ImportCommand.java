package dev.skein.cli.transfer;

import dev.skein.cli.options.ClusterOptions;
import dev.skein.client.DirectoryQuery;
import dev.skein.client.SkeinClient;
import dev.skein.core.ChannelName;
import dev.skein.core.Checks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Reads the whole input first, so that a malformed file imports nothing, and then imports several rooms at a time. */
@Command(
        name = "import",
        description = {
            "Imports rooms with their participants, messages and original times.",
            "Run it again to resume: it adds only what is missing. It lists what it skips.",
            "It exits with 1 if it has skipped a whole room."
        })
public final class ImportCommand implements Callable<Integer> {

    private static final int ROOMS_AT_ONCE = 16;

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Parameters(index = "0", paramLabel = "NAMESPACE", description = "A namespace with participants.")
    private String namespace = "";

    @Parameters(
            index = "1",
            paramLabel = "FILE",
            description = "A Slack export if it ends in .zip, or else JSON Lines.")
    private Path file = Path.of("");

    @Option(names = "--dry-run", description = "Check the file against the namespace, and write nothing.")
    private boolean dryRun;

    @Override
    public Integer call() throws IOException {
        Checks.check(Files.isReadable(file) && !Files.isDirectory(file), "FILE", file, "a file that can be read");
        ImportReport report = new ImportReport(cluster.output());
        try (SkeinClient client = cluster.connect();
                Spool spool = new Spool()) {
            // It fails early unless the namespace exists, and has participants.
            client.blocking().rooms().directory(DirectoryQuery.of(namespace).withLimit(1));
            Consumer<Line> spooled = line -> {
                spool.add(line);
                report.read(line);
            };
            if (file.toString().toLowerCase(Locale.ROOT).endsWith(".zip")) {
                SlackExport.read(file, spooled, report);
            } else {
                JsonLines.read(file, spooled);
            }
            importAll(spool, lines -> importRoom(client, lines, report));
        }
        report.finish(dryRun);
        return report.hasSkippedRoom() ? 1 : 0;
    }

    private void importRoom(SkeinClient client, List<Line> lines, ImportReport report) {
        String channel = namespace + ":" + lines.getFirst().room();
        try {
            var _ = ChannelName.parse(channel);
        } catch (IllegalArgumentException invalid) {
            report.skipRoom(channel, String.valueOf(invalid.getMessage()));
            return;
        }
        new RoomImport(client, namespace, lines, report, dryRun).run();
    }

    /** The first failure ends it. */
    private static void importAll(Spool spool, Consumer<List<Line>> room) throws IOException {
        Semaphore running = new Semaphore(ROOMS_AT_ONCE);
        Queue<RuntimeException> failures = new ConcurrentLinkedQueue<>();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            spool.forEachRoom(lines -> {
                running.acquireUninterruptibly();
                threads.execute(() -> {
                    try {
                        if (failures.isEmpty()) {
                            room.accept(lines);
                        }
                    } catch (RuntimeException failed) {
                        failures.add(failed);
                    } catch (OutOfMemoryError tooLarge) {
                        failures.add(new IllegalStateException(
                                "a room does not fit into the heap; raise -Xmx in SKEIN_JAVA_OPTS", tooLarge));
                    } finally {
                        running.release();
                    }
                });
            });
        }
        if (!failures.isEmpty()) {
            throw failures.element();
        }
    }
}
