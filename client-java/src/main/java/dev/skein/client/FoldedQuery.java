package dev.skein.client;

import dev.skein.core.Checks;
import java.util.OptionalLong;

/**
 * Which page of folded history to read. Immutable.
 *
 * @param before only messages with a lower serial; 0: the newest
 * @param limit 1 to 1,000
 * @param user whose reactions and read marker to report; empty: those of the token's user, if any
 * @param localFrom if present, the nearest replica responds without asking the leader, provided it has this serial
 */
public record FoldedQuery(String channel, long before, int limit, String user, OptionalLong localFrom) {
    public FoldedQuery {
        Args.wellFormed("user", user);
        Checks.check(before >= 0, "before", before, "0 or more");
        Checks.check(limit >= 1 && limit <= HistoryQuery.LIMIT_MAX, "limit", limit, "1 to " + HistoryQuery.LIMIT_MAX);
    }

    /** The newest 50 messages. */
    public static FoldedQuery newest(String channel) {
        return new FoldedQuery(channel, 0, 50, "", OptionalLong.empty());
    }

    /** The messages before this serial. */
    public FoldedQuery withBefore(long serial) {
        return new FoldedQuery(channel, serial, limit, user, localFrom);
    }

    /** With this many messages at most. */
    public FoldedQuery withLimit(int messages) {
        return new FoldedQuery(channel, before, messages, user, localFrom);
    }

    /** As this user sees it. Only a service may name another user. */
    public FoldedQuery withUser(String reader) {
        return new FoldedQuery(channel, before, limit, reader, localFrom);
    }

    /** From the nearest replica if that has this serial, such as the last receipt's. The page may be slightly old. */
    public FoldedQuery withLocalRead(long includes) {
        return new FoldedQuery(channel, before, limit, user, OptionalLong.of(includes));
    }
}
