package dev.skein.client.internal.backup.format;

import dev.skein.proto.backup.v1.ShardHeader;
import dev.skein.proto.backup.v1.ShardRecord;
import dev.skein.proto.replication.v1.ExportChunk;

/** Reads either the runs or the channels of a shard file, chunk by chunk. */
public final class ShardFileReader implements AutoCloseable {

    private final BlockReader blocks;
    private final long end;

    ShardFileReader(ShardFile file, boolean channels) {
        ShardRecord record = file.record();
        blocks = BlockReader.open(file.path(), record.getFile());
        end = (channels ? record.getFile() : record.getBeforeChannels()).getBytes();
        try {
            if (!blocks.read(ShardHeader.parser()).equals(record.getHeader())) {
                throw blocks.damaged("the file belongs to another shard or increment");
            }
        } catch (RuntimeException failed) {
            blocks.close();
            throw failed;
        }
        if (channels) {
            blocks.skipTo(record.getBeforeChannels());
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
