package dev.skein.replication.jraft.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.conf.ConfigurationManager;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.codec.v2.LogEntryV2CodecFactory;
import com.alipay.sofa.jraft.option.LogStorageOptions;
import dev.skein.core.TimeSource;
import dev.skein.replication.nodelog.GroupLog;
import dev.skein.replication.nodelog.IndexRange;
import dev.skein.replication.nodelog.segmented.InMemoryNodeLog;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class NodeLogStorageTest {

    private final GroupLog log = new InMemoryNodeLog().group("chat--1");
    private NodeLogStorage storage;
    private ConfigurationManager configurations;

    @BeforeEach
    void open() {
        configurations = new ConfigurationManager();
        LogStorageOptions options = new LogStorageOptions();
        options.setGroupId("chat--1");
        options.setConfigurationManager(configurations);
        options.setLogEntryCodecFactory(LogEntryV2CodecFactory.getInstance());
        storage = new NodeLogStorage(
                log, damage -> {}, (damage, wait) -> false, new AppliedEntries(), new SyncTimes(TimeSource.system()));
        assertTrue(storage.init(options));
    }

    @Test
    void anEmptyLogIsAsJRaftExpects() {
        assertEquals(1, storage.getFirstLogIndex());
        assertEquals(0, storage.getLastLogIndex());
        assertNull(storage.getEntry(0));
        assertNull(storage.getEntry(1));
    }

    @Test
    void givesBackEntriesOfEveryType() {
        List<LogEntry> entries = List.of(noOp(1, 1), configuration(2, 1), data(3, 1, "hello"), data(4, 2, ""));

        assertEquals(4, storage.appendEntries(entries));

        for (LogEntry entry : entries) {
            assertEquals(entry, storage.getEntry(entry.getId().getIndex()));
        }
        assertEquals(
                ByteBuffer.wrap("hello".getBytes()), log.read(3).orElseThrow().payload());
    }

    @Test
    void configurationsAreKnownAfterARestart() {
        storage.appendEntries(List.of(configuration(1, 1), data(2, 1, "x"), configuration(3, 2)));

        open();

        assertEquals(new LogId(3, 2), configurations.getLastConfiguration().getId());
        assertEquals(new LogId(1, 1), configurations.get(2).getId());
        assertEquals(
                List.of(PeerId.parsePeer("127.0.0.1:7101:3")),
                configurations.get(2).getConf().listPeers());
        assertEquals(1, configurations.get(2).getConf().getLearners().size());
    }

    @Test
    void whoAskedBeforeTheFirstIndexMovedStillGetsItsEntry() {
        storage.appendEntries(List.of(data(1, 1, "a"), data(2, 1, "b"), data(3, 1, "c")));

        assertTrue(storage.truncatePrefix(3));

        assertEquals(3, storage.getFirstLogIndex());
        assertEquals(2, storage.getEntry(2).getId().getIndex());
    }

    @Test
    void whatWasLetGoOfIsNoEntry() {
        storage.appendEntries(List.of(data(1, 1, "a"), data(2, 1, "b"), data(3, 1, "c")));
        storage.truncatePrefix(3);

        log.letGo(List.of(new IndexRange(1, 2)));

        assertNull(storage.getEntry(1));
        assertNull(storage.getEntry(2));
    }

    @Test
    void afterAResetTheLogIsEmptyAndGoesOn() {
        storage.appendEntries(List.of(data(1, 1, "a"), data(2, 1, "b")));

        assertTrue(storage.reset(101));

        assertEquals(101, storage.getFirstLogIndex());
        assertEquals(100, storage.getLastLogIndex());
        assertEquals(1, storage.appendEntries(List.of(data(101, 5, "c"))));
    }

    @Test
    void whatWasTakenBackIsForgottenThoughItWasTheNewest() {
        storage.appendEntries(List.of(data(1, 1, "a"), data(2, 1, "b")));

        assertTrue(storage.truncateSuffix(1));
        assertNull(storage.getEntry(2));

        storage.appendEntry(data(2, 3, "c"));
        assertEquals(3, storage.getEntry(2).getId().getTerm());
        assertTrue(storage.reset(2));
        assertNull(storage.getEntry(2));
    }

    @Test
    void aRefusedWriteIsToldByTheReturnValue() {
        assertEquals(0, storage.appendEntries(List.of(data(7, 1, "gap"))));
        assertFalse(storage.appendEntry(data(7, 1, "gap")));
        storage.appendEntry(data(1, 1, "a"));
        log.committed(1, 1);
        assertFalse(storage.truncateSuffix(0));
        log.drop();
        assertFalse(storage.truncatePrefix(2));
    }

    private static LogEntry data(long index, long term, String text) {
        LogEntry entry = entry(EntryType.ENTRY_TYPE_DATA, index, term);
        entry.setData(ByteBuffer.wrap(text.getBytes()));
        return entry;
    }

    private static LogEntry noOp(long index, long term) {
        return entry(EntryType.ENTRY_TYPE_NO_OP, index, term);
    }

    private static LogEntry configuration(long index, long term) {
        LogEntry entry = entry(EntryType.ENTRY_TYPE_CONFIGURATION, index, term);
        entry.setPeers(List.of(PeerId.parsePeer("127.0.0.1:7101:3")));
        entry.setLearners(List.of(PeerId.parsePeer("127.0.0.1:7102:4")));
        return entry;
    }

    private static LogEntry entry(EntryType type, long index, long term) {
        LogEntry entry = new LogEntry(type);
        entry.setId(new LogId(index, term));
        return entry;
    }
}
