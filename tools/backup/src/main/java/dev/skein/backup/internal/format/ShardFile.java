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
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A complete shard file, with what its manifest says of it.
 *
 * @param earlierChannels for a file with a delta, once it is {@link #linked}: the last file with a complete list of
 *     channels, and the later ones whose deltas are not empty
 * @param repeatedRuns for a full copy that is read {@link #asIncrement as an increment}
 */
public record ShardFile(
        BackupFile path, ShardRecord record, List<ShardFile> earlierChannels, OptionalLong repeatedRuns) {

    /** Bounds the files that are read for one list of channels. */
    static final int CHANNEL_FILES_MAX = 32;

    public ShardFile(BackupFile path, ShardRecord record) {
        this(path, record, List.of(), OptionalLong.empty());
    }

    /** The files of one shard, oldest first, each with the earlier ones that its channels need. */
    public static List<ShardFile> linked(List<ShardFile> files) {
        List<ShardFile> linked = new ArrayList<>();
        ShardFile previous = null;
        for (ShardFile file : files) {
            previous = file.hasDelta() && previous != null && previous.isContinuedBy(file.record.getHeader())
                    ? new ShardFile(file.path, file.record, previous.channelFiles(), OptionalLong.empty())
                    : file;
            linked.add(previous);
        }
        return linked;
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
        return record.getHeader().getAfterIndex() == 0 && repeatedRuns.isEmpty();
    }

    /** The shard's epoch. */
    public long epoch() {
        return record.getHeader().getEpoch();
    }

    /** Tells namespaces of the same name apart. It is also the shard's first epoch. */
    public long namespaceEpoch() {
        return record.getHeader().getNamespaceEpoch();
    }

    /** Whether the shard has had a forced recovery, which may have brought back what had been removed. */
    public boolean followsRecovery() {
        return epoch() != namespaceEpoch();
    }

    /** When a forced recovery ended an earlier epoch of this shard. Empty if none did, or if it was not recorded. */
    public OptionalLong endOfEpoch(long earlier) {
        return recoveriesSince(earlier).stream()
                .mapToLong(ShardRecovery::getTimeMs)
                .findFirst();
    }

    /** The log time up to which the recoveries since an earlier epoch kept it. Empty if that was not recorded. */
    public OptionalLong keptOfEpoch(long earlier) {
        OptionalLong kept = recoveriesSince(earlier).stream()
                .mapToLong(ShardRecovery::getKeptUntilMs)
                .min();
        return kept.orElse(0) == 0 ? OptionalLong.empty() : kept;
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

    /** This full copy without its first runs, which the files before it have too. */
    public ShardFile asIncrement(long runs) {
        return new ShardFile(path, record, earlierChannels, OptionalLong.of(runs));
    }

    /** Whether this file begins where another ends. */
    public boolean continues(ShardFile earlier) {
        return repeatedRuns.isPresent() || earlier.isContinuedBy(record.getHeader());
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

    private List<ShardRecovery> recoveriesSince(long epoch) {
        List<ShardRecovery> all = record.getRecoveriesList();
        return all.subList(all.stream().map(ShardRecovery::getEpoch).toList().indexOf(epoch) + 1, all.size());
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
