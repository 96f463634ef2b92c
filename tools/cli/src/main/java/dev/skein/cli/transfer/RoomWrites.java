package dev.skein.cli.transfer;

import dev.skein.client.BlockingClient;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.PublishOptions;
import dev.skein.client.Reason;
import dev.skein.client.Receipt;
import dev.skein.client.SkeinClient;
import dev.skein.client.SkeinException;
import dev.skein.core.Limits;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/**
 * Writes one room of an import, and reports what the cluster refuses. Messages go in conditional batches, so their
 * serials are known in advance, and a reply can be in the batch of its parent. Used by one thread.
 */
final class RoomWrites {

    private static final int BATCH_BYTES_MAX = 256 << 10;
    private static final int CHANGES_IN_FLIGHT_MAX = 256;

    /** For all rooms together. Nodes that have just started would not answer more within the timeout. */
    private static final Semaphore IN_FLIGHT = new Semaphore(CHANGES_IN_FLIGHT_MAX);

    /** These concern one line. Any other refusal ends the import. */
    private static final Set<Reason> OF_LINE = Set.of(
            Reason.INVALID_ARGUMENT,
            Reason.MESSAGE_TOO_LARGE,
            Reason.BATCH_TOO_LARGE,
            Reason.TARGET_NOT_FOUND,
            Reason.TOO_MANY_CHANGES,
            Reason.ROOM_CONFLICT,
            Reason.ROOM_LIMIT,
            Reason.NOT_PARTICIPANT);

    private record Sent(String what, CompletableFuture<Receipt> receipt) {}

    private final SkeinClient client;
    private final String channel;
    private final ImportedSoFar stored;
    private final ImportReport report;
    private final boolean dryRun;
    private final Queue<Sent> changes = new ArrayDeque<>();

    RoomWrites(SkeinClient client, String channel, ImportedSoFar stored, ImportReport report, boolean dryRun) {
        this.client = client;
        this.channel = channel;
        this.stored = stored;
        this.report = report;
        this.dryRun = dryRun;
    }

    /** @param what describes it to the user, and identifies it in every run */
    void change(String what, Supplier<OutgoingMessage> change) {
        if (stored.serialOf(what) != null) {
            return;
        }
        try {
            OutgoingMessage message = change.get().withMessageId(stored.messageId(what));
            changes.add(new Sent(what, dryRun ? new CompletableFuture<>() : send(message)));
        } catch (IllegalArgumentException invalid) {
            report.skip(channel + " " + what, String.valueOf(invalid.getMessage()));
        }
        settle(CHANGES_IN_FLIGHT_MAX);
    }

    private CompletableFuture<Receipt> send(OutgoingMessage change) {
        CompletableFuture<Receipt> receipt = client.publish(channel, change);
        IN_FLIGHT.acquireUninterruptibly();
        return receipt.whenComplete((_, _) -> IN_FLIGHT.release());
    }

    /** Waits until at most so many changes are unanswered. False if one was refused. */
    boolean settle(int left) {
        boolean all = true;
        while (changes.size() > left) {
            Sent sent = changes.remove();
            try {
                stored.lastSerial = dryRun
                        ? stored.lastSerial
                        : Math.max(
                                stored.lastSerial,
                                BlockingClient.await(sent.receipt).serial());
            } catch (SkeinException refused) {
                skip(sent.what, refused);
                all = false;
            }
        }
        return all;
    }

    /** @param outgoing is given the serials of the batch's earlier messages, by their ids */
    void messages(List<Line.Message> all, BiFunction<Line.Message, Map<String, Long>, OutgoingMessage> outgoing) {
        settle(0);
        int size = Limits.MESSAGES_PER_PUBLISH_MAX;
        for (int next = 0; next < all.size(); ) {
            Map<String, Long> serials = new HashMap<>();
            List<OutgoingMessage> batch = new ArrayList<>();
            try {
                for (int bytes = 0;
                        next + batch.size() < all.size() && batch.size() < size && bytes < BATCH_BYTES_MAX; ) {
                    Line.Message line = all.get(next + batch.size());
                    batch.add(outgoing.apply(line, serials).withMessageId(stored.messageId(sourceOf(line.id()))));
                    serials.put(line.id(), stored.lastSerial + batch.size());
                    bytes += batch.getLast().payload().size();
                }
                if (!publish(batch)) {
                    continue;
                }
                long serial = stored.lastSerial - batch.size();
                for (OutgoingMessage message : batch) {
                    stored.add(message.messageId().orElseThrow(), ++serial);
                }
                report.imported(batch.size());
                next += batch.size();
                size = Math.min(Limits.MESSAGES_PER_PUBLISH_MAX, 2 * size);
            } catch (SkeinException | IllegalArgumentException refused) {
                // Smaller batches find the line that is at fault.
                if (size == 1 || (refused instanceof SkeinException other && !OF_LINE.contains(other.reason()))) {
                    skip(sourceOf(all.get(next++).id()), refused);
                }
                size = Math.max(1, Math.min(size, batch.size() + 1) / 2);
            }
        }
    }

    static String sourceOf(String messageId) {
        return "message " + messageId;
    }

    /** False if the room has moved on, for example by a read marker. */
    private boolean publish(List<OutgoingMessage> batch) {
        try {
            if (!dryRun) {
                client.blocking()
                        .publish(
                                channel,
                                batch,
                                PublishOptions.allOrNothing().withExpectedLastSerial(stored.lastSerial));
            }
            stored.lastSerial += batch.size();
            return true;
        } catch (SkeinException refused) {
            if (refused.reason() != Reason.CONDITION_FAILED) {
                throw refused;
            }
            ImportedSoFar now = new ImportedSoFar(client.blocking(), channel);
            if (now.messages() != stored.messages()) {
                throw new IllegalStateException(
                        channel + " has got other messages meanwhile; run one import at a time", refused);
            }
            stored.lastSerial = now.lastSerial;
            return false;
        }
    }

    private void skip(String what, RuntimeException refused) {
        if (refused instanceof SkeinException failed && !OF_LINE.contains(failed.reason())) {
            throw failed;
        }
        report.skip(channel + " " + what, String.valueOf(refused.getMessage()));
    }
}
