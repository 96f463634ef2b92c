package dev.skein.systemtests.faults.participants;

import dev.skein.local.check.ParticipationHolds.FaultWindow;
import dev.skein.local.check.Verdict;
import dev.skein.local.report.Lines;
import dev.skein.systemtests.faults.plan.FaultPlan;
import dev.skein.systemtests.faults.result.RunReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.json.JsonMapper;

/** The result of a run with participants. */
public record ParticipantsReport(FaultPlan plan, List<Verdict> verdicts, List<FaultWindow> faults)
        implements RunReport {

    @Override
    public boolean isClean() {
        return verdicts.stream().allMatch(Verdict::isKept);
    }

    /** The command that does the same again. */
    public String replay() {
        return "scripts/faults --scenario participants --seed " + plan.seed() + " --rounds " + faults.size() + " --wan "
                + plan.wan() + " --regions " + String.join(",", plan.regions()) + " --zones " + plan.zones()
                + (plan.mutation().isEmpty() ? "" : " --mutation " + plan.mutation());
    }

    @Override
    public String table() {
        Lines lines = new Lines();
        faults.forEach(fault -> lines.line("%-24s %3d removals", fault.name(), fault.removals()));
        lines.verdicts(verdicts, List.of(), Map.of());
        lines.line("");
        lines.line("to repeat: %s", replay());
        lines.line("%s", isClean() ? "ALL GUARANTEES HELD" : "A GUARANTEE WAS VIOLATED");
        return lines.toString();
    }

    @Override
    public void writeJson(Path file) throws IOException {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("kept", isClean());
        json.put("scenarios", plan.scenarioNames());
        json.put("seed", plan.seed());
        json.put("mutation", plan.mutation());
        json.put("faults", faults);
        json.put("verdicts", verdicts.stream().map(Verdict::toJson).toList());
        json.put("replay", replay());
        Files.createDirectories(file.toAbsolutePath().resolveSibling("."));
        JsonMapper.builderWithJackson2Defaults()
                .build()
                .writerWithDefaultPrettyPrinter()
                .writeValue(file.toFile(), json);
    }
}
