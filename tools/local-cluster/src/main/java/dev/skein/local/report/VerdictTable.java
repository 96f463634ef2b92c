package dev.skein.local.report;

import dev.skein.local.drill.DrillPlan;
import dev.skein.local.drill.LoadReport;
import java.util.Map;

/** The report for people. */
public final class VerdictTable {

    private final Lines lines = new Lines();

    private VerdictTable() {}

    /** Many lines, the last one the verdict. */
    public static String of(DrillReport report) {
        VerdictTable table = new VerdictTable();
        table.lines.verdicts(
                report.verdicts(), report.run().problems(), report.run().failures());
        table.gaps(report);
        table.end(report);
        return table.lines.toString();
    }

    private void line(String format, Object... arguments) {
        lines.line(format, arguments);
    }

    private void gaps(DrillReport report) {
        Gaps gaps = report.gaps();
        line("");
        line("longest pause during an outage, on channels led in the lost region (ms)"
                + "     p50     p99     max  samples");
        spreads("publishing from", gaps.publish());
        spreads("delivery to", gaps.delivery());
        spread("publishing from surviving regions", gaps.survivingPublish());
        spread("publishing from the lost region's clients", gaps.lostPublish());
        spread("publishing on channels led elsewhere", gaps.elsewhere());
        spread("publishing while the region is restored", gaps.comingBack());
        spread("clients of the lost region reconnected after", gaps.reattach());
        report.run()
                .followerLagMillis()
                .forEach((region, samples) ->
                        spread("sparse delivery in " + region + " behind ack + one-way delay", Spread.of(samples)));
    }

    private void spreads(String what, Map<String, Spread> spreads) {
        spreads.forEach((region, spread) -> spread(what + " " + region, spread));
    }

    private void spread(String what, Spread spread) {
        if (spread.count() > 0) {
            line("  %-66s %10.0f %7.0f %7.0f %8d", what, spread.p50(), spread.p99(), spread.max(), spread.count());
        }
    }

    private void speed(DrillReport report) {
        LoadReport load = report.run().load();
        Spread pause = report.gaps().survivingPublish();
        line("load: %s", load.load());
        if (pause.count() > 0) {
            line(
                    "publishing from surviving regions paused for %.0f ms at the median, %.0f at p99",
                    pause.p50(), pause.p99());
        }
        if (load.isSaturated()) {
            line(
                    "the machine was saturated (CPU %d %% busy%s), which lengthens pauses",
                    load.cpuPercent(), load.reduced() ? ", load reduced" : "");
        }
    }

    private static String headline(DrillReport report) {
        DrillResult result = report.result();
        return result == DrillResult.LIMIT_MISSED
                ? result.headline() + " (" + String.join(", ", report.missedFlags()) + ")"
                : result.headline();
    }

    private void end(DrillReport report) {
        DrillPlan plan = report.run().plan();
        line("");
        line(
                "%d acknowledged, %d delivered; %d unknown outcomes resolved by a retry;"
                        + " %d round%s of %s, wan %s, seed %d",
                report.acknowledged(),
                report.deliveries(),
                report.unknownResolved(),
                plan.rounds(),
                plan.rounds() == 1 ? "" : "s",
                plan.mode().word(),
                plan.wan(),
                plan.seed());
        speed(report);
        Map<String, Object> json = report.toJson();
        line(
                "%s: lost %s, duplicated %s, reordered %s, gaps %s",
                headline(report), json.get("lost"), json.get("duplicated"), json.get("reordered"), json.get("gaps"));
    }
}
