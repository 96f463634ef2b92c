package dev.skein.systemtests.faults.consume;

import dev.skein.client.Message;
import dev.skein.client.PatternListener;
import dev.skein.client.PatternSubscription;
import dev.skein.client.ResumeToken;
import dev.skein.client.SkeinClient;
import dev.skein.client.SkeinException;
import dev.skein.client.SubscribeOptions;
import dev.skein.local.check.ConsumersHold.Event;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One pattern subscription that moves from client to client with nothing but its token. Thread-safe. */
final class RoamingPattern implements PatternListener, AutoCloseable {

    private final List<SkeinClient> clients;
    private final Consumer<String> problems;
    private final List<Event> delivered = new ArrayList<>();
    private @Nullable PatternSubscription subscription;
    private SubscribeOptions start = SubscribeOptions.fromSerial(1);
    private int moves;
    private boolean closed;

    RoamingPattern(List<SkeinClient> clients, Consumer<String> problems) {
        this.clients = clients;
        this.problems = problems;
    }

    /** Subscribes, or closes the subscription so that the next client continues it. */
    synchronized void move() {
        if (subscription == null) {
            subscription = clients.get(moves++ % clients.size()).subscribePattern(Consuming.PATTERN, start, this);
        } else {
            subscription.close();
        }
    }

    synchronized List<Event> delivered() {
        return List.copyOf(delivered);
    }

    @Override
    public synchronized void onMessage(Message message) {
        delivered.add(new Event("subscription " + moves, message.channel(), message.serial(), System.nanoTime()));
    }

    @Override
    public synchronized void onClosed(Optional<SkeinException> cause) {
        if (closed || subscription == null) {
            return;
        }
        cause.ifPresent(failure -> problems.accept("the pattern subscription ended: " + failure.getMessage()));
        Optional<ResumeToken> token = subscription.resumeToken();
        start = token.map(SubscribeOptions::resume).orElse(start);
        subscription = null;
        if (cause.isEmpty()) {
            move();
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        if (subscription != null) {
            subscription.close();
        }
    }
}
