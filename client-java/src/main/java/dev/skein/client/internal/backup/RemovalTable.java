package dev.skein.client.internal.backup;

import com.google.protobuf.ByteString;
import dev.skein.client.internal.backup.format.FileErrors;
import dev.skein.client.internal.backup.format.ShardFile;
import dev.skein.client.internal.backup.format.ShardFileReader;
import dev.skein.core.Checks;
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

/**
 * Which messages of a source shard are gone, according to the channels of one shard file. It grows with the number of
 * channels and gaps, so it lives in memory-mapped temporary files and not on the heap.
 *
 * <p>A row is a range of serials: the offset and length of the channel's name, the first serial and the last. Rows are
 * sorted by name and first serial, and each channel has a row from serial 0.
 */
final class RemovalTable {

    private static final int ROW_BYTES = 24;
    private static final int NAME_LENGTH = 4;
    private static final int FIRST = 8;
    private static final int LAST = 16;

    private final ByteBuffer names;
    private final ByteBuffer rows;

    private RemovalTable(ByteBuffer names, ByteBuffer rows) {
        this.names = names;
        this.rows = rows;
    }

    static RemovalTable of(ShardFile file) {
        try (FileChannel names = temporaryFile();
                FileChannel rows = temporaryFile();
                ShardFileReader channels = file.channels()) {
            write(channels, stream(names), stream(rows));
            return new RemovalTable(map(names), map(rows));
        } catch (IOException failed) {
            throw FileErrors.unwritable(Path.of(System.getProperty("java.io.tmpdir")), failed);
        }
    }

    /** A channel without rows has been forgotten, so all its messages are gone. */
    boolean isGone(byte[] channel, long serial) {
        ByteBuffer name = ByteBuffer.wrap(channel);
        int low = 0;
        int high = rows.limit() / ROW_BYTES;
        while (low < high) {
            int middle = (low + high) >>> 1;
            int order = name(middle).compareTo(name);
            if (order < 0 || (order == 0 && rows.getLong(middle * ROW_BYTES + FIRST) <= serial)) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        int row = low - 1;
        return row < 0 || !name(row).equals(name) || serial <= rows.getLong(row * ROW_BYTES + LAST);
    }

    private ByteBuffer name(int row) {
        return names.slice(rows.getInt(row * ROW_BYTES), rows.getInt(row * ROW_BYTES + NAME_LENGTH));
    }

    private static void write(ShardFileReader channels, DataOutputStream names, DataOutputStream rows)
            throws IOException {
        String current = "";
        int offset = 0;
        while (channels.hasNext()) {
            for (ChannelState channel : channels.next().getChannelsList()) {
                ByteString name = channel.getChannelBytes();
                if (!channel.getChannel().equals(current)) {
                    current = channel.getChannel();
                    offset = names.size();
                    name.writeTo(names);
                    writeRow(rows, offset, name.size(), 0, channel.getFirstSerial() - 1);
                }
                for (HistoryGap gap : channel.getGapsList()) {
                    writeRow(rows, offset, name.size(), gap.getFirstSerial(), gap.getLastSerial());
                }
            }
        }
        names.flush();
        rows.flush();
    }

    private static void writeRow(DataOutputStream rows, int name, int length, long first, long last)
            throws IOException {
        rows.writeInt(name);
        rows.writeInt(length);
        rows.writeLong(first);
        rows.writeLong(last);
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
}
