package dev.skein.replication.jraft.sleep;

import dev.skein.replication.jraft.stream.Sleep;
import dev.skein.replication.jraft.timer.TimerParking;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** A follower's side of a sleep: it holds the response to the leader's last heartbeat. */
public final class FollowerSleep extends TimerParking {

    private final AtomicLong wakeUps = new AtomicLong();
    private final AtomicReference<@Nullable Held> held = new AtomicReference<>();

    /** Read before a heartbeat is handled, and passed to {@link #begin}. */
    public long wakeUps() {
        return wakeUps.get();
    }

    /**
     * Sleeps after an accepted heartbeat, unless something has woken the replica since {@code wakeUpsBefore}.
     *
     * @param credit records that the leader was alive at a time
     * @param respond sends the heartbeat's response; runs exactly once
     */
    public void begin(
            Sleep sleep, long wakeUpsBefore, int electionTimeoutMillis, LongConsumer credit, Runnable respond) {
        Held next = new Held(sleep, credit, respond);
        Held earlier = held.getAndSet(next);
        if (earlier != null) {
            earlier.sleep.end();
        }
        if (!sleep.listen(next, electionTimeoutMillis)) {
            next.ended();
        } else if (wakeUps.get() != wakeUpsBefore) {
            sleep.end();
        }
    }

    /** Called after anything that may have changed the replica's log, term or role. */
    public void wake() {
        wakeUps.incrementAndGet();
        Held present = held.get();
        if (present != null) {
            present.sleep.end();
        }
    }

    @Override
    public boolean isAsleep() {
        Held present = held.get();
        return present != null && present.sleep.isSound();
    }

    @Override
    public void creditBeats() {
        Held present = held.get();
        if (present != null) {
            present.credit.accept(present.sleep.lastBeatNanos());
        }
    }

    @Override
    protected void fired() {
        wake();
    }

    private final class Held implements Sleep.Listener {
        private final Sleep sleep;
        private final LongConsumer credit;
        private final Runnable respond;

        Held(Sleep sleep, LongConsumer credit, Runnable respond) {
            this.sleep = sleep;
            this.credit = credit;
            this.respond = respond;
        }

        @Override
        public void overdue() {
            resume();
        }

        @Override
        public void ended() {
            credit.accept(sleep.lastBeatNanos());
            held.compareAndSet(this, null);
            resume();
            respond.run();
        }
    }
}
