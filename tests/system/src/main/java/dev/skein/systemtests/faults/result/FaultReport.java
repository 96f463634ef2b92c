package dev.skein.systemtests.faults.result;

import dev.skein.local.check.ChangesHold;
import dev.skein.local.check.Checkers;
import dev.skein.local.check.DamageRefused;
import dev.skein.local.check.Isolated;
import dev.skein.local.check.MembersKnown;
import dev.skein.local.check.Promise;
import dev.skein.local.check.Quiet;
import dev.skein.local.check.Recovers;
import dev.skein.local.check.Target;
import dev.skein.local.check.Trouble;
import dev.skein.local.check.Verdict;
import dev.skein.systemtests.faults.environment.PowerBack;
import dev.skein.systemtests.faults.plan.FaultKind;
import dev.skein.systemtests.faults.plan.FaultPlan;
import dev.skein.systemtests.faults.plan.PlannedRound;
import dev.skein.systemtests.rig.Need;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.databind.json.JsonMapper;

/** A finished run and what was found about it. Immutable. */
public final class FaultReport {

    private static final long ISOLATION_FLOOR_MILLIS = 1_500;
    private static final long STALL_MILLIS = 3_000;

    /** Log time that a fast clock has pushed ahead needs four times the lead to return. */
    private static final long CLOCK_SETTLES_NANOS = 20_000_000_000L;

    private final FaultRun run;
    private final List<Verdict> verdicts;
    private final Recovers recovers;

    private FaultReport(FaultRun run, List<Verdict> verdicts, Recovers recovers) {
        this.run = run;
        this.verdicts = List.copyOf(verdicts);
        this.recovers = recovers;
    }

    public static FaultReport of(FaultRun run) {
        Recovers recovers = Recovers.of(run.history(), run.troubles());
        List<Verdict> verdicts = new ArrayList<>(Checkers.checkEverything(run.history(), clockFaults(run)));
        int[] retries = new int[1];
        run.history().retries(retry -> retries[0]++);
        if (retries[0] == 0) {
            verdicts.removeIf(verdict -> verdict.promise() == Promise.RETRY_FINDS_ORIGINAL);
        }
        verdicts.add(recovers.check(run.plan().bounds()));
        List<Trouble> slow = run.episodes().stream()
                .filter(episode -> episode.kind() == FaultKind.SLOW_CONSUMERS)
                .map(episode -> new Trouble(episode.text(), episode.beginNanos(), episode.endNanos(), true))
                .toList();
        if (!slow.isEmpty()) {
            verdicts.add(Isolated.check(run.history(), run.slowReasons(), slow, ISOLATION_FLOOR_MILLIS));
        }
        verdicts.addAll(run.extraVerdicts());
        if (!run.changes().isEmpty()) {
            verdicts.add(ChangesHold.noPublishFails(run.history(), run.changes()));
            verdicts.add(ChangesHold.targetsMet(run.targets()));
        }
        verdicts.add(MembersKnown.check(run.members()));
        verdicts.add(Quiet.check(run.groups(), run.disquiet(), run.nodes(), run.left()));
        if (!run.damages().isEmpty()) {
            verdicts.add(DamageRefused.check(run.damages()));
        }
        verdicts.sort(Comparator.comparing((Verdict verdict) ->
                        Integer.parseInt(verdict.promise().guarantee().substring(1)))
                .thenComparing(verdict -> ruleNumber(verdict.promise())));
        return new FaultReport(run, verdicts, recovers);
    }

    private static List<Trouble> clockFaults(FaultRun run) {
        return run.episodes().stream()
                .filter(episode -> episode.kind() == FaultKind.CLOCK_JUMP || episode.kind() == FaultKind.CLOCK_DRIFT)
                .map(episode -> new Trouble(
                        episode.text(), episode.beginNanos(), episode.endNanos() + CLOCK_SETTLES_NANOS, true))
                .toList();
    }

    private static int ruleNumber(Promise promise) {
        String digits = promise.rule().replaceAll("[^0-9]", "");
        return digits.isEmpty() ? 0 : Integer.parseInt(digits);
    }

    public FaultRun run() {
        return run;
    }

    public List<Verdict> verdicts() {
        return verdicts;
    }

    public boolean isClean() {
        return run.problems().isEmpty() && verdicts.stream().allMatch(Verdict::isKept);
    }

    double overlapping() {
        long overlapping = run.rounds().stream().filter(PlannedRound::overlaps).count();
        return run.rounds().isEmpty() ? 0 : overlapping / (double) run.rounds().size();
    }

    long longestMillis(Trouble trouble) {
        return recovers.longestMillis(trouble);
    }

    /** The long pauses of a trouble that had to be survived, with the times to look for in the nodes' logs. */
    List<String> stalls(Trouble trouble) {
        return trouble.survivable() ? recovers.stalls(trouble, STALL_MILLIS) : List.of();
    }

    long recoveryMillis(Trouble trouble) {
        return recovers.recoveryMillis(trouble);
    }

    /** The longest standstill of all troubles that had to be survived. */
    long longestSurvivedMillis() {
        return run.troubles().stream()
                .filter(Trouble::survivable)
                .mapToLong(this::longestMillis)
                .max()
                .orElse(0);
    }

    long longestMillis() {
        return run.troubles().stream().mapToLong(this::longestMillis).max().orElse(0);
    }

    /** How often each kind of fault was done. */
    Map<String, Integer> faults() {
        Map<String, Integer> faults = new TreeMap<>();
        run.episodes().stream()
                .filter(episode -> !episode.text().contains("cut short"))
                .forEach(episode -> faults.merge(episode.kind().word(), 1, Integer::sum));
        return faults;
    }

    long acknowledged() {
        long[] count = new long[1];
        run.history().publishes(publish -> count[0] += publish.isAcknowledged() ? 1 : 0);
        return count[0];
    }

    /** Everything that a checker looked at: publishes, sightings, questions. */
    long operations() {
        long[] reads = new long[1];
        run.history().reads(read -> reads[0]++);
        return run.history().publishCount() + run.history().sightingCount() + reads[0];
    }

    long violations(Promise... promises) {
        List<Promise> wanted = List.of(promises);
        return verdicts.stream()
                .filter(verdict -> wanted.contains(verdict.promise()))
                .mapToLong(Verdict::violations)
                .sum();
    }

    /** The command that does the same again. */
    public String replay() {
        FaultPlan plan = run.plan();
        return "scripts/faults --scenario " + plan.scenarioNames() + " --seed " + plan.seed() + " --rounds "
                + run.rounds().stream().mapToInt(PlannedRound::number).max().orElse(0)
                + " --minutes " + plan.duration().toMillis() / 60_000.0 + " --wan " + plan.wan() + " --regions "
                + String.join(",", plan.regions())
                + " --zones " + plan.zones() + " --shards " + plan.shards() + " --rate " + plan.rate()
                + (plan.needs().contains(Need.DISKS) ? " --disks" : "")
                + (plan.hasBlackouts() ? " --messages " + plan.messages() : "")
                + plan.input().map(file -> " --input " + file).orElse("")
                + (plan.slack() == 1 ? "" : " --slack " + plan.slack())
                + (plan.mutation().isEmpty() ? "" : " --mutation " + plan.mutation());
    }

    public void writeJson(Path file) throws IOException {
        Path folder = file.toAbsolutePath().getParent();
        if (folder != null) {
            Files.createDirectories(folder);
        }
        JsonMapper.builderWithJackson2Defaults()
                .build()
                .writerWithDefaultPrettyPrinter()
                .writeValue(file.toFile(), toJson());
    }

    private Map<String, Object> toJson() {
        FaultPlan plan = run.plan();
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("kept", isClean());
        json.put("lost", violations(Promise.ACKED_NOT_LOST));
        json.put("duplicated", violations(Promise.AT_MOST_ONCE));
        json.put(
                "reordered",
                violations(
                        Promise.ONE_ORDER, Promise.REAL_TIME_ORDER, Promise.PUBLISHER_ORDER, Promise.SUBSCRIBER_ORDER));
        json.put("published", run.history().publishCount());
        json.put("acked", acknowledged());
        json.put("operations", operations());
        json.put("failedOrOpen", run.failures());
        json.put("scenarios", plan.scenarioNames());
        json.put("seed", plan.seed());
        json.put("wan", plan.wan());
        json.put("regions", plan.regions());
        json.put("zones", plan.zones());
        json.put("mutation", plan.mutation());
        json.put("seconds", run.seconds());
        json.put("rounds", run.rounds().size());
        json.put("overlapping", overlapping());
        json.put("faults", faults());
        json.put("longestStandstillMs", longestMillis());
        json.put("longestSurvivableStandstillMs", longestSurvivedMillis());
        json.put("powerBacks", run.powerBacks().stream().map(FaultReport::json).toList());
        json.put("episodes", run.episodes().stream().map(this::json).toList());
        json.put("roundDetails", run.troubles().stream().map(this::json).toList());
        json.put("targets", run.targets().stream().map(Target::toJson).toList());
        json.put("verdicts", verdicts.stream().map(Verdict::toJson).toList());
        json.put("problems", run.problems());
        json.put("replay", replay());
        return json;
    }

    private Map<String, Object> json(Episode episode) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("round", episode.round());
        json.put("fault", episode.kind().word());
        json.put("what", episode.text());
        json.put("beginMs", millis(episode.beginNanos()));
        json.put("endMs", millis(episode.endNanos()));
        return json;
    }

    private static Map<String, Object> json(PowerBack back) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("fault", back.on().fault().word());
        json.put("messages", back.on().messages());
        json.put("readyMs", back.ready());
        json.put("ledMs", back.led());
        json.put("firstReceiptMs", back.firstReceipt());
        json.put("firstReceiptOnEachChannelMs", back.lastFirstReceipt());
        json.put("lost", back.on().lost());
        return json;
    }

    private Map<String, Object> json(Trouble trouble) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("round", trouble.name());
        json.put("survivable", trouble.survivable());
        json.put("beginMs", millis(trouble.beginNanos()));
        json.put("healedMs", millis(trouble.healedNanos()));
        json.put("longestStandstillMs", longestMillis(trouble));
        json.put("recoveryMs", recoveryMillis(trouble));
        return json;
    }

    private long millis(long nanos) {
        return (nanos - run.startNanos()) / 1_000_000;
    }
}
