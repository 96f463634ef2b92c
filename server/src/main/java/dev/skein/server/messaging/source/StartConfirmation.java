package dev.skein.server.messaging.source;

import dev.skein.server.runtime.loop.Loop;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A subscription that starts in the past first lets its replica catch up with the leader, so that it gets nothing whose
 * removal was already acknowledged. Resuming must also work without a leader, so the wait is bounded and cannot fail.
 */
public final class StartConfirmation {

    /** Below the deadline of a call to another node. */
    private static final long WAIT_MILLIS_MAX = 1_000;

    private StartConfirmation() {}

    /** Runs {@code next} once on the loop, when the confirmation has ended in any way or has taken too long. */
    public static void await(CompletableFuture<?> confirmation, Loop loop, Runnable next) {
        AtomicBoolean ran = new AtomicBoolean();
        Runnable once = () -> {
            if (!ran.getAndSet(true)) {
                next.run();
            }
        };
        Loop.Timer timer = loop.schedule(WAIT_MILLIS_MAX, once);
        var _ = confirmation.whenComplete((confirmed, failure) -> loop.execute(() -> {
            timer.cancel();
            once.run();
        }));
    }
}
