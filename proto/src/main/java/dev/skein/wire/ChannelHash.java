package dev.skein.wire;

import java.util.zip.CRC32C;

/**
 * Which shard a channel belongs to. Part of the wire contract, because a producer numbers its messages per shard: CRC32C of the
 * full name in UTF-8, mixed by MurmurHash3's 32-bit finaliser, modulo the namespace's shard count.
 */
public final class ChannelHash {

    private ChannelHash() {}

    /**
     * The shard of a channel.
     *
     * @param fullName the channel's name with its namespace, {@code namespace:name}
     * @param shards the namespace's shard count, at least 1
     * @return 0 to {@code shards - 1}
     */
    public static int shardOf(String fullName, int shards) {
        return shardOf(ChannelKey.of(fullName).checksum(), shards);
    }

    /** The same for whoever has the name's {@link #checksum} already. */
    public static int shardOf(int checksum, int shards) {
        if (shards < 1) {
            throw new IllegalArgumentException("shards: " + shards + " (expected: at least 1)");
        }
        int h = checksum;
        h ^= h >>> 16;
        h *= 0x85ebca6b;
        h ^= h >>> 13;
        h *= 0xc2b2ae35;
        h ^= h >>> 16;
        return Integer.remainderUnsigned(h, shards);
    }

    /** CRC32C of a full name in UTF-8, which is a part of an array, from inclusive to exclusive. */
    public static int checksum(byte[] array, int from, int to) {
        CRC32C crc = new CRC32C();
        crc.update(array, from, to - from);
        return (int) crc.getValue();
    }
}
