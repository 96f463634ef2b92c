package dev.skein.client.internal.consumer;

import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A worker's handler calls in progress. One that outlasts both the processing timeout and its lease is interrupted.
 * If it still does not return, it is abandoned. The lock of {@link DeliveryQueue} guards the state.
 */
final class HandlerCalls {
    private static final Logger LOG = LoggerFactory.getLogger(HandlerCalls.class);

    /** Abandoned calls, each of which keeps a thread. Reached: further calls are only interrupted. */
    private static final int ABANDONED_MAX = 256;

    /** How long an interrupted call may take to return. */
    private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final long processingNanos;
    private final IdentityHashMap<Lease, Thread> threads = new IdentityHashMap<>();
    private final IdentityHashMap<Lease, Long> interruptedNanos = new IdentityHashMap<>();
    private int abandoned;

    HandlerCalls(long processingNanos) {
        this.processingNanos = processingNanos;
    }

    /** Without the abandoned ones. */
    int running() {
        return threads.size();
    }

    int abandoned() {
        return abandoned;
    }

    /** Call it on the handler's thread. */
    void begin(Lease lease) {
        lease.running = true;
        threads.put(lease, Thread.currentThread());
    }

    /** Call it on the handler's thread. Returns false if the call was abandoned. */
    boolean end(Lease lease) {
        if (interruptedNanos.remove(lease) != null) {
            // The interrupt must not reach the thread's next call.
            Thread.interrupted();
        }
        lease.running = false;
        boolean awaited = threads.remove(lease) != null;
        abandoned -= awaited ? 0 : 1;
        return awaited;
    }

    /** Interrupts the calls that are overdue, and returns those that are abandoned now. */
    List<Lease> stopOverdue(long now) {
        List<Lease> stuck = new ArrayList<>();
        threads.forEach((lease, thread) -> {
            Long interrupted = interruptedNanos.get(lease);
            if (interrupted == null && isOverdue(lease, now)) {
                LOG.warn("Interrupting the handler on {}: its processing timeout and lease are over", thread.getName());
                interruptedNanos.put(lease, now);
                thread.interrupt();
            } else if (interrupted != null && now - interrupted >= GRACE_NANOS && abandoned < ABANDONED_MAX) {
                LOG.warn("The handler on {} ignores its interrupt; continuing without it", thread.getName());
                abandoned++;
                lease.running = false;
                stuck.add(lease);
            }
        });
        stuck.forEach(threads::remove);
        return stuck;
    }

    private boolean isOverdue(Lease lease, long now) {
        return lease.state == Lease.State.ENDED
                && now - lease.sinceNanos >= processingNanos
                && now - lease.deadlineNanos >= 0;
    }
}
