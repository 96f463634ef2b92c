package dev.skein.replication.jraft.offline;

import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.entity.codec.v2.LogEntryV2CodecFactory;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.snapshot.Snapshot;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotMetaTable;
import com.google.protobuf.ByteString;
import dev.skein.proto.replication.v1.EntryId;
import dev.skein.proto.replication.v1.StoredReplica;
import dev.skein.replication.jraft.Members;
import dev.skein.replication.jraft.RaftPeers;
import dev.skein.replication.jraft.adapter.CheckedSnapshotStorage;
import dev.skein.replication.jraft.storage.SavedTerm;
import dev.skein.replication.jraft.storage.Tombstone;
import dev.skein.replication.nodelog.GroupLog;
import dev.skein.replication.nodelog.LogRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** Reads what a node stores of one group. The result is exact while the replica is stopped, and recent otherwise. */
public final class StoredLog {

    private static final int SNAPSHOT_ATTEMPTS = 3;

    private final Path directory;
    private final GroupLog log;
    private final SnapshotMeta snapshot;
    private final long lastIndex;

    /** @param directory the group's */
    public StoredLog(Path directory, GroupLog log) throws IOException {
        this.directory = directory;
        this.log = log;
        this.snapshot = lastSnapshot(directory.resolve("snapshot"));
        this.lastIndex = continuesSnapshot() ? log.lastIndex() : snapshot.getLastIncludedIndex();
    }

    /** A running replica may replace its snapshot while it is read. */
    private static SnapshotMeta lastSnapshot(Path snapshots) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                return readLastSnapshot(snapshots);
            } catch (IOException failed) {
                if (attempt == SNAPSHOT_ATTEMPTS) {
                    throw failed;
                }
            }
        }
    }

    private static SnapshotMeta readLastSnapshot(Path snapshots) throws IOException {
        String prefix = Snapshot.JRAFT_SNAPSHOT_PREFIX;
        OptionalLong index = Stream.ofNullable(snapshots.toFile().list())
                .flatMap(Stream::of)
                .filter(name -> name.matches(prefix + "\\d+"))
                .mapToLong(name -> Long.parseLong(name.substring(prefix.length())))
                .max();
        if (index.isEmpty()) {
            return SnapshotMeta.getDefaultInstance();
        }
        Path last = snapshots.resolve(prefix + index.getAsLong());
        CheckedSnapshotStorage.verify(last);
        LocalSnapshotMetaTable table = new LocalSnapshotMetaTable(new RaftOptions());
        if (!table.loadFromFile(last.resolve(Snapshot.JRAFT_SNAPSHOT_META_FILE).toString())) {
            throw new IOException("snapshot " + last + ": not readable");
        }
        return table.getMeta();
    }

    /** False after a crash between installing a snapshot and resetting the log: the log then counts for nothing. */
    boolean continuesSnapshot() {
        long index = snapshot.getLastIncludedIndex();
        return index < log.firstIndex() || log.termAt(index) == snapshot.getLastIncludedTerm();
    }

    /** The last entry of the log, or of the snapshot if the log has none after it. */
    public long lastIndex() {
        return lastIndex;
    }

    private long termAt(long index) {
        return index == snapshot.getLastIncludedIndex() ? snapshot.getLastIncludedTerm() : log.termAt(index);
    }

    /** Whether snapshot and log reach an entry. Apply may run ahead of the log's own write, so a state may not be. */
    public boolean contains(EntryId entry) {
        return entry.getIndex() <= snapshot.getLastIncludedIndex()
                || (entry.getIndex() <= lastIndex && termAt(entry.getIndex()) == entry.getTerm());
    }

    /**
     * Describes the replica, without its member.
     *
     * @param applied the last entry in the state machine's own store; the default if unknown
     */
    public StoredReplica.Builder describe(EntryId applied) throws IOException {
        long committed = committedIndex(applied);
        StoredReplica.Builder replica = StoredReplica.newBuilder()
                .setGroup(log.name())
                .setTerm(Math.max(SavedTerm.of(directory), termAt(lastIndex)))
                .setEntriesMissing(log.missing().stream()
                        .mapToLong(range -> range.to() - range.from() + 1)
                        .sum());
        replica.addEndsBuilder().setIndex(committed).setTerm(termAt(committed));
        for (long index = committed; index < lastIndex; ) {
            index = lastOfTerm(index + 1);
            replica.addEndsBuilder().setIndex(index).setTerm(termAt(index));
        }
        Tombstone.read(directory)
                .ifPresent(tombstone -> replica.setDeleted(tombstone.stage() != Tombstone.Stage.REPLACED)
                        .setAbstains(!tombstone.isReachedBy(new LogId(lastIndex, termAt(lastIndex)))));
        log.configurationIndexes().stream()
                .filter(index -> index > committed && index <= lastIndex)
                .forEach(replica::addConfigurations);
        addVoters(replica);
        return replica;
    }

    private long committedIndex(EntryId applied) {
        long known = Math.max(snapshot.getLastIncludedIndex(), log.committedIndex());
        // Entries of one term come from one leader, so a log that ends in the applied term is a prefix of the state.
        boolean agrees = contains(applied) || termAt(lastIndex) == applied.getTerm();
        return Math.min(lastIndex, agrees ? Math.max(known, applied.getIndex()) : known);
    }

    private long lastOfTerm(long first) {
        long term = termAt(first);
        long low = first;
        for (long high = lastIndex; low < high; ) {
            long middle = (low + high + 1) >>> 1;
            if (termAt(middle) == term) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    private void addVoters(StoredReplica.Builder replica) {
        Optional<LogRecord> latest = log.configurationIndexes().stream()
                .filter(index -> index > snapshot.getLastIncludedIndex() && index <= lastIndex)
                .max(Long::compare)
                .flatMap(log::read);
        if (latest.isEmpty()) {
            replica.addAllVoters(members(snapshot.getPeersList())).addAllOldVoters(members(snapshot.getOldPeersList()));
            return;
        }
        byte[] bytes = ByteString.copyFrom(latest.get().payload().duplicate()).toByteArray();
        LogEntry entry = LogEntryV2CodecFactory.getInstance().decoder().decode(bytes);
        replica.addAllVoters(Members.texts(entry.getPeers()));
        if (entry.getOldPeers() != null) {
            replica.addAllOldVoters(Members.texts(entry.getOldPeers()));
        }
    }

    private static List<String> members(List<String> peers) {
        return Members.texts(peers.stream().map(RaftPeers::parse).toList());
    }
}
