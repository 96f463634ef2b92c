package dev.skein.systemtests.model.readers;

import static dev.skein.systemtests.model.nodes.Calls.await;
import static dev.skein.systemtests.model.nodes.Mismatch.expect;

import dev.skein.client.Closed;
import dev.skein.client.Gap;
import dev.skein.client.GapCause;
import dev.skein.client.Message;
import dev.skein.client.Reason;
import dev.skein.client.SkeinException;
import dev.skein.client.SubscriptionEvent;
import dev.skein.client.SubscriptionListener;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** What one reader has received of one channel. Messages and gaps must cover each serial once, in order. Thread-safe. */
final class Transcript implements SubscriptionListener {

    private final String channel;
    private final List<Seen> messages = new ArrayList<>();
    private final List<String> disorder = new ArrayList<>();
    private final CompletableFuture<Boolean> caughtUp = new CompletableFuture<>();
    private long position;
    private @Nullable Reason ended;

    Transcript(String channel, long after) {
        this.channel = channel;
        this.position = after;
    }

    @Override
    public synchronized void onEvent(SubscriptionEvent event) {
        if (ended != null) {
            return;
        }
        switch (event) {
            case Message message -> message(message.serial(), message.text());
            case Gap gap
            when gap.cause() == GapCause.NEW_EPOCH ->
                end(new SkeinException(Reason.WRONG_EPOCH, gap.toString(), false));
            case Gap gap -> cover(gap.firstSerial(), gap.lastSerial());
            case Closed closed -> closed.cause().ifPresent(this::end);
            default -> caughtUp.complete(true);
        }
    }

    private void end(SkeinException cause) {
        ended = cause.reason();
        caughtUp.completeExceptionally(cause);
    }

    synchronized void message(long serial, String payload) {
        cover(serial, serial);
        messages.add(new Seen(channel, serial, payload));
    }

    synchronized void cover(long first, long last) {
        if (first != position + 1 || last < first) {
            disorder.add(first + " to " + last + " after " + position);
        }
        position = last;
    }

    synchronized long position() {
        return position;
    }

    synchronized Optional<Reason> ended() {
        return Optional.ofNullable(ended);
    }

    void awaitCaughtUp() {
        await(caughtUp);
    }

    synchronized List<Seen> messages() {
        expect(disorder.isEmpty(), "serials of " + channel, disorder, "each once, in order");
        return List.copyOf(messages);
    }
}
