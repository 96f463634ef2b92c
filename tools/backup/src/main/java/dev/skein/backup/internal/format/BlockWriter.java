package dev.skein.backup.internal.format;

import com.google.protobuf.MessageLite;
import dev.skein.proto.backup.v1.FileDigest;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.Deflater;

/** Appends records to a file, compressed and checksummed. See {@link Framing}. */
final class BlockWriter implements AutoCloseable {

    /** A record is stored as it is if a sample of this size from its middle shrinks by less than an eighth. */
    private static final int SAMPLE_BYTES = 8 << 10;

    private final BackupFile file;
    private final BackupFile.Sink sink;
    private final Deflater deflater = new Deflater(Deflater.BEST_SPEED, true);
    private FileDigest digest;

    BlockWriter(BackupFile file, BackupFile.Sink sink, FileDigest digest) {
        this.file = file;
        this.sink = sink;
        this.digest = digest;
    }

    /** Starts a file, or starts it over. */
    static BlockWriter create(BackupFile file) {
        return create(file, Framing.VERSION);
    }

    static BlockWriter create(BackupFile file, int version) {
        BlockWriter writer =
                new BlockWriter(file, FileErrors.attempt("create", file, file::create), Framing.start(version));
        try {
            writer.append(Framing.start(version), Framing.header(version));
            return writer;
        } catch (RuntimeException failed) {
            writer.close();
            throw failed;
        }
    }

    /** Writes a whole file durably. */
    static FileDigest writeFile(BackupFile file, List<? extends MessageLite> records) {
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
        append(next, header.flip(), ByteBuffer.wrap(stored, 0, length));
    }

    void truncate(FileDigest prefix) {
        FileErrors.run("truncate", file, () -> sink.truncate(prefix));
        digest = prefix;
    }

    void sync() {
        FileErrors.run("sync", file, sink::sync);
    }

    @Override
    public void close() {
        deflater.end();
        FileErrors.run("close", file, sink::close);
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

    private void append(FileDigest next, ByteBuffer... pieces) {
        FileErrors.run("write", file, () -> sink.append(next, pieces));
        digest = next;
    }
}
