package dev.skein.replication.shard.read;

import dev.skein.core.ByteBudget;
import dev.skein.core.ChannelPattern;
import dev.skein.core.TimeSource;
import dev.skein.replication.RemovalGrace;
import dev.skein.replication.ScanPage;
import dev.skein.replication.ShardPosition;
import dev.skein.replication.shard.row.Progress;
import dev.skein.wire.SectionView;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * A shard's newest entries as apply saw them, so that readers who keep up need neither the store nor the log. It holds
 * every stored message above its floor, and nothing while nobody reads. A deletion empties it. Thread-safe; only the
 * apply thread adds.
 */
final class RecentEntries {

    private static final long BYTES_MAX = 8 << 20;
    private static final int SLICE_BYTES = 128;

    private static final long AGE_NANOS_MAX = RemovalGrace.NANOS;

    /** Shared by all shards of the process. */
    private static final ByteBudget BUDGET = ByteBudget.ofHeap();

    private final TimeSource time;

    /** The entries of the batch that is being applied. Owned by the apply thread. */
    private final List<Boundary> boundaries = new ArrayList<>();

    // Guarded by this.
    private final ArrayDeque<Entry> entries = new ArrayDeque<>();
    private long floor;
    private long bytes;
    private long wantedUntilNanos;

    /** Messages up to this shard serial may have been trimmed or superseded. */
    private long outdatedThrough;

    private volatile ShardPosition end = ShardPosition.START;

    RecentEntries(TimeSource time) {
        this.time = time;
        this.wantedUntilNanos = time.nanoTime();
    }

    /** An entry was applied, after which its batch has this many slices. */
    void applied(long index, int slices) {
        boundaries.add(new Boundary(index, slices));
    }

    /**
     * The batch has become visible in the store, or the state was replaced.
     *
     * @param continues false if the batch has deleted or restored messages, or begun an epoch
     * @param outdated it may have trimmed or superseded messages up to this shard serial
     * @param watched whether somebody waits for new messages
     */
    synchronized void show(
            Progress progress, List<TailSlice> slices, boolean continues, long outdated, boolean watched) {
        outdatedThrough = Math.max(outdatedThrough, outdated);
        long now = time.nanoTime();
        boolean keep = continues && progress.epoch() == end.epoch() && (watched || wantedUntilNanos - now > 0);
        int from = 0;
        // A state that replaces a broken one has no slices for the boundaries that its predecessor left.
        for (int i = 0; keep && !slices.isEmpty() && i < boundaries.size(); i++) {
            add(
                    boundaries.get(i).index(),
                    slices.subList(from, boundaries.get(i).slices()),
                    now);
            from = boundaries.get(i).slices();
        }
        boundaries.clear();
        end = LogIndexReader.end(progress);
        if (!keep || (entries.isEmpty() ? floor : entries.getLast().lastShardSerial()) != end.shardSerial()) {
            clear();
        }
        expire();
    }

    private void add(long index, List<TailSlice> slices, long now) {
        List<TailSlice> stored = new ArrayList<>(slices.size());
        long size = 0;
        SectionView counted = null;
        for (TailSlice slice : slices) {
            size += slice.section().equals(counted)
                    ? SLICE_BYTES
                    : SLICE_BYTES + slice.section().size();
            counted = slice.section();
            if (!slice.section().ephemeral()) {
                stored.add(slice);
            }
        }
        if (stored.isEmpty()) {
            return;
        }
        Entry entry = new Entry(index, stored, size, now);
        while (bytes + size > BYTES_MAX || !BUDGET.take(size)) {
            if (entries.isEmpty()) {
                floor = entry.lastShardSerial();
                return;
            }
            removeOldest();
        }
        entries.add(entry);
        bytes += size;
    }

    /** Frees the entries that are too old. */
    synchronized void expire() {
        while (!entries.isEmpty() && time.nanoTime() - entries.getFirst().addedNanos() > AGE_NANOS_MAX) {
            removeOldest();
        }
    }

    /** Frees all entries. */
    synchronized void clear() {
        while (!entries.isEmpty()) {
            removeOldest();
        }
        floor = end.shardSerial();
    }

    private void removeOldest() {
        Entry oldest = entries.remove();
        floor = oldest.lastShardSerial();
        bytes -= oldest.bytes();
        BUDGET.giveBack(oldest.bytes());
    }

    ShardPosition end() {
        return end;
    }

    /** See {@link dev.skein.replication.ShardScanner#scanRecent}, or {@code scanLive} if {@code live} is set. */
    Optional<ScanPage> scan(ChannelPattern pattern, ShardPosition from, int eventsMax, int bytesMax, boolean live) {
        List<Entry> following;
        ScanCollector page;
        synchronized (this) {
            wantedUntilNanos = time.nanoTime() + AGE_NANOS_MAX;
            expire();
            long lowest = live ? floor : Math.max(floor, outdatedThrough);
            if (from.shardSerial() < lowest || (from.epoch() != 0 && from.epoch() != end.epoch())) {
                return Optional.empty();
            }
            following = after(from.shardSerial());
            page = new ScanCollector(from, end, time.wallMillis(), eventsMax, bytesMax);
        }
        byte[] prefix = pattern.prefix().getBytes(StandardCharsets.UTF_8);
        for (Entry entry : following) {
            for (TailSlice slice : entry.slices()) {
                if (page.isFull()) {
                    return Optional.of(page.page());
                }
                if (slice.lastShardSerial() > page.shardSerial() && slice.matches(prefix, pattern.isPrefix())) {
                    page.take(slice.channel().toString(), entry.index(), slice);
                } else {
                    page.pass(entry.index(), slice.lastShardSerial(), slice.timeMillis());
                }
            }
        }
        return Optional.of(page.page());
    }

    private List<Entry> after(long shardSerial) {
        List<Entry> found = new ArrayList<>();
        for (Iterator<Entry> newest = entries.descendingIterator(); newest.hasNext(); ) {
            Entry entry = newest.next();
            if (entry.lastShardSerial() <= shardSerial) {
                break;
            }
            found.add(entry);
        }
        Collections.reverse(found);
        return found;
    }

    private record Boundary(long index, int slices) {}

    private record Entry(long index, List<TailSlice> slices, long bytes, long addedNanos) {

        long lastShardSerial() {
            return slices.getLast().lastShardSerial();
        }
    }
}
