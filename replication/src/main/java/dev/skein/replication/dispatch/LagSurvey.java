package dev.skein.replication.dispatch;

import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Measures a group's lag on request, in bounded steps between its deliveries. */
final class LagSurvey {

    /**
     * A group's unfinished messages.
     *
     * @param millis the age of the oldest one
     */
    record Lag(long messages, long millis, boolean estimated, long retrying) {}

    private static final int READS_PER_STEP_MAX = 256;

    /** A large backlog takes longer to count. Until then, the lag is a lower bound. */
    private static final long WAIT_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    private final GroupLog log;
    private final Window window;
    private final Backlog backlog;
    private long number;

    LagSurvey(GroupLog log, Window window, Backlog backlog) {
        this.log = log;
        this.window = window;
        this.backlog = backlog;
    }

    /** Call it before the first step of a survey. */
    void begin(long nowMillis) {
        number++;
        window.removeExpired(nowMillis);
    }

    /** Returns nothing if it needs another step. */
    Optional<Lag> step(long askedNanos, long nowNanos, long nowMillis) {
        boolean counted = backlog.count(window.position(), nowNanos);
        boolean complete = countChannelsBehind() && counted;
        return complete || nowNanos - askedNanos >= WAIT_NANOS_MAX
                ? Optional.of(lag(nowMillis, !complete || backlog.isOutdated()))
                : Optional.empty();
    }

    private boolean countChannelsBehind() {
        int before = log.reads();
        for (ChannelQueue channel : window.rows.all()) {
            if (!channel.behind || channel.survey == number) {
                continue;
            }
            if (log.reads() - before >= READS_PER_STEP_MAX) {
                return false;
            }
            if (channel.scannedThrough == ChannelQueue.UNKNOWN) {
                // A row does not say how many of its channel's messages the floor has passed.
                channel.scannedThrough = log.lastSerialAt(channel.name, channel.loadedThrough, window.position());
            }
            long readable = channel.unloaded((from, through) -> log.countReadable(channel.name, from, through));
            channel.unreadable = channel.unloaded() - readable;
            channel.survey = number;
        }
        return true;
    }

    private Lag lag(long nowMillis, boolean estimated) {
        long messages = 0;
        long retrying = 0;
        long oldestMillis = nowMillis;
        for (ChannelQueue channel : window.rows.all()) {
            long open = Math.max(0, channel.unloaded() - channel.unreadable);
            for (Slot slot = channel.first; slot != null; slot = slot.next) {
                open += slot.removed ? 0 : 1;
            }
            messages += open;
            oldestMillis = open > 0 ? Math.min(oldestMillis, channel.oldestMillis()) : oldestMillis;
            retrying += channel.failures().size();
        }
        if (messages == 0 && backlog.messages() > 0) {
            oldestMillis = Math.min(nowMillis, backlog.oldestMillis(window.position()));
        }
        return new Lag(messages + backlog.messages(), nowMillis - oldestMillis, estimated, retrying);
    }
}
