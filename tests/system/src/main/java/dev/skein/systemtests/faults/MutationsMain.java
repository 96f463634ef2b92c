package dev.skein.systemtests.faults;

import dev.skein.core.FileTree;
import dev.skein.local.process.Progress;
import dev.skein.local.run.Runs;
import dev.skein.systemtests.faults.plan.Mutant;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import tools.jackson.databind.json.JsonMapper;

/**
 * The command behind {@code scripts/mutations}. Exit codes: 0 every mutation was caught by its checker, 1 one survived, 2 usage.
 */
@Command(
        name = "mutations",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        usageHelpWidth = 110,
        description = {
            "Tests the checkers: runs nodes with one deliberate defect at a time, and expects a certain"
                    + " checker to report it.",
            "",
            "Exit codes: 0 every mutation was caught by its checker, 1 one survived, 2 usage.",
            ""
        })
public final class MutationsMain implements Callable<Integer> {

    private static final int SURVIVED = 1;

    @Option(names = "--list", description = "List the mutations and exit.")
    private boolean list;

    @Option(names = "--only", split = ",", paramLabel = "NAME", description = "Mutations by name, or M-a to M-z (all).")
    private List<String> only = List.of();

    @Option(names = "--seed", paramLabel = "N", description = "Seed of all random choices (${DEFAULT-VALUE}).")
    private long seed = 1;

    @Option(
            names = "--patience-seconds",
            paramLabel = "N",
            description = "How long to wait for what a defect may withhold for ever (${DEFAULT-VALUE}).")
    private int patienceSeconds = 6;

    @Option(names = "--json", paramLabel = "FILE", description = "The table as JSON.")
    private @Nullable Path json;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "Directory of the clusters (default: .skein/mutations).")
    private Path data = Path.of(".skein", "mutations");

    /** Entry point. */
    public static void main(String[] args) {
        System.exit(commandLine().execute(args));
    }

    public static CommandLine commandLine() {
        return Runs.commandLine(new MutationsMain());
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        List<Mutant> chosen =
                only.isEmpty() ? Mutant.all() : only.stream().map(Mutant::named).toList();
        if (list) {
            chosen.forEach(mutant ->
                    System.out.println(line(mutant) + "  " + mutant.checker().rule()));
            return 0;
        }
        Runs.quietClients();
        List<MutantRun> runs = new ArrayList<>();
        for (Mutant mutant : chosen) {
            runs.add(run(mutant));
        }
        System.out.print(table(runs));
        if (json != null) {
            JsonMapper.builderWithJackson2Defaults()
                    .build()
                    .writerWithDefaultPrettyPrinter()
                    .writeValue(
                            json.toFile(), runs.stream().map(MutantRun::toJson).toList());
        }
        return runs.stream().allMatch(MutantRun::isCaught) ? 0 : SURVIVED;
    }

    /** The directory of one that survived is left for looking at. */
    private MutantRun run(Mutant mutant) throws IOException, InterruptedException {
        Progress progress = Progress.timed();
        progress.say(mutant.letter() + " " + mutant.word());
        Path directory = data.resolve(mutant.word());
        FileTree.delete(directory);
        MutantRun run = MutantRun.of(mutant, seed, directory, Duration.ofSeconds(patienceSeconds), progress);
        progress.say((run.isCaught() ? "caught: " : "SURVIVED: ") + run.rules());
        if (run.isCaught()) {
            FileTree.delete(directory);
        }
        return run;
    }

    private static String line(Mutant mutant) {
        return String.format(Locale.ROOT, "%-5s %-24s %-16s", mutant.letter(), mutant.word(), mutant.scenarios());
    }

    private static String table(List<MutantRun> runs) {
        StringBuilder text = new StringBuilder();
        for (MutantRun run : runs) {
            text.append(String.format(
                    Locale.ROOT,
                    "%s  %-8s by %-4s after %5.1f s; violated: %s%n",
                    line(run.mutant()),
                    run.isCaught() ? "caught" : "SURVIVED",
                    run.mutant().checker().rule(),
                    run.millis() / 1e3,
                    run.rules()));
            if (!run.isCaught()) {
                text.append(String.format(Locale.ROOT, "      to repeat: %s%n", run.again()));
            }
        }
        long caught = runs.stream().filter(MutantRun::isCaught).count();
        text.append(String.format(Locale.ROOT, "%d of %d mutations were caught%n", caught, runs.size()));
        return text.toString();
    }
}
