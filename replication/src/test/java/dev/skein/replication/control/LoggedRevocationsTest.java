package dev.skein.replication.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.proto.replication.v1.ControlCommand;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.replication.nodelog.GroupLog;
import dev.skein.replication.nodelog.LogRecord;
import dev.skein.replication.nodelog.segmented.InMemoryNodeLog;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

class LoggedRevocationsTest {

    @Test
    void aCommandCountsUntilALeaderReplacesIt() {
        GroupLog log = new InMemoryNodeLog().group("control");
        log.append(List.of(revocation(1), revocation(2), revocation(3)));
        LoggedRevocations logged = new LoggedRevocations(List.of());
        logged.read(log);
        ControlState applied = ControlState.newBuilder().setVersion(1).build();
        assertFalse(logged.dropReplaced());
        assertTrue(logged.areAheadOf(applied));

        log.truncateSuffix(1);
        log.append(List.of(new LogRecord(LogRecord.Kind.NO_OP, 2, 2, ByteBuffer.allocate(0))));

        assertTrue(logged.dropReplaced());
        assertFalse(logged.areAheadOf(applied));
        assertEquals(applied, logged.addTo(applied));
    }

    private static LogRecord revocation(long index) {
        ControlCommand command =
                ControlCommand.newBuilder().setRevokeKey("key" + index).build();
        return new LogRecord(LogRecord.Kind.DATA, index, 1, ByteBuffer.wrap(command.toByteArray()));
    }
}
