package dev.skein.client.admin;

import java.util.OptionalInt;
import java.util.OptionalLong;

/**
 * What a namespace's clients may use together. 0 means no limit. In a change, what is empty stays.
 *
 * @param storedBytes bytes of retained messages; each shard may store an equal part
 * @param writesPerSecond messages and changes through one node
 * @param connections to one node, of users whose capabilities are all in the namespace
 */
public record NamespaceQuota(OptionalLong storedBytes, OptionalInt writesPerSecond, OptionalInt connections) {

    /** Nothing is set. */
    public static NamespaceQuota none() {
        return new NamespaceQuota(OptionalLong.empty(), OptionalInt.empty(), OptionalInt.empty());
    }

    /** With this limit of stored bytes. */
    public NamespaceQuota withStoredBytes(long bytes) {
        return new NamespaceQuota(OptionalLong.of(bytes), writesPerSecond, connections);
    }

    /** With this limit of writes. */
    public NamespaceQuota withWritesPerSecond(int writes) {
        return new NamespaceQuota(storedBytes, OptionalInt.of(writes), connections);
    }

    /** With this limit of connections. */
    public NamespaceQuota withConnections(int count) {
        return new NamespaceQuota(storedBytes, writesPerSecond, OptionalInt.of(count));
    }
}
