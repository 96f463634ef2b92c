package dev.skein.cli.operate;

import dev.skein.client.admin.SurvivalGoal;
import dev.skein.core.Checks;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of a namespace that decide where it is stored. */
final class PlacementOptions {

    private static final String ALL = "all";

    @Option(names = "--survival-goal", paramLabel = "GOAL", description = "ZONE or REGION.")
    private @Nullable SurvivalGoal goal;

    @Option(
            names = "--home-region",
            paramLabel = "REGION",
            description = "Where its leaders prefer to be, or auto: each shard's leader follows its publishers.")
    private @Nullable String home;

    @Option(names = "--regions", paramLabel = "REGION,...", description = "The only regions that may store it, or all.")
    private @Nullable String regions;

    Optional<SurvivalGoal> goal() {
        return Optional.ofNullable(goal);
    }

    Optional<String> home() {
        return Optional.ofNullable(home);
    }

    /** An empty list stands for all regions. */
    Optional<List<String>> regions() {
        if (regions == null) {
            return Optional.empty();
        }
        List<String> names =
                Arrays.stream(regions.split(",", -1)).map(String::strip).toList();
        // An unset shell variable must not lift a restriction.
        Checks.check(!names.contains(""), "--regions", "'" + regions + "'", "regions separated by commas, or " + ALL);
        return Optional.of(regions.equals(ALL) ? List.of() : names);
    }
}
