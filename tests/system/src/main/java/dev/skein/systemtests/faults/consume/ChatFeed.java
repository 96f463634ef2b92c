package dev.skein.systemtests.faults.consume;

import dev.skein.client.OutgoingMessage;
import dev.skein.client.SkeinClient;
import dev.skein.local.traffic.Chat;
import dev.skein.local.traffic.ChatLine;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Publishes a chat once, evenly over a duration. Thread-safe. */
final class ChatFeed {

    private static final int UNANSWERED_MAX = 8_000;

    private final SkeinClient client;
    private final Chat chat;
    private final Duration duration;
    private final Semaphore window = new Semaphore(UNANSWERED_MAX);
    private final Map<String, Long> lastSerials = new ConcurrentHashMap<>();
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    private long startNanos;
    private int sent;

    ChatFeed(SkeinClient client, Chat chat, Duration duration) {
        this.client = client;
        this.chat = chat;
        this.duration = duration;
    }

    /** Publishes what is due, as far as the window allows. */
    synchronized void tick() {
        startNanos = startNanos == 0 ? System.nanoTime() : startNanos;
        double part = Math.min(1, (double) (System.nanoTime() - startNanos) / duration.toNanos());
        while (sent < part * chat.lines().size() && window.tryAcquire()) {
            publishNext();
        }
    }

    /** Publishes the rest, and returns each channel's last serial once every message is acknowledged. */
    synchronized Map<String, Long> finish(Duration patience) throws InterruptedException {
        while (sent < chat.lines().size()) {
            acquire(1, patience);
            publishNext();
        }
        acquire(UNANSWERED_MAX, patience);
        Throwable failed = failure.get();
        if (failed != null) {
            throw new IllegalStateException("a publish failed: " + failed.getMessage(), failed);
        }
        return Map.copyOf(lastSerials);
    }

    private void acquire(int messages, Duration patience) throws InterruptedException {
        if (!window.tryAcquire(messages, patience.toMillis(), TimeUnit.MILLISECONDS)) {
            throw new IllegalStateException("no receipts for " + patience.toSeconds() + " s");
        }
    }

    private void publishNext() {
        ChatLine line = chat.line(sent++);
        String channel = Consuming.NAMESPACE + ":" + line.room();
        client.publish(channel, OutgoingMessage.of(line.text())).whenComplete((receipt, failed) -> {
            if (failed == null) {
                lastSerials.merge(channel, receipt.serial(), Math::max);
            } else {
                failure.compareAndSet(null, failed);
            }
            window.release();
        });
    }
}
