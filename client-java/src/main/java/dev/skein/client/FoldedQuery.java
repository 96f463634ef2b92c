package dev.skein.client;

import dev.skein.core.Checks;
import java.time.Instant;
import java.util.OptionalLong;

/**
 * Which page of folded history to read. Immutable.
 *
 * @param place where the page lies
 * @param thread the replies to the message with this serial; 0: the channel's messages, without replies
 * @param pinned only the room's pinned messages
 * @param limit 1 to 1,000
 * @param user whose reactions and read marker to report; empty: those of the token's user, if any
 * @param localFrom if present, the nearest replica responds without asking the leader, provided it has this serial
 */
public record FoldedQuery(
        String channel, Place place, long thread, boolean pinned, int limit, String user, OptionalLong localFrom) {

    /** Where a page lies. A page around a message that does not exist is the newest. */
    public sealed interface Place {

        /** The newest messages with a lower serial; 0: the newest of all. */
        record Before(long serial) implements Place {}

        /** The oldest messages with a higher serial. */
        record After(long serial) implements Place {}

        /** Around the first message at or after this serial. */
        record Around(long serial) implements Place {}

        /** Around the first message at or after this time. */
        record At(Instant time) implements Place {}

        /** Around the user's first unread message. */
        record FirstUnread() implements Place {}
    }

    public FoldedQuery {
        Args.wellFormed("user", user);
        Checks.check(thread >= 0, "thread", thread, "0 or more");
        Checks.check(limit >= 1 && limit <= HistoryQuery.LIMIT_MAX, "limit", limit, "1 to " + HistoryQuery.LIMIT_MAX);
    }

    /** The newest 50 messages. */
    public static FoldedQuery newest(String channel) {
        return new FoldedQuery(channel, new Place.Before(0), 0, false, 50, "", OptionalLong.empty());
    }

    /** The messages before this serial. */
    public FoldedQuery withBefore(long serial) {
        Checks.check(serial >= 0, "before", serial, "0 or more");
        return with(new Place.Before(serial));
    }

    /** The messages after this serial. */
    public FoldedQuery withAfter(long serial) {
        Checks.check(serial >= 0, "after", serial, "0 or more");
        return with(new Place.After(serial));
    }

    /** The messages around this serial. */
    public FoldedQuery withAround(long serial) {
        Checks.check(serial >= 1, "around", serial, "a serial, from 1");
        return with(new Place.Around(serial));
    }

    /** The messages around this time. */
    public FoldedQuery withAt(Instant time) {
        Checks.check(time.toEpochMilli() > 0, "at", time, "after 1970");
        return with(new Place.At(time));
    }

    /** The messages around the user's first unread one. */
    public FoldedQuery withFirstUnread() {
        return with(new Place.FirstUnread());
    }

    /** The replies to the message with this serial. */
    public FoldedQuery withThread(long parent) {
        return new FoldedQuery(channel, place, parent, pinned, limit, user, localFrom);
    }

    /** Only the pinned messages. */
    public FoldedQuery withPinned() {
        return new FoldedQuery(channel, place, thread, true, limit, user, localFrom);
    }

    /** With this many messages at most. */
    public FoldedQuery withLimit(int messages) {
        return new FoldedQuery(channel, place, thread, pinned, messages, user, localFrom);
    }

    /** As this user sees it. Only a service may name another user. */
    public FoldedQuery withUser(String reader) {
        return new FoldedQuery(channel, place, thread, pinned, limit, reader, localFrom);
    }

    /** From the nearest replica if that has this serial, such as the last receipt's. The page may be slightly old. */
    public FoldedQuery withLocalRead(long includes) {
        return new FoldedQuery(channel, place, thread, pinned, limit, user, OptionalLong.of(includes));
    }

    /** The serial that the page lies before; 0 if it has another place, or is the newest. */
    public long before() {
        return place instanceof Place.Before(long serial) ? serial : 0;
    }

    private FoldedQuery with(Place other) {
        return new FoldedQuery(channel, other, thread, pinned, limit, user, localFrom);
    }
}
