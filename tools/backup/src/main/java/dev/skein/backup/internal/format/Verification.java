package dev.skein.backup.internal.format;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.skein.backup.model.BackupContents;
import dev.skein.backup.model.BackupProgress;
import dev.skein.backup.model.BackupReport;
import dev.skein.core.Checks;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.replication.v1.ChannelState;
import dev.skein.proto.replication.v1.MessageRun;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Reads a whole backup, and checks what a restore relies on. */
public final class Verification {

    private final BackupDirectory backup;
    private final Consumer<BackupProgress> listener;

    /** By file name: files that still need the one before them. Increments are read newest first. */
    private final Map<String, ShardFile> continuations = new HashMap<>();

    private long fileBytesTotal;
    private long fileBytesDone;

    private long messages;
    private long bytes;

    // Of the file that is being checked.
    private long fileMessages;
    private ByteString previousChannel = ByteString.EMPTY;

    public Verification(BackupDirectory backup, Consumer<BackupProgress> listener) {
        this.backup = backup;
        this.listener = listener;
    }

    public BackupContents run() {
        List<BackupReport> reports = new ArrayList<>();
        backup.forEachIncrement(increment -> reports.add(increment.report()));
        Collections.reverse(reports);
        fileBytesTotal = reports.stream()
                .flatMap(report -> report.namespaces().stream())
                .mapToLong(BackupReport.Namespace::fileBytes)
                .sum();
        backup.forEachIncrement(this::check);
        if (!continuations.isEmpty()) {
            throw continuations.values().iterator().next().damaged("it continues a file that the backup lacks");
        }
        return new BackupContents(backup.catalog().getClusterId(), reports, backup.hasUnfinishedIncrement());
    }

    private void check(Increment increment) {
        increment.readKeys(page -> {});
        List<ShardFile> files = increment.namespaces().stream()
                .flatMap(namespace -> increment.files(namespace).stream())
                .toList();
        files.forEach(this::checkContinuity);
        long before = fileBytesDone;
        ChunkReader.forEach(files, ShardFile::runs, this::checkRuns);
        ChunkReader.forEach(
                files.stream().filter(file -> file.record().hasAfterIds()).toList(), ShardFile::ids, this::report);
        ChunkReader.forEach(files, ShardFile::ownChannels, this::checkChannels);
        fileBytesDone = before
                + files.stream()
                        .mapToLong(file -> file.record().getFile().getBytes())
                        .sum();
        listener.accept(new BackupProgress((double) fileBytesDone / Math.max(1, fileBytesTotal), messages, bytes));
    }

    private void checkContinuity(ShardFile file) {
        ShardFile later = continuations.remove(file.path().name());
        if (later != null && !file.isContinuedBy(later.record().getHeader())) {
            throw later.damaged("it does not continue " + file.path());
        }
        if (!file.isFull()) {
            continuations.put(file.path().name(), file);
        }
    }

    private void checkRuns(ChunkReader.Chunk chunk) {
        ShardFile file = chunk.file();
        for (MessageRun run : chunk.content().getRunsList()) {
            checkBodies(file, run);
            messages += run.getBodiesCount();
            fileMessages += run.getBodiesCount();
        }
        report(chunk);
        if (chunk.last()) {
            if (fileMessages != file.record().getMessages()) {
                throw file.damaged(
                        Checks.text("messages", fileMessages, "" + file.record().getMessages()));
            }
            fileMessages = 0;
        }
    }

    private static void checkBodies(ShardFile file, MessageRun run) {
        try {
            for (ByteString body : run.getBodiesList()) {
                var _ = MessageBody.parseFrom(body);
            }
        } catch (InvalidProtocolBufferException undecodable) {
            throw file.damaged("a message of " + run.getChannel() + " cannot be decoded");
        }
    }

    private void checkChannels(ChunkReader.Chunk chunk) {
        List<ChannelState> channels = new ArrayList<>(chunk.content().getChannelsList());
        chunk.content().getChangedChannelsList().forEach(record -> channels.add(record.getState()));
        for (ChannelState channel : channels) {
            if (ByteString.unsignedLexicographicalComparator().compare(channel.getChannelBytes(), previousChannel)
                    < 0) {
                throw chunk.file().damaged("channel " + channel.getChannel() + " is out of order");
            }
            previousChannel = channel.getChannelBytes();
        }
        report(chunk);
        if (chunk.last()) {
            if (!chunk.content().hasEnd()) {
                throw chunk.file().damaged("the last record is missing");
            }
            previousChannel = ByteString.EMPTY;
        }
    }

    private void report(ChunkReader.Chunk chunk) {
        bytes += chunk.content().getSerializedSize();
        fileBytesDone += chunk.fileBytes();
        listener.accept(new BackupProgress((double) fileBytesDone / fileBytesTotal, messages, bytes));
    }
}
