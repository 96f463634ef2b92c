package dev.skein.server.webhook;

import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Limits the requests of all webhooks of a node. Waiting workers take turns, so a busy one cannot starve the others.
 */
final class RequestSlots {
    /** At most one entry per worker. Empty while a slot is free, except during {@link #release}. */
    private final Set<Runnable> waiting = new LinkedHashSet<>();

    private int free;

    RequestSlots(int slots) {
        free = slots;
    }

    /** Takes a slot. If there is none, {@code retry} runs once when it is this caller's turn. */
    boolean tryAcquire(Runnable retry) {
        if (free == 0) {
            waiting.add(retry);
            return false;
        }
        free--;
        return true;
    }

    void release() {
        free++;
        while (free > 0 && !waiting.isEmpty()) {
            Runnable next = waiting.iterator().next();
            waiting.remove(next);
            next.run();
        }
    }
}
