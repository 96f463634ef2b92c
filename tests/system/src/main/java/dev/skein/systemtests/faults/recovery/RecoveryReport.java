package dev.skein.systemtests.faults.recovery;

import dev.skein.local.check.RecoveryHolds;
import dev.skein.local.check.Verdict;
import dev.skein.local.report.Lines;
import dev.skein.systemtests.faults.plan.FaultPlan;
import dev.skein.systemtests.faults.result.RunReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.json.JsonMapper;

/**
 * The result of a recovery run.
 *
 * @param lost acknowledged messages that the recovery gave up, as it may
 * @param recovery how long the dry run and the real run took together
 */
public record RecoveryReport(FaultPlan plan, List<Verdict> verdicts, int acknowledged, int lost, Duration recovery)
        implements RunReport {

    static RecoveryReport of(FaultPlan plan, RecoveryHolds.Evidence evidence, Duration recovery) {
        return new RecoveryReport(
                plan,
                RecoveryHolds.check(evidence),
                evidence.receipts().size(),
                RecoveryHolds.lost(evidence).size(),
                recovery);
    }

    @Override
    public boolean isClean() {
        return problems().isEmpty() && verdicts.stream().allMatch(Verdict::isKept);
    }

    /** The command that does the same again. */
    public String replay() {
        return "scripts/faults --scenario recovery --seed " + plan.seed() + " --wan " + plan.wan() + " --regions "
                + String.join(",", plan.regions()) + " --zones " + plan.zones() + " --shards " + plan.shards()
                + " --rate " + plan.rate() + (plan.mutation().isEmpty() ? "" : " --mutation " + plan.mutation());
    }

    /** The report for people. */
    @Override
    public String table() {
        Lines lines = new Lines();
        lines.verdicts(verdicts, problems(), Map.of());
        lines.line("");
        lines.line(
                "%d acknowledged, %d of them lost with the majority; recovered in %d ms",
                acknowledged, lost, recovery.toMillis());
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
        json.put("acked", acknowledged);
        json.put("lostWithTheMajority", lost);
        json.put("recoveryMs", recovery.toMillis());
        json.put("verdicts", verdicts.stream().map(Verdict::toJson).toList());
        json.put("problems", problems());
        json.put("replay", replay());
        Files.createDirectories(file.toAbsolutePath().resolveSibling("."));
        JsonMapper.builderWithJackson2Defaults()
                .build()
                .writerWithDefaultPrettyPrinter()
                .writeValue(file.toFile(), json);
    }

    private List<String> problems() {
        return lost > 0 ? List.of() : List.of("no message was lost, so lost positions were not tested");
    }
}
