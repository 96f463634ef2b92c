package dev.skein.replication.disk;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** The checksum of stored and fetched bytes. */
public final class Crc32c {

    private Crc32c() {}

    /** Of the buffers' remaining bytes, in order. Their positions do not change. */
    public static int of(ByteBuffer... parts) {
        CRC32C crc = new CRC32C();
        for (ByteBuffer part : parts) {
            crc.update(part.duplicate());
        }
        return (int) crc.getValue();
    }

    public static int of(ByteString bytes) {
        return of(bytes.asReadOnlyByteBuffer());
    }
}
