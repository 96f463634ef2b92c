package dev.skein.replication.shard.snapshot;

import dev.skein.replication.nodelog.IndexRange;
import dev.skein.replication.shard.channel.ChannelLimits;
import dev.skein.replication.shard.read.GapFinder;
import dev.skein.replication.shard.read.RetainedEntries;
import dev.skein.replication.shard.row.Progress;
import dev.skein.replication.shard.snapshot.IndexFiles.Piece;
import dev.skein.replication.store.StoreReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/**
 * Brings a shard's {@link IndexFiles} up to a snapshot, and finds the entries that the log no longer needs. The work is
 * proportional to what was appended and trimmed since the last snapshot, not to the history.
 *
 * <p>Retention by age removes a prefix, which costs nothing to find. Retention by count or bytes removes rows
 * anywhere, so after such trims all files are inspected in turn, some with each snapshot. Thread-safe.
 */
final class IndexUpkeep {

    /** So many adjacent files below that size are merged. */
    private static final int MERGE_FILES = 8;

    private static final long SMALL_FILE_BYTES = 1 << 20;

    /** Rows inspected with each snapshot, and for each trimmed run. */
    private static final long INSPECTED_ROWS = 100_000;

    private static final long INSPECTED_ROWS_PER_TRIM = 16;

    /** Bounds the heap that one inspection takes; the next one continues. */
    private static final int GAPS_MAX = 200_000;

    private final IndexFiles files;
    private long trimmedRuns;

    /** The inspection continues above this index. */
    private long cursor;

    /** Indexes that the inspection must still pass to have seen everything since the last trim. */
    private long uninspected = Long.MAX_VALUE;

    private volatile boolean unfinished;

    IndexUpkeep(IndexFiles files) {
        this.files = files;
    }

    IndexFiles files() {
        return files;
    }

    /** Whether another run would free more, even if nothing is applied until then. */
    boolean isUnfinished() {
        return unfinished;
    }

    /**
     * Writes the files that the view's state lacks.
     *
     * @param raftFirstIndex entries from here on could not be released before
     * @param trimmedRunsNow see {@code ShardMachine.trimmedRuns}
     */
    synchronized RetainedEntries run(StoreReader view, long raftFirstIndex, long trimmedRunsNow) throws IOException {
        files.deleteUnused();
        Progress progress = Progress.of(view);
        long oldest = RetainedEntries.oldest(view, progress.index + 1);
        List<Piece> pieces = files.cover(progress.index);
        BitSet rewritten = outdated(pieces, oldest);
        List<IndexRange> gaps = new ArrayList<>();
        long trims = trimmedRunsNow - trimmedRuns;
        trimmedRuns = trimmedRunsNow;
        if (ChannelLimits.thinsLog(progress)) {
            uninspected = trims > 0 ? progress.index : Math.min(uninspected, progress.index);
            inspect(view, pieces, INSPECTED_ROWS + INSPECTED_ROWS_PER_TRIM * trims, rewritten, gaps);
            // Rows that are dead and not removed yet were counted as retained.
            uninspected = progress.uncheckedFrom != 0 ? Long.MAX_VALUE : uninspected;
            unfinished = uninspected > 0;
        } else {
            unfinished = false;
        }
        // The export reads the rows after the last file that stays, so only the earlier ones need a scan.
        GapFinder finder = new GapFinder(Math.max(oldest, raftFirstIndex), gaps);
        int lastKept = rewritten.previousClearBit(pieces.size() - 1);
        finder.scan(view, lastKept < 0 ? 0 : pieces.get(lastKept).to());
        export(new IndexExport(files, view, progress.index, finder), pieces, rewritten);
        finder.endAt(progress.index);
        return new RetainedEntries(oldest, gaps);
    }

    /** Pieces that are missing, that have expired, or that are among many small ones. */
    private BitSet outdated(List<Piece> pieces, long oldest) throws IOException {
        BitSet outdated = new BitSet();
        int small = 0;
        for (int i = 0; i < pieces.size(); i++) {
            Optional<IndexFile> file = pieces.get(i).file();
            if (file.isEmpty() || (pieces.get(i).to() < oldest && entries(file.get()) > 0)) {
                outdated.set(i);
            }
            small = file.isPresent() && files.bytes(file.get()) < SMALL_FILE_BYTES ? small + 1 : 0;
            if (small >= MERGE_FILES) {
                outdated.set(i + 1 - small, i + 1);
            }
        }
        return outdated;
    }

    private void inspect(StoreReader view, List<Piece> pieces, long rowsMax, BitSet rewritten, List<IndexRange> gaps)
            throws IOException {
        int i = (int) pieces.stream().filter(piece -> piece.to() <= cursor).count();
        for (long rows = 0; uninspected > 0 && rows < rowsMax && gaps.size() < GAPS_MAX; i++) {
            Piece piece = pieces.get(i % pieces.size());
            long retained = RetainedEntries.findGaps(view, piece.from() + 1, piece.to(), gaps);
            if (piece.file().isPresent() && 2 * retained < entries(piece.file().get())) {
                rewritten.set(i % pieces.size());
            }
            rows += retained;
            uninspected = Math.max(0, uninspected - (piece.to() - piece.from()));
            cursor = piece.to();
        }
    }

    private static void export(IndexExport export, List<Piece> pieces, BitSet chosen) throws IOException {
        for (int first = chosen.nextSetBit(0); first >= 0; ) {
            int end = chosen.nextClearBit(first);
            export.write(pieces.get(first).from(), pieces.get(end - 1).to());
            first = chosen.nextSetBit(end);
        }
    }

    private long entries(IndexFile file) throws IOException {
        return IndexFileFormat.entries(files.path(file));
    }
}
