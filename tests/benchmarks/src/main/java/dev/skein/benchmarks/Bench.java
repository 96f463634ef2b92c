package dev.skein.benchmarks;

import dev.skein.benchmarks.harness.Durability;
import dev.skein.benchmarks.harness.RunningTarget;
import dev.skein.benchmarks.harness.Target;
import dev.skein.benchmarks.harness.TargetPlan;
import dev.skein.benchmarks.report.Figure;
import dev.skein.benchmarks.report.Figures;
import dev.skein.benchmarks.report.Row;
import dev.skein.benchmarks.report.Shape;
import dev.skein.benchmarks.workload.Settings;
import dev.skein.benchmarks.workload.Workload;
import dev.skein.core.FileTree;
import dev.skein.local.process.Progress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Runs workloads: for each shape one system after the other, each freshly started, so that what is compared was measured within minutes. A
 * system that fails gets a row that says so, and the others go on.
 */
final class Bench {

    private final BenchPlan plan;
    private final Progress progress;
    private int started;
    private boolean anyFailed;

    Bench(BenchPlan plan, Progress progress) {
        this.plan = plan;
        this.progress = progress;
    }

    /** Runs everything and answers a row for each system and shape. */
    List<Row> run() throws IOException {
        List<Row> all = new ArrayList<>();
        for (Workload workload : plan.workloads()) {
            progress.say(workload.name() + ": " + workload.about());
            List<Row> rows = new ArrayList<>();
            for (Shape shape : plan.shapes().apply(workload.shapes())) {
                for (Target target : plan.targets()) {
                    rows.addAll(rows(workload, shape, target));
                }
            }
            all.addAll(workload.finish(rows));
        }
        return List.copyOf(all);
    }

    /** Whether something did not run that should have. */
    boolean anyFailed() {
        return anyFailed;
    }

    private List<Row> rows(Workload workload, Shape shape, Target target) throws IOException {
        if (!workload.suits(target)) {
            return List.of();
        }
        Optional<String> missing = plan.tls() && !target.hasTls(workload.name())
                ? Optional.of("not measured (this workload has no TLS variant for it)")
                : target.missing();
        if (missing.isPresent()) {
            progress.say("  " + target.name() + ": " + missing.get());
            return List.of(Row.missing(workload.name(), target.name(), "-", shape, missing.get()));
        }
        List<Row> rows = new ArrayList<>();
        for (Durability durability : target.durabilities()) {
            boolean wanted =
                    durability == Durability.NONE || plan.durabilities().contains(durability);
            if (wanted && workload.suits(durability)) {
                rows.add(row(workload, shape, target, durability));
            }
        }
        if (rows.isEmpty()) {
            progress.say("  " + target.name() + ": not measured at the durability that was asked for");
        }
        return rows;
    }

    private Row row(Workload workload, Shape shape, Target target, Durability durability) throws IOException {
        progress.say("  " + target.name() + ", " + durability + ": " + shape.describe());
        Path directory = Files.createDirectories(plan.data().resolve(++started + "-" + target.name()));
        TargetPlan targetPlan = new TargetPlan(
                durability, shape.shards(), shape.nodes(), plan.tls(), directory, workload.retention(plan.settings()));
        try (RunningTarget running = target.start(targetPlan, progress)) {
            return measure(workload, shape, target, durability, running);
        } catch (IOException | RuntimeException failure) {
            anyFailed = true;
            progress.say("    failed: " + failure.getMessage());
            return Row.missing(workload.name(), target.name(), durability.toString(), shape, "failed: " + failure);
        } finally {
            if (!plan.keepData()) {
                FileTree.delete(directory);
            }
        }
    }

    private Row measure(Workload workload, Shape shape, Target target, Durability durability, RunningTarget running)
            throws IOException {
        List<Figures> runs = new ArrayList<>();
        progress.say("    warming up");
        Duration warmup =
                Collections.max(List.of(target.warmup(plan.settings().warmup()), workload.retention(plan.settings())));
        Settings settings = plan.settings().withWarmup(warmup);
        try (Workload.Exercise exercise = workload.open(running, shape, settings)) {
            for (int run = 1; run <= plan.repeat(); run++) {
                Figures figures = exercise.measure();
                runs.add(figures);
                progress.say("    run " + run + " of " + plan.repeat() + ": " + words(figures));
            }
            return new Row(
                    workload.name(),
                    target.name(),
                    durability.toString(),
                    shape,
                    plan.repeat(),
                    Figures.median(runs),
                    exercise.note());
        }
    }

    private static String words(Figures figures) {
        return figures.values().entrySet().stream()
                .filter(each -> !each.getKey().isCount())
                .filter(each -> each.getKey() != Figure.FAILED || each.getValue() > 0)
                .map(each -> String.format(
                        Locale.ROOT,
                        "%s %,." + each.getKey().decimals() + "f",
                        each.getKey().heading(),
                        each.getValue()))
                .collect(Collectors.joining(", "));
    }
}
