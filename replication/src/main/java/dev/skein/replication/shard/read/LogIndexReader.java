package dev.skein.replication.shard.read;

import dev.skein.core.ChannelPattern;
import dev.skein.replication.ShardPosition;
import dev.skein.replication.ShardScanner;
import dev.skein.replication.shard.channel.EntryRuns;
import dev.skein.replication.shard.channel.Slice;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.shard.row.Progress;
import dev.skein.replication.store.Cursor;
import dev.skein.replication.store.StoreReader;
import java.util.List;
import java.util.stream.LongStream;

/** Finds positions and counts messages in log order, from one view of the state and without the log. */
final class LogIndexReader {

    private final StoreReader view;
    private final Progress progress;
    private final IndexedRuns index;

    LogIndexReader(StoreReader view, Progress progress) {
        this.view = view;
        this.progress = progress;
        this.index = new IndexedRuns(view);
    }

    static ShardPosition end(Progress progress) {
        return new ShardPosition(progress.epoch(), progress.index + 1, progress.shardSerial, progress.logTime);
    }

    /** See {@link ShardScanner#seek}. */
    ShardPosition seek(long timeMillis) {
        ShardPosition found = firstFrom(timeMillis <= 0 ? 0 : search(timeMillis), timeMillis);
        // Restored entries are not in the order of their times, so the search may have passed one.
        boolean restored = progress.importedSerial > 0 && found.shardSerial() <= progress.importedSerial;
        return restored ? firstFrom(0, timeMillis) : found;
    }

    /** Binary search for the first entry that is not older than a time. */
    private long search(long timeMillis) {
        long from = progress.trimmedBelow;
        long to = progress.index + 1;
        while (from < to) {
            long middle = from + (to - from) / 2;
            try (Cursor rows = ChannelReader.retained(view, middle)) {
                if (rows.next() && EntryRuns.timeMillis(rows.value()) < timeMillis) {
                    from = Keys.number(rows.key()) + 1;
                } else {
                    to = middle;
                }
            }
        }
        return from;
    }

    private ShardPosition firstFrom(long fromIndex, long timeMillis) {
        try (Cursor rows = ChannelReader.retained(view, fromIndex)) {
            while (rows.next()) {
                if (EntryRuns.timeMillis(rows.value()) < timeMillis) {
                    continue;
                }
                EntryRuns row = EntryRuns.read(rows.value());
                long first = index.retained(row).stream()
                        .filter(run -> run.run().timeMillis() >= timeMillis)
                        .flatMap(run -> run.run().slices().stream())
                        .mapToLong(Slice::shardSerial)
                        .min()
                        .orElse(0);
                if (first > 0) {
                    return new ShardPosition(progress.epoch(), Keys.number(rows.key()), first - 1, row.timeMillis());
                }
            }
        }
        return end(progress);
    }

    /** See {@link ShardScanner#count}. */
    ShardScanner.Count count(ChannelPattern pattern, ShardPosition from, int runsMax, long nowMillis) {
        boolean expiring = false;
        long messages = 0;
        long oldestMillis = 0;
        long runsSeen = 0;
        try (Cursor rows = ChannelReader.retained(view, from.index())) {
            while (rows.next()) {
                EntryRuns row = EntryRuns.read(rows.value());
                List<EntryRuns.Name> matching = row.runs().stream()
                        .filter(run -> pattern.covers(run.channel()))
                        .toList();
                for (IndexedRun run : index.retained(new EntryRuns(row.timeMillis(), matching))) {
                    long readable = readableAfter(run, from.shardSerial(), nowMillis);
                    expiring |= run.run().expires();
                    oldestMillis = messages == 0 && readable > 0 ? run.run().timeMillis() : oldestMillis;
                    messages += readable;
                }
                runsSeen += row.runs().size();
                if (runsSeen >= runsMax) {
                    ShardPosition next = after(Keys.number(rows.key()), row, from);
                    if (messages > 0 && !expiring && hasEveryMessageAfter(pattern, next)) {
                        long rest = progress.shardSerial - next.shardSerial();
                        return new ShardScanner.Count(messages + rest, oldestMillis, end(progress), true);
                    }
                    return new ShardScanner.Count(messages, oldestMillis, next, false);
                }
            }
        }
        ShardPosition next = from.shardSerial() > progress.shardSerial ? from : end(progress);
        return new ShardScanner.Count(messages, oldestMillis, next, true);
    }

    /**
     * Whether every later shard serial is a readable, matching message, so that a backlog of any length is counted by a
     * subtraction. The pattern must have matched a message, which shows that it is of the shard's namespace.
     */
    private boolean hasEveryMessageAfter(ChannelPattern pattern, ShardPosition position) {
        boolean wholeShard = pattern.isEvery() || pattern.prefix().equals(pattern.namespace() + ":");
        return wholeShard
                && !progress.hasGaps
                && progress.ancestors.isEmpty()
                && position.shardSerial() >= progress.importedSerial
                && !new TrimHorizon(view, progress, pattern).mayReach(position);
    }

    private static long readableAfter(IndexedRun run, long shardSerial, long nowMillis) {
        long first = run.run().firstSerial();
        for (Slice slice : run.run().slices()) {
            first += Math.max(0, Math.min(slice.count(), shardSerial + 1 - slice.shardSerial()));
        }
        long from = first;
        long last = run.run().lastSerial();
        if (run.run().expires()) {
            return LongStream.rangeClosed(from, last)
                    .filter(serial -> nowMillis < run.run().expiresMillis(serial) && run.causeAt(serial) == null)
                    .count();
        }
        long hidden = run.gaps().stream()
                .mapToLong(gap -> Math.min(last, gap.getLastSerial()) - Math.max(from, gap.getFirstSerial()) + 1)
                .filter(overlap -> overlap > 0)
                .sum();
        return last - from + 1 - hidden;
    }

    private ShardPosition after(long at, EntryRuns row, ShardPosition from) {
        long last = index.retained(row).stream()
                .flatMap(run -> run.run().slices().stream())
                .mapToLong(slice -> slice.shardSerial() + slice.count() - 1)
                .reduce(from.shardSerial(), Math::max);
        return new ShardPosition(progress.epoch(), at + 1, last, row.timeMillis());
    }
}
