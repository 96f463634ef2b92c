package dev.skein.replication.shard.snapshot;

import com.google.common.io.CountingOutputStream;
import dev.skein.core.ShardId;
import dev.skein.replication.UnsupportedFormatException;
import dev.skein.replication.shard.row.Keys;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;

/**
 * The bytes of an {@link IndexFile}.
 *
 * <pre>
 * header  magic, version, shard
 * rows    u16 key length, key, u32 value length, value: rows of ENTRIES, then of RUNS; a key length of 0 ends them
 * footer  from, to, asOf, number of ENTRIES rows, CRC32C of everything before it
 * </pre>
 */
final class IndexFileFormat {

    private static final long MAGIC = 0x534B_4E49_4E44_4558L;
    private static final int VERSION = 1;
    private static final int BUFFER_BYTES = 64 << 10;
    private static final int FOOTER_BYTES = 4 * Long.BYTES + Integer.BYTES;

    private IndexFileFormat() {}

    /** Writes one file. */
    static final class Writer implements Closeable {

        private final FileOutputStream file;
        private final CRC32C crc = new CRC32C();
        private final CountingOutputStream counted;
        private final DataOutputStream out;
        private long entries;

        Writer(Path path, ShardId shard) throws IOException {
            file = new FileOutputStream(path.toFile());
            counted = new CountingOutputStream(
                    new BufferedOutputStream(new CheckedOutputStream(file, crc), BUFFER_BYTES));
            out = new DataOutputStream(counted);
            out.writeLong(MAGIC);
            out.writeInt(VERSION);
            out.writeUTF(shard.group());
        }

        void row(byte[] key, byte[] value) throws IOException {
            out.writeShort(key.length);
            out.write(key);
            out.writeInt(value.length);
            out.write(value);
            entries += key[0] == Keys.ENTRIES ? 1 : 0;
        }

        long bytes() {
            return counted.getCount();
        }

        /** Writes the footer and syncs the file. */
        void finish(IndexFile name) throws IOException {
            out.writeShort(0);
            out.writeLong(name.from());
            out.writeLong(name.to());
            out.writeLong(name.asOf());
            out.writeLong(entries);
            out.flush();
            out.writeInt((int) crc.getValue());
            out.flush();
            file.getFD().sync();
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }

    /** Reads a whole file and checks that it is the named one of this shard. */
    static void verify(Path path, ShardId shard, IndexFile name) throws IOException {
        CRC32C crc = new CRC32C();
        try (DataInputStream in = new DataInputStream(new CheckedInputStream(Files.newInputStream(path), crc))) {
            byte[] buffer = new byte[BUFFER_BYTES];
            for (long left = Files.size(path) - FOOTER_BYTES; left > 0; left -= BUFFER_BYTES) {
                in.readFully(buffer, 0, (int) Math.min(BUFFER_BYTES, left));
            }
            IndexFile found = new IndexFile(in.readLong(), in.readLong(), in.readLong());
            in.readLong();
            if ((int) crc.getValue() != in.readInt() || !found.equals(name)) {
                throw new SnapshotDamagedException("index file " + path + ": checksum or range is wrong");
            }
        } catch (NoSuchFileException | EOFException e) {
            throw new SnapshotDamagedException("index file " + path + " is missing or truncated", e);
        }
        open(path, shard).close();
    }

    /** Hands out the rows of a verified file. */
    static void read(Path path, ShardId shard, SnapshotFile.SnapshotRows rows) throws IOException {
        try (DataInputStream in = open(path, shard)) {
            for (int length = in.readUnsignedShort(); length != 0; length = in.readUnsignedShort()) {
                byte[] key = in.readNBytes(length);
                rows.row(key, in.readNBytes(in.readInt()));
            }
        }
    }

    /** The number of {@link Keys#ENTRIES} rows that the footer states; not verified. */
    static long entries(Path path) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "r")) {
            if (file.length() < FOOTER_BYTES) {
                return Long.MAX_VALUE;
            }
            file.seek(file.length() - Long.BYTES - Integer.BYTES);
            return file.readLong();
        }
    }

    private static DataInputStream open(Path path, ShardId shard) throws IOException {
        DataInputStream in = new DataInputStream(new BufferedInputStream(Files.newInputStream(path), BUFFER_BYTES));
        try {
            boolean known = in.readLong() == MAGIC;
            int version = in.readInt();
            if (known && version > VERSION) {
                throw new UnsupportedFormatException(
                        "version of index file " + path + ": " + version + " (expected: " + VERSION + ")");
            }
            if (!known || !in.readUTF().equals(shard.group())) {
                throw new SnapshotDamagedException("index file " + path + " (expected: one of " + shard.group() + ")");
            }
            return in;
        } catch (IOException | RuntimeException refused) {
            in.close();
            throw refused;
        }
    }
}
