package dev.skein.client.internal.backup.format;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.skein.client.backup.BackupException;
import dev.skein.proto.backup.v1.ShardHeader;
import dev.skein.proto.backup.v1.ShardRecord;
import dev.skein.proto.replication.v1.ChannelState;
import dev.skein.proto.replication.v1.ExportChunk;
import dev.skein.proto.replication.v1.MessageRun;
import dev.skein.proto.replication.v1.ShardSummary;
import java.util.List;
import java.util.function.Consumer;

/** A complete shard file, with what its manifest says of it. */
public record ShardFile(BackupFile path, ShardRecord record) {

    /** Takes runs, and may decode their bodies. */
    public interface RunConsumer {
        void accept(MessageRun run) throws InvalidProtocolBufferException;
    }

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
        BlockReader.checkSize(path, record.getFile(), () -> path.size(record.getFile()));
    }

    /** Checks every checksum. */
    public void checkBlocks() {
        try (BlockReader blocks = BlockReader.open(path, record.getFile())) {
            blocks.checkRest();
        }
    }

    /** Opens the chunks with runs. */
    public ShardFileReader runs() {
        return new ShardFileReader(this, ShardFileReader.Section.RUNS);
    }

    /** Reads the runs of files in log order. */
    public static void forEachRun(List<ShardFile> files, RunConsumer consumer) {
        ChunkReader.forEach(withRuns(files), ShardFile::runs, chunk -> {
            try {
                for (MessageRun run : chunk.content().getRunsList()) {
                    consumer.accept(run);
                }
            } catch (InvalidProtocolBufferException undecodable) {
                throw chunk.file().damaged("a message cannot be decoded");
            }
        });
    }

    /** The others need not be opened for their runs. */
    public static List<ShardFile> withRuns(List<ShardFile> files) {
        return files.stream().filter(file -> file.record.getMessages() > 0).toList();
    }

    /** Opens the chunks with message ids. */
    public ShardFileReader ids() {
        return new ShardFileReader(this, ShardFileReader.Section.IDS);
    }

    /** Opens the chunks with channels. The last chunk has the shard's summary. */
    public ShardFileReader channels() {
        return new ShardFileReader(this, ShardFileReader.Section.CHANNELS);
    }

    /** Reads the channel records in the order of their names, and returns the shard's summary. */
    public ShardSummary forEachChannel(Consumer<ChannelState> target) {
        ShardSummary summary = ShardSummary.getDefaultInstance();
        try (ShardFileReader channels = channels()) {
            while (channels.hasNext()) {
                ExportChunk chunk = channels.next();
                chunk.getChannelsList().forEach(target);
                summary = chunk.getEnd();
            }
        }
        return summary;
    }

    public BackupException damaged(String what) {
        return FileErrors.damaged(path, what);
    }
}
