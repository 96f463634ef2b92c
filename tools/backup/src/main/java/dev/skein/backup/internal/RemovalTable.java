package dev.skein.backup.internal;

import com.google.protobuf.ByteString;
import dev.skein.backup.internal.format.FileErrors;
import dev.skein.backup.internal.format.ShardFile;
import dev.skein.backup.model.BackupException;
import dev.skein.core.Checks;
import dev.skein.proto.client.v1.GapCause;
import dev.skein.proto.client.v1.HistoryGap;
import dev.skein.proto.replication.v1.ChannelState;
import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Which messages of a source shard are gone, according to the channels of one shard file. It grows with the number of
 * channels and gaps, so it lives in memory-mapped temporary files and not on the heap.
 *
 * <p>A row is a range of serials: the offset and length of the channel's name, the first serial, the last, and the
 * cause. Rows are sorted by the name's unsigned bytes and first serial, and each channel has a row from serial 0.
 */
final class RemovalTable {

    private static final int ROW_BYTES = 28;
    private static final int NAME_LENGTH = 4;
    private static final int FIRST = 8;
    private static final int LAST = 16;
    private static final int CAUSE = 24;

    /** Says that no message is gone. */
    static final RemovalTable NONE = new RemovalTable(ByteBuffer.allocate(0), ByteBuffer.allocate(0));

    private final ByteBuffer names;
    private final ByteBuffer rows;

    private RemovalTable(ByteBuffer names, ByteBuffer rows) {
        this.names = names;
        this.rows = rows;
    }

    static RemovalTable of(ShardFile file) {
        try (FileChannel names = temporaryFile();
                FileChannel rows = temporaryFile()) {
            Writer writer = new Writer(stream(names), stream(rows));
            file.forEachChannel(writer::add);
            writer.names.flush();
            writer.rows.flush();
            return new RemovalTable(map(names), map(rows));
        } catch (IOException failed) {
            throw unwritable(failed);
        }
    }

    boolean hasSuperseded() {
        return IntStream.range(0, rows.limit() / ROW_BYTES)
                .anyMatch(row -> rows.getInt(row * ROW_BYTES + CAUSE) == GapCause.GAP_CAUSE_SUPERSEDED_VALUE);
    }

    /** Why a message is gone, or null. A channel without rows has been forgotten with all its messages. */
    @Nullable
    GapCause cause(byte[] channel, long serial) {
        ByteBuffer name = ByteBuffer.wrap(channel);
        int low = 0;
        int high = rows.limit() / ROW_BYTES;
        while (low < high) {
            int middle = (low + high) >>> 1;
            int order = compare(name(middle), name);
            if (order < 0 || (order == 0 && rows.getLong(middle * ROW_BYTES + FIRST) <= serial)) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        int row = low - 1;
        if (row < 0 || !name(row).equals(name)) {
            return this == NONE ? null : GapCause.GAP_CAUSE_RETENTION;
        }
        return serial <= rows.getLong(row * ROW_BYTES + LAST)
                ? Objects.requireNonNullElse(
                        GapCause.forNumber(rows.getInt(row * ROW_BYTES + CAUSE)), GapCause.UNRECOGNIZED)
                : null;
    }

    /** {@link ByteBuffer#compareTo} compares signed bytes, which misplaces names that are not ASCII. */
    private static int compare(ByteBuffer left, ByteBuffer right) {
        int at = left.mismatch(right);
        return at < 0 || at == left.limit() || at == right.limit()
                ? left.limit() - right.limit()
                : Byte.compareUnsigned(left.get(at), right.get(at));
    }

    private ByteBuffer name(int row) {
        return names.slice(rows.getInt(row * ROW_BYTES), rows.getInt(row * ROW_BYTES + NAME_LENGTH));
    }

    private static BackupException unwritable(IOException failed) {
        return FileErrors.unwritable(Path.of(System.getProperty("java.io.tmpdir")), failed);
    }

    private static FileChannel temporaryFile() throws IOException {
        Path file = Files.createTempFile("skein-restore", null);
        return FileChannel.open(
                file, StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE);
    }

    private static DataOutputStream stream(FileChannel file) {
        return new DataOutputStream(new BufferedOutputStream(Channels.newOutputStream(file)));
    }

    private static ByteBuffer map(FileChannel file) throws IOException {
        if (file.size() > Integer.MAX_VALUE) {
            throw new IOException(Checks.text("bytes of a shard's channels and gaps", file.size(), "at most 2 GiB"));
        }
        return file.map(FileChannel.MapMode.READ_ONLY, 0, file.size());
    }

    private static final class Writer {
        final DataOutputStream names;
        final DataOutputStream rows;
        private ByteString name = ByteString.EMPTY;

        Writer(DataOutputStream names, DataOutputStream rows) {
            this.names = names;
            this.rows = rows;
        }

        void add(ChannelState channel) {
            try {
                if (!channel.getChannelBytes().equals(name)) {
                    name = channel.getChannelBytes();
                    name.writeTo(names);
                    addRow(0, channel.getFirstSerial() - 1, GapCause.GAP_CAUSE_RETENTION_VALUE);
                }
                for (HistoryGap gap : channel.getGapsList()) {
                    addRow(gap.getFirstSerial(), gap.getLastSerial(), gap.getCauseValue());
                }
            } catch (IOException failed) {
                throw unwritable(failed);
            }
        }

        private void addRow(long first, long last, int cause) throws IOException {
            rows.writeInt(names.size() - name.size());
            rows.writeInt(name.size());
            rows.writeLong(first);
            rows.writeLong(last);
            rows.writeInt(cause);
        }
    }
}
