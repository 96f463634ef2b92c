package dev.skein.replication.group;

import java.util.concurrent.atomic.AtomicInteger;

/** Whether a replica needs its periodic maintenance. Any thread may report activity; the host's thread counts visits. */
public final class Activity {

    /** The time between two visits of a resting replica. */
    public static final long REST_MILLIS = 10_000;

    /** Visits that find nothing to do before a replica rests. They cover work that other threads have just started. */
    static final int IDLE_VISITS = 10;

    private final AtomicInteger idleVisits = new AtomicInteger();
    private volatile Runnable onWake = () -> {};

    /** Sets what runs when a resting replica needs visits again. It must not block. */
    public void whenWoken(Runnable action) {
        onWake = action;
    }

    /** Something has happened that maintenance may have to act on. */
    public void note() {
        if (idleVisits.getAndSet(0) == IDLE_VISITS) {
            onWake.run();
        }
    }

    /** A visit has ended. */
    public void visited(boolean idle) {
        if (idle) {
            idleVisits.updateAndGet(visits -> Math.min(visits + 1, IDLE_VISITS));
        } else {
            note();
        }
    }

    /** Whether an occasional visit is enough. */
    public boolean isResting() {
        return idleVisits.get() == IDLE_VISITS;
    }
}
