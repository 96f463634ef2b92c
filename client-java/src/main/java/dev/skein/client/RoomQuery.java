package dev.skein.client;

/**
 * Which of a user's rooms to list.
 *
 * @param after where the previous page ended; empty: the first page
 * @param limit 1 to 100
 * @param consistent ask each shard's leader. Otherwise the nearest replicas respond, and may lack the latest changes
 */
public record RoomQuery(String namespace, String after, int limit, boolean consistent) {

    /** The 30 with the latest activity, from the nearest replicas. */
    public static RoomQuery of(String namespace) {
        return new RoomQuery(namespace, "", 30, false);
    }

    /** The same with another page size. */
    public RoomQuery withLimit(int rooms) {
        return new RoomQuery(namespace, after, rooms, consistent);
    }

    /** The same with every change that has been acknowledged. */
    public RoomQuery fromLeaders() {
        return new RoomQuery(namespace, after, limit, true);
    }
}
