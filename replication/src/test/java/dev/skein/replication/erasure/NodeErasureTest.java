package dev.skein.replication.erasure;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.core.testing.VirtualTime;
import dev.skein.proto.admin.v1.PendingErasure;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.EraseOnNodeRequest;
import dev.skein.proto.replication.v1.NodeRecord;
import dev.skein.replication.FileSearch;
import dev.skein.replication.control.ControlGroup;
import dev.skein.replication.control.ControlMachine;
import dev.skein.replication.nodelog.GroupLog;
import dev.skein.replication.nodelog.LogRecord;
import dev.skein.replication.nodelog.segmented.LogDirectory;
import dev.skein.replication.nodelog.segmented.SegmentedNodeLog;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node whose log has a group without a running replica. */
class NodeErasureTest {

    private static final String GROUP = "chat--0";

    private final VirtualTime time = new VirtualTime();

    @TempDir
    Path directory;

    private SegmentedNodeLog log;
    private GroupLog group;
    private UnredactedCopies unredacted;
    private ErasureSite site;

    @BeforeEach
    void open() {
        log = new LogDirectory(directory).open();
        group = log.group(GROUP);
        group.append(List.of(record(1, "released"), record(2, "retained")));
        group.truncatePrefix(3);
        unredacted = new UnredactedCopies(directory.resolve("unredacted"));
        ControlMachine control = new ControlMachine(ControlState.getDefaultInstance(), List.of());
        site = new ErasureSite(
                NodeRecord.getDefaultInstance(), log, new ControlGroup(control, Runnable::run), unredacted, time);
    }

    @AfterEach
    void close() {
        log.close();
    }

    private static LogRecord record(long index, String text) {
        return LogRecord.data(index, 1, text.getBytes(StandardCharsets.UTF_8));
    }

    private List<PendingErasure> poll(HurriedPasses passes, long ticket, boolean coversGroup) {
        return passes.poll(
                EraseOnNodeRequest.newBuilder().setTicket(ticket).build(),
                () -> ErasurePass.hurried(site, name -> coversGroup, false, ""));
    }

    private void advance(Duration duration) {
        time.after(duration.toNanos(), () -> {});
        time.step(Long.MAX_VALUE);
    }

    private static void finish(ScheduledPasses passes) {
        while (passes.step()) {
            // Until it has to wait.
        }
    }

    @Test
    void aReplicaThatCannotEraseShowsInTheLagAndDoesNotHoldUpDeadRecords() {
        ScheduledPasses passes = new ScheduledPasses(site, time);
        Duration interval = ErasureSchedule.STANDARD.interval();
        group.retainFrom(2);
        for (int pass = 0; pass < 2; pass++) {
            advance(interval);
            finish(passes);
        }
        assertEquals(List.of(), FileSearch.containing(directory, "released"));
        assertEquals(2 * interval.toSeconds(), passes.lagSeconds());

        group.drop();
        finish(passes);
        advance(interval);
        finish(passes);
        assertEquals(List.of(), FileSearch.containing(directory, "retained"));
        assertEquals(0, passes.lagSeconds());
    }

    @Test
    void aCallerIsToldWhichReplicaIsNotRunning() {
        HurriedPasses passes = new HurriedPasses(time);
        poll(passes, 1, true);
        passes.unfinished().forEach(ErasurePass::step);

        PendingErasure pending = poll(passes, 1, true).get(0);

        assertEquals("chat/0", pending.getShard());
        assertTrue(pending.getReason().contains("not running"), pending.getReason());
    }

    @Test
    void waitingCallersAreLimitedAndAbandonedOnesAreForgotten() {
        HurriedPasses passes = new HurriedPasses(time);
        for (int ticket = 1; ticket <= HurriedPasses.PASSES_MAX; ticket++) {
            poll(passes, ticket, ticket > 1);
        }
        assertTrue(poll(passes, -1, true).get(0).getReason().startsWith("busy"));

        passes.unfinished().forEach(ErasurePass::step);
        assertEquals(List.of(), poll(passes, 1, false));
        assertEquals("starting", poll(passes, -1, true).get(0).getReason());

        advance(Duration.ofNanos(HurriedPasses.UNASKED_NANOS_MAX + 1));
        assertEquals(List.of(), passes.unfinished());
    }

    @Test
    void aRecordThatIsRepairedBeforeItsReplicaRunsIsRememberedForRedaction() {
        Optional<LogRecord> copy = Optional.of(record(2, "retained"));
        RedactedCopies copies = new RedactedCopies((name, index) -> copy, log, site, unredacted, () -> true);

        assertEquals(copy, copies.copy(GROUP, 2));
        assertEquals(List.of(2L), new UnredactedCopies(directory.resolve("unredacted")).of(GROUP));

        group.drop();
        site.tidy();
        assertEquals(List.of(), new UnredactedCopies(directory.resolve("unredacted")).groups());
    }
}
