package dev.skein.systemtests.faults.plan;

import dev.skein.core.Checks;
import dev.skein.local.check.Recovers;
import dev.skein.local.run.ReleasedBuild;
import dev.skein.local.wan.WanProfile;
import dev.skein.systemtests.rig.Need;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What to do in a run.
 *
 * @param scenarios take turns, a round each
 * @param seed of everything random
 * @param duration no round begins after it
 * @param rounds at most; 0: as many as fit
 * @param wan a word of {@link WanProfile}
 * @param regions in order of preference; at least three, or one for long bad links
 * @param zones nodes a region
 * @param shards of all namespaces together
 * @param rate chat messages a second
 * @param data where the cluster lives
 * @param mutation a deliberate defect, by the word of a {@link Mutant}; empty: none
 * @param patience how long to wait for quiet in the end
 * @param bounds what a trouble may cost
 * @param needs of the machine, with what the scenarios need
 * @param messages held before a blackout
 * @param released the build that the cluster starts on; present exactly for scenarios that upgrade
 * @param releasedClient the build whose client runs during those scenarios
 * @param slack multiplies the time limits of changes
 * @param input recorded chat for consumers and browsers; empty: generated chat
 */
public record FaultPlan(
        List<Scenario> scenarios,
        long seed,
        Duration duration,
        int rounds,
        String wan,
        List<String> regions,
        int zones,
        int shards,
        int rate,
        Path data,
        String mutation,
        Duration patience,
        Recovers.Bounds bounds,
        Set<Need> needs,
        int messages,
        Optional<ReleasedBuild> released,
        Optional<ReleasedBuild> releasedClient,
        double slack,
        Optional<Path> input) {

    private static final int MINUTES_MAX = 24 * 60;

    public FaultPlan {
        Checks.check(!scenarios.isEmpty(), "scenario", scenarios, "at least one");
        Checks.check(
                duration.toSeconds() >= 1 && duration.toMinutes() <= MINUTES_MAX,
                "minutes",
                duration.toSeconds() / 60.0,
                "more than 0, at most " + MINUTES_MAX);
        for (Scenario alone : List.of(Scenario.RECOVERY, Scenario.PARTICIPANTS, Scenario.BROWSERS, Scenario.SOAK)) {
            Checks.check(
                    scenarios.size() == 1 || !scenarios.contains(alone),
                    "scenario",
                    scenarios.stream().map(Scenario::name).toList(),
                    alone.name() + " alone");
        }
        if (scenarios.stream().anyMatch(Scenario::isChange)) {
            ChangeScenarios.checkOrder(scenarios);
        }
        Checks.check(
                input.isEmpty()
                        || scenarios.contains(Scenario.CONSUME)
                        || scenarios.contains(Scenario.BROWSERS)
                        || scenarios.contains(Scenario.SOAK),
                "input",
                input.map(Path::toString).orElse(""),
                "only with --scenario consume, browsers or soak");
        input.ifPresent(file -> Checks.check(Files.isReadable(file), "input", file, "a readable file"));
        Checks.check(slack >= 1 && slack <= 100, "slack", slack, "1 to 100");
        Checks.check(rounds >= 0 && rounds <= 10_000, "rounds", rounds, "0 to 10000");
        Checks.check(rate >= 1 && rate <= 10_000, "rate", rate, "1 to 10000 messages a second");
        Checks.check(
                regions.size() >= 3
                        || (regions.size() == 1 && zones >= 3 && scenarios.equals(List.of(Scenario.LONG_BAD_LINKS))),
                "regions",
                regions,
                "at least three, so that one can be lost; or one, with --scenario long-bad-links --zones 3");
        Checks.check(new HashSet<>(regions).size() == regions.size(), "regions", regions, "different names");
        int zonesMin = scenarios.stream().mapToInt(Scenario::zones).max().orElse(1);
        Checks.check(zones >= zonesMin && zones <= 9, "zones", zones, zonesMin + " to 9 for these scenarios");
        Checks.check(
                shards >= 2 * regions.size() && shards <= 1_024, "shards", shards, 2 * regions.size() + " to 1024");
        WanProfile.named(wan);
        if (!mutation.isEmpty()) {
            Mutant.named(mutation);
        }
        Checks.check(messages >= 1_000 && messages <= 5_000_000, "messages", messages, "1000 to 5000000");
        Checks.check(
                scenarios.size() == 1
                        || scenarios.stream()
                                .noneMatch(scenario -> scenario.needs().contains(Need.NETWORKS)),
                "scenario",
                scenarios.stream().map(Scenario::name).toList(),
                "netns alone: the WAN emulator is not between its nodes");
        Checks.check(
                !Files.exists(data.resolve("cluster.json")), "data", data, "a directory without a cluster of its own");
        scenarios = List.copyOf(scenarios);
        regions = List.copyOf(regions);
        needs = Stream.concat(needs.stream(), scenarios.stream().flatMap(scenario -> scenario.needs().stream()))
                .collect(Collectors.toUnmodifiableSet());
    }

    public boolean hasBlackouts() {
        return scenarios.stream().anyMatch(scenario -> scenario.kinds().contains(FaultKind.BLACKOUT));
    }

    public boolean isChange() {
        return scenarios.get(0).isChange();
    }

    public boolean isRecovery() {
        return scenarios.contains(Scenario.RECOVERY);
    }

    public boolean hasParticipants() {
        return scenarios.contains(Scenario.PARTICIPANTS);
    }

    public boolean hasConsumers() {
        return scenarios.contains(Scenario.CONSUME);
    }

    public boolean hasDeletions() {
        return scenarios.contains(Scenario.DELETION);
    }

    /** The defect, unless everything is as it should be. */
    public Optional<Mutant> mutant() {
        return mutation.isEmpty() ? Optional.empty() : Optional.of(Mutant.named(mutation));
    }

    public String scenarioNames() {
        return String.join(",", scenarios.stream().map(Scenario::name).toList());
    }
}
