package dev.skein.replication.dispatch;

import dev.skein.replication.ScanEvent;
import dev.skein.replication.ShardPosition;
import dev.skein.replication.ShardScanner;

/**
 * Counts the matching messages that the scan has yet to read. Each message is counted once, from the index, and
 * subtracted when it is scanned. Deletions and retention make the count too high until it is repeated.
 */
final class Backlog {

    private static final int RUNS_PER_STEP = 8_192;

    /** Counting again takes at most one part in this many of the time. */
    private static final int RECOUNT_PAUSE_FACTOR = 20;

    private final GroupLog log;
    private ShardPosition countedThrough;
    private long messages;
    private boolean outdated;
    private long lost;
    private boolean recounting;
    private long recountStartNanos;
    private long nextRecountNanos;

    Backlog(GroupLog log, ShardPosition floor) {
        this.log = log;
        this.countedThrough = floor;
    }

    long messages() {
        return Math.max(0, messages);
    }

    void scanned(ScanEvent event) {
        if (event.after().shardSerial() <= countedThrough.shardSerial()) {
            if (event instanceof ScanEvent.Message) {
                messages--;
            } else {
                outdated = true;
            }
        }
    }

    boolean isOutdated() {
        return outdated;
    }

    void messagesRemoved() {
        outdated = true;
    }

    /** Counts for a bounded time. Returns whether it has reached the end of the log. */
    boolean count(ShardPosition scanned, long nowNanos) {
        long lostNow = log.header().getLost();
        outdated |= lostNow != lost;
        lost = lostNow;
        boolean recount = outdated && !recounting && nowNanos >= nextRecountNanos;
        // Nothing reports an expiry, so a backlog that takes one step is counted afresh each time.
        boolean small = log.end().shardSerial() - scanned.shardSerial() < RUNS_PER_STEP;
        if (recount || small || scanned.shardSerial() >= countedThrough.shardSerial()) {
            countedThrough = scanned;
            messages = 0;
            outdated = false;
            recounting = recount;
            recountStartNanos = nowNanos;
        }
        boolean atEnd = countedThrough.shardSerial() >= log.end().shardSerial();
        if (!atEnd) {
            ShardScanner.Count count = log.count(countedThrough, RUNS_PER_STEP);
            messages += count.messages();
            countedThrough = count.next();
            atEnd = count.atEnd();
        }
        if (atEnd && recounting) {
            recounting = false;
            nextRecountNanos = nowNanos + (nowNanos - recountStartNanos) * RECOUNT_PAUSE_FACTOR;
        }
        return atEnd;
    }

    /** Log time of the next matching message, or a lower bound. */
    long oldestMillis(ShardPosition scanned) {
        ShardScanner.Count next = log.count(scanned, RUNS_PER_STEP / 8);
        return next.messages() > 0 ? next.oldestMillis() : next.next().timeMillis();
    }
}
