package dev.skein.client.internal.backup.format;

import dev.skein.client.backup.BackupException;
import dev.skein.proto.backup.v1.ShardHeader;
import dev.skein.proto.backup.v1.ShardRecord;
import java.nio.file.Path;

/** A complete shard file, with what its manifest says of it. */
public record ShardFile(Path path, ShardRecord record) {

    /** Whether the file needs no earlier one. */
    public boolean isFull() {
        return record.getHeader().getAfterIndex() == 0;
    }

    /** Whether a file with this header begins where this one ends. */
    public boolean isContinuedBy(ShardHeader next) {
        ShardHeader header = record.getHeader();
        return next.getAfterIndex() == record.getThroughIndex()
                && next.getEpoch() == header.getEpoch()
                && next.getNamespaceEpoch() == header.getNamespaceEpoch();
    }

    /** Checks that the file exists and has its size. */
    public void checkSize() {
        BlockReader.checkSize(path, record.getFile());
    }

    /** Checks every checksum. */
    public void checkBlocks() {
        try (BlockReader blocks = BlockReader.open(path, record.getFile())) {
            blocks.checkRest();
        }
    }

    /** Opens the chunks with runs. */
    public ShardFileReader runs() {
        return new ShardFileReader(this, false);
    }

    /** Opens the chunks with channels. The last chunk has the shard's summary. */
    public ShardFileReader channels() {
        return new ShardFileReader(this, true);
    }

    public BackupException damaged(String what) {
        return FileErrors.damaged(path, what);
    }
}
