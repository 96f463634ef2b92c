package dev.skein.replication.nodelog.index;

import static dev.skein.replication.nodelog.index.PositionPage.SLOTS;

import dev.skein.replication.nodelog.IndexRange;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Where the records of a group are: index to position and frame length. The heap holds the pages that changed since
 * the log index was last saved, and the page that appends go to; all others are read from the {@link IndexStore}.
 * Guarded by its owner.
 */
final class PositionTable {

    /** Called for each record that goes. */
    interface Removed {
        void at(long position, int frameBytes);
    }

    private static final long NONE = Long.MAX_VALUE;

    private final int group;
    private final IndexStore store;
    private final TreeMap<Long, PositionPage> resident = new TreeMap<>();

    /** Resident pages that differ from the store. */
    private final Set<Long> changed = new HashSet<>();

    /** Pages that are empty now and that the store may still have. */
    private final IndexRanges deleted = new IndexRanges();

    /** Pages changed or deleted since the last save. */
    private int unsaved;

    /** No page above this one is in the store, so an append never reads. */
    private long lastStored = -1;

    PositionTable(int group, IndexStore store) {
        this.group = group;
        this.store = store;
    }

    /** The store has this group's records up to an index. */
    void storedUpTo(long index) {
        lastStored = index / SLOTS;
        PositionPage tail = store.page(group, lastStored);
        if (tail != null) {
            resident.put(lastStored, tail);
        }
    }

    /** Position of a record; 0 when absent. */
    long position(long index) {
        PositionPage page = page(index / SLOTS);
        return page == null ? 0 : page.position(slot(index));
    }

    /** Bytes of the record's frame with padding; 0 when absent. */
    int length(long index) {
        PositionPage page = page(index / SLOTS);
        return page == null ? 0 : page.frameBytes(slot(index));
    }

    /** How many indexes the gap record at an index stands for; 0 when there is no such record. */
    long gapLength(long index) {
        PositionPage page = page(index / SLOTS);
        return page == null ? 0 : page.gapLength(slot(index));
    }

    /** The first index from this one on that has a record; {@link Long#MAX_VALUE} when none has. */
    long next(long index) {
        for (long number = nextPage(index / SLOTS); number != NONE; number = nextPage(number + 1)) {
            int slot = existing(number).next(firstSlot(number, index));
            if (slot < SLOTS) {
                return number * SLOTS + slot;
            }
        }
        return NONE;
    }

    /** Bytes of all frames from {@code from} to {@code to}. */
    long bytes(long from, long to) {
        long bytes = 0;
        for (long number = nextPage(from / SLOTS); number <= to / SLOTS; number = nextPage(number + 1)) {
            PositionPage page = existing(number);
            for (int slot = firstSlot(number, from); slot <= lastSlot(number, to); slot++) {
                bytes += page.frameBytes(slot);
            }
        }
        return bytes;
    }

    /** How far towards {@code to} a number of pages reaches from {@code from}. Loads them into the cache. */
    long reach(long from, long to, int pages) {
        int left = pages;
        for (long number = nextPage(from / SLOTS); number <= to / SLOTS; number = nextPage(number + 1)) {
            existing(number);
            if (--left == 0) {
                return number * SLOTS + lastSlot(number, to);
            }
        }
        return to;
    }

    void put(long index, long position, int frameBytes, long gapLength) {
        forChange(index / SLOTS).put(slot(index), position, frameBytes, gapLength);
    }

    /** Forgets the records from {@code from} to {@code to}. */
    void clear(long from, long to, Removed removed) {
        if (from > to) {
            return;
        }
        for (long number = nextPage(from / SLOTS); number <= to / SLOTS; number = nextPage(number + 1)) {
            int end = lastSlot(number, to);
            int slot = existing(number).next(firstSlot(number, from));
            if (slot <= end) {
                clear(number, slot, end, removed);
            }
        }
    }

    private void clear(long number, int from, int to, Removed removed) {
        PositionPage page = forChange(number);
        for (int slot = from; slot <= to; slot = page.next(slot + 1)) {
            removed.at(page.position(slot), page.frameBytes(slot));
            page.remove(slot);
        }
        if (page.isEmpty()) {
            resident.remove(number);
            changed.remove(number);
            deleted.add(number);
        }
    }

    List<Long> unsavedPages() {
        return List.copyOf(changed);
    }

    /** Adds what changed since the last save. */
    void save(IndexStore.Batch batch) {
        for (IndexRange range : deleted.list()) {
            for (long number = range.from(); number <= range.to(); number++) {
                batch.deletePage(group, number);
            }
        }
        changed.forEach(number -> batch.putPage(group, number, existing(number)));
    }

    /** The store has taken what {@link #save} gave it. */
    void saved() {
        Map.Entry<Long, PositionPage> tail = resident.lastEntry();
        resident.clear();
        if (tail != null) {
            resident.put(tail.getKey(), tail.getValue());
            lastStored = Math.max(lastStored, tail.getKey());
        }
        store.countUnsaved(-unsaved);
        unsaved = 0;
        changed.clear();
        deleted.remove(Long.MIN_VALUE, Long.MAX_VALUE);
    }

    private PositionPage forChange(long number) {
        PositionPage page = page(number);
        if (page == null) {
            page = new PositionPage();
            deleted.remove(number, number);
        }
        if (changed.add(number)) {
            resident.put(number, page);
            store.evict(group, number);
            store.countUnsaved(1);
            unsaved++;
        }
        return page;
    }

    private @Nullable PositionPage page(long number) {
        PositionPage page = resident.get(number);
        return page != null || number > lastStored || deleted.contains(number) ? page : store.page(group, number);
    }

    private PositionPage existing(long number) {
        PositionPage page = page(number);
        if (page == null) {
            throw new IllegalStateException("group " + group + ": page " + number + " is listed and absent");
        }
        return page;
    }

    /** The first page from this one on that has a record. */
    private long nextPage(long from) {
        if (page(from) != null) {
            return from;
        }
        Long inHeap = resident.ceilingKey(from);
        long end = inHeap == null ? NONE : inHeap;
        long number = from;
        while (number < end && number <= lastStored) {
            Optional<IndexRange> gone = deleted.at(number);
            long found = gone.isPresent()
                    ? gone.get().to() + 1
                    : store.firstPage(group, number, end).orElse(end);
            if (gone.isEmpty() && !deleted.contains(found)) {
                return found;
            }
            number = found;
        }
        return end;
    }

    private static int slot(long index) {
        return (int) (index % SLOTS);
    }

    private static int firstSlot(long page, long from) {
        return (int) Math.max(0, from - page * SLOTS);
    }

    private static int lastSlot(long page, long to) {
        return (int) Math.min(SLOTS - 1, to - page * SLOTS);
    }
}
