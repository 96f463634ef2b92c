package dev.skein.replication.jraft.storage;

import static java.util.Objects.requireNonNull;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.conf.ConfigurationManager;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.codec.LogEntryDecoder;
import com.alipay.sofa.jraft.entity.codec.LogEntryEncoder;
import com.alipay.sofa.jraft.option.LogStorageOptions;
import com.alipay.sofa.jraft.storage.LogStorage;
import com.google.protobuf.UnsafeByteOperations;
import dev.skein.replication.nodelog.GroupLog;
import dev.skein.replication.nodelog.LogRecord;
import dev.skein.replication.nodelog.LogRecord.Kind;
import dev.skein.replication.nodelog.NodeLogDamagedException;
import dev.skein.replication.nodelog.ReadRepair;
import dev.skein.replication.shard.removal.Redactor;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A group's log as JRaft wants it, on the log shared by the node. Data entries are stored as they are, since they are also what
 * history is read from; configuration entries in JRaft's own encoding. The node log checks every record it reads.
 *
 * <p>JRaft appends and truncates on the thread of the node log; it reads anywhere. A failure is logged here and told
 * to JRaft by the return value, which puts the group's node into its error state for good.
 */
public final class NodeLogStorage implements LogStorage {

    private static final Logger LOG = LoggerFactory.getLogger(NodeLogStorage.class);

    /**
     * For a damaged entry to be mended. Without it the replica is lost, so rather long; but some of Raft's reads hold its locks, and then the
     * node's other shards wait too.
     */
    private static final Duration RAFT_WAITS = Duration.ofSeconds(30);

    /**
     * An entry could not be read. JRaft takes that for another term and would have the follower's log cut there, though it was acknowledged: from then on nothing is cut or
     * appended, until the node starts again.
     */
    private volatile boolean unreadable;

    /** A larger entry isn't kept: each group of a node keeps one. */
    private static final int KEPT_BYTES_MAX = 256 << 10;

    /** The last entry, as it was appended: with each one that follows JRaft asks for its term, and reads it whole for that. */
    private volatile @Nullable LogEntry newest;

    private final GroupLog log;
    private final Consumer<Throwable> onStorageFailure;
    private final ReadRepair repair;
    private final AppliedEntries applied;
    private final SyncTimes syncs;
    private @Nullable LogEntryEncoder encoder;
    private @Nullable LogEntryDecoder decoder;

    /**
     * A group's storage.
     *
     * @param onStorageFailure told when stored bytes aren't what was written, or can't be read: the whole node must stop, not only this group
     * @param repair asked first when such an entry was read: without it JRaft would put the group into its error state for good
     */
    public NodeLogStorage(
            GroupLog log,
            Consumer<Throwable> onStorageFailure,
            ReadRepair repair,
            AppliedEntries applied,
            SyncTimes syncs) {
        this.syncs = syncs;
        this.applied = applied;
        this.log = log;
        this.onStorageFailure = onStorageFailure;
        this.repair = repair;
    }

    @Override
    public boolean init(LogStorageOptions options) {
        encoder = options.getLogEntryCodecFactory().encoder();
        decoder = options.getLogEntryCodecFactory().decoder();
        return done("read the configurations", () -> loadConfigurations(options.getConfigurationManager()));
    }

    private void loadConfigurations(ConfigurationManager configurations) {
        for (long index : log.configurationIndexes()) {
            LogEntry entry = toEntry(read(index).orElseThrow(() -> missing(index)));
            ConfigurationEntry configuration = new ConfigurationEntry();
            configuration.setId(entry.getId().copy());
            configuration.setConf(new Configuration(entry.getPeers(), entry.getLearners()));
            if (entry.getOldPeers() != null) {
                configuration.setOldConf(new Configuration(entry.getOldPeers(), entry.getOldLearners()));
            }
            configurations.add(configuration);
        }
    }

    @Override
    public void shutdown() {
        // The node's log lives longer than any of its groups.
    }

    @Override
    public long getFirstLogIndex() {
        return log.firstIndex();
    }

    @Override
    public long getLastLogIndex() {
        return log.lastIndex();
    }

    /**
     * Also gives an entry below the first index while the log still has it: JRaft compares the index first and reads afterwards, and
     * when a snapshot moves the first index in between it takes a missing entry for a damaged log.
     */
    @Override
    public @Nullable LogEntry getEntry(long index) {
        LogEntry last = newest;
        if (last != null && last.getId().getIndex() == index) {
            return last;
        }
        long term = applied.isSkipped(index) ? log.termAt(index) : 0;
        if (term != 0 && !log.configurationIndexes().contains(index)) {
            return toEntry(new LogRecord(Kind.DATA, index, term, ByteBuffer.allocate(0)));
        }
        LogEntry stored = stored(index);
        return stored != null ? stored : ProbeTerm.of(log, index);
    }

    private @Nullable LogEntry stored(long index) {
        try {
            return read(index).filter(this::isReplicable).map(this::toEntry).orElse(null);
        } catch (NodeLogDamagedException damaged) {
            unreadable = true;
            onStorageFailure.accept(damaged);
            return null;
        } catch (UncheckedIOException failure) {
            unreadable = true;
            LOG.error("group {}: cannot read index {}", log.name(), index, failure);
            onStorageFailure.accept(failure);
            return null;
        } catch (RuntimeException failure) {
            LOG.error("group {}: cannot read index {}", log.name(), index, failure);
            return null;
        }
    }

    /** An entry below the first index may have been redacted since JRaft compared the index. */
    private boolean isReplicable(LogRecord record) {
        return record.index() >= log.firstIndex()
                || record.kind() != Kind.DATA
                || !Redactor.isRedacted(UnsafeByteOperations.unsafeWrap(record.payload()));
    }

    private Optional<LogRecord> read(long index) {
        try {
            return log.read(index);
        } catch (NodeLogDamagedException damaged) {
            if (repair.mend(damaged, RAFT_WAITS)) {
                return log.read(index);
            }
            unreadable = true;
            // It may still be mended, and if it is lost for good, the node hears of it from there.
            LOG.error(
                    "group {}: index {} was not repaired in time; this replica stops until its node is restarted",
                    log.name(),
                    index);
            return Optional.empty();
        }
    }

    @Override
    @Deprecated
    public long getTerm(long index) {
        return log.termAt(index);
    }

    @Override
    public boolean appendEntry(LogEntry entry) {
        return appendEntries(List.of(entry)) == 1;
    }

    @Override
    public int appendEntries(List<LogEntry> entries) {
        boolean appended = done("append", () -> log.append(toRecords(entries)));
        newest = appended ? kept(entries) : null;
        if (appended && !entries.isEmpty()) {
            long first = entries.get(0).getId().getIndex();
            syncs.synced(first, first + entries.size() - 1);
        }
        return appended ? entries.size() : 0;
    }

    private static @Nullable LogEntry kept(List<LogEntry> entries) {
        LogEntry last = entries.isEmpty() ? null : entries.get(entries.size() - 1);
        return last == null || bytes(last).remaining() > KEPT_BYTES_MAX ? null : last;
    }

    @Override
    public boolean truncatePrefix(long firstIndexKept) {
        return done("truncate the prefix", () -> log.truncatePrefix(firstIndexKept));
    }

    @Override
    public boolean truncateSuffix(long lastIndexKept) {
        newest = null;
        return done("truncate the suffix", () -> log.truncateSuffix(lastIndexKept));
    }

    @Override
    public boolean reset(long nextLogIndex) {
        newest = null;
        return done("reset", () -> log.reset(nextLogIndex));
    }

    private boolean done(String what, Runnable action) {
        if (unreadable) {
            return false;
        }
        try {
            action.run();
            return true;
        } catch (NodeLogDamagedException | UncheckedIOException unreadable) {
            onStorageFailure.accept(unreadable);
            return false;
        } catch (RuntimeException failure) {
            LOG.error("group {}: cannot {}", log.name(), what, failure);
            return false;
        }
    }

    private List<LogRecord> toRecords(List<LogEntry> entries) {
        List<LogRecord> records = new ArrayList<>(entries.size());
        for (LogEntry entry : entries) {
            records.add(toRecord(entry));
        }
        return records;
    }

    private LogRecord toRecord(LogEntry entry) {
        LogId id = entry.getId();
        return switch (entry.getType()) {
            case ENTRY_TYPE_DATA -> new LogRecord(Kind.DATA, id.getIndex(), id.getTerm(), bytes(entry));
            case ENTRY_TYPE_NO_OP -> new LogRecord(Kind.NO_OP, id.getIndex(), id.getTerm(), bytes(entry));
            case ENTRY_TYPE_CONFIGURATION ->
                new LogRecord(
                        Kind.CONFIGURATION,
                        id.getIndex(),
                        id.getTerm(),
                        ByteBuffer.wrap(requireNonNull(encoder).encode(entry)));
            case ENTRY_TYPE_UNKNOWN ->
                throw new IllegalArgumentException(
                        "type: " + entry.getType() + " (expected: data, configuration or no-op)");
        };
    }

    private static ByteBuffer bytes(LogEntry entry) {
        ByteBuffer data = entry.getData();
        return data == null ? ByteBuffer.allocate(0) : data.duplicate();
    }

    private LogEntry toEntry(LogRecord record) {
        if (record.kind() == Kind.CONFIGURATION) {
            return decoded(record);
        }
        LogEntry entry =
                new LogEntry(record.kind() == Kind.DATA ? EntryType.ENTRY_TYPE_DATA : EntryType.ENTRY_TYPE_NO_OP);
        entry.setId(new LogId(record.index(), record.term()));
        entry.setData(record.payload());
        return entry;
    }

    private LogEntry decoded(LogRecord record) {
        byte[] bytes = new byte[record.payload().remaining()];
        record.payload().duplicate().get(bytes);
        return Optional.ofNullable(requireNonNull(decoder).decode(bytes)).orElseThrow(() -> missing(record.index()));
    }

    private IllegalStateException missing(long index) {
        return new IllegalStateException("group " + log.name() + ": no readable configuration at index " + index);
    }
}
