package dev.skein.replication.store;

import com.google.common.collect.Iterators;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Rows that wait to be stored, with their earlier versions, so that a view needs no copy. One thread at a time writes,
 * and any thread reads.
 */
final class GatheredRows implements StoreChanges {

    /** What a row takes besides its bytes, about. */
    static final int ROW_BYTES = 100;

    private final NavigableMap<byte[], Change> rows = new ConcurrentSkipListMap<>(Arrays::compareUnsigned);
    private long bytes;

    /** One version of a row; without a value it is a removal. */
    static final class Change {
        final byte @Nullable [] value;
        private final long version;
        private final @Nullable Change earlier;

        private Change(byte @Nullable [] value, long version, @Nullable Change earlier) {
            this.value = value;
            this.version = version;
            this.earlier = earlier;
        }
    }

    void put(byte[] key, byte @Nullable [] value, long version) {
        // Most keys are new, and a merge would search for those twice.
        Change earlier = rows.putIfAbsent(key, new Change(value, version, null));
        if (earlier != null) {
            rows.put(key, new Change(value, version, earlier));
        }
        bytes += ROW_BYTES + key.length + (value == null ? 0 : value.length);
    }

    /** The last change of a row up to a version; null if there is none. */
    @Nullable
    Change find(byte[] key, long version) {
        return upTo(rows.get(key), version);
    }

    int size() {
        return rows.size();
    }

    /** Of memory in use, with values that were replaced. */
    long bytes() {
        return bytes;
    }

    /** In the order of keys: RocksDB then finds each row's place beside the one before. */
    @Override
    public void forEach(BiConsumer<byte[], byte @Nullable []> change) {
        rows.forEach((key, last) -> change.accept(key, last.value));
    }

    /** The changes of a range up to a version. */
    Iterator<Map.Entry<byte[], Change>> range(byte[] from, byte[] to, boolean descending, long version) {
        if (Arrays.compareUnsigned(from, to) >= 0) {
            return Collections.emptyIterator();
        }
        NavigableMap<byte[], Change> range = rows.subMap(from, true, to, false);
        Iterator<Map.Entry<byte[], Change>> all =
                (descending ? range.descendingMap() : range).entrySet().iterator();
        return Iterators.transform(
                Iterators.filter(all, row -> upTo(row.getValue(), version) != null),
                row -> Map.entry(row.getKey(), Objects.requireNonNull(upTo(row.getValue(), version))));
    }

    private static @Nullable Change upTo(@Nullable Change last, long version) {
        Change change = last;
        while (change != null && change.version > version) {
            change = change.earlier;
        }
        return change;
    }
}
