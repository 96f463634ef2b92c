package dev.skein.server.messaging.summary;

import dev.skein.proto.client.v1.HistoryGap;
import dev.skein.proto.client.v1.MessageExpiry;
import dev.skein.proto.client.v1.MessageTotals;
import dev.skein.proto.client.v1.OwnChange;
import dev.skein.proto.client.v1.RoomEvent;
import dev.skein.proto.client.v1.Summary;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/** A summary that many subscriptions may get, with its encodings. Thread-safe. */
public final class SharedSummary {
    private final Summary summary;
    private final Map<Object, byte[]> encodings = new ConcurrentHashMap<>(2);

    SharedSummary(Summary.Builder summary) {
        this.summary = summary.build();
    }

    /** Without a subscription id. */
    public Summary summary() {
        return summary;
    }

    /** For a participant from whom the room hides what came before a serial. */
    public SharedSummary from(long first) {
        if (first <= 1) {
            return this;
        }
        Summary.Builder visible = summary.toBuilder()
                .clearRoomEvents()
                .addAllRoomEvents(from(first, summary.getRoomEventsList(), RoomEvent::getSerial))
                .clearOwn()
                .addAllOwn(from(first, summary.getOwnList(), OwnChange::getSerial))
                .clearTotals()
                .addAllTotals(from(first, summary.getTotalsList(), MessageTotals::getSerial))
                .clearExpiries()
                .addAllExpiries(from(first, summary.getExpiriesList(), MessageExpiry::getSerial))
                .clearRemoved();
        for (HistoryGap gap : from(first, summary.getRemovedList(), HistoryGap::getLastSerial)) {
            visible.addRemoved(gap.toBuilder().setFirstSerial(Math.max(first, gap.getFirstSerial())));
        }
        SharedSummary own = new SharedSummary(visible);
        return own.summary.equals(summary) ? this : own;
    }

    private static <T> List<T> from(long first, List<T> items, ToLongFunction<T> serial) {
        return items.stream().filter(item -> serial.applyAsLong(item) >= first).toList();
    }

    /** Encodes it once for each form. */
    public byte[] encoded(Object form, Function<Summary, byte[]> encoder) {
        return encodings.computeIfAbsent(form, first -> encoder.apply(summary));
    }
}
