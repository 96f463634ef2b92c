package dev.skein.replication.jraft.timer;

import java.util.ArrayList;
import java.util.List;

/** Keeps a replica's timer off the timer threads while the replica sleeps. Thread-safe. */
public abstract class TimerParking {

    /** For timers that always run. */
    public static final TimerParking NEVER = new TimerParking() {
        @Override
        public boolean isAsleep() {
            return false;
        }

        @Override
        public void creditBeats() {}
    };

    /** JRaft has one timeout per timer. Cancelled ones stay until the replica wakes. */
    private final List<Runnable> parked = new ArrayList<>(1);

    private volatile Runnable onResume = () -> {};

    /** Sets what else runs when the replica may have woken. It must not block. */
    public final void whenResumed(Runnable action) {
        onResume = action;
    }

    /** Whether the timer is not needed now. Whoever makes this false must then call {@link #resume}. */
    public abstract boolean isAsleep();

    /** Updates JRaft's timestamps as if each beat had been a heartbeat. Called before they are read. */
    public abstract void creditBeats();

    /** Called after the timer has fired. */
    protected void fired() {}

    /** Runs the timer again. Its timeout counts from the last beat, not from now. */
    protected final void resume() {
        synchronized (parked) {
            parked.forEach(Runnable::run);
            parked.clear();
        }
        onResume.run();
    }

    /** Returns false if the timer is needed. Otherwise {@code rearm} runs when it is. */
    final boolean park(Runnable rearm) {
        synchronized (parked) {
            return isAsleep() && parked.add(rearm);
        }
    }
}
