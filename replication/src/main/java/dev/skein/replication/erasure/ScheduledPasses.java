package dev.skein.replication.erasure;

import dev.skein.core.TimeSource;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Starts a pass over all replicas once per interval. All replicas of a node erase together because they share
 * segments: with steady retention, most segments are then deleted whole and never overwritten. Owned by the erasure
 * thread, except for the schedule and the lag.
 */
final class ScheduledPasses {

    private final ErasureSite site;
    private final TimeSource time;
    private volatile ErasureSchedule schedule = ErasureSchedule.STANDARD;
    private @Nullable ErasurePass current;

    /** The pass before, while it overwrites its dead records. */
    private @Nullable ErasurePass previous;

    private long startedNanos;

    /** When the oldest work of the current pass began, which may have been in an earlier pass. */
    private long coversNanos;

    /** Everything that was unreadable at this time is erased. At first the start of the node. */
    private volatile long erasedNanos;

    ScheduledPasses(ErasureSite site, TimeSource time) {
        this.site = site;
        this.time = time;
        this.startedNanos = time.nanoTime();
        this.erasedNanos = startedNanos;
    }

    void follow(ErasureSchedule next) {
        schedule = next;
    }

    long lagSeconds() {
        return TimeUnit.NANOSECONDS.toSeconds(time.nanoTime() - erasedNanos);
    }

    /** Does a bounded piece of work. Returns whether the next can follow at once. */
    boolean step() {
        if (time.nanoTime() - startedNanos >= schedule.interval().toNanos()) {
            startNext();
        }
        boolean ready = false;
        if (previous != null) {
            ready = previous.step();
            previous = previous.isDone() ? null : previous;
        }
        if (current != null) {
            ready |= current.step();
            if (current.isDone()) {
                current = null;
                erasedNanos = coversNanos;
            }
        }
        return ready;
    }

    private void startNext() {
        ErasurePass next = ErasurePass.scheduled(site, schedule.snapshotPause());
        startedNanos = time.nanoTime();
        boolean inherits = current != null && current.handOver(next);
        coversNanos = inherits ? coversNanos : startedNanos;
        // A pass that is dropped here loses nothing: the log knows which segments are left.
        previous = current;
        current = next;
    }
}
