package dev.skein.systemtests.faults.browsers;

import dev.skein.local.check.Checkers;
import dev.skein.local.check.Promise;
import dev.skein.local.check.Verdict;
import dev.skein.local.history.History;
import dev.skein.local.report.Lines;
import dev.skein.systemtests.faults.plan.FaultPlan;
import dev.skein.systemtests.faults.result.RunReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import tools.jackson.databind.json.JsonMapper;

/** The checkers' verdicts on a {@link BrowserRun}, and the pauses of both kinds of client. */
record BrowserReport(FaultPlan plan, List<Verdict> verdicts, List<Pauses> pauses, List<String> problems)
        implements RunReport {

    static final String JS_PROBE = "js probe";

    private static final String JAVA_PROBE = "probe";
    private static final double RATIO_MAX = 1.5;

    record Outage(String what, long startNanos, long endNanos) {}

    /** The longest that any probe of any region waited for its receipt. */
    record Pauses(String outage, long javaMs, long jsMs) {
        double ratio() {
            return (double) jsMs / Math.max(1, javaMs);
        }
    }

    static BrowserReport of(FaultPlan plan, History history, List<Outage> outages, List<String> problems) {
        // No retry is forced.
        List<Verdict> verdicts = Checkers.check(history).stream()
                .filter(verdict -> verdict.promise() != Promise.RETRY_FINDS_ORIGINAL)
                .toList();
        List<Pauses> pauses = outages.stream()
                .map(each -> new Pauses(
                        each.what(), pauseMillis(history, each, JAVA_PROBE), pauseMillis(history, each, JS_PROBE)))
                .toList();
        return new BrowserReport(plan, verdicts, pauses, problems);
    }

    private static long pauseMillis(History history, Outage outage, String role) {
        return IntStream.range(0, history.publishCount())
                .mapToObj(history::publish)
                .filter(each -> history.client(each.client()).role().equals(role))
                .filter(each -> each.returnedNanos() > outage.startNanos() && each.invokedNanos() < outage.endNanos())
                .mapToLong(each -> TimeUnit.NANOSECONDS.toMillis(each.returnedNanos() - each.invokedNanos()))
                .max()
                .orElse(0);
    }

    private double medianRatio() {
        return pauses.stream().mapToDouble(Pauses::ratio).sorted().toArray()[pauses.size() / 2];
    }

    @Override
    public boolean isClean() {
        return problems.isEmpty()
                && verdicts.stream().allMatch(Verdict::isKept)
                && medianRatio() <= RATIO_MAX * plan.slack();
    }

    @Override
    public String table() {
        Lines lines = new Lines();
        lines.verdicts(verdicts, problems, Map.of());
        lines.line("%n%-14s %8s %13s %6s", "pause", "Java, ms", "client-js, ms", "ratio");
        pauses.forEach(
                each -> lines.line("%-14s %8d %13d %6.2f", each.outage(), each.javaMs(), each.jsMs(), each.ratio()));
        lines.line("median ratio: %.2f (expected: at most %.2f)", medianRatio(), RATIO_MAX * plan.slack());
        lines.line("%s", isClean() ? "ALL GUARANTEES HELD" : "A GUARANTEE WAS VIOLATED");
        return lines.toString();
    }

    @Override
    public void writeJson(Path file) throws IOException {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("kept", isClean());
        json.put("scenarios", plan.scenarioNames());
        json.put("seed", plan.seed());
        json.put("verdicts", verdicts.stream().map(Verdict::toJson).toList());
        json.put("pauses", pauses);
        json.put("problems", problems);
        Files.createDirectories(file.toAbsolutePath().resolveSibling("."));
        JsonMapper.builderWithJackson2Defaults()
                .build()
                .writerWithDefaultPrettyPrinter()
                .writeValue(file.toFile(), json);
    }
}
