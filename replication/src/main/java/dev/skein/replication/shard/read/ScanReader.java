package dev.skein.replication.shard.read;

import dev.skein.core.ChannelPattern;
import dev.skein.proto.client.v1.GapCause;
import dev.skein.replication.ScanPage;
import dev.skein.replication.shard.channel.ChannelLimits;
import dev.skein.replication.shard.channel.EntryRuns;
import dev.skein.replication.shard.channel.Slice;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.shard.row.Progress;
import dev.skein.replication.store.Cursor;
import dev.skein.replication.store.StoreReader;
import dev.skein.wire.ChannelKey;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads one page in log order from one view of the state. {@link Keys#ENTRIES} names each entry's channels, so the log
 * is read only for entries with a match.
 *
 * <p>Shard serials are contiguous, so a hole in them shows that messages were trimmed, though not from which channels.
 * Finding holes takes the shard serials of the other channels too. Both that work and the report of a hole are left out
 * if the heads of the matching channels show that none of them lost a message that is recent enough.
 */
final class ScanReader {

    /** With fewer channels in an entry, looking up their runs costs no more than {@link PlainEntry} does. */
    static final int PLAIN_RUNS_MIN = 8;

    // These two bound a page's work where little matches.
    private static final int RUNS_MAX = 16_384;
    private static final long LOG_BYTES_MAX = 8 << 20;

    /** Runs of other channels that are looked up before reading the heads pays off. */
    private static final int OTHER_RUNS_MAX = 256;

    private final StoreReader view;
    private final TrimHorizon trimmed;
    private final Progress progress;
    private final StoredEntries entries;
    private final ChannelPattern pattern;
    private final ScanCollector page;
    private final IndexedRuns index;
    private final boolean allIntact;

    private long runsSeen;
    private long otherRuns;
    private long logBytes;

    // The entry that was last read from the log.
    private long loadedIndex;
    private Optional<StoredEntry> loaded = Optional.empty();

    ScanReader(StoreReader view, Progress progress, StoredEntries entries, ChannelPattern pattern, ScanCollector page) {
        this.view = view;
        this.trimmed = new TrimHorizon(view, progress, pattern);
        this.progress = progress;
        this.entries = entries;
        this.pattern = pattern;
        this.page = page;
        this.index = new IndexedRuns(view);
        this.allIntact = progress.erases()
                && !ChannelLimits.thinsLog(progress)
                && progress.expiryWatermark == 0
                && !entries.mayHoldErased
                && !hasErasures(view);
    }

    /** Whether the log may still hold bodies that a former limit by count or bytes has trimmed. */
    private static boolean hasErasures(StoreReader view) {
        try (Cursor tasks = view.ascending(Keys.start(Keys.ERASURES), Keys.end(Keys.ERASURES))) {
            return tasks.next();
        }
    }

    /** @throws EntryMissingException if the log lacks a message that the view shows */
    ScanPage read() {
        long resumedAt = page.position().index();
        try (Cursor rows = ChannelReader.retained(view, resumedAt)) {
            while (rows.next()) {
                long at = Keys.number(rows.key());
                if (at == resumedAt && resumePlain(at)) {
                    page.finished(at);
                    continue;
                }
                if (page.isFull()) {
                    return page.page();
                }
                EntryRuns row = EntryRuns.read(rows.value());
                runsSeen += row.runs().size();
                // The last entry is read in full, so that the page ends at an exact shard serial.
                boolean last = runsSeen >= RUNS_MAX || logBytes >= LOG_BYTES_MAX;
                if (!read(at, row, last) || last || page.isFull()) {
                    return page.page();
                }
            }
        }
        if (page.isFull()) {
            return page.page();
        }
        skipTo(progress.index + 1, progress.shardSerial + 1, progress.logTime);
        return page.page();
    }

    /** Returns whether the page has passed the whole entry. */
    private boolean read(long at, EntryRuns row, boolean inFull) {
        List<EntryRuns.Name> matching =
                row.runs().stream().filter(run -> pattern.covers(run.channel())).toList();
        boolean passed = matching.size() >= PLAIN_RUNS_MIN && readPlain(at, row);
        if (!passed && !page.isFull()) {
            otherRuns += row.runs().size() - matching.size();
            boolean all = inFull || otherRuns <= OTHER_RUNS_MAX || mayHaveLostMessages();
            passed = readIndexed(at, index.retained(all ? row : new EntryRuns(row.timeMillis(), matching)));
        }
        if (passed) {
            page.finished(at);
        }
        return passed;
    }

    private boolean readPlain(long at, EntryRuns row) {
        if (page.shardSerial() < progress.importedSerial) {
            return false;
        }
        StoredEntry entry = entry(at).orElse(null);
        PlainEntry plain =
                entry == null ? null : PlainEntry.of(at, entry, row, index).orElse(null);
        if (entry == null || plain == null) {
            return false;
        }
        entry.plain = plain;
        return read(at, plain);
    }

    /** Continues in the entry at which the last page ended. Small pages would otherwise decode it many times. */
    private boolean resumePlain(long at) {
        PlainEntry plain = entries.inMemory(at).map(entry -> entry.plain).orElse(null);
        return plain != null && read(at, plain);
    }

    private boolean read(long at, PlainEntry plain) {
        skipTo(at, plain.first().shardSerial(), plain.first().timeMillis());
        return plain.read(pattern, index, allIntact, page);
    }

    private boolean readIndexed(long at, List<IndexedRun> runs) {
        for (Piece piece : pieces(runs)) {
            if (page.isFull()) {
                return false;
            }
            long timeMillis = piece.run.indexed.run().timeMillis();
            skipTo(at, piece.slice.shardSerial(), timeMillis);
            if (!pattern.covers(piece.run.indexed.channel())) {
                page.pass(at, piece.lastShardSerial(), timeMillis);
            }
            while (page.shardSerial() < piece.lastShardSerial()) {
                if (page.isFull()) {
                    return false;
                }
                takeNext(at, piece);
            }
        }
        return true;
    }

    private void takeNext(long at, Piece piece) {
        IndexedRun run = piece.run.indexed;
        int offset = (int) (page.shardSerial() + 1 - piece.slice.shardSerial());
        GapCause cause = run.causeAt(piece.serial + offset);
        if (cause == null) {
            page.take(run.channel(), at, piece.run.messages().slice(piece.ordinal), offset);
        } else {
            page.pass(at, page.shardSerial() + 1, run.run().timeMillis());
            page.hide(run.channel(), piece.serial + offset, cause);
        }
    }

    /** The slices that reach beyond the page's position, in log order. */
    private List<Piece> pieces(List<IndexedRun> runs) {
        List<Piece> pieces = new ArrayList<>();
        for (IndexedRun run : runs) {
            LazyRun lazy = new LazyRun(run);
            List<Slice> slices = run.run().slices();
            long serial = run.run().firstSerial();
            for (int i = 0; i < slices.size(); i++) {
                Piece piece = new Piece(lazy, i, slices.get(i), serial);
                if (piece.lastShardSerial() > page.shardSerial()) {
                    pieces.add(piece);
                }
                serial += slices.get(i).count();
            }
        }
        pieces.sort(Comparator.comparingLong(piece -> piece.slice.shardSerial()));
        return pieces;
    }

    /** Moves on to just before a shard serial, and reports what lies in between if it may have matched. */
    private void skipTo(long at, long shardSerial, long timeMillis) {
        long missing = shardSerial - 1 - page.shardSerial();
        if (missing > 0) {
            boolean lost = mayHaveLostMessages();
            page.pass(at, shardSerial - 1, timeMillis);
            if (lost) {
                page.trimmed(missing);
            }
        }
    }

    private boolean mayHaveLostMessages() {
        return trimmed.mayReach(page.position());
    }

    private Optional<StoredEntry> entry(long at) {
        if (at != loadedIndex) {
            loadedIndex = at;
            loaded = entries.shared(at);
            logBytes += loaded.map(StoredEntry::size).orElse(0);
        }
        return loaded;
    }

    /** @param ordinal of the slice in its run */
    private record Piece(LazyRun run, int ordinal, Slice slice, long serial) {

        long lastShardSerial() {
            return slice.shardSerial() + slice.count() - 1;
        }
    }

    /** A run whose messages are read when the first is needed: the log may have released a hidden one. */
    private final class LazyRun {

        private final IndexedRun indexed;
        private @Nullable RunMessages messages;

        LazyRun(IndexedRun indexed) {
            this.indexed = indexed;
        }

        RunMessages messages() {
            if (messages == null) {
                messages = RunMessages.read(ScanReader.this::entry, ChannelKey.of(indexed.channel()), indexed.run());
            }
            return messages;
        }
    }
}
