package dev.skein.systemtests.faults.consume;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.skein.client.ConsumeOptions;
import dev.skein.client.Delivery;
import dev.skein.client.Message;
import dev.skein.client.SkeinClient;
import dev.skein.local.check.ConsumersHold.Event;
import dev.skein.local.run.Runs;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A worker process. It appends one line to its journal for each handler call and each confirmation, unbuffered, so
 * that a kill loses none. It ends with its standard input, and therefore with the run.
 */
public final class WorkerMain {

    static final String HANDLED = "H";
    static final String CONFIRMED = "C";
    private static final int CONCURRENCY = 4;

    private final OutputStream journal;

    private WorkerMain(OutputStream journal) {
        this.journal = journal;
    }

    /** Takes the journal, the region, the port of its way through the WAN emulator, and then the endpoints. */
    public static void main(String[] args) throws IOException {
        Runs.quietClients();
        try (OutputStream journal = new FileOutputStream(args[0]);
                SkeinClient client = SkeinClient.builder()
                        .region(args[1])
                        .httpConnectProxy(
                                new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(args[2])))
                        .endpoints(List.of(args).subList(3, args.length))
                        .build()) {
            client.consume(Consuming.GROUP, ConsumeOptions.concurrency(CONCURRENCY), new WorkerMain(journal)::handle);
            System.in.transferTo(OutputStream.nullOutputStream());
        }
    }

    /** The events of one kind in a journal. A last line that a kill has cut off is left out. */
    static List<Event> read(Path journal, String kind) throws IOException {
        String text = Files.exists(journal) ? new String(Files.readAllBytes(journal), UTF_8) : "";
        String worker = String.valueOf(journal.getFileName());
        return text.substring(0, text.lastIndexOf('\n') + 1)
                .lines()
                .map(line -> line.split(" ", 4))
                .filter(fields -> fields[0].equals(kind))
                .map(fields -> new Event(worker, fields[3], Long.parseLong(fields[2]), Long.parseLong(fields[1])))
                .toList();
    }

    private void handle(Delivery delivery) {
        Message message = delivery.message();
        record(HANDLED, message);
        delivery.acknowledge().thenRun(() -> record(CONFIRMED, message));
    }

    private void record(String kind, Message message) {
        String line = kind + " " + System.nanoTime() + " " + message.serial() + " " + message.channel() + "\n";
        try {
            synchronized (journal) {
                journal.write(line.getBytes(UTF_8));
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
