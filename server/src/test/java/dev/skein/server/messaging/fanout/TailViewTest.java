package dev.skein.server.messaging.fanout;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.server.loopback.ManualLoop;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class TailViewTest {

    @Test
    void aDeliveryEndsWhenTheSlowestLoopOfItsSubscriptionsHasSent() {
        ManualLoop idle = new ManualLoop();
        ManualLoop busy = new ManualLoop();
        TailView view = new TailView(new TailRing(8, 1_000, new RingBudget(1_000), idle));
        view.readers(idle);
        view.readers(busy);

        var delivered = CompletableFuture.allOf(view.deliver().toArray(CompletableFuture<?>[]::new));
        idle.run();
        busy.runOnePass();
        busy.runOnePass();
        assertFalse(delivered.isDone());

        busy.runOnePass();
        assertTrue(delivered.isDone());
    }
}
