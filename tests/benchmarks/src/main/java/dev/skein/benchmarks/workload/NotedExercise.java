package dev.skein.benchmarks.workload;

import dev.skein.benchmarks.report.Figures;
import java.io.IOException;
import java.util.function.Consumer;

/** An exercise that sets up everything anew in each run. Its note is that of the last run. */
final class NotedExercise implements Workload.Exercise {

    interface Run {
        Figures measure(Consumer<String> note) throws IOException;
    }

    private final Run run;
    private String note = "";

    NotedExercise(Run run) {
        this.run = run;
    }

    @Override
    public Figures measure() throws IOException {
        return run.measure(text -> note = text);
    }

    @Override
    public String note() {
        return note;
    }

    @Override
    public void close() {}
}
