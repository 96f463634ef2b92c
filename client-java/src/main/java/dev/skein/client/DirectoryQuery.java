package dev.skein.client;

/**
 * Which rooms of a namespace to list.
 *
 * @param prefix of their names, without the namespace
 * @param after where the previous page ended; empty: the first page
 * @param limit 1 to 100
 * @param all also private rooms and direct conversations. Only for a service
 */
public record DirectoryQuery(String namespace, String prefix, String after, int limit, boolean all) {

    /** The first 30 open rooms. */
    public static DirectoryQuery of(String namespace) {
        return new DirectoryQuery(namespace, "", "", 30, false);
    }

    /** Only those whose name begins with this. */
    public DirectoryQuery withPrefix(String start) {
        return new DirectoryQuery(namespace, start, after, limit, all);
    }

    /** The same with another page size. */
    public DirectoryQuery withLimit(int rooms) {
        return new DirectoryQuery(namespace, prefix, after, rooms, all);
    }

    /** Also those that are not open. */
    public DirectoryQuery withAll() {
        return new DirectoryQuery(namespace, prefix, after, limit, true);
    }
}
