package dev.skein.replication.shard.read;

import com.google.protobuf.WireFormat;
import dev.skein.proto.replication.v1.ShardEntry;
import dev.skein.replication.nodelog.RecordBytes;
import dev.skein.wire.ByteRange;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * The field {@code block_checksums} of a {@link ShardEntry}. Its length always takes three bytes, so the entry's size
 * tells where each checksum is. They are in the entry and not in the index, where they would outlive an erasure.
 */
public final class BlockChecksums {

    static final int BLOCK_BYTES = 512;

    /** A smaller entry costs no more to read whole. */
    private static final int ENTRY_BYTES_MIN = 4 * BLOCK_BYTES;

    private static final int HEADER_BYTES = 4;
    private static final int TAG = ShardEntry.BLOCK_CHECKSUMS_FIELD_NUMBER << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;

    private BlockChecksums() {}

    /** What the field adds to an entry; 0 if the entry is too small to get it. */
    public static int bytesFor(int entryBytes) {
        return entryBytes < ENTRY_BYTES_MIN
                ? 0
                : HEADER_BYTES + Integer.BYTES * ((entryBytes + BLOCK_BYTES - 1) / BLOCK_BYTES);
    }

    /** Writes the field into the last {@link #bytesFor} bytes of an entry. */
    public static void write(byte[] entry) {
        int covered = covered(entry.length);
        int length = entry.length - covered - HEADER_BYTES;
        ByteBuffer out = ByteBuffer.wrap(entry).position(covered);
        out.put((byte) TAG)
                .put((byte) (length | 0x80))
                .put((byte) (length >> 7 | 0x80))
                .put((byte) (length >> 14));
        for (int block = (covered - 1) / BLOCK_BYTES; block >= 0; block--) {
            out.putInt(checksum(entry, block, covered));
        }
    }

    /** Whether the field's value is where {@link #write} puts it. */
    static boolean isInPlace(ByteRange entry, ByteRange value) {
        int field = entry.from() + covered(entry.size());
        return entry.size() > ENTRY_BYTES_MIN
                && value.to() == entry.to()
                && value.from() == field + HEADER_BYTES
                && entry.array()[field] == TAG;
    }

    /** The bytes before the field, in an entry that has it. */
    private static int covered(int entryBytes) {
        int each = BLOCK_BYTES + Integer.BYTES;
        return entryBytes - HEADER_BYTES - Integer.BYTES * ((entryBytes - HEADER_BYTES + each - 1) / each);
    }

    /**
     * Reads and verifies a range, as far as the checksums cover it.
     *
     * @throws IOException also if a checksum differs
     */
    static ByteRange read(RecordBytes entry, int offset, int length) throws IOException {
        int covered = covered(entry.size());
        if (offset >= covered) {
            throw new EOFException("offset " + offset + " is outside the entry");
        }
        int end = Math.min(covered, offset + length);
        int first = offset / BLOCK_BYTES;
        int after = (end + BLOCK_BYTES - 1) / BLOCK_BYTES;
        int start = first * BLOCK_BYTES;
        byte[] bytes = entry.read(start, Math.min(covered, after * BLOCK_BYTES) - start);
        ByteBuffer checksums =
                ByteBuffer.wrap(entry.read(entry.size() - after * Integer.BYTES, (after - first) * Integer.BYTES));
        for (int block = after - first - 1; block >= 0; block--) {
            if (checksums.getInt() != checksum(bytes, block, bytes.length)) {
                throw new IOException("the checksum of block " + (first + block) + " differs");
            }
        }
        return new ByteRange(bytes, offset - start, end - start);
    }

    private static int checksum(byte[] bytes, int block, int end) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, block * BLOCK_BYTES, Math.min(BLOCK_BYTES, end - block * BLOCK_BYTES));
        return (int) crc.getValue();
    }
}
