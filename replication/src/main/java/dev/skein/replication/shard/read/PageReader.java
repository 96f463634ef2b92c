package dev.skein.replication.shard.read;

import dev.skein.proto.client.v1.GapCause;
import dev.skein.proto.client.v1.HistoryGap;
import dev.skein.replication.ChannelExtent;
import dev.skein.replication.ChannelPage;
import dev.skein.replication.ChannelQuery;
import dev.skein.replication.shard.channel.ChannelHead;
import dev.skein.replication.shard.channel.Gaps;
import dev.skein.replication.shard.channel.Lineage;
import dev.skein.replication.shard.channel.ReadableMessages;
import dev.skein.replication.shard.channel.Run;
import dev.skein.replication.shard.channel.RunCursor;
import dev.skein.replication.shard.row.Progress;
import dev.skein.replication.store.StoreReader;
import dev.skein.wire.ChannelKey;
import java.util.function.LongFunction;

/** Reads one page of one channel from one view of the state. */
final class PageReader {

    private final StoreReader view;
    private final StoredEntries entries;
    private final ChannelQuery query;
    private final ChannelKey channel;
    private final ChannelHead head;
    private final ChannelExtent extent;
    private final long nowMillis;
    private final PageCollector page;

    PageReader(StoreReader view, StoredEntries entries, ChannelQuery query, long wallMillis) {
        this.view = view;
        this.entries = entries;
        this.query = query;
        this.channel = ChannelKey.of(query.channel());
        Progress progress = Progress.of(view);
        this.head = ChannelHead.of(view, progress, query.channel());
        this.extent = Lineage.extent(view, progress, head);
        this.nowMillis = Math.max(wallMillis, progress.logTime);
        this.page = new PageCollector(query, nowMillis);
    }

    ChannelPage read() {
        if (query.sinceMillis().isPresent()) {
            noteTrimmedSince();
        }
        return page.page(
                extent, query.backward() ? backward(startBackward()) : forward(startForward(), head.lastSerial));
    }

    /** Reads gaps and what lies between them in turn. Returns where the next page starts, or 0. */
    private long forward(long start, long last) {
        for (long next = start; next <= last; ) {
            HistoryGap gap = Gaps.from(view, head, next);
            long beforeGap = gap == null ? last : Math.min(last, gap.getFirstSerial() - 1);
            long end;
            long reached;
            if (gap != null && beforeGap < next) {
                end = Math.min(last, gap.getLastSerial());
                reached = page.pass(next, end, gap.getCause()) ? end + 1 : next;
            } else if (next < head.firstSerial) {
                end = Math.min(beforeGap, head.firstSerial - 1);
                page.gap(next, end, GapCause.GAP_CAUSE_RETENTION);
                reached = end + 1;
            } else {
                end = beforeGap;
                reached = messagesUp(next, end);
            }
            if (reached <= end) {
                return reached;
            }
            next = reached;
        }
        return 0;
    }

    private long backward(long start) {
        for (long next = start; next >= 1; ) {
            HistoryGap gap = Gaps.upTo(view, head, next);
            long afterGap = gap == null ? 1 : gap.getLastSerial() + 1;
            long end;
            long reached;
            if (gap != null && afterGap > next) {
                end = gap.getFirstSerial();
                reached = page.pass(end, next, gap.getCause()) ? end - 1 : next;
            } else if (next < head.firstSerial) {
                end = afterGap;
                page.gap(end, next, GapCause.GAP_CAUSE_RETENTION);
                reached = end - 1;
            } else {
                end = Math.max(afterGap, head.firstSerial);
                reached = messagesDown(next, end);
            }
            if (reached >= end) {
                return reached;
            }
            next = reached;
        }
        return 0;
    }

    /** Takes retained messages outside gaps; returns the first serial that it did not take. */
    private long messagesUp(long first, long last) {
        long next = first;
        RunCursor runs = RunCursor.up(view, head, next);
        while (next <= last && !page.hasCostEnough()) {
            Run run = runs.next();
            LongFunction<PlacedMessage> messages = entries.messagesInPassing(channel, run, page::lookedThrough);
            for (; next <= Math.min(last, run.lastSerial()); next++) {
                if (!page.take(messages.apply(next))) {
                    return next;
                }
            }
        }
        return next;
    }

    private long messagesDown(long last, long first) {
        long next = last;
        RunCursor runs = RunCursor.down(view, head, next);
        while (next >= first && !page.hasCostEnough()) {
            Run run = runs.next();
            LongFunction<PlacedMessage> messages = entries.messages(channel, run, page::lookedThrough);
            for (; next >= Math.max(first, run.firstSerial()); next--) {
                if (!page.take(messages.apply(next))) {
                    return next;
                }
            }
        }
        return next;
    }

    private long startForward() {
        if (query.window() > 0) {
            long last = query.fromSerial() + query.window() - 1;
            return ReadableMessages.startOfLast(view, head, last, query.window(), nowMillis);
        }
        return query.sinceMillis().isPresent()
                ? firstSerialSince(query.sinceMillis().getAsLong())
                : Math.max(1, query.fromSerial());
    }

    private long startBackward() {
        if (query.sinceMillis().isPresent()) {
            return Math.min(
                    head.lastSerial, firstSerialSince(query.sinceMillis().getAsLong()));
        }
        return query.fromSerial() <= 0 ? head.lastSerial : Math.min(query.fromSerial(), head.lastSerial);
    }

    /** Retention took messages of the time asked for; how many of them is no longer known, so that all are named. */
    private void noteTrimmedSince() {
        if (head.firstSerial > 1 && head.trimmedTime >= query.sinceMillis().getAsLong()) {
            long last = head.firstSerial - 1;
            HistoryGap gap = Gaps.upTo(view, head, last);
            long deletedFrom = gap != null && gap.getLastSerial() >= last ? gap.getFirstSerial() : last + 1;
            if (deletedFrom > 1) {
                page.gap(1, deletedFrom - 1, GapCause.GAP_CAUSE_RETENTION);
            }
            if (gap != null && deletedFrom <= last) {
                page.gap(deletedFrom, last, gap.getCause());
            }
        }
    }

    private long firstSerialSince(long sinceMillis) {
        return RunCursor.firstSince(view, head, sinceMillis);
    }
}
