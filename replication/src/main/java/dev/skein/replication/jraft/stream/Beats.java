package dev.skein.replication.jraft.stream;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The beats and the sleeping groups at one end of a stream. A beat costs the same for any number of groups. Times are
 * by {@link System#nanoTime}, which is JRaft's clock. Thread-safe.
 */
final class Beats {

    /** By the call id of the SLEEP frame. */
    private final Map<Long, Sleep> sleeps = new ConcurrentHashMap<>();

    private volatile long lastNanos = System.nanoTime();
    private volatile boolean overdue = true;
    private volatile boolean closed;

    // Guarded by the monitor.
    private long arrivedNanos = lastNanos;
    private long intervalNanosMax = Long.MAX_VALUE;

    Sleep begin(long callId, Runnable onEnd) {
        Sleep sleep = new Sleep(this, () -> {
            sleeps.remove(callId);
            onEnd.run();
        });
        end(callId);
        sleeps.put(callId, sleep);
        if (closed) {
            sleep.end();
        }
        return sleep;
    }

    @Nullable
    Sleep find(long callId) {
        return sleeps.get(callId);
    }

    void end(long callId) {
        Sleep sleep = sleeps.get(callId);
        if (sleep != null) {
            sleep.end();
        }
    }

    int sleeping() {
        return sleeps.size();
    }

    /** Records a beat: on a follower with the time of its arrival, on a leader with that of the acknowledged request. */
    synchronized void record(long nanos) {
        lastNanos = nanos;
        arrivedNanos = System.nanoTime();
        overdue = false;
    }

    synchronized void expectWithin(long nanos) {
        intervalNanosMax = Math.min(intervalNanosMax, nanos);
    }

    long lastNanos() {
        return lastNanos;
    }

    boolean areOverdue() {
        return overdue;
    }

    /** Tells the groups once when beats have become overdue. */
    void check() {
        synchronized (this) {
            if (overdue || System.nanoTime() - arrivedNanos <= intervalNanosMax) {
                return;
            }
            overdue = true;
        }
        sleeps.values().forEach(Sleep::overdue);
    }

    void close() {
        closed = true;
        sleeps.values().forEach(Sleep::end);
    }
}
