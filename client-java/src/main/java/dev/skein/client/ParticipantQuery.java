package dev.skein.client;

/**
 * Which participants to list.
 *
 * @param after the page begins behind this name; empty: with the first
 * @param limit 1 to 1,000
 * @param seen only those whose read marker has reached this serial
 * @param banned the banned users instead; only for moderators and services
 */
public record ParticipantQuery(String channel, String after, int limit, long seen, boolean banned) {

    /** The first 100. */
    public static ParticipantQuery of(String channel) {
        return new ParticipantQuery(channel, "", 100, 0, false);
    }

    /** Those who have read a message. */
    public static ParticipantQuery seenBy(String channel, long serial) {
        return new ParticipantQuery(channel, "", 100, serial, false);
    }

    /** The banned users. */
    public static ParticipantQuery bannedFrom(String channel) {
        return new ParticipantQuery(channel, "", 100, 0, true);
    }

    /** The same behind a name. */
    public ParticipantQuery withAfter(String user) {
        return new ParticipantQuery(channel, user, limit, seen, banned);
    }

    /** The same with another page size. */
    public ParticipantQuery withLimit(int participants) {
        return new ParticipantQuery(channel, after, participants, seen, banned);
    }
}
