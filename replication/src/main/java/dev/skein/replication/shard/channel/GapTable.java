package dev.skein.replication.shard.channel;

import dev.skein.proto.client.v1.GapCause;
import dev.skein.proto.client.v1.HistoryGap;
import dev.skein.replication.shard.row.PendingWrites;
import dev.skein.replication.shard.row.Progress;
import java.util.Arrays;
import java.util.List;

/**
 * Writes a shard's {@link Gaps}. A gap outlives the runs in it, so that readers learn its cause, and goes when retention
 * passes it. The caller marks the head as changed. Owned by the apply thread.
 */
record GapTable(PendingWrites writes, Progress progress, GapCache cache) {

    /** Puts a range into a gap, replacing the cause of those parts that were in one. */
    void add(ChannelHead head, long first, long last, GapCause cause) {
        discount(head, first, last);
        merge(head, Gaps.of(first, last, cause), touching(head, first, last));
    }

    /** The same for one of many small ranges. Changes count only towards a limit by bytes. */
    void addLabelled(ChannelHead head, HistoryGap range, boolean changes) {
        if (!changes || ChannelLimits.of(progress.policy).bytesMax() != 0) {
            discount(head, range.getFirstSerial(), range.getLastSerial());
        }
        merge(head, range, touching(head, range.getFirstSerial(), range.getLastSerial()));
    }

    /** Puts a serial into a gap unless it is in one; returns whether it did. */
    boolean addIfReadable(ChannelHead head, long serial, GapCause cause) {
        cache.use(writes, head);
        List<HistoryGap> touching = touching(head, serial, serial);
        if (touching.stream().anyMatch(gap -> gap.getFirstSerial() <= serial && serial <= gap.getLastSerial())) {
            return false;
        }
        discount(head, serial, serial);
        merge(head, Gaps.of(serial, serial, cause), touching);
        return true;
    }

    /** Retention has trimmed the channel, or it is being forgotten: drops the gaps below its first serial. */
    void dropTrimmed(ChannelHead head) {
        if (!head.mayHaveGapsThrough(head.firstSerial)) {
            return;
        }
        for (HistoryGap gap : Gaps.overlapping(writes, head, 1, head.firstSerial - 1, Integer.MAX_VALUE)) {
            if (gap.getLastSerial() < head.firstSerial) {
                remove(head, gap);
            }
        }
        HistoryGap lowest = Gaps.from(writes, head, head.firstSerial);
        head.marks = lowest == null
                ? head.marks.withGaps(0, 0)
                : head.marks.withGaps(lowest.getFirstSerial(), head.marks.clearedThrough());
        skipLeadingGaps(head);
    }

    private void discount(ChannelHead head, long first, long last) {
        new LimitRules(writes, progress.policy).discount(head, first, last);
    }

    private List<HistoryGap> touching(ChannelHead head, long first, long last) {
        return Gaps.overlapping(writes, head, first - 1, last + 1, Integer.MAX_VALUE);
    }

    private void merge(ChannelHead head, HistoryGap added, List<HistoryGap> touching) {
        long first = added.getFirstSerial();
        long last = added.getLastSerial();
        for (HistoryGap old : touching) {
            remove(head, old);
            if (old.getCause() == added.getCause()) {
                first = Math.min(first, old.getFirstSerial());
                last = Math.max(last, old.getLastSerial());
            } else {
                long below = Math.min(old.getLastSerial(), added.getFirstSerial() - 1);
                long above = Math.max(old.getFirstSerial(), added.getLastSerial() + 1);
                put(head, old.getFirstSerial(), below, old.getCause());
                put(head, above, old.getLastSerial(), old.getCause());
            }
        }
        put(head, first, last, added.getCause());
        if (!head.mayHaveGapsThrough(first)) {
            head.marks = head.marks.withGaps(first, head.marks.clearedThrough());
        }
        if (first <= head.firstReadable()) {
            skipLeadingGaps(head);
        }
        progress.hasGaps = true;
        progress.digest.add(Arrays.hashCode(head.key()));
        progress.digest.add(first);
        progress.digest.add(last << 8 | added.getCauseValue());
    }

    private void put(ChannelHead head, long first, long last, GapCause cause) {
        if (first <= last) {
            writes.put(Gaps.key(head, last), Gaps.row(first, last, cause));
            cache.put(head, Gaps.of(first, last, cause));
        }
    }

    private void remove(ChannelHead head, HistoryGap gap) {
        writes.remove(Gaps.key(head, gap.getLastSerial()));
        cache.remove(head, gap);
    }

    private void skipLeadingGaps(ChannelHead head) {
        while (head.firstReadable() <= head.lastSerial) {
            List<HistoryGap> leading = Gaps.overlapping(writes, head, head.firstReadable(), head.firstReadable(), 1);
            if (leading.isEmpty()) {
                return;
            }
            head.marks =
                    head.marks.withGaps(head.marks.firstGap(), leading.get(0).getLastSerial());
        }
    }
}
