package dev.skein.benchmarks.age;

import dev.skein.core.FileTree;
import dev.skein.local.process.Progress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Runs the parts of the workload. When one fails, it gets a row that says so, and the others still run. */
public final class AgeBench {

    public static final String NAME = "age";
    public static final String ABOUT = "whether costs grow with retained history; runs alone, see --parts and --scale";

    private interface Measurement {
        void measure(Run run) throws IOException;
    }

    /** Parts that share their data. */
    private record Stage(String name, Measurement measurement, List<Part> parts) {}

    private static final List<Stage> STAGES = List.of(
            new Stage("apply", ApplyCost::measure, List.of(Part.APPLY)),
            new Stage("files", OpenFiles::measure, List.of(Part.FILES)),
            new Stage("expiry", Expiry::measure, List.of(Part.EXPIRY)),
            new Stage(
                    "history",
                    History::measure,
                    List.of(Part.HEAP, Part.CRASH, Part.SNAPSHOT, Part.WIPE, Part.FULL_DISK)),
            new Stage("storage", Storage::measure, List.of(Part.STORAGE)));

    private AgeBench() {}

    /** Blocks until every part has run. */
    public static AgeReport run(AgePlan plan, Progress progress) throws IOException {
        AgeReport report = new AgeReport(plan.scale());
        for (Stage stage : STAGES) {
            if (stage.parts().stream().anyMatch(plan::has)) {
                progress.say(NAME + ": " + stage.name());
                Path directory = Files.createDirectories(plan.data().resolve(NAME + "-" + stage.name()));
                run(stage, new Run(plan, directory.toAbsolutePath(), report, progress));
            }
        }
        return report;
    }

    private static void run(Stage stage, Run run) throws IOException {
        try {
            stage.measurement().measure(run);
        } catch (IOException | RuntimeException failure) {
            run.say("failed: " + failure);
            stage.parts().stream()
                    .filter(part -> !run.report().has(part))
                    .forEach(part -> run.found(Finding.failed(part, failure)));
        } finally {
            if (!run.plan().keepData()) {
                FileTree.delete(run.directory());
            }
        }
    }
}
