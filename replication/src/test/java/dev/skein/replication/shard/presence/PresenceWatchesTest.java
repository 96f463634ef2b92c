package dev.skein.replication.shard.presence;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.skein.replication.presence.PresenceEvent;
import dev.skein.replication.presence.ShardPresence.Listener;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class PresenceWatchesTest {

    private static final int WATCHES = 200_000;

    private final PresenceWatches watches = new PresenceWatches();

    /** It finds a loss within the first rounds when the watches are copied first and cleared afterwards. */
    @Test
    void whoStartsToWatchWhileAllAreLostIsLostTooOrStays() {
        AtomicInteger lost = new AtomicInteger();
        CompletableFuture<Void> adding = CompletableFuture.runAsync(() -> {
            for (int i = 0; i < WATCHES; i++) {
                watches.add("room-" + i % 10, new Counting(lost));
            }
        });
        while (!adding.isDone()) {
            watches.loseAll();
        }
        adding.join();
        watches.loseAll();
        assertEquals(WATCHES, lost.get());
    }

    private record Counting(AtomicInteger losses) implements Listener {
        @Override
        public void changed(List<PresenceEvent> events) {}

        @Override
        public void lost() {
            losses.incrementAndGet();
        }
    }
}
