package dev.skein.benchmarks.workload;

import dev.skein.benchmarks.audience.Transcript;
import dev.skein.client.BlockingClient;
import dev.skein.client.Change;
import dev.skein.client.Deletion;
import dev.skein.client.FoldedQuery;
import dev.skein.client.HistoryPage;
import dev.skein.client.HistoryQuery;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.Receipt;
import dev.skein.client.SkeinClient;
import dev.skein.client.admin.NamespaceSpec;
import dev.skein.client.admin.Preset;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** The backend of an audience's rooms: it writes, edits and deletes, and knows what the viewers must have. */
final class RoomWriters implements AutoCloseable {
    /** Two cores carry about so many deliveries per second beside the viewers' own work. */
    private static final double DELIVERIES_PER_SECOND = 10_000;

    private static final double MESSAGES_PER_SECOND_MAX = 2;
    private static final int ONE_ROOM_MESSAGES = 50;
    private static final int MANY_ROOMS_MESSAGES = 5;

    private final SkeinClient client;
    private final List<String> rooms;
    private final String text;
    private int written;

    /** Creates the rooms in a namespace of their own, each with some messages. */
    RoomWriters(SkeinClient client, int shards, int roomCount, int payloadBytes, Optional<Preset> preset) {
        this.client = client;
        String namespace = "audience-" + UUID.randomUUID().toString().substring(0, 8);
        rooms = IntStream.range(0, roomCount)
                .mapToObj(i -> namespace + ":r" + i)
                .toList();
        text = "x".repeat(payloadBytes);
        NamespaceSpec.Builder spec =
                NamespaceSpec.builder(namespace).shards(shards).changes(true);
        preset.ifPresent(spec::preset);
        BlockingClient.await(client.admin().createNamespace(spec.build()));
        for (int i = 0; i < (roomCount == 1 ? ONE_ROOM_MESSAGES : MANY_ROOMS_MESSAGES); i++) {
            List<CompletableFuture<Receipt>> receipts =
                    rooms.stream().map(room -> client.publish(room, message())).toList();
            receipts.forEach(BlockingClient::await);
        }
    }

    List<String> rooms() {
        return rooms;
    }

    interface Progress {
        void report() throws IOException;
    }

    /** Writes to the rooms in turn, for a period. */
    void write(Duration period, long viewersOfRoom, Progress afterEach) throws IOException {
        double perSecond = Math.min(MESSAGES_PER_SECOND_MAX, DELIVERIES_PER_SECOND / viewersOfRoom);
        long messages = Math.max(1, Math.round(perSecond * period.toMillis() / 1_000));
        for (long i = 0; i < messages; i++) {
            client.blocking().publish(rooms.get(written++ % rooms.size()), message());
            Measuring.letPass(period.dividedBy(messages));
            afterEach.report();
        }
    }

    /** Does not wait for the receipt. */
    void send(String room) {
        var _ = client.publish(room, message());
    }

    /** A new message, an edit, a deletion by a change and one without, in the first room. */
    void revise() {
        String room = rooms.get(0);
        BlockingClient calls = client.blocking();
        long[] serials = IntStream.range(0, 3)
                .mapToLong(i -> calls.publish(room, message()).serial())
                .toArray();
        calls.publish(room, message().withChange(Change.edit(serials[0])));
        calls.publish(room, OutgoingMessage.ofChange(Change.delete(serials[1])).withUser("host"));
        BlockingClient.await(client.deletions().delete(Deletion.of(room, serials[2])));
    }

    int digest(String room) {
        return Transcript.digestOf(
                client.blocking().foldedHistory(FoldedQuery.newest(room)).messages());
    }

    /** The readable messages and changes of all rooms. */
    long stored() {
        long stored = 0;
        for (String room : rooms) {
            Optional<HistoryQuery> next =
                    Optional.of(HistoryQuery.newestFirst(room).withLimit(1_000));
            while (next.isPresent()) {
                HistoryPage page = client.blocking().history(next.get());
                stored += page.messages().size();
                next = page.next();
            }
        }
        return stored;
    }

    private OutgoingMessage message() {
        return OutgoingMessage.of("[" + System.nanoTime() + ",\"" + text + "\"]")
                .withUser("host");
    }

    @Override
    public void close() {
        client.close();
    }
}
