package dev.skein.replication.nodelog.index;

import dev.skein.replication.nodelog.IndexRange;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** A set of indexes as ascending, disjoint ranges; gaps may cut it into thousands. Guarded by its owner. */
final class IndexRanges {

    /** First index to last. */
    private final TreeMap<Long, Long> ranges = new TreeMap<>();

    /** The range that an index is in. */
    Optional<IndexRange> at(long index) {
        return Optional.ofNullable(ranges.floorEntry(index))
                .filter(range -> range.getValue() >= index)
                .map(IndexRanges::range);
    }

    /** The first range that doesn't end below an index. */
    Optional<IndexRange> from(long index) {
        return at(index)
                .or(() -> Optional.ofNullable(ranges.ceilingEntry(index)).map(IndexRanges::range));
    }

    boolean contains(long index) {
        return at(index).isPresent();
    }

    boolean touches(long from, long to) {
        Map.Entry<Long, Long> last = ranges.floorEntry(to);
        return last != null && last.getValue() >= from;
    }

    /** Whether the ranges are in order, not empty, and nowhere outside. */
    boolean areWithin(long from, long to) {
        long next = from;
        for (IndexRange range : list()) {
            if (range.from() < next || range.to() < range.from() || range.to() > to) {
                return false;
            }
            next = range.to() + 1;
        }
        return true;
    }

    /** Adds a range above all others. An empty range ({@code from > to}) adds nothing. */
    void addLast(long from, long to) {
        if (from > to) {
            return;
        }
        Map.Entry<Long, Long> last = ranges.lastEntry();
        boolean joins = last != null && last.getValue() + 1 == from;
        ranges.put(joins ? last.getKey() : from, to);
    }

    /** Adds one index that is not in the set. */
    void add(long index) {
        Long above = ranges.remove(index + 1);
        ranges.put(at(index - 1).map(IndexRange::from).orElse(index), above == null ? index : above);
    }

    void remove(long from, long to) {
        Map.Entry<Long, Long> before = ranges.lowerEntry(from);
        Map.Entry<Long, Long> last = ranges.floorEntry(to);
        ranges.subMap(from, true, to, true).clear();
        if (before != null && before.getValue() >= from) {
            ranges.put(before.getKey(), from - 1);
        }
        if (last != null && last.getValue() > to) {
            ranges.put(to + 1, last.getValue());
        }
    }

    List<IndexRange> list() {
        return ranges.entrySet().stream().map(IndexRanges::range).toList();
    }

    private static IndexRange range(Map.Entry<Long, Long> range) {
        return new IndexRange(range.getKey(), range.getValue());
    }

    int encodedBytes() {
        return 4 + 16 * ranges.size();
    }

    void encode(ByteBuffer target) {
        target.putInt(ranges.size());
        ranges.forEach((from, to) -> target.putLong(from).putLong(to));
    }

    void decode(ByteBuffer source) {
        ranges.clear();
        int count = source.getInt();
        for (int range = 0; range < count; range++) {
            ranges.put(source.getLong(), source.getLong());
        }
    }
}
