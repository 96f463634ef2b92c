package dev.skein.replication.shard.read;

import dev.skein.proto.client.v1.GapCause;
import dev.skein.proto.client.v1.HistoryGap;
import dev.skein.replication.ChannelExtent;
import dev.skein.replication.ChannelPage;
import dev.skein.replication.ChannelQuery;
import dev.skein.replication.TailMessage;
import dev.skein.replication.shard.row.ErasedBody;
import java.util.ArrayList;
import java.util.List;

/** Gathers a page within its limits, in the query's direction. */
final class PageCollector {

    /** Expired messages and gaps that a page may pass over besides what it returns: keeps a page's work bounded. */
    private static final int PASSED_OVER_MAX = 1_000;

    private final ChannelQuery query;
    private final long nowMillis;
    private final List<TailMessage> messages = new ArrayList<>();
    private final List<HistoryGap> gaps = new ArrayList<>();
    private long bytes;
    private long logBytes;
    private int passedOver;

    PageCollector(ChannelQuery query, long nowMillis) {
        this.query = query;
        this.nowMillis = nowMillis;
    }

    /** Takes a message, or notes that it expired; false when the page is full and the message wasn't taken. */
    boolean take(PlacedMessage message) {
        GapCause erased = ErasedBody.causeOf(message.body());
        long expiresMillis = erased == null ? message.expiresMillis() : 0;
        if (erased == null && nowMillis < expiresMillis) {
            return takeAlive(message, expiresMillis);
        }
        return pass(message.serial(), message.serial(), erased == null ? GapCause.GAP_CAUSE_EXPIRED : erased);
    }

    /** Notes serials that can't be read; false when the page has passed over too much, and they were not noted. */
    boolean pass(long first, long last, GapCause cause) {
        if (passedOver == PASSED_OVER_MAX) {
            return false;
        }
        passedOver++;
        gap(first, last, cause);
        return true;
    }

    /** Notes an entry that was needed for the page. */
    void lookedThrough(int entryBytes) {
        logBytes += entryBytes;
    }

    /** Whether the page should end before another entry is looked through. */
    boolean hasCostEnough() {
        return !messages.isEmpty() && logBytes >= query.logBytesMax();
    }

    /** Notes serials that can't be read; neighbours of one cause become one gap. */
    void gap(long first, long last, GapCause cause) {
        int newest = gaps.size() - 1;
        if (newest >= 0 && gaps.get(newest).getCause() == cause) {
            HistoryGap gap = gaps.get(newest);
            if (gap.getLastSerial() + 1 == first) {
                gaps.set(newest, gap.toBuilder().setLastSerial(last).build());
                return;
            }
            if (gap.getFirstSerial() - 1 == last) {
                gaps.set(newest, gap.toBuilder().setFirstSerial(first).build());
                return;
            }
        }
        gaps.add(HistoryGap.newBuilder()
                .setFirstSerial(first)
                .setLastSerial(last)
                .setCause(cause)
                .build());
    }

    ChannelPage page(ChannelExtent extent, long nextSerial) {
        return new ChannelPage(extent, messages, gaps, nextSerial);
    }

    private boolean takeAlive(PlacedMessage message, long expiresMillis) {
        int size = message.body().size();
        boolean fits = messages.size() < Math.max(1, query.messagesMax())
                && (messages.isEmpty() || bytes + size <= query.bytesMax());
        if (fits) {
            messages.add(message.encode(expiresMillis));
            bytes += size;
        }
        return fits;
    }
}
