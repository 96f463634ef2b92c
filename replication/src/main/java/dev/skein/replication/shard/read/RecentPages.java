package dev.skein.replication.shard.read;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.cache.RemovalCause;
import com.google.common.cache.RemovalNotification;
import dev.skein.proto.client.v1.FoldedHistoryRequest;
import dev.skein.proto.client.v1.FoldedMessage;
import dev.skein.proto.node.v1.ReadFoldedRequest;
import dev.skein.wire.ChannelKey;
import dev.skein.wire.FoldedQueries;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The newest page of each channel of a shard that was opened lately. A page is current until apply touches its channel.
 * After that it only saves reading the messages whose rows have not changed. Thread-safe.
 *
 * <p>A reader takes its channel's slot and notes the count of changes before it takes its view of the store. Apply counts
 * a change after it has written the batch, and before it shows the batch as applied. So a page that lacks a batch has an
 * outdated count by the time that anybody is told of the batch.
 */
public final class RecentPages {
    /** All shards of a process share a sixteenth of the heap. Reached: the least recently read pages go. */
    private static final long BYTES_MAX = Runtime.getRuntime().maxMemory() / 16;

    /** A larger page is not kept. */
    private static final int PAGE_BYTES_MAX = 256 << 10;

    /** The objects of a message. */
    private static final int MESSAGE_OVERHEAD_BYTES = 700;

    /** The objects of an append, a reaction or a header. */
    private static final int PART_OVERHEAD_BYTES = 150;

    private static final Cache<Slot, Kept> PAGES = CacheBuilder.newBuilder()
            .maximumWeight(BYTES_MAX)
            .weigher((Slot _, Kept kept) -> weight(kept.page))
            .removalListener(RecentPages::removed)
            .build();

    /** The channels that have a page, or are being read. A slot that has left never returns. */
    private final Map<ChannelKey, Slot> slots = new ConcurrentHashMap<>();

    private volatile boolean used;

    /** The changes of all entries through this index are counted. */
    private volatile long countedThrough;

    private record Kept(FoldedPage page, long changes, int limit, int bytesMax) {}

    private final class Slot {
        final ChannelKey channel;
        final AtomicLong changes = new AtomicLong();

        Slot(ChannelKey channel) {
            this.channel = channel;
        }

        void leave() {
            slots.remove(channel, this);
        }

        @Nullable
        FoldedPage ifCurrent(@Nullable Kept kept, ReadFoldedRequest request) {
            return kept != null
                            && kept.page.isLasting()
                            && kept.changes == changes.get()
                            && kept.limit == request.getPage().getLimit()
                            && kept.bytesMax == request.getBytesMax()
                    ? kept.page
                    : null;
        }
    }

    static boolean isForNewestPage(ReadFoldedRequest request) {
        FoldedHistoryRequest page = request.getPage();
        return FoldedQueries.isNewest(page) && !page.getOutline() && request.getSerialsCount() == 0;
    }

    /** The newest page, if it is current. Never waits. */
    @Nullable
    FoldedPage current(ReadFoldedRequest request) {
        Slot slot = slots.get(ChannelKey.of(request.getPage().getChannel()));
        return slot == null ? null : slot.ifCurrent(PAGES.getIfPresent(slot), request);
    }

    /** Begins a read of the newest page. Call it before taking the view. */
    Read begin(ReadFoldedRequest request) {
        used = true;
        return new Read(slots.computeIfAbsent(ChannelKey.of(request.getPage().getChannel()), Slot::new), request);
    }

    /** Whether anything may have to be told of changes. */
    public boolean isUsed() {
        return used;
    }

    /** A batch that is written has changed a channel. */
    public void changed(ChannelKey channel) {
        Slot slot = slots.get(channel);
        if (slot != null) {
            slot.changes.incrementAndGet();
        }
    }

    /** The same for a deletion, whose messages should also leave the memory. */
    public void forget(ChannelKey channel) {
        Slot slot = slots.remove(channel);
        if (slot != null) {
            slot.changes.incrementAndGet();
            PAGES.invalidate(slot);
        }
    }

    public void forgetAll() {
        slots.keySet().forEach(this::forget);
    }

    /** Every change up to this entry has been reported. */
    public void applied(long index) {
        countedThrough = index;
    }

    private static int weight(FoldedPage page) {
        int bytes = page.shared().getSerializedSize();
        for (FoldedMessage each : page.shared().getMessagesList()) {
            int parts = each.getAppendsCount()
                    + each.getReactionsCount()
                    + each.getKeptHeadersCount()
                    + each.getMessage().getBody().getMentionsCount()
                    + each.getMessage().getBody().getHeadersCount();
            bytes += MESSAGE_OVERHEAD_BYTES + PART_OVERHEAD_BYTES * parts;
        }
        return bytes;
    }

    private static void removed(RemovalNotification<Slot, Kept> removal) {
        Slot slot = removal.getKey();
        if (slot != null && removal.getCause() != RemovalCause.REPLACED) {
            slot.leave();
        }
    }

    /** One read of a newest page from a view. Used by one thread. */
    final class Read implements AutoCloseable {
        private final Slot slot;
        private final ReadFoldedRequest request;
        private final long changes;
        private final @Nullable Kept earlier;
        private boolean hasPage;

        private Read(Slot slot, ReadFoldedRequest request) {
            this.slot = slot;
            this.request = request;
            changes = slot.changes.get();
            earlier = PAGES.getIfPresent(slot);
        }

        FoldedPage page(FoldedReader reader) {
            // Apply counts nothing for a slot that has left, so the view is known only while it is still there.
            boolean isCounted = reader.appliedIndex() <= countedThrough && slots.get(slot.channel) == slot;
            FoldedPage page = isCounted ? slot.ifCurrent(earlier, request) : null;
            if (page != null) {
                hasPage = true;
                return page;
            }
            page = reader.readPage(earlier == null ? null : earlier.page);
            // The position of a channel without messages moves with those of other channels.
            hasPage = page.shared().getMessagesCount() > 0 && weight(page) <= PAGE_BYTES_MAX;
            if (hasPage) {
                PAGES.put(slot, new Kept(page, changes, request.getPage().getLimit(), request.getBytesMax()));
            }
            return page;
        }

        @Override
        public void close() {
            if (!hasPage || slots.get(slot.channel) != slot) {
                slot.leave();
                PAGES.invalidate(slot);
            }
        }
    }
}
