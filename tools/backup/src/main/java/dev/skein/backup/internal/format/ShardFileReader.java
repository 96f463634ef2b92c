package dev.skein.backup.internal.format;

import dev.skein.proto.backup.v1.FileDigest;
import dev.skein.proto.backup.v1.ShardHeader;
import dev.skein.proto.backup.v1.ShardRecord;
import dev.skein.proto.replication.v1.ExportChunk;

/** Reads one section of a shard file, chunk by chunk. */
public final class ShardFileReader implements AutoCloseable {

    /** In the order of the file. */
    enum Section {
        RUNS,
        IDS,
        CHANNELS
    }

    private final BlockReader blocks;
    private final long end;

    ShardFileReader(ShardFile file, Section section) {
        ShardRecord record = file.record();
        blocks = BlockReader.open(file.path(), record.getFile());
        FileDigest afterIds = file.afterIds();
        end = switch (section) {
            case RUNS -> record.getBeforeChannels().getBytes();
            case IDS -> afterIds.getBytes();
            case CHANNELS -> record.getFile().getBytes();
        };
        try {
            if (!blocks.read(ShardHeader.parser()).equals(record.getHeader())) {
                throw blocks.damaged("the file belongs to another shard or increment");
            }
        } catch (RuntimeException failed) {
            blocks.close();
            throw failed;
        }
        if (section != Section.RUNS) {
            blocks.skipTo(section == Section.IDS ? record.getBeforeChannels() : afterIds);
        }
    }

    public boolean hasNext() {
        return position() < end;
    }

    public ExportChunk next() {
        return blocks.read(ExportChunk.parser());
    }

    /** The offset of the next chunk in the file. */
    public long position() {
        return blocks.digest().getBytes();
    }

    @Override
    public void close() {
        blocks.close();
    }
}
