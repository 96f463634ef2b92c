package dev.skein.local.run;

import dev.skein.core.Checks;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that the drill and the fault tests share. */
public final class RunOptions {

    /** Only the test jar of the module replication has it. */
    private static final String DEFECTS = "/META-INF/services/dev.skein.replication.group.LeaderDefects";

    @Option(
            names = "--regions",
            split = ",",
            paramLabel = "NAME",
            description = "Regions, in order of preference. Default: us,eu,ap.")
    private List<String> regions = List.of("us", "eu", "ap");

    @Option(names = "--seed", paramLabel = "N", description = "Seed of all random choices. Default: from the clock.")
    private @Nullable Long seed;

    @Option(
            names = "--patience-seconds",
            paramLabel = "N",
            description = "How long to wait for subscribers and replicas at the end. Default: ${DEFAULT-VALUE}.")
    private int patienceSeconds = 90;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "Directory for logs, data and the report. Default: a new one under SKEIN_STATE.")
    private @Nullable Path data;

    @Option(names = "--picture", paramLabel = "FILE", description = "The timeline as SVG. Default: beside the report.")
    private @Nullable Path picture;

    @Option(
            names = "--mutation",
            paramLabel = "NAME",
            description = "In a checkout: run the nodes with a deliberate defect, such as ack-before-commit.")
    private String mutation = "";

    public List<String> regions() {
        return regions;
    }

    /** The seed that was given, or else a new one at each call. */
    public long seed() {
        return seed == null ? System.nanoTime() : seed;
    }

    public Duration patience() {
        return Duration.ofSeconds(patienceSeconds);
    }

    /** The directory that was given, or else the name of a new one for this command. */
    public Path data(String command) {
        return data == null ? Runs.newDirectory(command) : data;
    }

    public Path picture(Path report) {
        String stem = String.valueOf(report.getFileName()).replaceFirst("\\.json$", "");
        return picture == null ? report.resolveSibling(stem + ".svg") : picture;
    }

    /** Empty for nodes without a defect. */
    public String mutation() {
        Checks.check(
                mutation.isEmpty() || RunOptions.class.getResource(DEFECTS) != null,
                "--mutation",
                mutation,
                "none outside a checkout, where scripts/drill adds the defects");
        return mutation;
    }
}
