package dev.skein.replication.nodelog.index;

import dev.skein.replication.nodelog.IndexRange;
import dev.skein.replication.nodelog.LogRecord;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/**
 * What the log knows of one group. Changed by the writer thread, and by recovery before there is one, through the same methods
 * in the same order, so that a replay ends in the same state; read from anywhere. Every method holds the object's monitor.
 *
 * <p>Invariants: the Raft log is {@code first..last}, empty when {@code first == last + 1}. {@code retained <= first}. Each index
 * of {@code retained..last} is in {@code positions}, in {@code holes} or in a gap; both are below {@code first}. Of a
 * gap one record is left,
 * at its last index, so that a replay finds it; it moves as others do.
 */
public final class GroupIndex {

    /** No log gets near it. What is beyond was never written. */
    private static final long INDEX_MAX = Long.MAX_VALUE >> 1;

    /** Bytes of records that make room for a gap; it takes a tenth of that itself, in memory and on disk. */
    static final int GAP_BYTES_MIN = 1 << 10;

    private static final int SAMPLES = 32;
    private static final int SAMPLE_RECORDS = 128;

    private static final int PAGES_PER_STEP = IndexStore.CACHED_PAGES / 4;

    private final int number;
    private final String name;
    private final Segments segments;
    private final PositionTable positions;
    private final TermRuns terms = new TermRuns();
    private final IndexRanges holes = new IndexRanges();
    private final TreeSet<Long> configurations = new TreeSet<>();
    private long first = 1;
    private long last;
    private long retained = 1;

    GroupIndex(int number, String name, Segments segments, IndexStore store) {
        this.positions = new PositionTable(number, store);
        this.number = number;
        this.name = name;
        this.segments = segments;
    }

    public int number() {
        return number;
    }

    public String name() {
        return name;
    }

    public synchronized long first() {
        return first;
    }

    public synchronized long last() {
        return last;
    }

    public synchronized long retained() {
        return retained;
    }

    public synchronized long termAt(long index) {
        return index < first || index > last ? 0 : terms.at(index);
    }

    public synchronized List<Long> configurations() {
        return List.copyOf(configurations);
    }

    public synchronized List<IndexRange> holes() {
        return holes.list();
    }

    public synchronized Optional<IndexRange> holeFrom(long index) {
        return holes.from(index);
    }

    public synchronized long position(long index) {
        return positions.position(index);
    }

    /** Where the record is now; a gap's own is none to read. */
    public synchronized Optional<Place> place(long index) {
        long position = positions.gapLength(index) != 0 ? 0 : positions.position(index);
        return position == 0 ? Optional.empty() : Optional.of(new Place(position, positions.length(index)));
    }

    /**
     * A record's place.
     *
     * @param position where its frame begins
     * @param frameBytes how long the frame is, with padding
     */
    public record Place(long position, int frameBytes) {}

    /** Records of a page whose frames begin between two positions, the second one excluded. */
    public synchronized List<IndexedRecord> recordsBetween(long page, long from, long to) {
        List<IndexedRecord> found = new ArrayList<>();
        for (long index = page * PositionPage.SLOTS; index < (page + 1) * PositionPage.SLOTS; index++) {
            long position = positions.position(index);
            if (position >= from && position < to) {
                found.add(new IndexedRecord(index, position, positions.length(index)));
            }
        }
        return found;
    }

    /**
     * Bytes of all records: exact for a short log, otherwise extrapolated from evenly spaced samples. Holds the monitor
     * for one sample at a time.
     */
    public long estimatedBytes() {
        long from = retained();
        long records = last() - from + 1;
        long stride = Math.max(SAMPLE_RECORDS, (records + SAMPLES - 1) / SAMPLES);
        double bytes = 0;
        for (long offset = 0; offset < records; offset += stride) {
            long represented = Math.min(stride, records - offset);
            long sampled = Math.min(SAMPLE_RECORDS, represented);
            bytes += (double) bytes(from + offset, from + offset + sampled - 1) * represented / sampled;
        }
        return (long) bytes;
    }

    private synchronized long bytes(long from, long to) {
        return positions.bytes(from, to);
    }

    /** The pages that changed since the log index was saved. */
    public synchronized List<Long> unsavedPages() {
        return positions.unsavedPages();
    }

    /**
     * The end of a stretch from {@code from} towards {@code to} that the writer can clear without holding up others.
     */
    public synchronized long step(long from, long to) {
        return positions.reach(from, to, PAGES_PER_STEP);
    }

    /** A record and its place. */
    public record IndexedRecord(long index, long position, int frameBytes) {}

    public synchronized void append(LogRecord.Kind kind, long index, long term, long position, int frameBytes) {
        if (index != last + 1 || term < terms.last()) {
            throw new IllegalStateException(
                    name + ": append of index " + index + " term " + term + " after " + last + " term " + terms.last());
        }
        last = index;
        terms.append(index, term);
        put(kind, index, position, frameBytes);
    }

    public synchronized void cutAbove(long lastKept) {
        if (lastKept < first - 1 || lastKept > last) {
            throw new IllegalStateException(name + ": cut above " + lastKept + " of " + first + ".." + last);
        }
        positions.clear(lastKept + 1, last, segments::release);
        configurations.tailSet(lastKept, false).clear();
        terms.cutAbove(lastKept);
        last = lastKept;
    }

    public synchronized void cutBelow(long firstKept) {
        if (firstKept < first || firstKept > last + 1) {
            throw new IllegalStateException(name + ": cut below " + firstKept + " of " + first + ".." + last);
        }
        first = firstKept;
        configurations.headSet(first).clear();
        if (first > last) {
            terms.clear();
        } else {
            terms.cutBelow(first);
        }
    }

    /** The gap that an index is in. */
    public synchronized Optional<IndexRange> gapAt(long index) {
        long end = index < retained || index >= first ? Long.MAX_VALUE : positions.next(index);
        long length = end == Long.MAX_VALUE ? 0 : positions.gapLength(end);
        return end - length < index ? Optional.of(new IndexRange(end - length + 1, end)) : Optional.empty();
    }

    /** The gap that letting go of these records would leave, as far as Raft allows; empty when it would free hardly anything. */
    public synchronized Optional<IndexRange> gapFor(IndexRange unneeded) {
        long from = Math.max(unneeded.from(), retained);
        long to = Math.min(unneeded.to(), first - 1);
        if (from > to) {
            return Optional.empty();
        }
        IndexRange whole = new IndexRange(
                gapAt(from).map(IndexRange::from).orElse(from),
                gapAt(to).map(IndexRange::to).orElse(to));
        boolean worthIt =
                positions.bytes(whole.from(), whole.to()) >= GAP_BYTES_MIN || holes.touches(whole.from(), whole.to());
        return worthIt ? Optional.of(whole) : Optional.empty();
    }

    /** Leaves one record of a stretch. Retention may have let go of its beginning since the record was first written. */
    public synchronized void letGo(long from, long to, long position, int frameBytes) {
        if (from > to || to < retained || to >= first) {
            throw new IllegalStateException(
                    name + ": gap of " + from + ".." + to + " in " + retained + ".." + (first - 1));
        }
        long begin = Math.max(from, retained);
        positions.clear(begin, to, segments::release);
        holes.remove(begin, to);
        positions.put(to, position, frameBytes, to - begin + 1);
        segments.keep(position, frameBytes);
    }

    public synchronized void reset(long next, long lastReadable) {
        if (next < 1 || next > INDEX_MAX || lastReadable < 0) {
            throw new IllegalStateException(name + ": reset to " + next + ", readable to " + lastReadable);
        }
        long readable = Math.min(lastReadable, Math.min(last, next - 1));
        // Of a gap that is cut in two nothing is left.
        long kept = gapAt(readable + 1).map(gap -> gap.from() - 1).orElse(readable);
        positions.clear(kept + 1, last, segments::release);
        holes.remove(kept + 1, Long.MAX_VALUE);
        holes.addLast(Math.max(kept + 1, retained), next - 1);
        configurations.clear();
        terms.clear();
        first = next;
        last = next - 1;
        retained = Math.min(retained, first);
    }

    public synchronized void retain(long from) {
        if (from < retained || from > first) {
            throw new IllegalStateException(name + ": retain from " + from + " of " + retained + ".." + first);
        }
        positions.clear(retained, from - 1, segments::release);
        holes.remove(Long.MIN_VALUE, from - 1);
        retained = from;
        cutGapAtRetained();
    }

    private void cutGapAtRetained() {
        gapAt(retained)
                .filter(gap -> gap.from() < retained)
                .map(IndexRange::to)
                .ifPresent(
                        end -> positions.put(end, positions.position(end), positions.length(end), end - retained + 1));
    }

    /**
     * Takes over the state that a later checkpoint has of this group. The segments in between were freed: each record
     * that they had and that is still needed follows as a relocation or a gap.
     */
    synchronized void skipTo(GroupIndex later) {
        first = later.first;
        last = later.last;
        retained = later.retained;
        ByteBuffer state = ByteBuffer.allocate(later.terms.encodedBytes() + later.holes.encodedBytes());
        later.terms.encode(state);
        later.holes.encode(state);
        terms.decode(state.flip());
        holes.decode(state);
        positions.clear(0, retained - 1, segments::release);
        positions.clear(last + 1, Long.MAX_VALUE, segments::release);
        holes.list().forEach(hole -> positions.clear(hole.from(), hole.to(), segments::release));
        configurations.removeIf(index -> index < first || index > last);
        cutGapAtRetained();
    }

    /** Adds the changed pages to a save of the log index. */
    synchronized void save(IndexStore.Batch batch) {
        positions.save(batch);
    }

    synchronized void saved() {
        positions.saved();
    }

    /** This state came from the log index, which has the positions. */
    synchronized void loaded(List<Long> configurationIndexes) {
        configurations.addAll(configurationIndexes);
        positions.storedUpTo(last);
    }

    /** Whether a record of this index would fill a hole. */
    public synchronized boolean lacks(long index) {
        return holes.contains(index);
    }

    public synchronized void backfill(LogRecord.Kind kind, long index, long position, int frameBytes) {
        if (!holes.contains(index)) {
            throw new IllegalStateException(name + ": backfill of index " + index + " which is not missing");
        }
        holes.remove(index, index);
        put(kind, index, position, frameBytes);
    }

    /** Moves a record if it still is where its copy was taken from. */
    public synchronized void relocate(long index, long expected, long position, int frameBytes) {
        if (positions.position(index) == expected) {
            segments.release(expected, positions.length(index));
            positions.put(index, position, frameBytes, positions.gapLength(index));
            segments.keep(position, frameBytes);
        } else {
            // The copy is dead from the start, and must be erased like the original.
            segments.keep(position, frameBytes);
            segments.release(position, frameBytes);
        }
    }

    /** Replay of a relocation: the copy is the record, whether or not the old segment is still there. */
    synchronized void relocated(LogRecord.Kind kind, long index, long position, int frameBytes) {
        if (index < retained || index > last || holes.contains(index)) {
            throw new IllegalStateException(name + ": relocation of index " + index + " of " + retained + ".." + last);
        }
        segments.release(positions.position(index), positions.length(index));
        configurations.remove(index);
        put(kind, index, position, frameBytes);
    }

    synchronized void forget() {
        positions.clear(0, Long.MAX_VALUE, segments::release);
    }

    /** First index that should have a record and has none; 0 when the group is whole. */
    public synchronized long firstLost() {
        long next = retained;
        while (next <= last) {
            long index = next;
            // A hole or a gap may be as long as a shard's life.
            Optional<Long> end = positions.position(index) != 0
                    ? Optional.of(index)
                    : holes.at(index).or(() -> gapAt(index)).map(IndexRange::to);
            if (end.isEmpty()) {
                return index;
            }
            next = end.get() + 1;
        }
        return 0;
    }

    private void put(LogRecord.Kind kind, long index, long position, int frameBytes) {
        positions.put(index, position, frameBytes, 0);
        segments.keep(position, frameBytes);
        if (kind == LogRecord.Kind.CONFIGURATION && index >= first) {
            configurations.add(index);
        }
    }

    synchronized int encodedBytes() {
        return 4 + 2 + name.getBytes(StandardCharsets.UTF_8).length + 24 + terms.encodedBytes() + holes.encodedBytes();
    }

    synchronized void encode(ByteBuffer target) {
        byte[] text = name.getBytes(StandardCharsets.UTF_8);
        target.putInt(number).putShort((short) text.length).put(text);
        target.putLong(first).putLong(last).putLong(retained);
        terms.encode(target);
        holes.encode(target);
    }

    static GroupIndex decode(ByteBuffer source, Segments segments, IndexStore store) {
        int number = source.getInt();
        byte[] text = new byte[Short.toUnsignedInt(source.getShort())];
        source.get(text);
        GroupIndex group = new GroupIndex(number, new String(text, StandardCharsets.UTF_8), segments, store);
        group.first = source.getLong();
        group.last = source.getLong();
        group.retained = source.getLong();
        group.terms.decode(source);
        group.holes.decode(source);
        group.requireSound();
        return group;
    }

    private void requireSound() {
        boolean sound = retained >= 1 && retained <= first && first - 1 <= last && last < INDEX_MAX;
        if (!sound || !holes.areWithin(retained, first - 1)) {
            throw new IllegalStateException(
                    name + ": " + retained + ".." + first + ".." + last + " and " + holes.list());
        }
    }
}
