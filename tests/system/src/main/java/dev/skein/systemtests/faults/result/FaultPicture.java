package dev.skein.systemtests.faults.result;

import dev.skein.local.report.Timeline;
import dev.skein.systemtests.faults.plan.FaultKind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/** The run as an SVG: receipts and deliveries of each region, and below them each fault as a bar. */
public final class FaultPicture {

    private static final Map<FaultKind.Family, String> COLOURS = Map.of(
            FaultKind.Family.PROCESS, "#d7564a",
            FaultKind.Family.NETWORK, "#e8a33d",
            FaultKind.Family.CONTROL, "#7a6fb0",
            FaultKind.Family.CLIENT, "#4f9da6",
            FaultKind.Family.STORAGE, "#6b4226",
            FaultKind.Family.CHANGE, "#4c9a5b",
            FaultKind.Family.MACHINE, "#2f3e5c");

    private FaultPicture() {}

    public static void write(FaultReport report, Path file) throws IOException {
        FaultRun run = report.run();
        Timeline timeline = new Timeline(
                "Skein under faults: " + run.plan().scenarioNames() + ", wan "
                        + run.plan().wan() + ", seed " + run.plan().seed() + ": "
                        + (report.isClean() ? "all guarantees held" : "A GUARANTEE WAS VIOLATED"),
                run.plan().regions(),
                run.history(),
                run.startNanos(),
                run.endNanos());
        run.troubles()
                .forEach(trouble -> run.plan()
                        .regions()
                        .forEach(region ->
                                timeline.band(region, trouble.beginNanos(), trouble.healedNanos(), "#f4b8b0", 0.35)));
        run.plan()
                .regions()
                .forEach(region -> timeline.caption(region, "shaded: from a round's first fault to its repair"));
        run.episodes()
                .forEach(episode -> timeline.bar(
                        episode.text(),
                        episode.beginNanos(),
                        episode.endNanos(),
                        COLOURS.getOrDefault(episode.kind().family(), "#888")));
        timeline.write(file);
    }
}
