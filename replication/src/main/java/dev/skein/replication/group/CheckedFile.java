package dev.skein.replication.group;

import com.google.protobuf.ByteString;
import com.google.protobuf.Parser;
import dev.skein.core.Directories;
import java.io.BufferedOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;

/** A file that proves it is whole: length and CRC32C before the content, synced with its directory. */
public final class CheckedFile {

    private static final int HEADER_BYTES = 12;
    private static final int MAGIC = 0x534b4346;
    private static final int BUFFER_BYTES = 64 << 10;

    /** Content that is streamed, so that it needs no copy in memory. */
    public interface Content {
        void writeTo(OutputStream out) throws IOException;
    }

    private CheckedFile() {}

    /** Writes and syncs the file; an old one of that name is replaced. */
    public static void write(Path file, ByteString content) throws IOException {
        write(file, content::writeTo);
    }

    /** As {@link #write(Path, ByteString)}. */
    public static void write(Path file, Content content) throws IOException {
        try (FileOutputStream out = new FileOutputStream(file.toFile())) {
            out.write(new byte[HEADER_BYTES]);
            CRC32C checksum = new CRC32C();
            OutputStream body = new BufferedOutputStream(new CheckedOutputStream(out, checksum), BUFFER_BYTES);
            content.writeTo(body);
            body.flush();
            ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES)
                    .putInt(MAGIC)
                    .putInt(Math.toIntExact(out.getChannel().position() - HEADER_BYTES))
                    .putInt((int) checksum.getValue());
            out.getChannel().position(0);
            out.write(header.array());
            out.getChannel().force(true);
        }
        Directories.sync(file.resolveSibling("."));
    }

    /**
     * Reads the file.
     *
     * @throws IOException when it is missing, cut or changed
     */
    public static ByteString read(Path file) throws IOException {
        return read(file, ByteString::readFrom);
    }

    /** As {@link #read(Path)}, without a copy of the content in memory. */
    public static <T> T read(Path file, Parser<T> parser) throws IOException {
        verify(file);
        return read(file, (Reader<T>) parser::parseFrom);
    }

    /** @throws IOException when the file is missing, cut or changed */
    public static void verify(Path file) throws IOException {
        read(file, in -> in.transferTo(OutputStream.nullOutputStream()));
    }

    private static <T> T read(Path file, Reader<T> reader) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            ByteBuffer header = ByteBuffer.wrap(in.readNBytes(HEADER_BYTES));
            boolean whole = header.remaining() == HEADER_BYTES
                    && header.getInt() == MAGIC
                    && header.getInt() == Files.size(file) - HEADER_BYTES;
            if (!whole) {
                throw new IOException(file + ": truncated, or not a checksummed file");
            }
            CRC32C checksum = new CRC32C();
            T content = reader.readAll(new CheckedInputStream(in, checksum));
            if ((int) checksum.getValue() != header.getInt()) {
                throw new IOException(file + ": checksum doesn't match");
            }
            return content;
        }
    }

    private interface Reader<T> {
        T readAll(InputStream in) throws IOException;
    }
}
