package dev.skein.backup.internal;

import dev.skein.backup.internal.format.BackupFile;
import dev.skein.backup.internal.format.ChannelDelta;
import dev.skein.backup.internal.format.ShardFile;
import dev.skein.backup.internal.format.ShardFileWriter;
import dev.skein.backup.model.BackupException;
import dev.skein.client.RetryAdvice;
import dev.skein.client.SkeinException;
import dev.skein.proto.backup.v1.ExportRequest;
import dev.skein.proto.backup.v1.ShardHeader;
import dev.skein.proto.backup.v1.ShardRecord;
import dev.skein.proto.replication.v1.ExportChunk;
import dev.skein.proto.replication.v1.ExportStart;
import dev.skein.proto.replication.v1.MessageRun;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Copies what is new in one shard into its file. A broken export continues at any replica. Used once. */
final class ShardCopy {

    private static final Logger LOG = LoggerFactory.getLogger(ShardCopy.class);

    /** Exports that may break in a row without adding a message. */
    private static final int BREAKS_MAX = 5;

    private final ExportRequest shard;
    private final Optional<ShardFile> previous;
    private final BackupFile file;
    private final double share;
    private @Nullable ShardFileWriter writer;
    private double reported;
    private int breaks;
    private boolean allowsDelta;

    /**
     * @param shard the request, without a position
     * @param previous the shard's latest complete file
     * @param share this shard's fraction of the backup
     */
    ShardCopy(ExportRequest shard, Optional<ShardFile> previous, BackupFile file, double share) {
        this.shard = shard;
        this.previous = previous;
        this.file = file;
        this.share = share;
        this.allowsDelta = previous.filter(ShardFile::acceptsDelta).isPresent();
    }

    ShardRecord run(BackupCalls calls, TransferMeter meter) {
        writer = ShardFileWriter.resume(file, this::isUsable).orElse(null);
        try {
            while (true) {
                ExportRequest request = nextRequest();
                ExportStream stream = calls.export(request);
                try (stream) {
                    return copy(request, stream, meter);
                } catch (SkeinException broken) {
                    if (broken.advice() == RetryAdvice.NEVER || ++breaks > BREAKS_MAX) {
                        throw broken;
                    }
                } catch (BackupException failed) {
                    startOverWithoutDelta(failed);
                }
            }
        } finally {
            if (writer != null) {
                writer.close();
                writer = null;
            }
        }
    }

    /** The earlier channels may be corrupt, or pruning may have just replaced their files. */
    private void startOverWithoutDelta(BackupException failed) {
        if (failed.problem() != BackupException.Problem.DAMAGED
                || writer == null
                || !writer.header().getChannelDelta()) {
            throw failed;
        }
        LOG.warn("copying all channels to {}, because the earlier ones cannot be read: {}", file, failed.getMessage());
        allowsDelta = false;
        writer.close();
        writer = null;
    }

    private boolean isUsable(ShardHeader header) {
        return (allowsDelta || !header.getChannelDelta())
                && header.getNamespaceEpoch() == shard.getNamespaceEpoch()
                && header.getShard() == shard.getShard()
                && (header.getAfterIndex() == 0
                        || previous.filter(last -> last.isContinuedBy(header)).isPresent());
    }

    private ExportRequest nextRequest() {
        boolean full = writer != null && writer.header().getAfterIndex() == 0;
        ExportRequest.Builder request = shard.toBuilder()
                .setIdsSinceMs(
                        full
                                ? 0
                                : previous.map(last -> last.record().getTimeMs())
                                        .orElse(0L));
        if (writer != null) {
            request.setAfterEpoch(writer.header().getEpoch()).setAfterIndex(writer.throughIndex());
        } else {
            previous.map(ShardFile::record)
                    .ifPresent(last ->
                            request.setAfterEpoch(last.getHeader().getEpoch()).setAfterIndex(last.getThroughIndex()));
        }
        return request.build();
    }

    private ShardRecord copy(ExportRequest request, ExportStream stream, TransferMeter meter) {
        ExportChunk chunk = stream.next();
        if (previous.isPresent()) {
            checkFollows(previous.get(), request, chunk);
        }
        chunk = chunk.toBuilder().clearStart().build();
        ShardFileWriter target = writerFor(request, chunk.getEpoch());
        while (chunk.getChannelsCount() == 0 && !chunk.hasEnd()) {
            target.write(chunk);
            if (chunk.getRunsCount() > 0) {
                breaks = 0;
            }
            report(chunk, target.header().getAfterIndex(), meter);
            chunk = stream.next();
        }
        try (ChannelDelta delta =
                target.header().getChannelDelta() ? new ChannelDelta(previous.orElseThrow(), target) : null) {
            while (true) {
                Optional<ShardRecord> complete = delta == null ? target.write(chunk) : delta.write(chunk);
                report(chunk, target.header().getAfterIndex(), meter);
                if (complete.isPresent()) {
                    return complete.get();
                }
                chunk = stream.next();
            }
        }
    }

    /** Refuses a history that contradicts the last file. It would replace that file's history, or be mixed with it. */
    private static void checkFollows(ShardFile last, ExportRequest request, ExportChunk first) {
        String name = request.getNamespace() + "/" + request.getShard();
        long epoch = first.getEpoch();
        if (last.followsEpoch(epoch)) {
            throw ControlHistory.missedRecovery("the replica of " + name);
        }
        ShardRecord known = last.record();
        ExportStart start = first.getStart();
        if (first.hasStart()
                && last.epoch() == epoch
                && request.getAfterIndex() == known.getThroughIndex()
                && (start.getTimeMsMin() > known.getTimeMs() || start.getShardSerialMax() < known.getShardSerial())) {
            throw new BackupException(
                    BackupException.Problem.OTHER_CLUSTER,
                    "shard " + name + " has lost messages that the backup has, without a forced recovery; its disk may"
                            + " have been rolled back. Keep this backup, and continue in another directory");
        }
    }

    /** In another epoch, serials and Raft indexes may have been assigned again, so the server sends everything. */
    private ShardFileWriter writerFor(ExportRequest request, long epoch) {
        boolean continues = epoch == request.getAfterEpoch();
        if (writer != null) {
            if (continues) {
                writer.discardChannels();
                return writer;
            }
            writer.close();
        }
        ShardHeader header = ShardHeader.newBuilder()
                .setNamespaceEpoch(shard.getNamespaceEpoch())
                .setShard(shard.getShard())
                .setEpoch(epoch)
                .setAfterIndex(continues ? request.getAfterIndex() : 0)
                .setChannelDelta(allowsDelta && continues && request.getAfterIndex() != 0)
                .build();
        writer = ShardFileWriter.create(file, header);
        return writer;
    }

    private void report(ExportChunk chunk, long afterIndex, TransferMeter meter) {
        double entries = Math.max(1, chunk.getLastIndex() - afterIndex);
        double done = chunk.hasEnd() ? 1 : Math.max(reported, (chunk.getThroughIndex() - afterIndex) / entries);
        long messages = chunk.getRunsList().stream()
                .mapToLong(MessageRun::getBodiesCount)
                .sum();
        meter.add((done - reported) * share, messages, chunk.getSerializedSize());
        reported = done;
    }
}
