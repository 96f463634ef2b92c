package dev.skein.backup.internal.format;

import com.google.protobuf.ByteString;
import dev.skein.backup.model.BackupException;
import dev.skein.backup.model.BackupException.Problem;
import dev.skein.proto.backup.v1.FileDigest;
import dev.skein.proto.backup.v1.ShardHeader;
import dev.skein.proto.backup.v1.ShardRecord;
import dev.skein.proto.replication.v1.ExportChunk;
import dev.skein.proto.replication.v1.MessageRun;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Writes a shard file. The file is its own record of progress: after an interruption, its intact chunks of runs are
 * kept. Ids and channels are written again, because they must be those of the moment at which the runs end.
 */
public final class ShardFileWriter implements AutoCloseable {

    private final BlockWriter blocks;

    /** Covers the runs written so far. */
    private final ShardRecord.Builder record;

    private ShardFileWriter(BlockWriter blocks, ShardRecord.Builder record) {
        this.blocks = blocks;
        this.record = record;
    }

    /** Starts a file, or starts it over. */
    public static ShardFileWriter create(BackupFile file, ShardHeader header) {
        BlockWriter blocks =
                BlockWriter.create(file, header.getChannelDelta() ? Framing.VERSION_WITH_DELTA : Framing.VERSION);
        try {
            blocks.write(header);
            return new ShardFileWriter(blocks, start(header, blocks.digest()));
        } catch (RuntimeException failed) {
            blocks.close();
            throw failed;
        }
    }

    /** Continues what an interrupted backup left; empty if it left nothing with a usable header. */
    public static Optional<ShardFileWriter> resume(BackupFile file, Predicate<ShardHeader> usable) {
        try (BlockReader blocks = BlockReader.open(file, null)) {
            ShardHeader header = blocks.read(ShardHeader.parser());
            if (!usable.test(header)) {
                return Optional.empty();
            }
            ShardRecord.Builder record = start(header, blocks.digest());
            countIntactRuns(blocks, record);
            return Optional.of(new ShardFileWriter(blocks.continueAfter(record.getBeforeChannels()), record));
        } catch (BackupException failed) {
            tolerateTornFile(failed);
            return Optional.empty();
        }
    }

    private static void countIntactRuns(BlockReader blocks, ShardRecord.Builder record) {
        try {
            while (blocks.hasNext()) {
                ExportChunk chunk = blocks.read(ExportChunk.parser());
                if (chunk.getRunsCount() == 0) {
                    return;
                }
                count(record, chunk, blocks.digest());
            }
        } catch (BackupException failed) {
            tolerateTornFile(failed);
        }
    }

    private static void tolerateTornFile(BackupException failed) {
        if (failed.problem() != Problem.DAMAGED) {
            throw failed;
        }
    }

    public ShardHeader header() {
        return record.getHeader();
    }

    /** The Raft index after which an export continues this file. */
    public long throughIndex() {
        return record.getThroughIndex();
    }

    /** Appends the next chunk of an export. After the last one, the file is durable and its record is returned. */
    public Optional<ShardRecord> write(ExportChunk chunk) {
        if (chunk.getRunsCount() > 0) {
            blocks.write(chunk.toBuilder().clearChannels().clearEnd().build());
            count(record, chunk, blocks.digest());
        }
        if (chunk.getIdsCount() > 0) {
            blocks.write(chunk);
            record.setAfterIds(blocks.digest());
        }
        if (chunk.getChannelsCount() > 0 || chunk.getChangedChannelsCount() > 0 || chunk.hasEnd()) {
            record.setChangedChannels(record.getChangedChannels() + chunk.getChangedChannelsCount());
            blocks.write(chunk.toBuilder().clearRuns().build());
        }
        if (!chunk.hasEnd()) {
            return Optional.empty();
        }
        blocks.sync();
        return Optional.of(record.setThroughIndex(Math.max(record.getThroughIndex(), chunk.getThroughIndex()))
                .setTimeMs(chunk.getTimeMs())
                .addAllConsumers(chunk.getConsumersList())
                .setShardSerial(chunk.getShardSerial())
                .addAllRecoveries(chunk.getRecoveriesList())
                .setFile(blocks.digest())
                .build());
    }

    /** Prepares for a new export after a broken one. */
    public void discardChannels() {
        blocks.truncate(record.clearAfterIds().clearChangedChannels().getBeforeChannels());
    }

    @Override
    public void close() {
        blocks.close();
    }

    private static ShardRecord.Builder start(ShardHeader header, FileDigest written) {
        return ShardRecord.newBuilder()
                .setHeader(header)
                .setThroughIndex(header.getAfterIndex())
                .setBeforeChannels(written);
    }

    private static void count(ShardRecord.Builder record, ExportChunk chunk, FileDigest written) {
        for (MessageRun run : chunk.getRunsList()) {
            record.setMessages(record.getMessages() + run.getBodiesCount());
            for (ByteString body : run.getBodiesList()) {
                record.setMessageBytes(record.getMessageBytes() + body.size());
            }
        }
        record.setThroughIndex(chunk.getThroughIndex()).setBeforeChannels(written);
    }
}
