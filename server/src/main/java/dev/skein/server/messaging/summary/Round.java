package dev.skein.server.messaging.summary;

import dev.skein.proto.client.v1.OwnChange;
import dev.skein.proto.client.v1.Summary;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** One summary of a channel, in the forms that its viewers get. Immutable. */
final class Round {
    final long number;
    final long serial;

    private final Summary summary;
    private final Map<String, List<OwnChange>> own;
    private final Set<String> outdatedUsers;
    private final @Nullable SharedSummary withTotals;
    private final @Nullable SharedSummary withoutTotals;

    /** @param totals has the position, the totals, and the messages that turned out to be gone */
    Round(long number, Summary.Builder totals, PendingChanges changes, long nowMillis) {
        this.number = number;
        serial = totals.getPosition().getSerial();
        totals.setOutdated(changes.outdated).addAllRemoved(changes.removed);
        changes.expiries.forEach((message, atMillis) ->
                totals.addExpiriesBuilder().setSerial(message).setExpiresInMs(Math.max(1, atMillis - nowMillis)));
        totals.addAllRoomEvents(changes.roomEvents).setMoreRoomEvents(changes.moreRoomEvents);
        summary = totals.build();
        own = changes.own;
        outdatedUsers = changes.outdatedUsers;
        withTotals = unlessEmpty(summary.toBuilder());
        withoutTotals = unlessEmpty(summary.toBuilder()
                .clearTotals()
                .clearTotalsSerial()
                .clearRoomEvents()
                .clearMoreRoomEvents());
    }

    long totalsSerial() {
        return summary.getTotalsSerial();
    }

    /** For a subscription that gets every change. Null if it has nothing to learn. */
    @Nullable
    SharedSummary forEveryChange() {
        return withoutTotals;
    }

    /** For a summarised subscription. Null if it has nothing to learn. */
    @Nullable
    SharedSummary forUser(String user) {
        List<OwnChange> changes = own.get(user);
        return changes == null
                ? withTotals
                : new SharedSummary(summary.toBuilder()
                        .addAllOwn(changes)
                        .setOutdated(summary.getOutdated() || outdatedUsers.contains(user)));
    }

    private static @Nullable SharedSummary unlessEmpty(Summary.Builder summary) {
        boolean isEmpty = !summary.getOutdated()
                && summary.getRemovedCount()
                                + summary.getTotalsCount()
                                + summary.getExpiriesCount()
                                + summary.getRoomEventsCount()
                        == 0;
        return isEmpty ? null : new SharedSummary(summary);
    }
}
