package dev.skein.replication.jraft.stream;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The time during which the beats of a stream replace one group's heartbeats, as one end of the stream sees it. It
 * never outlasts the stream, so a restart of either node ends it. Thread-safe.
 */
public final class Sleep {

    /** Called on any thread, and must not block. */
    public interface Listener {

        /** Beats are overdue. The sleep goes on, because they may resume. */
        void overdue();

        /** Called once. */
        void ended();
    }

    private final Beats beats;
    private final Runnable onEnd;
    private volatile @Nullable Listener listener;
    private volatile boolean ended;
    private long lastBeatNanos;

    Sleep(Beats beats, Runnable onEnd) {
        this.beats = beats;
        this.onEnd = onEnd;
    }

    /**
     * Sets the listener. Returns false if the sleep has already ended.
     *
     * @param electionTimeoutMillis beats count as overdue before this time has passed
     */
    public synchronized boolean listen(Listener told, int electionTimeoutMillis) {
        if (!ended) {
            beats.expectWithin(TimeUnit.MILLISECONDS.toNanos(electionTimeoutMillis) * 3 / 4);
            listener = told;
        }
        return !ended;
    }

    /** Whether the sleep lasts and beats arrive on time. */
    public boolean isSound() {
        return !ended && !beats.areOverdue();
    }

    /** The time of the last beat that counts for this group, by {@link System#nanoTime}. */
    public synchronized long lastBeatNanos() {
        return ended ? lastBeatNanos : beats.lastNanos();
    }

    /** Ends the sleep at both ends. Further calls do nothing. */
    public void end() {
        synchronized (this) {
            if (ended) {
                return;
            }
            lastBeatNanos = beats.lastNanos();
            ended = true;
        }
        onEnd.run();
        Listener told = listener;
        if (told != null) {
            told.ended();
        }
    }

    void overdue() {
        Listener told = listener;
        if (told != null) {
            told.overdue();
        }
    }
}
