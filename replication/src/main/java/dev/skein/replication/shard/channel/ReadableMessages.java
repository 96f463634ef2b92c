package dev.skein.replication.shard.channel;

import dev.skein.proto.client.v1.HistoryGap;
import dev.skein.replication.store.StoreReader;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ToLongBiFunction;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Finds a channel's readable messages in the index: those that are not trimmed, in a gap or expired. An instance walks a
 * range upwards and jumps over gaps. It holds no cursor, so apply may add gaps behind it. Used by one thread.
 */
public final class ReadableMessages {

    /** Stretches that one count looks at. Reached: further expired messages count as readable. */
    private static final int STRETCHES_MAX = 16_384;

    private final StoreReader view;
    private final ChannelHead head;
    private final long last;
    private long next;
    private Iterator<Run> block = Collections.emptyIterator();
    private @Nullable Run run;
    private @Nullable HistoryGap gap;

    /** Adjacent messages of one run that are in no gap. They may have expired. */
    public record Stretch(Run run, long first, long last) {

        /** How many of them are not changes. */
        long messages() {
            List<Label> labels = run.details().labels();
            return labels.isEmpty()
                    ? last - first + 1
                    : LongStream.rangeClosed(first, last)
                            .filter(serial -> !labels.get((int) (serial - run.firstSerial()))
                                    .isChange())
                            .count();
        }

        /** What they count, given the label and the size of each body. Without labels, the size counts. */
        long bytes(ToLongBiFunction<Label, Long> counted) {
            List<Label> labels = run.details().labels();
            return labels.isEmpty()
                    ? run.bytes(first, last)
                    : LongStream.rangeClosed(first, last)
                            .map(serial -> counted.applyAsLong(
                                    labels.get((int) (serial - run.firstSerial())), run.bytes(serial, serial)))
                            .sum();
        }

        /** Splits it into parts whose messages expire together. */
        List<Stretch> byExpiry() {
            List<Stretch> parts = new ArrayList<>(1);
            long from = first;
            for (long serial = first + 1; run.expires() && serial <= last; serial++) {
                if (run.expiresMillis(serial) != run.expiresMillis(from)) {
                    parts.add(new Stretch(run, from, serial - 1));
                    from = serial;
                }
            }
            parts.add(new Stretch(run, from, last));
            return parts;
        }

        long expired(long nowMillis) {
            return run.expires()
                    ? LongStream.rangeClosed(first, last)
                            .filter(serial -> run.expiresMillis(serial) <= nowMillis)
                            .count()
                    : 0;
        }
    }

    ReadableMessages(StoreReader view, ChannelHead head, long first, long last) {
        this.view = view;
        this.head = head;
        this.next = Math.max(first, head.firstReadable());
        this.last = Math.min(last, head.lastSerial);
        this.gap = next <= this.last ? Gaps.from(view, head, next) : null;
    }

    /** Passes all stretches of a range, upwards. */
    public static void forEach(StoreReader view, ChannelHead head, long first, long last, Consumer<Stretch> action) {
        ReadableMessages range = new ReadableMessages(view, head, first, last);
        for (Stretch stretch = range.next(); stretch != null; stretch = range.next()) {
            action.accept(stretch);
        }
    }

    /** How many messages of a range can be read at a time. */
    public static long count(StoreReader view, ChannelHead head, long first, long last, long nowMillis) {
        long from = Math.max(first, head.firstSerial);
        long to = Math.min(last, head.lastSerial);
        long count = from > to ? 0 : Gaps.countOutside(view, head, from, to);
        ReadableMessages expiring = new ReadableMessages(view, head, from, Math.min(to, head.marks.lastExpiring()));
        Stretch stretch = expiring.next();
        for (int seen = 0; stretch != null && seen < STRETCHES_MAX; seen++, stretch = expiring.next()) {
            count -= stretch.expired(nowMillis);
        }
        return count;
    }

    /** The highest serial from which so many messages can be read up to {@code last}, or else the channel's first. */
    public static long startOfLast(StoreReader view, ChannelHead head, long last, long messages, long nowMillis) {
        long start = last + 1;
        long missing = messages;
        for (int step = 0; missing > 0 && start > head.firstReadable() && step < STRETCHES_MAX; step++) {
            List<HistoryGap> below = Gaps.overlapping(view, head, start - 1, start - 1, 1);
            long end = (below.isEmpty() ? start : below.get(0).getFirstSerial()) - 1;
            start = end + 1 - missing;
            missing -= count(view, head, start, end, nowMillis);
        }
        return Math.max(start, head.firstReadable());
    }

    /** The next stretch; null at the end of the range. */
    @Nullable
    Stretch next() {
        while (next <= last && gap != null && gap.getFirstSerial() <= next) {
            next = gap.getLastSerial() + 1;
            gap = Gaps.from(view, head, next);
        }
        if (next > last) {
            return null;
        }
        Run holder = runOfNext();
        long end = Math.min(Math.min(last, holder.lastSerial()), gap == null ? last : gap.getFirstSerial() - 1);
        Stretch stretch = new Stretch(holder, next, end);
        next = end + 1;
        return stretch;
    }

    private Run runOfNext() {
        for (boolean lookedUp = false; run == null || run.lastSerial() < next; ) {
            if (block.hasNext()) {
                run = block.next();
            } else if (lookedUp) {
                throw RunCursor.notIndexed(head, next);
            } else {
                block = RunCursor.block(view, head, next).iterator();
                lookedUp = true;
            }
        }
        return run;
    }
}
