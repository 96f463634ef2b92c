package dev.skein.replication.jraft.offline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.skein.proto.replication.v1.EntryId;
import dev.skein.proto.replication.v1.ForcedGroup;
import dev.skein.proto.replication.v1.StoredReplica;
import dev.skein.replication.nodelog.GroupLog;
import dev.skein.replication.nodelog.LogRecord;
import dev.skein.replication.nodelog.NodeLog;
import dev.skein.replication.nodelog.segmented.LogDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ForcedLogTest {

    private static final ForcedGroup FORCED = ForcedGroup.newBuilder()
            .setTerm(9)
            .setKeptIndex(2)
            .setSource("a:1")
            .addLearners("b:1")
            .setFirstEntry(ByteString.copyFrom(new byte[] {42}))
            .build();

    @TempDir
    Path directory;

    private GroupLog fill(NodeLog nodeLog) {
        GroupLog log = nodeLog.group("g");
        log.append(List.of(
                LogRecord.data(1, 1, new byte[] {1}),
                LogRecord.data(2, 1, new byte[] {2}),
                LogRecord.data(3, 1, new byte[] {3}),
                new LogRecord(LogRecord.Kind.NO_OP, 4, 2, ByteBuffer.allocate(0)),
                LogRecord.data(5, 2, new byte[] {5})));
        log.committed(2, 1);
        return log;
    }

    private StoredReplica describe(GroupLog log, long appliedIndex, long appliedTerm) throws IOException {
        EntryId applied =
                EntryId.newBuilder().setIndex(appliedIndex).setTerm(appliedTerm).build();
        return new StoredLog(directory.resolve("g"), log).describe(applied).build();
    }

    private static List<String> ends(StoredReplica replica) {
        return replica.getEndsList().stream()
                .map(end -> end.getIndex() + "@" + end.getTerm())
                .toList();
    }

    @Test
    void theStateCountsAsCommittedOnlyAsFarAsTheLogAgreesWithIt() throws IOException {
        try (NodeLog nodeLog = new LogDirectory(directory.resolve("log")).open()) {
            GroupLog log = fill(nodeLog);

            assertEquals(List.of("2@1", "3@1", "5@2"), ends(describe(log, 0, 0)));
            assertEquals(List.of("4@2", "5@2"), ends(describe(log, 4, 2)));
            assertEquals(List.of("5@2"), ends(describe(log, 8, 2)));
            assertEquals(List.of("2@1", "3@1", "5@2"), ends(describe(log, 4, 3)));
        }
    }

    @Test
    void aRewriteThatACrashInterruptsLosesNoEntry() throws IOException {
        LogDirectory files = new LogDirectory(directory.resolve("log"));
        try (NodeLog nodeLog = files.open()) {
            ForcedLog replica = new ForcedLog(directory.resolve("g"), nodeLog.group("g"));
            replica.enterTerm(FORCED);
            GroupLog log = fill(nodeLog);
            replica.stage(FORCED, Optional::of);
            log.truncateSuffix(2);
            assertTrue(describe(log, 0, 0).getAbstains());
        }
        try (NodeLog nodeLog = files.open()) {
            GroupLog log = nodeLog.group("g");
            new ForcedLog(directory.resolve("g"), log).complete();

            StoredReplica replica = describe(log, 2, 1);
            assertEquals(List.of("2@1", "6@9"), ends(replica));
            assertEquals(List.of("a:1"), replica.getVotersList());
            assertFalse(replica.getAbstains());
            assertEquals(
                    List.of(42, 3, 5),
                    Stream.of(4, 5, 6)
                            .map(index -> (int)
                                    log.read(index).orElseThrow().payload().get())
                            .toList());

            log.append(List.of(LogRecord.data(7, 10, new byte[1])));
            new ForcedLog(directory.resolve("g"), log).complete();
            assertEquals(7, log.lastIndex());
        }
    }
}
