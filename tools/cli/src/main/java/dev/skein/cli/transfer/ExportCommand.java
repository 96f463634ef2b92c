package dev.skein.cli.transfer;

import dev.skein.cli.options.ClusterOptions;
import dev.skein.cli.output.Json;
import dev.skein.client.BlockingClient;
import dev.skein.client.DirectoryPage;
import dev.skein.client.DirectoryQuery;
import dev.skein.client.Reason;
import dev.skein.client.Room;
import dev.skein.client.SkeinClient;
import dev.skein.client.SkeinException;
import dev.skein.core.Checks;
import dev.skein.core.Limits;
import dev.skein.core.text.Printable;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Writes rooms as JSON Lines. The file appears only when it is complete, and only its owner can read it. */
@Command(
        name = "export",
        description = "Writes rooms with their participants and messages as the JSON Lines that import reads.")
public final class ExportCommand implements Callable<Integer> {

    private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(2);

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Parameters(
            index = "0",
            paramLabel = "NAMESPACE[:ROOM]",
            description = "A namespace with participants, or one of its rooms.")
    private String source = "";

    @Parameters(index = "1", paramLabel = "FILE", description = "A new file.")
    private Path file = Path.of("");

    @Option(names = "--user", paramLabel = "USER", description = "Only this user's messages, reactions and rooms.")
    private @Nullable String user;

    private long rooms;
    private long messages;
    private long printedNanos = System.nanoTime();

    @Override
    public Integer call() throws IOException {
        Path directory = Objects.requireNonNullElse(file.toAbsolutePath().getParent(), file);
        Checks.check(
                !Files.exists(file) && Files.isDirectory(directory),
                "FILE",
                file,
                "a new file in a directory that exists");
        Path partial = Files.createTempFile(directory, file.getFileName().toString(), ".partial");
        partial.toFile().deleteOnExit();
        try (SkeinClient client = cluster.connect();
                BufferedWriter out = Files.newBufferedWriter(partial)) {
            if (source.contains(":")) {
                export(client.blocking(), client.blocking().rooms().describe(source), out);
            } else {
                exportAll(client.blocking(), out);
            }
        }
        Files.move(partial, file);
        cluster.output()
                .print(
                        Json.of("rooms", rooms, "messages", messages),
                        String.format(Locale.ROOT, "exported %,d messages of %,d rooms", messages, rooms));
        return 0;
    }

    private void exportAll(BlockingClient client, BufferedWriter out) {
        for (var query = Optional.of(DirectoryQuery.of(source).withAll().withLimit(Limits.ROOM_PAGE_MAX));
                query.isPresent(); ) {
            DirectoryPage page = client.rooms().directory(query.get());
            for (Room room : page.rooms()) {
                try {
                    export(client, client.rooms().describe(room.channel()), out);
                } catch (SkeinException refused) {
                    if (refused.reason() != Reason.ROOM_CONFLICT) {
                        throw refused;
                    }
                    cluster.output().note(Printable.escape(room.channel()) + " was deleted during the export");
                }
            }
            query = page.next();
        }
    }

    private void export(BlockingClient client, Room room, BufferedWriter out) {
        new RoomExport(client, room, name -> user == null || user.equals(name), line -> write(line, out))
                .run(user == null);
    }

    private void write(Line line, BufferedWriter out) {
        try {
            out.append(Line.text(line)).append('\n');
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        rooms += line instanceof Line.Room ? 1 : 0;
        messages += line instanceof Line.Message ? 1 : 0;
        if (System.nanoTime() - printedNanos >= PROGRESS_NANOS) {
            printedNanos = System.nanoTime();
            cluster.output().note(String.format(Locale.ROOT, "%,d messages of %,d rooms", messages, rooms));
        }
    }
}
