package dev.skein.replication.nodelog.index;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import dev.skein.replication.nodelog.segment.Segment;
import dev.skein.replication.store.Cursor;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The rows of the log index, and a cache of decoded pages. Thread-safe.
 *
 * <pre>
 * H                  head: format version, storage id, first segment not covered, state of all groups
 * P group page       a {@link PositionPage}
 * S segment          size, live bytes and dead bytes of a segment
 * R segment          the pages that had a record in the segment when it was sealed; used by repair
 * </pre>
 */
public final class IndexStore {

    /** 6 KiB each. A miss costs one read of the database. */
    static final int CACHED_PAGES = 256;

    private static final byte[] HEAD = {'H'};
    private static final byte PAGE = 'P';
    private static final byte SEGMENT = 'S';
    private static final byte SEGMENT_PAGES = 'R';
    private static final int PAGE_ID_BYTES = Integer.BYTES + Long.BYTES;

    /** Which page of which group. */
    public record PageId(int group, long number) {}

    private final IndexDatabase database;
    private final Cache<PageId, PositionPage> cache =
            CacheBuilder.newBuilder().maximumSize(CACHED_PAGES).build();
    private final AtomicInteger unsaved = new AtomicInteger();

    IndexStore(IndexDatabase database) {
        this.database = database;
    }

    /** A store that is never saved: all pages stay with their tables. */
    static IndexStore none() {
        return new IndexStore(IndexDatabase.none());
    }

    /** Pages of all groups that the next save writes or deletes. */
    int unsavedPages() {
        return unsaved.get();
    }

    void countUnsaved(int delta) {
        unsaved.addAndGet(delta);
    }

    /** The caller holds the group's monitor, so that a stale page cannot enter the cache. */
    @Nullable
    PositionPage page(int group, long number) {
        PageId id = new PageId(group, number);
        PositionPage page = cache.getIfPresent(id);
        byte[] row = page == null ? database.get(pageKey(group, number)) : null;
        if (row != null) {
            try {
                page = PositionPage.decode(row);
            } catch (IOException malformed) {
                throw database.corrupt(id + ": " + malformed.getMessage());
            }
            cache.put(id, page);
        }
        return page;
    }

    void evict(int group, long number) {
        cache.invalidate(new PageId(group, number));
    }

    /** The first stored page with {@code from <= number < to}. */
    OptionalLong firstPage(int group, long from, long to) {
        return database.read(OptionalLong.empty(), rows -> {
            try (Cursor pages = rows.ascending(pageKey(group, from), pageKey(group, to))) {
                return pages.next()
                        ? OptionalLong.of(ByteBuffer.wrap(pages.key()).getLong(1 + Integer.BYTES))
                        : OptionalLong.empty();
            }
        });
    }

    byte @Nullable [] head() {
        return database.get(HEAD);
    }

    void forEachSegment(BiConsumer<Integer, Segment.Usage> each) {
        database.read(false, rows -> {
            try (Cursor all = rows.ascending(new byte[] {SEGMENT}, new byte[] {SEGMENT + 1})) {
                while (all.next()) {
                    ByteBuffer row = ByteBuffer.wrap(all.value());
                    each.accept(
                            ByteBuffer.wrap(all.key()).getInt(1),
                            new Segment.Usage(row.getLong(), row.getLong(), row.getLong()));
                }
            }
            return true;
        });
    }

    /** The pages that may point into a segment, as far as it was saved. */
    public List<PageId> pagesOf(int segment) {
        byte[] row = database.get(segmentKey(SEGMENT_PAGES, segment));
        List<PageId> pages = new ArrayList<>();
        for (ByteBuffer ids = ByteBuffer.wrap(row == null ? new byte[0] : row); ids.hasRemaining(); ) {
            pages.add(new PageId(ids.getInt(), ids.getLong()));
        }
        return pages;
    }

    private static byte[] pageKey(int group, long number) {
        return ByteBuffer.allocate(1 + PAGE_ID_BYTES)
                .put(PAGE)
                .putInt(group)
                .putLong(number)
                .array();
    }

    private static byte[] segmentKey(byte table, int segment) {
        return ByteBuffer.allocate(1 + Integer.BYTES).put(table).putInt(segment).array();
    }

    /** Changes that are written atomically. */
    final class Batch {

        private final int firstNewSegment;
        private final Map<byte[], byte @Nullable []> rows = new TreeMap<>(Arrays::compareUnsigned);
        private final Map<Integer, ByteArrayOutputStream> pagesBySegment = new HashMap<>();

        /** Begins a batch for what was written from a segment on. */
        Batch(int firstNewSegment) {
            this.firstNewSegment = firstNewSegment;
        }

        void putPage(int group, long number, PositionPage page) {
            byte[] key = pageKey(group, number);
            put(key, page.encode());
            for (int segment : page.segments()) {
                if (segment >= firstNewSegment) {
                    pagesBySegment
                            .computeIfAbsent(segment, _ -> new ByteArrayOutputStream())
                            .write(key, 1, PAGE_ID_BYTES);
                }
            }
        }

        void deletePage(int group, long number) {
            put(pageKey(group, number), null);
        }

        void putSegment(int segment, Segment.Usage usage) {
            ByteBuffer row = ByteBuffer.allocate(3 * Long.BYTES);
            row.putLong(usage.bytes()).putLong(usage.live()).putLong(usage.dead());
            put(segmentKey(SEGMENT, segment), row.array());
        }

        void deleteSegment(int segment) {
            put(segmentKey(SEGMENT, segment), null);
            put(segmentKey(SEGMENT_PAGES, segment), null);
        }

        void write(byte[] head) {
            pagesBySegment.forEach((segment, ids) -> put(segmentKey(SEGMENT_PAGES, segment), ids.toByteArray()));
            put(HEAD, head);
            database.write(rows::forEach);
        }

        private void put(byte[] key, byte @Nullable [] value) {
            rows.put(key, value);
        }
    }
}
