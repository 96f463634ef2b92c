package dev.skein.replication.shard.channel;

import dev.skein.core.FeatureLevel;
import dev.skein.replication.shard.index.PostingCursor;
import dev.skein.replication.shard.index.PostingRow;
import dev.skein.replication.shard.index.SortedPostings;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.shard.row.PendingWrites;
import dev.skein.replication.shard.row.Progress;
import dev.skein.replication.store.Cursor;
import dev.skein.replication.store.StoreReader;
import dev.skein.wire.ChannelKey;
import java.lang.ref.SoftReference;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Retention by age. From feature level 7 on, the leader commits a watermark, and a sweep trims the entries below it
 * channel by channel, so that each head is read and written once. Lower levels have {@link LegacyRetention}.
 *
 * <p>Only retained runs count towards a budget. A sweep therefore needs no stored position: after a restart it sorts
 * the entries again, and passes over what it has trimmed. Owned by the apply thread.
 */
public final class Expiry {

    // The size of a sweep. It holds about 4 MiB, and sorting it or deleting its rows takes some milliseconds.

    private static final int SWEEP_RUNS_MAX = 65_536;
    private static final int SWEEP_ENTRIES_MAX = 4_096;

    /** The heads of this many runs are looked up together. */
    private static final int CHUNK_RUNS = 256;

    private final PendingWrites writes;
    private final Progress progress;
    private final ChannelTable channels;
    private final Retention retention;
    private final LegacyRetention legacy;

    /** Soft, because a thousand shards can sweep at the same time. */
    private SoftReference<Sweep> cached = new SoftReference<>(null);

    public Expiry(
            PendingWrites writes,
            Progress progress,
            ChannelTable channels,
            Retention retention,
            LegacyRetention legacy) {
        this.writes = writes;
        this.progress = progress;
        this.channels = channels;
        this.retention = retention;
        this.legacy = legacy;
    }

    /** The watermark of the next sweep over the entries before a log time; 0 if there are none. */
    public static long nextWatermark(StoreReader view, long beforeMillis) {
        long watermark = 0;
        try (Cursor rows = entries(view, Progress.of(view), Long.MAX_VALUE)) {
            for (int entries = 0, runs = 0;
                    entries < SWEEP_ENTRIES_MAX && runs < SWEEP_RUNS_MAX && rows.next();
                    entries++) {
                byte[] row = rows.value();
                if (EntryRuns.timeMillis(row) >= beforeMillis) {
                    break;
                }
                runs += PostingRow.hasPostings(row)
                        ? new PostingRow(row).count()
                        : EntryRuns.read(row).runs().size();
                watermark = Keys.number(rows.key()) + 1;
            }
        }
        return watermark;
    }

    /**
     * Continues the sweep by about {@code runsMax} runs.
     *
     * @param watermark starts a sweep if none is under way; 0 starts none
     */
    public void sweep(long watermark, long runsMax) {
        if (progress.expiryWatermark == 0 && watermark > 0 && progress.hasLevel(FeatureLevel.COMBINED)) {
            progress.expiryWatermark = Math.min(watermark, progress.index);
        }
        if (progress.expiryWatermark == 0 || runsMax == 0) {
            return;
        }
        long left = runsMax;
        Sweep sweep = cached.get();
        if (sweep == null) {
            // Entries from below level 7 have no postings. They precede all others.
            left -= legacy.trimWithoutPostings(progress.expiryWatermark, left);
            if (left <= 0) {
                return;
            }
            sweep = new Sweep();
            cached = new SoftReference<>(sweep);
        }
        if (sweep.advance(left)) {
            sweep.rowKeys.forEach(writes::remove);
            progress.trimmedBelow = Math.max(progress.trimmedBelow, progress.expiryWatermark);
            progress.expiryWatermark = 0;
            cached.clear();
        }
    }

    static Cursor entries(StoreReader store, Progress progress, long below) {
        return store.ascending(
                Keys.numbered(Keys.ENTRIES, Math.min(progress.trimmedBelow, below)),
                Keys.numbered(Keys.ENTRIES, below));
    }

    /** The postings below the watermark, and how many of them are done. */
    private final class Sweep {
        final List<byte[]> rowKeys = new ArrayList<>();
        private final SortedPostings postings;
        private int position;

        Sweep() {
            List<PostingRow> entries = new ArrayList<>();
            try (Cursor rows = entries(writes, progress, progress.expiryWatermark)) {
                while (rows.next()) {
                    rowKeys.add(rows.key());
                    entries.add(new PostingRow(rows.value()));
                }
            }
            postings = new SortedPostings(entries);
        }

        /** Returns whether no retained run is left. */
        boolean advance(long runsMax) {
            PostingCursor run = new PostingCursor();
            int[] ends = new int[CHUNK_RUNS];
            for (long left = runsMax; position < postings.size(); ) {
                ChannelHead[] heads = nextHeads(ends);
                for (int i = 0; i < heads.length; i++) {
                    for (; position < ends[i]; position++) {
                        if (heads[i].retains(postings.read(position, run).firstSerial())) {
                            if (left-- == 0) {
                                return false;
                            }
                            retention.expire(heads[i], run);
                        }
                    }
                }
            }
            return true;
        }

        /** The heads of the next runs. Notes where the runs of each end. */
        private ChannelHead[] nextHeads(int[] ends) {
            int limit = Math.min(postings.size(), position + CHUNK_RUNS);
            ChannelKey[] keys = new ChannelKey[limit - position];
            int count = 0;
            for (int from = position; from < limit; from = ends[count++]) {
                keys[count] = ChannelKey.of(postings.channel(from));
                ends[count] = postings.endOfChannel(from, limit);
            }
            return channels.heads(Arrays.copyOf(keys, count));
        }
    }
}
