package dev.skein.local.report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.client.Receipt;
import dev.skein.local.check.Promise;
import dev.skein.local.check.Verdict;
import dev.skein.local.drill.DrillPlan;
import dev.skein.local.drill.DrillRun;
import dev.skein.local.drill.Load;
import dev.skein.local.drill.LoadReport;
import dev.skein.local.drill.OutageMode;
import dev.skein.local.drill.Round;
import dev.skein.local.history.Client;
import dev.skein.local.history.History;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DrillReportTest {

    private static final long MILLI = 1_000_000;
    private static final Verdict KEPT = new Verdict(Promise.ACKED_NOT_LOST, 5, "messages", 0, List.of());

    @TempDir
    private Path folder;

    private final History history = new History();
    private final int channel = history.channel("default:drill.probe/0");
    private final int probe = history.addClient(new Client("probe", "eu"));
    private DrillPlan.Bounds bounds = new DrillPlan.Bounds(3_000, 5_000);
    private LoadReport load = new LoadReport(new Load(150, 1), false, 40);
    private List<String> stalls = List.of();

    @Test
    void isCleanWhenEverythingWasKept() {
        receiptsAt(900, 2_900, 3_000);

        assertTrue(report(List.of(), KEPT).isClean());
    }

    @Test
    void aGapBeyondTheBoundBreaksAPromise() {
        receiptsAt(900, 4_000);

        DrillReport report = report(List.of(), KEPT);
        assertFalse(report.isClean());
        assertEquals(1, report.violations(Promise.BOUNDED_OUTAGE));
        assertTrue(VerdictTable.of(report).contains("3100 ms (expected: at most 3000)"));
        assertTrue(VerdictTable.of(report).contains("A TIME LIMIT WAS MISSED (--publish-gap-max-ms): lost 0"));
        assertEquals(false, report.toJson().get("kept"));
    }

    @Test
    void withoutALimitALongPauseIsOnlyReported() {
        bounds = new DrillPlan.Bounds(DrillPlan.Bounds.NONE, DrillPlan.Bounds.NONE);
        receiptsAt(900, 4_091);

        DrillReport report = report(List.of(), KEPT);
        assertTrue(report.isClean());
        assertTrue(VerdictTable.of(report).contains("paused for 3191 ms"));
    }

    @Test
    void trafficThatDidNotResumeIsAViolationWithoutAnyLimit() {
        bounds = new DrillPlan.Bounds(DrillPlan.Bounds.NONE, DrillPlan.Bounds.NONE);
        stalls = List.of("traffic from eu did not resume while us was out");
        receiptsAt(900, 6_000);

        assertEquals(DrillResult.VIOLATED, report(List.of(), KEPT).result());
    }

    @Test
    void aLostMessageOutranksAMissedLimitAndAFailedStep() {
        receiptsAt(900, 4_000);
        Verdict lost = new Verdict(Promise.ACKED_NOT_LOST, 9, "messages", 1, List.of("one"));

        assertEquals(
                DrillResult.VIOLATED,
                report(List.of("round 2 was aborted"), lost).result());
    }

    @Test
    void saysWhenTheMachineWasSaturated() {
        assertFalse(VerdictTable.of(report(List.of(), KEPT)).contains("saturated"));

        load = new LoadReport(new Load(150, 1), false, 97);
        assertTrue(VerdictTable.of(report(List.of(), KEPT)).contains("saturated (CPU 97 % busy)"));

        load = new LoadReport(new Load(30, 2), true, 60);
        assertTrue(VerdictTable.of(report(List.of(), KEPT)).contains("saturated (CPU 60 % busy, load reduced)"));
    }

    @Test
    void aRunWithoutMeasurementsIsNotClean() {
        assertFalse(report(List.of(), KEPT).isClean());
    }

    @Test
    void whatCouldNotBeReadIsNotProved() {
        receiptsAt(900, 2_900, 3_000);

        DrillReport report = report(List.of("the replica of default/0 on us-a can't be read: down"), KEPT);
        assertFalse(report.isClean());
        assertTrue(VerdictTable.of(report).contains("can't be read"));
        assertEquals(DrillResult.INCOMPLETE, report.result());
    }

    @Test
    void countsByWhatAUserWouldSee() {
        Map<String, Object> json = report(
                        List.of(),
                        new Verdict(Promise.ACKED_NOT_LOST, 9, "messages", 1, List.of("one")),
                        new Verdict(Promise.AT_MOST_ONCE, 9, "messages", 2, List.of("one")),
                        new Verdict(Promise.SUBSCRIBER_ORDER, 9, "deliveries", 3, List.of("one")),
                        new Verdict(Promise.PUBLISHER_ORDER, 9, "messages", 4, List.of("one")),
                        new Verdict(Promise.SUBSCRIBER_COMPLETE, 9, "subscriptions", 5, List.of("one")))
                .toJson();

        assertEquals(
                List.of(1L, 2L, 7L, 5L),
                List.of(json.get("lost"), json.get("duplicated"), json.get("reordered"), json.get("gaps")));
    }

    @Test
    void drawsAPictureOfEveryRegion() throws IOException {
        receiptsAt(900, 2_900, 3_000);
        Path picture = folder.resolve("picture.svg");

        TimelinePicture.write(report(List.of(), KEPT), picture);

        String svg = Files.readString(picture);
        for (String region : List.of("us", "eu", "ap")) {
            assertTrue(svg.contains(">" + region + "</text>"), region);
        }
    }

    private void receiptsAt(long... millis) {
        for (long at : millis) {
            int id = history.invoked(probe, channel, at * MILLI);
            history.acknowledged(id, new Receipt(1, id + 1, id + 1, Instant.EPOCH, false), at * MILLI);
        }
    }

    private DrillReport report(List<String> problems, Verdict... verdicts) {
        Round round = new Round(1, "us", 2, 4, Set.of(channel), 1_000 * MILLI, 0, 5_000 * MILLI, 8_000 * MILLI);
        DrillRun run = new DrillRun(
                plan(),
                history,
                List.of(round),
                load,
                stalls,
                problems,
                Map.of(),
                Map.of(),
                Map.of(),
                0,
                9_000 * MILLI);
        return DrillReport.of(run, List.of(verdicts));
    }

    private DrillPlan plan() {
        return new DrillPlan(
                Optional.empty(),
                0,
                0,
                OutageMode.KILL,
                "global",
                1,
                Duration.ofSeconds(4),
                Duration.ZERO,
                List.of("us", "eu", "ap"),
                1,
                6,
                1,
                folder.resolve("run"),
                false,
                "",
                Duration.ZERO,
                Duration.ofSeconds(1),
                bounds);
    }
}
