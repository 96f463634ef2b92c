package dev.skein.server.messaging.source;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.skein.server.loopback.ManualLoop;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class StartConfirmationTest {

    private final ManualLoop loop = new ManualLoop();
    private final CompletableFuture<Void> confirmation = new CompletableFuture<>();
    private int starts;

    @Test
    void waitsForTheLeader() {
        StartConfirmation.await(confirmation, loop, () -> starts++);
        loop.advance(999);
        assertEquals(0, starts);
        confirmation.complete(null);
        loop.run();
        assertEquals(1, starts);
    }

    @Test
    void startsOnceWithoutALeader() {
        StartConfirmation.await(confirmation, loop, () -> starts++);
        loop.advance(1_000);
        assertEquals(1, starts);
        confirmation.completeExceptionally(new IllegalStateException("no leader"));
        loop.run();
        assertEquals(1, starts);
    }
}
