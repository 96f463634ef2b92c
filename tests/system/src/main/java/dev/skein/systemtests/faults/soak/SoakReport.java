package dev.skein.systemtests.faults.soak;

import dev.skein.local.report.Lines;
import dev.skein.systemtests.faults.plan.FaultPlan;
import dev.skein.systemtests.faults.result.RunReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import tools.jackson.databind.json.JsonMapper;

/** The verdicts and plots of a soak run. */
record SoakReport(
        FaultPlan plan,
        int publishes,
        List<Findings.Result> results,
        List<Plot> plots,
        List<Event> events,
        Path picture)
        implements RunReport {
    record Event(String what, double fromMinute, double toMinute) {}

    @Override
    public boolean isClean() {
        return keptGuarantees() && plots.stream().noneMatch(Plot::grows);
    }

    @Override
    public String table() {
        Lines lines = new Lines();
        lines.line(
                "%n%,d publishes; %s%n",
                publishes, events.stream().map(Event::what).collect(Collectors.joining(", ")));
        for (Findings.Result result : results) {
            lines.line(
                    "%-4s %-10s %,11d  %s",
                    result.guarantee(),
                    result.holds() ? "kept" : result.checked() == 0 ? "UNCHECKED" : "VIOLATED",
                    result.checked(),
                    result.rule());
            result.examples().forEach(example -> lines.line("      - %s", example));
        }
        lines.line("");
        for (Plot plot : plots) {
            plot.steepest()
                    .ifPresentOrElse(
                            trend -> lines.line(
                                    "%-22s %-6s %.1f, then %.1f (%s, over %.0f minutes)",
                                    plot.title(),
                                    plot.grows() ? "GROWS" : "flat",
                                    trend.early(),
                                    trend.late(),
                                    trend.series(),
                                    trend.minutes()),
                            () -> lines.line("%-22s not judged: the run is too short", plot.title()));
        }
        lines.line("%nplots: %s%nto repeat: %s", picture, replay());
        lines.line(
                "%s",
                isClean() ? "ALL GUARANTEES HELD" : keptGuarantees() ? "A RESOURCE GROWS" : "A GUARANTEE WAS VIOLATED");
        return lines.toString();
    }

    @Override
    public void writeJson(Path file) throws IOException {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("kept", isClean());
        json.put("scenarios", plan.scenarioNames());
        json.put("seed", plan.seed());
        json.put("publishes", publishes);
        json.put("verdicts", results);
        json.put("growing", plots.stream().filter(Plot::grows).map(Plot::title).toList());
        json.put("events", events);
        json.put("plots", plots);
        json.put("replay", replay());
        Files.createDirectories(file.toAbsolutePath().resolveSibling("."));
        JsonMapper.builderWithJackson2Defaults()
                .build()
                .writerWithDefaultPrettyPrinter()
                .writeValue(file.toFile(), json);
    }

    private boolean keptGuarantees() {
        return results.stream().allMatch(Findings.Result::holds);
    }

    private String replay() {
        return "scripts/faults --scenario soak --minutes " + plan.duration().toSeconds() / 60.0 + " --rounds "
                + plan.rounds() + " --seed " + plan.seed() + " --wan " + plan.wan() + " --regions "
                + String.join(",", plan.regions()) + " --zones " + plan.zones() + " --shards " + plan.shards()
                + " --rate " + plan.rate()
                + plan.input().map(file -> " --input " + file).orElse("");
    }
}
