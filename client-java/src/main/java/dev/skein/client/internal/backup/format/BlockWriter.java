package dev.skein.client.internal.backup.format;

import com.google.protobuf.MessageLite;
import dev.skein.proto.backup.v1.FileDigest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.zip.Deflater;

/** Appends records to a file, compressed and checksummed. See {@link Framing}. */
final class BlockWriter implements AutoCloseable {

    /** A record is stored as it is if a sample of this size from its middle shrinks by less than an eighth. */
    private static final int SAMPLE_BYTES = 8 << 10;

    private final Path file;
    private final FileChannel channel;
    private final Deflater deflater = new Deflater(Deflater.BEST_SPEED, true);
    private FileDigest digest = Framing.start();

    private BlockWriter(Path file, FileChannel channel) {
        this.file = file;
        this.channel = channel;
    }

    /** Starts a file, or starts it over. */
    static BlockWriter create(Path file) {
        return append(file, Framing.start());
    }

    /** Continues a file after an intact prefix, and discards the rest. */
    static BlockWriter append(Path file, FileDigest prefix) {
        BlockWriter writer;
        try {
            writer = new BlockWriter(file, FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE));
        } catch (IOException failed) {
            throw FileErrors.unwritable(file, failed);
        }
        try {
            writer.writeAt(0, Framing.header(Framing.VERSION));
            writer.truncate(prefix);
            return writer;
        } catch (RuntimeException failed) {
            writer.close();
            throw failed;
        }
    }

    /** Writes a whole file durably. */
    static FileDigest writeFile(Path file, List<? extends MessageLite> records) {
        try (BlockWriter writer = create(file)) {
            records.forEach(writer::write);
            writer.sync();
            return writer.digest();
        }
    }

    FileDigest digest() {
        return digest;
    }

    void write(MessageLite record) {
        byte[] plain = record.toByteArray();
        byte[] packed = new byte[plain.length];
        int length = isCompressible(plain, packed) ? deflate(plain, 0, plain.length, packed) : plain.length;
        byte[] stored = length < plain.length ? packed : plain;
        FileDigest next = Framing.extend(digest, stored, length, plain.length);
        ByteBuffer header = ByteBuffer.allocate(Framing.BLOCK_HEADER_BYTES)
                .putInt(length)
                .putInt(plain.length)
                .putInt(next.getChecksum());
        writeAt(digest.getBytes(), header.flip());
        writeAt(digest.getBytes() + Framing.BLOCK_HEADER_BYTES, ByteBuffer.wrap(stored, 0, length));
        digest = next;
    }

    void truncate(FileDigest prefix) {
        try {
            channel.truncate(prefix.getBytes());
            digest = prefix;
        } catch (IOException failed) {
            throw FileErrors.unwritable(file, failed);
        }
    }

    void sync() {
        try {
            channel.force(true);
        } catch (IOException failed) {
            throw FileErrors.unwritable(file, failed);
        }
    }

    @Override
    public void close() {
        deflater.end();
        try {
            channel.close();
        } catch (IOException failed) {
            throw FileErrors.unwritable(file, failed);
        }
    }

    private boolean isCompressible(byte[] plain, byte[] scratch) {
        return plain.length < 4 * SAMPLE_BYTES
                || deflate(plain, plain.length / 2, SAMPLE_BYTES, scratch) < SAMPLE_BYTES - SAMPLE_BYTES / 8;
    }

    /** Returns the compressed length, or that of {@code target} if the result does not fit. */
    private int deflate(byte[] plain, int offset, int length, byte[] target) {
        deflater.reset();
        deflater.setInput(plain, offset, length);
        deflater.finish();
        int packed = 0;
        while (!deflater.finished() && packed < target.length) {
            packed += deflater.deflate(target, packed, target.length - packed);
        }
        return packed;
    }

    private void writeAt(long position, ByteBuffer bytes) {
        try {
            for (long at = position; bytes.hasRemaining(); ) {
                at += channel.write(bytes, at);
            }
        } catch (IOException failed) {
            throw FileErrors.unwritable(file, failed);
        }
    }
}
