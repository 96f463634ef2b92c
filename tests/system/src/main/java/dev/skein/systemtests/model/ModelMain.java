package dev.skein.systemtests.model;

import dev.skein.core.Checks;
import dev.skein.local.process.Progress;
import dev.skein.local.run.Runs;
import dev.skein.systemtests.model.readers.OpenRooms;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** The command behind {@code scripts/model}. */
@Command(
        name = "model",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        usageHelpWidth = 110,
        description = {
            "Runs random operations on real nodes, and compares every reader with a reference model.",
            "",
            "Exit codes: 0 no difference, 1 a difference or a failed start, 2 usage.",
            ""
        })
public final class ModelMain implements Callable<Integer> {

    @Option(names = "--seed", paramLabel = "N", description = "The first seed; later ones count up (default: random).")
    private long firstSeed = ThreadLocalRandom.current().nextInt(1_000_000_000);

    @Option(names = "--minutes", paramLabel = "N", description = "Start new seeds for this long (default: one seed).")
    private int minutes;

    @Option(names = "--steps", paramLabel = "N", description = "Operations per seed (${DEFAULT-VALUE}).")
    private int steps = 40;

    @Option(names = "--only", split = ",", paramLabel = "STEP", description = "Run only these steps of the seed.")
    private List<Integer> only = List.of();

    @Option(
            names = "--shrink-minutes",
            paramLabel = "N",
            description = "How long to shorten a failing sequence (${DEFAULT-VALUE}).")
    private int shrinkMinutes = 5;

    @Option(names = "--keep-going", description = "Continue with the next seed after a failure.")
    private boolean keepGoing;

    @Option(names = "--json", description = "Print one JSON object per seed.")
    private boolean json;

    @Option(names = "--data", paramLabel = "DIR", description = "Directory of the clusters (default: .skein/model).")
    private Path data = Runs.stateDirectory().resolve("model");

    private final Progress progress = Progress.timed();
    private Optional<Path> clientJs = Optional.empty();

    public static void main(String[] args) {
        Runs.logOnlyErrors("ROOT");
        System.exit(Runs.commandLine(new ModelMain()).execute(args));
    }

    @Override
    public Integer call() throws IOException {
        Checks.check(steps >= 1 && steps <= 200, "--steps", steps, "1 to 200");
        Checks.check(minutes >= 0, "--minutes", minutes, "0 or more");
        Checks.check(shrinkMinutes >= 0, "--shrink-minutes", shrinkMinutes, "0 or more");
        progress.say("building client-js");
        clientJs = OpenRooms.buildClient(data.resolve("client-js"));
        if (clientJs.isEmpty()) {
            progress.say("npm is not on the PATH, so no rooms are opened");
        }
        BooleanSupplier hasTime = during(minutes);
        boolean passed = true;
        long seed = firstSeed;
        do {
            passed &= passes(seed++);
        } while (hasTime.getAsBoolean() && (passed || keepGoing));
        return passed ? 0 : 1;
    }

    private boolean passes(long seed) throws IOException {
        List<Operation> all = Generator.sequence(seed, steps);
        only.forEach(step -> Checks.check(step >= 1 && step <= all.size(), "--only", step, "1 to " + all.size()));
        List<Operation> chosen = only.isEmpty()
                ? all
                : only.stream().map(step -> all.get(step - 1)).toList();
        progress.say("seed " + seed);
        Optional<Trial.Failure> failure = Trial.run(chosen, data, clientJs, progress);
        if (failure.isEmpty()) {
            System.out.println(json ? result(seed, true) : "seed " + seed + ": passed");
        } else {
            progress.say("failed: " + failure.get().text());
            report(seed, all, Shrinker.shrink(failure.get(), this::tryShorter, during(shrinkMinutes)));
        }
        return failure.isEmpty();
    }

    private Optional<Trial.Failure> tryShorter(List<Operation> candidate) throws IOException {
        progress.say("shrinking: trying " + candidate.size() + " steps");
        return Trial.run(candidate, data, clientJs, Progress.silent());
    }

    private void report(long seed, List<Operation> all, Trial.Failure failure) {
        String numbers = failure.sequence().stream()
                .map(step -> String.valueOf(all.indexOf(step) + 1))
                .collect(Collectors.joining(","));
        String repeat = "scripts/model --seed " + seed + " --steps " + steps + " --only " + numbers;
        if (json) {
            ObjectNode result =
                    result(seed, false).put("failure", failure.text()).put("repeat", repeat);
            failure.sequence().stream().map(Operation::toString).forEach(result.putArray("sequence")::add);
            System.out.println(result);
        } else {
            System.out.println("seed " + seed + ": FAILED: " + failure.text());
            failure.sequence().forEach(step -> System.out.println("  " + step));
            System.out.println("to repeat: " + repeat);
        }
    }

    private static ObjectNode result(long seed, boolean passed) {
        return JsonNodeFactory.instance.objectNode().put("seed", seed).put("passed", passed);
    }

    private static BooleanSupplier during(int minutes) {
        long start = System.nanoTime();
        return () -> System.nanoTime() - start < TimeUnit.MINUTES.toNanos(minutes);
    }
}
