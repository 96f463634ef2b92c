package dev.skein.replication.shard.snapshot;

import static dev.skein.replication.shard.snapshot.SnapshotTables.END_OF_TABLES;
import static dev.skein.replication.shard.snapshot.SnapshotTables.readRows;
import static dev.skein.replication.shard.snapshot.SnapshotTables.writeTable;
import static dev.skein.replication.shard.snapshot.SnapshotTables.writeTables;

import com.google.common.io.CountingOutputStream;
import dev.skein.core.Checks;
import dev.skein.core.Directories;
import dev.skein.core.ShardId;
import dev.skein.replication.UnsupportedFormatException;
import dev.skein.replication.shard.row.AppliedPoint;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.shard.row.Progress;
import dev.skein.replication.shard.row.StateBrokenException;
import dev.skein.replication.shard.row.Table;
import dev.skein.replication.store.Cursor;
import dev.skein.replication.store.ShardStore;
import dev.skein.replication.store.StoreView;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UTFDataFormatException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;

/**
 * A shard's state in one file, from version 3 on without its {@link IndexFiles}:
 * magic, version, shard, applied point; then per table its rows and their count; then the count
 * of all rows, the length of everything so far, and its CRC32C.
 *
 * <p>The checksum is checked over the whole file before a single field is believed.
 */
public record SnapshotFile(ShardId shard) {

    public static final String NAME = "state";

    /** From feature level 7 on: all heads at this or an earlier index, in version 3 of the same format. */
    public static final String HEADS = "heads";

    private static final long MAGIC = 0x534B_4E53_5441_5445L;
    /** Without presence; still written when nobody is present, so that versions that know no presence can read it. */
    private static final int VERSION_WITHOUT_PRESENCE = 1;

    private static final int VERSION = 2;
    private static final int VERSION_WITHOUT_INDEX = 3;

    /** Has only the heads that changed since {@link #HEADS} was written; that file's Raft index follows the header. */
    private static final int VERSION_WITH_BASE = 4;

    private static final int BUFFER_BYTES = 64 << 10;

    void write(Path directory, StoreView view, AppliedPoint point) throws IOException {
        write(
                directory.resolve(NAME),
                point,
                hasPresence(view) ? VERSION : VERSION_WITHOUT_PRESENCE,
                out -> writeTables(out, view, table -> true));
    }

    /** Leaves the message index out. */
    void writeWithoutIndex(Path directory, StoreView view, AppliedPoint point) throws IOException {
        write(
                directory.resolve(NAME),
                point,
                VERSION_WITHOUT_INDEX,
                out -> writeTables(out, view, table -> table.kind() != Table.Kind.INDEX));
    }

    /** Writes {@link #HEADS}, and returns the number of its rows. */
    long writeHeads(Path directory, StoreView view, AppliedPoint point) throws IOException {
        return write(
                directory.resolve(HEADS),
                point,
                VERSION_WITHOUT_INDEX,
                out -> writeTable(out, view, Keys.META)
                        + writeTable(out, Keys.HEADS, rows -> LiveRows.heads(view, rows)));
    }

    /** Leaves out the message index, and the heads that {@link #HEADS} has. */
    void writeOverBase(Path directory, StoreView view, AppliedPoint point, HeadBase.Changes changes)
            throws IOException {
        Predicate<Table> tables = table -> table.kind() != Table.Kind.INDEX && table != Table.HEADS;
        write(directory.resolve(NAME), point, VERSION_WITH_BASE, out -> {
            out.writeLong(changes.baseIndex());
            return writeTables(out, view, tables) + writeTable(out, Keys.HEADS, rows -> changes.forEach(view, rows));
        });
    }

    /** Whether a snapshot needs {@link #HEADS}, by its unverified header. */
    public static boolean needsHeads(Path directory) throws IOException {
        try (DataInputStream in = open(directory.resolve(NAME))) {
            return in.readLong() == MAGIC && in.readInt() == VERSION_WITH_BASE;
        }
    }

    /** Of a snapshot's own files; 0 when there are none. */
    public static long bytes(Path directory) {
        return directory.resolve(NAME).toFile().length()
                + directory.resolve(HEADS).toFile().length();
    }

    /** Checks that a snapshot has the intact {@link #HEADS} of an index. */
    void verifyHeads(Path directory, long index) throws IOException {
        Path file = directory.resolve(HEADS);
        try (DataInputStream in = open(file)) {
            verifyChecksum(file);
            long found = readHeader(in).point().index();
            if (found != index) {
                throw new SnapshotDamagedException(Checks.text("index of " + file, found, String.valueOf(index)));
            }
        } catch (NoSuchFileException | EOFException e) {
            throw new SnapshotDamagedException("snapshot " + file + " is missing or truncated", e);
        }
    }

    /** The index of a snapshot that leaves the message index out, by its unverified header; empty for any other. */
    static OptionalLong indexedUpTo(Path directory) {
        try (DataInputStream in = new DataInputStream(Files.newInputStream(directory.resolve(NAME)))) {
            if (in.readLong() != MAGIC || in.readInt() < VERSION_WITHOUT_INDEX) {
                return OptionalLong.empty();
            }
            in.readUTF();
            return OptionalLong.of(in.readLong());
        } catch (IOException goneOrCorrupt) {
            return OptionalLong.empty();
        }
    }

    private long write(Path path, AppliedPoint point, int version, Tables tables) throws IOException {
        long rows;
        try (FileOutputStream file = new FileOutputStream(path.toFile())) {
            CheckedOutputStream checked = new CheckedOutputStream(file, new CRC32C());
            CountingOutputStream counting = new CountingOutputStream(new BufferedOutputStream(checked, BUFFER_BYTES));
            DataOutputStream out = new DataOutputStream(counting);
            writeHeader(out, point, version);
            rows = tables.write(out);
            out.writeByte(END_OF_TABLES);
            out.writeLong(rows);
            out.writeLong(counting.getCount());
            out.flush();
            out.writeInt((int) checked.getChecksum().getValue());
            out.flush();
            file.getFD().sync();
        }
        Directories.sync(path.toAbsolutePath().getParent());
        return rows;
    }

    /** Reads all of it and checks everything. */
    public AppliedPoint verify(Path directory) throws IOException {
        Path file = directory.resolve(NAME);
        try {
            verifyChecksum(file);
            try (DataInputStream in = open(file)) {
                Header header = readHeader(in);
                if (header.baseIndex().isPresent()) {
                    verifyHeads(directory, header.baseIndex().getAsLong());
                }
                AppliedPoint point = header.point();
                ProgressCheck progress = new ProgressCheck(point);
                readRows(in, progress);
                progress.requireFound();
                return point;
            }
        } catch (StateBrokenException e) {
            throw new SnapshotDamagedException("snapshot " + file + ": progress row is damaged", e);
        } catch (NoSuchFileException | EOFException | UTFDataFormatException e) {
            throw new SnapshotDamagedException("snapshot " + file + " is missing or truncated", e);
        }
    }

    /** Fills an empty store. The progress row comes last: without it the rows mean nothing. */
    void load(Path directory, ShardStore store) throws IOException {
        SnapshotLoad load = new SnapshotLoad(store, 0);
        read(directory, load);
        load.finish();
    }

    /** Hands out the rows of a verified snapshot. A later row replaces an earlier one. */
    void read(Path directory, SnapshotRows rows) throws IOException {
        for (String name : needsHeads(directory) ? List.of(HEADS, NAME) : List.of(NAME)) {
            try (DataInputStream in = open(directory.resolve(name))) {
                readHeader(in);
                readRows(in, rows);
            }
        }
    }

    /** Every member has a holder. */
    private static boolean hasPresence(StoreView view) {
        try (Cursor holders = view.ascending(Keys.start(Keys.HOLDERS), Keys.end(Keys.HOLDERS))) {
            return holders.next();
        }
    }

    private void writeHeader(DataOutputStream out, AppliedPoint point, int version) throws IOException {
        out.writeLong(MAGIC);
        out.writeInt(version);
        out.writeUTF(shard.group());
        out.writeLong(point.index());
        out.writeLong(point.term());
        out.writeLong(point.digest());
        out.writeLong(point.logTimeMillis());
        out.writeLong(point.shardSerial());
    }

    private static void verifyChecksum(Path file) throws IOException {
        long size = Files.size(file);
        long covered = size - Integer.BYTES;
        if (covered < Long.BYTES) {
            throw new SnapshotDamagedException("snapshot " + file + ": " + size + " bytes (expected: more)");
        }
        CRC32C crc = new CRC32C();
        try (InputStream raw = Files.newInputStream(file);
                DataInputStream in =
                        new DataInputStream(new CheckedInputStream(new BufferedInputStream(raw, BUFFER_BYTES), crc))) {
            in.skipNBytes(covered - Long.BYTES);
            long length = in.readLong();
            int found = (int) crc.getValue();
            if (in.readInt() != found || length != covered - Long.BYTES) {
                throw new SnapshotDamagedException("snapshot " + file + ": checksum or length is wrong");
            }
        }
    }

    private Header readHeader(DataInputStream in) throws IOException {
        boolean known = in.readLong() == MAGIC;
        int version = in.readInt();
        if (known && version > VERSION_WITH_BASE) {
            throw new UnsupportedFormatException("snapshot version of shard " + shard + ": " + version
                    + " (expected: at most " + VERSION_WITH_BASE + ")");
        }
        if (!known || version < VERSION_WITHOUT_PRESENCE) {
            throw new SnapshotDamagedException("snapshot: unknown format (expected: version " + VERSION_WITHOUT_PRESENCE
                    + " to " + VERSION_WITH_BASE + ")");
        }
        String group = in.readUTF();
        if (!group.equals(shard.group())) {
            throw new SnapshotDamagedException("snapshot: shard " + group + " (expected: " + shard.group() + ")");
        }
        return new Header(
                new AppliedPoint(in.readLong(), in.readLong(), in.readLong(), in.readLong(), in.readLong()),
                version == VERSION_WITH_BASE ? OptionalLong.of(in.readLong()) : OptionalLong.empty());
    }

    private static DataInputStream open(Path file) throws IOException {
        return new DataInputStream(new BufferedInputStream(Files.newInputStream(file), BUFFER_BYTES));
    }

    /** The progress row, digest included, must say what the header says. It is the first row. */
    private static final class ProgressCheck implements SnapshotRows {

        private final AppliedPoint point;
        private boolean checked;

        ProgressCheck(AppliedPoint point) {
            this.point = point;
        }

        @Override
        public void row(byte[] key, byte[] value) throws SnapshotDamagedException {
            boolean first = !checked;
            checked = true;
            if (first != (key[0] == Keys.META)) {
                throw new SnapshotDamagedException("snapshot: not one progress row, at the beginning");
            }
            if (first && !Progress.read(value).point().equals(point)) {
                throw new SnapshotDamagedException("snapshot: applied point and state differ");
            }
        }

        void requireFound() throws SnapshotDamagedException {
            if (!checked) {
                throw new SnapshotDamagedException("snapshot: no progress row (expected: one)");
            }
        }
    }

    /** Takes rows in the order of the file. */
    interface SnapshotRows {
        void row(byte[] key, byte[] value) throws IOException;
    }

    private record Header(AppliedPoint point, OptionalLong baseIndex) {}

    private interface Tables {
        /** Returns the number of rows. */
        long write(DataOutputStream out) throws IOException;
    }
}
