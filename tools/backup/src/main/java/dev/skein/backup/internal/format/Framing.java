package dev.skein.backup.internal.format;

import dev.skein.proto.backup.v1.FileDigest;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;

/**
 * The layout that all files share: a header, then blocks. Numbers are big-endian.
 *
 * <pre>
 * header: "SKEINBAK", u32 format version, u32 CRC32C of these 12 bytes
 * block:  u32 stored length, u32 record length, u32 checksum, stored bytes
 * </pre>
 *
 * The stored bytes are the record if the lengths are equal, and otherwise its raw DEFLATE stream.
 */
final class Framing {

    static final int VERSION = 1;

    /** Of a shard file with a delta of channels. All others keep the first version, which every release reads. */
    static final int VERSION_WITH_DELTA = 2;

    static final int HEADER_BYTES = 16;
    static final int BLOCK_HEADER_BYTES = 12;

    /** Twice the largest response that the client accepts. Bounds what a corrupt length can allocate. */
    static final int RECORD_BYTES_MAX = 16 << 20;

    private Framing() {}

    static ByteBuffer header(int version) {
        ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES)
                .put("SKEINBAK".getBytes(StandardCharsets.US_ASCII))
                .putInt(version);
        CRC32C crc = new CRC32C();
        crc.update(header.array(), 0, header.position());
        return header.putInt((int) crc.getValue()).flip();
    }

    /** The digest of a file without blocks. */
    static FileDigest start(int version) {
        return FileDigest.newBuilder()
                .setBytes(HEADER_BYTES)
                .setChecksum(header(version).getInt(HEADER_BYTES - Integer.BYTES))
                .build();
    }

    /** The digest after one more block. Each checksum covers the previous one, so blocks cannot be moved or dropped. */
    static FileDigest extend(FileDigest before, byte[] stored, int storedLength, int recordLength) {
        CRC32C crc = new CRC32C();
        crc.update(ByteBuffer.allocate(BLOCK_HEADER_BYTES)
                .putInt(before.getChecksum())
                .putInt(storedLength)
                .putInt(recordLength)
                .flip());
        crc.update(stored, 0, storedLength);
        return FileDigest.newBuilder()
                .setBytes(before.getBytes() + BLOCK_HEADER_BYTES + storedLength)
                .setChecksum((int) crc.getValue())
                .build();
    }
}
