package dev.skein.server.consumer.webhook;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Limits the requests of all webhooks of a node. Waiting workers take turns, so a busy one cannot starve the others.
 * Up to half of the slots are reserved for workers without a request, so that a slow endpoint cannot hold them all.
 */
final class RequestSlots {
    /** At most one entry per worker. */
    private final Set<Runnable> waiting = new LinkedHashSet<>();

    private final Set<Runnable> idle = new HashSet<>();
    private final int reservedMax;
    private int free;

    RequestSlots(int slots) {
        free = slots;
        reservedMax = slots / 2;
    }

    /** Says whether the worker with this {@code retry} runs and has no request in progress. */
    void setIdle(Runnable retry, boolean isIdle) {
        if (isIdle) {
            idle.add(retry);
        } else {
            idle.remove(retry);
        }
    }

    /** Takes a slot. If there is none, {@code retry} runs once when it is this caller's turn. */
    boolean tryAcquire(Runnable retry) {
        if (free <= (idle.contains(retry) ? 0 : Math.min(idle.size(), reservedMax))) {
            waiting.add(retry);
            return false;
        }
        free--;
        idle.remove(retry);
        return true;
    }

    void release() {
        free++;
        for (int turns = waiting.size(); turns > 0 && free > 0; turns--) {
            Runnable next = waiting.iterator().next();
            waiting.remove(next);
            next.run();
        }
    }
}
