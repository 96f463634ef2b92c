package dev.skein.client.internal.core;

import dev.skein.core.ChannelName;
import dev.skein.wire.ChannelHash;
import java.nio.charset.StandardCharsets;

/**
 * A channel's name as the application wrote it, checked by the server's rules so that a bad one fails before it is sent. Immutable; equal
 * when the full names are.
 */
public final class Channel {

    private final String namespace;
    private final String full;
    private final byte[] utf8;
    private final int checksum;

    private Channel(String namespace, String full) {
        this.namespace = namespace;
        this.full = full;
        this.utf8 = full.getBytes(StandardCharsets.UTF_8);
        this.checksum = ChannelHash.checksum(utf8, 0, utf8.length);
    }

    /**
     * Reads a channel.
     *
     * @throws IllegalArgumentException naming the part that is wrong
     */
    public static Channel parse(String channel) {
        ChannelName name = ChannelName.parse(channel);
        return new Channel(name.namespace(), name.full());
    }

    /** The namespace. */
    public String namespace() {
        return namespace;
    }

    /** {@code namespace:name}. */
    public String full() {
        return full;
    }

    /** Its shard among so many. */
    int shard(int shards) {
        return ChannelHash.shardOf(checksum, shards);
    }

    /** The full name as it is sent; nobody changes it. */
    byte[] utf8() {
        return utf8;
    }

    @Override
    public boolean equals(Object other) {
        return this == other || (other instanceof Channel that && checksum == that.checksum && full.equals(that.full));
    }

    @Override
    public int hashCode() {
        return checksum;
    }

    @Override
    public String toString() {
        return full;
    }
}
