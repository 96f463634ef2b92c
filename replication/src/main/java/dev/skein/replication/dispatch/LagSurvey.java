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

    LagSurvey(GroupLog log, Window window, Backlog backlog) {
        this.log = log;
        this.window = window;
        this.backlog = backlog;
    }

    /** Returns nothing if it needs another step. */
    Optional<Lag> step(long askedNanos, long nowNanos, long nowMillis) {
        boolean counted = backlog.count(window.position(), nowNanos);
        boolean complete = locateRestoredChannels() && counted;
        return complete || nowNanos - askedNanos >= WAIT_NANOS_MAX
                ? Optional.of(lag(nowMillis, !complete || backlog.isOutdated()))
                : Optional.empty();
    }

    /** A row does not say how many of its channel's messages the floor has passed. */
    private boolean locateRestoredChannels() {
        int before = log.reads();
        for (ChannelQueue channel : window.rows.all()) {
            if (channel.behind && channel.scannedThrough == ChannelQueue.UNKNOWN) {
                if (log.reads() - before >= READS_PER_STEP_MAX) {
                    return false;
                }
                channel.scannedThrough = log.lastSerialAt(channel.name, channel.loadedThrough, window.position());
            }
        }
        return true;
    }

    private Lag lag(long nowMillis, boolean estimated) {
        long messages = 0;
        long retrying = 0;
        long oldestMillis = nowMillis;
        for (ChannelQueue channel : window.rows.all()) {
            long open = channel.slots + channel.unloaded();
            messages += open;
            oldestMillis = open > 0 ? Math.min(oldestMillis, channel.oldestMillis()) : oldestMillis;
            retrying += channel.failures();
        }
        if (messages == 0 && backlog.messages() > 0) {
            oldestMillis = Math.min(nowMillis, backlog.oldestMillis(window.position()));
        }
        return new Lag(messages + backlog.messages(), nowMillis - oldestMillis, estimated, retrying);
    }
}
