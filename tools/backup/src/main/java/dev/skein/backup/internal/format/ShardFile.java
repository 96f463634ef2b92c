package dev.skein.backup.internal.format;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.skein.backup.model.BackupException;
import dev.skein.proto.backup.v1.FileDigest;
import dev.skein.proto.backup.v1.ShardHeader;
import dev.skein.proto.backup.v1.ShardRecord;
import dev.skein.proto.replication.v1.ChannelState;
import dev.skein.proto.replication.v1.MessageRun;
import dev.skein.proto.replication.v1.ShardRecovery;
import dev.skein.proto.replication.v1.ShardSummary;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A complete shard file, with what its manifest says of it.
 *
 * @param earlierChannels for a file with a delta, once it is {@link #linked}: the last file with a complete list of
 *     channels, and the later ones whose deltas are not empty
 */
public record ShardFile(BackupFile path, ShardRecord record, List<ShardFile> earlierChannels) {

    /** Bounds the files that are read for one list of channels. */
    static final int CHANNEL_FILES_MAX = 32;

    public ShardFile(BackupFile path, ShardRecord record) {
        this(path, record, List.of());
    }

    /** The files of one shard, oldest first, each with the earlier ones that its channels need. */
    public static List<ShardFile> linked(List<ShardFile> files) {
        List<ShardFile> linked = new ArrayList<>();
        ShardFile previous = null;
        for (ShardFile file : files) {
            previous = file.hasDelta() && previous != null && previous.isContinuedBy(file.record.getHeader())
                    ? new ShardFile(file.path, file.record, previous.channelFiles())
                    : file;
            linked.add(previous);
        }
        return linked;
    }

    /** Of the files of one shard, oldest first: the last full copy and those after it, {@link #linked}. */
    public static List<ShardFile> chain(List<ShardFile> files) {
        int first = files.size() - 1;
        for (; !files.get(first).isFull(); first--) {
            if (first == 0 || !files.get(first).continues(files.get(first - 1))) {
                throw files.get(first).damaged("it continues a file that the backup lacks");
            }
        }
        return linked(files.subList(first, files.size()));
    }

    /** Whether the next file may have a delta: the deltas so far are few, and smaller than their complete list. */
    public boolean acceptsDelta() {
        List<ShardFile> files = channelFiles();
        return !files.isEmpty()
                && files.size() < CHANNEL_FILES_MAX
                && files.stream().skip(1).mapToLong(ShardFile::channelBytes).sum()
                        < files.get(0).channelBytes();
    }

    /** Takes runs, and may decode their bodies. */
    public interface RunConsumer {
        void accept(MessageRun run) throws InvalidProtocolBufferException;
    }

    /** Whether the file needs no earlier one. */
    public boolean isFull() {
        return record.getHeader().getAfterIndex() == 0;
    }

    /** The shard's epoch. */
    public long epoch() {
        return record.getHeader().getEpoch();
    }

    /** Whether the shard has had a forced recovery, which may have brought back what had been removed. */
    public boolean followsRecovery() {
        return epoch() != record.getHeader().getNamespaceEpoch();
    }

    /** Whether a forced recovery is known to have ended an epoch of the shard. Its first is that of its namespace. */
    public boolean followsEpoch(long earlier) {
        return earlier != epoch()
                && (earlier == record.getHeader().getNamespaceEpoch()
                        || record.getRecoveriesList().stream().anyMatch(each -> each.getEpoch() == earlier));
    }

    /** The last recorded forced recovery of this shard; 0 if there is none. */
    public long recoveredMillis() {
        return record.getRecoveriesList().stream()
                .mapToLong(ShardRecovery::getTimeMs)
                .reduce(0, Math::max);
    }

    /** The shard was copied at this time or later. A recovery can set the log time back. */
    public long endMillis() {
        return Math.max(record.getTimeMs(), recoveredMillis());
    }

    /** Whether this file begins where another ends. */
    public boolean continues(ShardFile earlier) {
        return earlier.isContinuedBy(record.getHeader());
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

    /** Opens all channels as of this file. */
    public ChannelListReader channels() {
        if (hasDelta() && earlierChannels.isEmpty()) {
            throw damaged("it continues a file that the backup lacks");
        }
        return new ChannelListReader(
                Stream.concat(earlierChannels.stream(), Stream.of(this)).toList());
    }

    /** Reads the channel records in the order of their names, and returns the shard's summary. */
    public ShardSummary forEachChannel(Consumer<ChannelState> target) {
        try (ChannelListReader channels = channels()) {
            while (channels.hasNext()) {
                target.accept(channels.next().getState());
            }
            return channels.end().getEnd();
        }
    }

    public BackupException damaged(String what) {
        return FileErrors.damaged(path, what);
    }

    /** Opens the chunks with this file's own list or delta. The last chunk has the shard's summary. */
    ShardFileReader ownChannels() {
        return new ShardFileReader(this, ShardFileReader.Section.CHANNELS);
    }

    /** The part of the file that precedes the channels. */
    FileDigest afterIds() {
        return record.hasAfterIds() ? record.getAfterIds() : record.getBeforeChannels();
    }

    private boolean hasDelta() {
        return record.getHeader().getChannelDelta();
    }

    private long channelBytes() {
        return record.getFile().getBytes() - afterIds().getBytes();
    }

    /** What a delta after this file needs; empty if the backup lacks some of it. */
    private List<ShardFile> channelFiles() {
        if (hasDelta() && (earlierChannels.isEmpty() || record.getChangedChannels() == 0)) {
            return earlierChannels;
        }
        return Stream.concat(earlierChannels.stream(), Stream.of(new ShardFile(path, record)))
                .toList();
    }
}
