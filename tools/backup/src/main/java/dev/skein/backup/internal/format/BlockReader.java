package dev.skein.backup.internal.format;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import dev.skein.backup.model.BackupException;
import dev.skein.backup.model.BackupException.Problem;
import dev.skein.core.Checks;
import dev.skein.proto.backup.v1.FileDigest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;
import org.jspecify.annotations.Nullable;

/** Reads the records of a file, and checks each block before it is decoded. See {@link Framing}. */
final class BlockReader implements AutoCloseable {

    private final BackupFile file;
    private final BackupFile.Source source;
    private final @Nullable FileDigest expected;
    private long size;
    private FileDigest digest = Framing.start(Framing.VERSION);

    private BlockReader(BackupFile file, BackupFile.Source source, @Nullable FileDigest expected) {
        this.file = file;
        this.source = source;
        this.expected = expected;
    }

    /** @param expected what the whole file must match; null if nothing refers to the file */
    static BlockReader open(BackupFile file, @Nullable FileDigest expected) {
        BlockReader reader;
        try {
            reader = new BlockReader(file, file.open(expected), expected);
        } catch (IOException failed) {
            throw FileErrors.unreadable(file, failed);
        }
        try {
            reader.checkHeader();
            return reader;
        } catch (RuntimeException failed) {
            reader.close();
            throw failed;
        }
    }

    /** Returns the size of a file, which must be the expected one. */
    static long checkSize(BackupFile file, @Nullable FileDigest expected, FileErrors.Call<Long> lookUp) {
        long size;
        try {
            size = lookUp.call();
        } catch (IOException failed) {
            throw FileErrors.unreadable(file, failed);
        }
        if (expected != null && size != expected.getBytes()) {
            String what = size < expected.getBytes() ? "truncated to " : "extended to ";
            throw FileErrors.damaged(file, what + size + " bytes (expected: " + expected.getBytes() + ")");
        }
        return size;
    }

    /** Of the blocks read so far. */
    FileDigest digest() {
        return digest;
    }

    boolean hasNext() {
        return digest.getBytes() < size;
    }

    /** Continues after a prefix without reading it. */
    void skipTo(FileDigest prefix) {
        digest = prefix;
    }

    <T> T read(Parser<T> parser) {
        long offset = digest.getBytes();
        Block block = readBlock();
        try {
            return parser.parseFrom(block.stored.length == block.recordLength ? block.stored : inflate(block));
        } catch (InvalidProtocolBufferException | DataFormatException undecodable) {
            throw damaged("the block at byte " + offset + " cannot be decoded");
        }
    }

    /** Reads the file's only record, and closes it. */
    <T> T readOnly(Parser<T> parser) {
        try (this) {
            T only = read(parser);
            if (hasNext()) {
                throw damaged("unexpected bytes after byte " + digest.getBytes());
            }
            return only;
        }
    }

    /** Continues the file after an intact prefix, and discards the rest. */
    BlockWriter continueAfter(FileDigest prefix) {
        return new BlockWriter(
                file, FileErrors.attempt("continue", file, () -> file.continueAfter(source, prefix)), prefix);
    }

    /** Checks the remaining blocks without decoding them. */
    void checkRest() {
        while (hasNext()) {
            readBlock();
        }
    }

    BackupException damaged(String what) {
        return FileErrors.damaged(file, what);
    }

    @Override
    public void close() {
        try {
            source.close();
        } catch (IOException failed) {
            throw FileErrors.unreadable(file, failed);
        }
    }

    private void checkHeader() {
        ByteBuffer header = readAt(0, Framing.HEADER_BYTES);
        int version = header.getInt(Long.BYTES);
        if (version == 0 || !header.equals(Framing.header(version))) {
            throw damaged("the file header is corrupt");
        }
        if (version != Framing.VERSION && version != Framing.VERSION_WITH_DELTA) {
            String text = Checks.text(
                    "format version", Integer.toUnsignedString(version), "at most " + Framing.VERSION_WITH_DELTA);
            throw new BackupException(Problem.NEWER_FORMAT, file + ": " + text + "; use a later release of Skein");
        }
        digest = Framing.start(version);
        size = checkSize(file, expected, source::size);
    }

    private Block readBlock() {
        long offset = digest.getBytes();
        ByteBuffer header = readAt(offset, Framing.BLOCK_HEADER_BYTES);
        int storedLength = header.getInt();
        int recordLength = header.getInt();
        if (storedLength < 0 || storedLength > recordLength || recordLength > Framing.RECORD_BYTES_MAX) {
            throw damaged("the block at byte " + offset + " has a corrupt length");
        }
        byte[] stored =
                readAt(offset + Framing.BLOCK_HEADER_BYTES, storedLength).array();
        FileDigest next = Framing.extend(digest, stored, storedLength, recordLength);
        if (next.getChecksum() != header.getInt()) {
            throw damaged("checksum mismatch in the block at byte " + offset);
        }
        digest = next;
        if (!hasNext() && expected != null && digest.getChecksum() != expected.getChecksum()) {
            throw damaged("the file belongs to another backup or increment");
        }
        return new Block(stored, recordLength);
    }

    private ByteBuffer readAt(long position, int length) {
        ByteBuffer bytes = ByteBuffer.allocate(length);
        try {
            while (bytes.hasRemaining()) {
                if (source.read(bytes, position + bytes.position()) < 0) {
                    throw damaged("truncated at byte " + (position + bytes.position()));
                }
            }
        } catch (IOException failed) {
            throw FileErrors.unreadable(file, failed);
        }
        return bytes.flip();
    }

    private static byte[] inflate(Block block) throws DataFormatException {
        Inflater inflater = new Inflater(true);
        try {
            inflater.setInput(block.stored);
            byte[] plain = new byte[block.recordLength];
            if (inflater.inflate(plain) != plain.length) {
                throw new DataFormatException("the record is shorter than its length says");
            }
            return plain;
        } finally {
            inflater.end();
        }
    }

    @SuppressWarnings("ArrayRecordComponent") // never compared, and never leaves this class
    private record Block(byte[] stored, int recordLength) {}
}
