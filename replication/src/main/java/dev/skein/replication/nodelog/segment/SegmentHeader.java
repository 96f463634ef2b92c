package dev.skein.replication.nodelog.segment;

import dev.skein.replication.disk.Crc32c;
import dev.skein.replication.nodelog.StorageId;
import java.nio.ByteBuffer;
import java.util.OptionalInt;

/** The first 64 bytes of a segment: magic, format version, segment number, storage id, CRC32C; zeros to the end. */
public final class SegmentHeader {

    public static final int BYTES = 64;

    private static final long MAGIC = 0x534b_4549_4e4c_4f47L;
    private static final int VERSION = 1;
    private static final int CHECKED_BYTES = 32;

    private SegmentHeader() {}

    public static void encode(ByteBuffer target, int segment, StorageId storage) {
        int start = target.position();
        target.putLong(MAGIC)
                .putInt(VERSION)
                .putInt(segment)
                .putLong(storage.high())
                .putLong(storage.low());
        target.putInt(Crc32c.of(target.slice(start, CHECKED_BYTES)));
        target.put(new byte[BYTES - CHECKED_BYTES - 4]);
    }

    /** Whether these are the 64 bytes that this segment of this storage begins with. */
    static boolean matches(ByteBuffer found, int segment, StorageId storage) {
        ByteBuffer expected = ByteBuffer.allocate(BYTES);
        encode(expected, segment, storage);
        return found.equals(expected.flip());
    }

    /** The version of a header that is intact and of a later release. */
    static OptionalInt laterVersion(ByteBuffer found) {
        boolean intact =
                found.getLong(0) == MAGIC && found.getInt(CHECKED_BYTES) == Crc32c.of(found.slice(0, CHECKED_BYTES));
        return intact && found.getInt(Long.BYTES) > VERSION
                ? OptionalInt.of(found.getInt(Long.BYTES))
                : OptionalInt.empty();
    }
}
