package dev.skein.client;

/**
 * Whose reactions to list.
 *
 * @param target the serial of the message
 * @param after where the previous page ended; 0: the first page
 * @param limit 1 to 1,000
 */
public record ReactionQuery(String channel, long target, String reaction, long after, int limit) {

    /** The first 100. */
    public static ReactionQuery of(String channel, long target, String reaction) {
        return new ReactionQuery(channel, target, reaction, 0, 100);
    }

    /** The same with another page size. */
    public ReactionQuery withLimit(int users) {
        return new ReactionQuery(channel, target, reaction, after, users);
    }
}
