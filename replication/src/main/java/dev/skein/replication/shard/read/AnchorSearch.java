package dev.skein.replication.shard.read;

import com.google.protobuf.ByteString;
import dev.skein.proto.client.v1.FoldedHistoryRequest;
import dev.skein.replication.shard.change.ChangeRows;
import dev.skein.replication.shard.change.Located;
import dev.skein.replication.shard.change.Original;
import dev.skein.replication.shard.channel.ChannelHead;
import dev.skein.replication.shard.channel.Label;
import dev.skein.replication.shard.channel.RunCursor;
import dev.skein.replication.shard.room.RoomRows;
import dev.skein.replication.store.Cursor;
import dev.skein.wire.ChannelKey;
import java.util.function.Predicate;

/**
 * Finds the serial at which the newer half of a page begins. Times never decrease in a channel, and its imported
 * messages come first, so both are found by bisection.
 *
 * @param first the lowest serial that the reader may see
 */
record AnchorSearch(ChangeRows rows, FoldedHistoryRequest request, long first) {

    /** The user's own messages that are passed on the way to the first unread one. */
    private static final int OWN_MAX = 500;

    /** No message lies between it and the anchor. It may lie beyond the channel's end. */
    long start() {
        if (request.getFirstUnread()) {
            return firstUnread();
        }
        return Math.max(first, request.getAtMs() != 0 ? since(request.getAtMs()) : request.getAround());
    }

    private long since(long millis) {
        ChannelHead head = rows.head();
        if (request.getThread() == 0 && head.firstReadable() < head.firstLabelled()) {
            long serial = RunCursor.firstSince(rows.state(), head, millis);
            if (serial < head.firstLabelled()) {
                return serial;
            }
        }
        return bisect(Math.max(first, head.firstLabelled()), message -> message.shownMillis() >= millis);
    }

    private long firstUnread() {
        String channel = rows.head().channel();
        ByteString user = Label.user(ChannelKey.of(channel), request.getUser());
        long joined = new RoomRows(rows.state())
                .participant(channel, request.getUser())
                .getJoinedSerial();
        long serial = Math.max(Math.max(first, joined), rows.readThrough(user) + 1);
        if (serial < rows.head().firstLabelled()) {
            return serial;
        }
        Original next = rows.firstOriginal(request.getThread(), serial, rows.head().lastSerial, true);
        if (next != null && next.message().label().isImported()) {
            serial = bisect(serial, message -> !message.label().isImported());
        }
        try (Cursor later = rows.originals(request.getThread(), serial, rows.head().lastSerial, true)) {
            for (int passed = 0; passed < OWN_MAX && later.next(); passed++) {
                Located message = Original.read(later.value()).message();
                if (!message.label().user().equals(user)) {
                    break;
                }
                serial = message.serial() + 1;
            }
        }
        return serial;
    }

    /** The test holds for every message from some serial on. */
    private long bisect(long from, Predicate<Located> holds) {
        long low = from;
        for (long high = rows.head().lastSerial + 1; low < high; ) {
            long middle = low + (high - low) / 2;
            Original next = rows.firstOriginal(request.getThread(), middle, high - 1, true);
            if (next == null || holds.test(next.message())) {
                high = middle;
            } else {
                low = next.message().serial() + 1;
            }
        }
        return low;
    }
}
