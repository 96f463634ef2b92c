package dev.skein.client.internal.backup.format;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.skein.client.backup.BackupContents;
import dev.skein.client.backup.BackupProgress;
import dev.skein.client.backup.BackupReport;
import dev.skein.core.Checks;
import dev.skein.proto.backup.v1.NamespaceRecord;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.replication.v1.ChannelState;
import dev.skein.proto.replication.v1.ExportChunk;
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
        for (NamespaceRecord namespace : increment.namespaces()) {
            for (ShardFile file : increment.files(namespace)) {
                checkContinuity(file);
                checkRuns(file);
                checkIds(file);
                checkChannels(file);
                fileBytesDone += file.record().getFile().getBytes();
            }
        }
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

    private void checkRuns(ShardFile file) {
        long before = messages;
        try (ShardFileReader reader = file.runs()) {
            while (reader.hasNext()) {
                ExportChunk chunk = reader.next();
                for (MessageRun run : chunk.getRunsList()) {
                    checkBodies(file, run);
                    messages += run.getBodiesCount();
                }
                report(reader, chunk);
            }
        }
        if (messages - before != file.record().getMessages()) {
            throw file.damaged(Checks.text(
                    "messages", messages - before, "" + file.record().getMessages()));
        }
    }

    private static void checkBodies(ShardFile file, MessageRun run) {
        try {
            for (ByteString body : run.getBodiesList()) {
                var unused = MessageBody.parseFrom(body);
            }
        } catch (InvalidProtocolBufferException undecodable) {
            throw file.damaged("a message of " + run.getChannel() + " cannot be decoded");
        }
    }

    private void checkIds(ShardFile file) {
        try (ShardFileReader reader = file.ids()) {
            while (reader.hasNext()) {
                report(reader, reader.next());
            }
        }
    }

    private void checkChannels(ShardFile file) {
        ByteString previous = ByteString.EMPTY;
        boolean ended = false;
        try (ShardFileReader reader = file.channels()) {
            while (reader.hasNext()) {
                ExportChunk chunk = reader.next();
                for (ChannelState channel : chunk.getChannelsList()) {
                    if (ByteString.unsignedLexicographicalComparator().compare(channel.getChannelBytes(), previous)
                            < 0) {
                        throw file.damaged("channel " + channel.getChannel() + " is out of order");
                    }
                    previous = channel.getChannelBytes();
                }
                ended = chunk.hasEnd();
                report(reader, chunk);
            }
        }
        if (!ended) {
            throw file.damaged("the last record is missing");
        }
    }

    private void report(ShardFileReader reader, ExportChunk chunk) {
        bytes += chunk.getSerializedSize();
        listener.accept(
                new BackupProgress((double) (fileBytesDone + reader.position()) / fileBytesTotal, messages, bytes));
    }
}
