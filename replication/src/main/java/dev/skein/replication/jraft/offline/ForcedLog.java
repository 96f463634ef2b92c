package dev.skein.replication.jraft.offline;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.codec.v2.LogEntryV2CodecFactory;
import com.alipay.sofa.jraft.option.RaftMetaStorageOptions;
import com.google.protobuf.ByteString;
import dev.skein.core.Directories;
import dev.skein.proto.replication.v1.FetchedEntry;
import dev.skein.proto.replication.v1.ForcedGroup;
import dev.skein.replication.disk.Crc32c;
import dev.skein.replication.disk.DurableFiles;
import dev.skein.replication.jraft.Members;
import dev.skein.replication.jraft.storage.SavedTerm;
import dev.skein.replication.jraft.storage.SyncedRaftMetaStorage;
import dev.skein.replication.jraft.storage.Tombstone;
import dev.skein.replication.nodelog.FsyncMode;
import dev.skein.replication.nodelog.GroupLog;
import dev.skein.replication.nodelog.LogRecord;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Changes a stopped replica so that its group continues from one survivor; see {@link ForcedGroup}.
 *
 * <p>The source's new entries replace the end of its log, which takes two writes. They are first staged in a file, so
 * that {@link #complete} can repeat both after a crash.
 *
 * @param directory the group's
 */
public record ForcedLog(Path directory, GroupLog log) {

    private static final String STAGED = "forced";
    // The staged file is a sequence of length-delimited FetchedEntry messages, of these kinds.
    private static final int KIND_DATA = 1;
    private static final int KIND_CONFIGURATION = 2;

    private static final int APPEND_BYTES = 1 << 20;

    /**
     * Moves the replica to the new term, and keeps it from voting until it has the forced configuration. Survivors with
     * an older configuration could otherwise elect a second leader.
     */
    public void enterTerm(ForcedGroup forced) throws IOException {
        Directories.create(directory);
        SyncedRaftMetaStorage vote =
                new SyncedRaftMetaStorage(directory.resolve(SavedTerm.FILE), log, new HashSet<>(), failure -> {});
        try {
            vote.init(new RaftMetaStorageOptions());
            if (!vote.setTermAndVotedFor(forced.getTerm(), PeerId.emptyPeer())) {
                throw new IOException("group " + log.name() + ": term " + forced.getTerm() + " not saved");
            }
        } finally {
            vote.shutdown();
        }
        new Tombstone(Tombstone.Stage.REPLACED, forced.getTerm(), forced.getTerm(), forced.getKeptIndex() + 1)
                .write(directory);
    }

    /**
     * Rewrites the end of the source's log.
     *
     * @param moved what becomes of each of the state machine's entries after the kept index; empty: it is dropped
     */
    public void rewrite(ForcedGroup forced, Function<ByteBuffer, Optional<ByteBuffer>> moved) throws IOException {
        stage(forced, moved);
        complete();
    }

    void stage(ForcedGroup forced, Function<ByteBuffer, Optional<ByteBuffer>> moved) throws IOException {
        StoredLog stored = new StoredLog(directory, log);
        if (!stored.continuesSnapshot()) {
            log.reset(stored.lastIndex() + 1);
        }
        try (FileOutputStream file = new FileOutputStream(unfinished().toFile())) {
            OutputStream out = new BufferedOutputStream(file);
            long term = forced.getTerm();
            long next = forced.getKeptIndex() + 1;
            write(out, new LogRecord(LogRecord.Kind.CONFIGURATION, next++, term, configuration(forced)));
            write(out, LogRecord.data(next++, term, forced.getFirstEntry().toByteArray()));
            for (long index = forced.getKeptIndex() + 1; index <= log.lastIndex(); index++) {
                LogRecord old = log.read(index).orElseThrow();
                Optional<ByteBuffer> entry =
                        old.kind() == LogRecord.Kind.DATA ? moved.apply(old.payload()) : Optional.empty();
                if (entry.isPresent()) {
                    write(out, new LogRecord(old.kind(), next++, term, entry.get()));
                }
            }
            out.flush();
            file.getChannel().force(true);
        }
        DurableFiles.replace(unfinished(), directory.resolve(STAGED));
    }

    private Path unfinished() {
        return directory.resolve(STAGED + ".new");
    }

    private static ByteBuffer configuration(ForcedGroup forced) {
        LogEntry entry = new LogEntry(EntryType.ENTRY_TYPE_CONFIGURATION);
        entry.setId(new LogId(forced.getKeptIndex() + 1, forced.getTerm()));
        entry.setPeers(Members.peers(List.of(forced.getSource())));
        entry.setLearners(Members.peers(forced.getLearnersList()));
        return ByteBuffer.wrap(LogEntryV2CodecFactory.getInstance().encoder().encode(entry));
    }

    private static void write(OutputStream out, LogRecord record) throws IOException {
        ByteString data = ByteString.copyFrom(record.payload().duplicate());
        FetchedEntry.newBuilder()
                .setKind(record.kind() == LogRecord.Kind.DATA ? KIND_DATA : KIND_CONFIGURATION)
                .setIndex(record.index())
                .setTerm(record.term())
                .setData(data)
                .setCrc(Crc32c.of(data))
                .build()
                .writeDelimitedTo(out);
    }

    /** Finishes a rewrite that was interrupted, if there is one. To be called before the replica starts. */
    public void complete() {
        Path staged = directory.resolve(STAGED);
        try {
            Files.deleteIfExists(unfinished());
            if (Files.exists(staged)) {
                try (InputStream in = new BufferedInputStream(Files.newInputStream(staged))) {
                    replaceEnd(in);
                }
                Files.delete(staged);
                Directories.sync(directory);
            }
        } catch (IOException failed) {
            throw new UncheckedIOException("group " + log.name() + ": forced entries not written", failed);
        }
    }

    private void replaceEnd(InputStream in) throws IOException {
        log.fsync(FsyncMode.ALWAYS);
        List<LogRecord> batch = new ArrayList<>();
        int bytes = 0;
        for (LogRecord record = read(in); record != null; record = read(in)) {
            if (record.kind() == LogRecord.Kind.CONFIGURATION) {
                log.truncateSuffix(record.index() - 1);
            }
            if (bytes >= APPEND_BYTES) {
                log.append(batch);
                batch = new ArrayList<>();
                bytes = 0;
            }
            batch.add(record);
            bytes += record.payload().remaining();
        }
        log.append(batch);
    }

    private static @Nullable LogRecord read(InputStream in) throws IOException {
        FetchedEntry entry = FetchedEntry.parseDelimitedFrom(in);
        if (entry == null) {
            return null;
        }
        if (Crc32c.of(entry.getData()) != entry.getCrc()) {
            throw new IOException("staged entry " + entry.getIndex() + " is corrupt");
        }
        LogRecord.Kind kind =
                entry.getKind() == KIND_CONFIGURATION ? LogRecord.Kind.CONFIGURATION : LogRecord.Kind.DATA;
        return new LogRecord(
                kind, entry.getIndex(), entry.getTerm(), entry.getData().asReadOnlyByteBuffer());
    }
}
