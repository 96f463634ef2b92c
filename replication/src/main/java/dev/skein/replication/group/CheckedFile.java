package dev.skein.replication.group;

import com.google.protobuf.ByteString;
import dev.skein.core.Directories;
import dev.skein.replication.disk.Crc32c;
import dev.skein.replication.disk.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;

/** A small file that proves it is whole: length and CRC32C before the content, synced with its directory. */
public final class CheckedFile {

    private static final int HEADER_BYTES = 12;
    private static final int MAGIC = 0x534b4346;

    private CheckedFile() {}

    /** Writes and syncs the file; an old one of that name is replaced. */
    public static void write(Path file, ByteString content) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(HEADER_BYTES + content.size());
        content.copyTo(bytes.putInt(MAGIC).putInt(content.size()).putInt(Crc32c.of(content)));
        DurableFiles.write(file, bytes.array());
        Directories.sync(file.resolveSibling("."));
    }

    /**
     * Reads the file.
     *
     * @throws IOException when it is missing, cut or changed
     */
    public static ByteString read(Path file) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file));
        boolean whole = bytes.remaining() >= HEADER_BYTES
                && bytes.getInt() == MAGIC
                && bytes.getInt() == bytes.capacity() - HEADER_BYTES;
        if (!whole) {
            throw new IOException(file + ": truncated, or not a checksummed file");
        }
        int expected = bytes.getInt();
        ByteString content = ByteString.copyFrom(bytes);
        if (Crc32c.of(content) != expected) {
            throw new IOException(file + ": checksum doesn't match");
        }
        return content;
    }
}
