package dev.skein.client;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * What has happened in a channel besides its messages, edits, appends and deletions.
 *
 * @param position the subscription's; every message up to here has been delivered
 * @param outdated totals, own changes or removals may have been missed, so read the messages that you hold again. Every
 *     subscription gets this once it has caught up, also after a reconnect
 * @param removed messages that are gone without a {@link Change#delete}
 * @param totals of the reactions that have changed
 * @param totalsSerial the totals reflect the changes up to here. Ignore them for a page that is not older
 * @param own the user's reactions and last read marker, and the room changes that concern them, in order
 * @param expiries by serial, how long the new messages with a time to live have left
 * @param viewers if their count has changed: the subscriptions with {@link SummaryOptions#countViewers}, on all nodes
 * @param roomEvents the first 16 changes of participants since the last summary
 * @param moreRoomEvents whether there were more of them
 */
public record Summary(
        Position position,
        boolean outdated,
        List<Gap> removed,
        List<Totals> totals,
        long totalsSerial,
        List<OwnChange> own,
        Map<Long, Duration> expiries,
        OptionalLong viewers,
        List<RoomEvent> roomEvents,
        boolean moreRoomEvents) {

    /**
     * The reactions of one message.
     *
     * @param reactions how many users have each reaction that has changed; 0: none
     */
    public record Totals(long serial, Map<String, Long> reactions) {
        public Totals {
            reactions = Map.copyOf(reactions);
        }
    }

    /** A reaction, read marker or room change, and its serial. */
    public record OwnChange(long serial, Change change) {}

    /** A room change, its serial, and who sent it; empty for a service that named no user. */
    public record RoomEvent(long serial, String author, RoomChange change) {}

    public Summary {
        roomEvents = List.copyOf(roomEvents);
        removed = List.copyOf(removed);
        totals = List.copyOf(totals);
        own = List.copyOf(own);
        expiries = Map.copyOf(expiries);
    }
}
