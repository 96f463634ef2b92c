package dev.skein.benchmarks.workload;

import dev.skein.benchmarks.harness.RunningTarget;
import dev.skein.benchmarks.report.Figures;
import dev.skein.benchmarks.report.Shape;
import java.util.List;

/** What a crowd costs: viewers of one room, and users with 20 rooms each, at two sizes. */
final class Audiences implements OwnWorkload {

    /** At most so many viewers act per second, unless {@code --rate} says otherwise. Each costs two writes a room. */
    private static final int ACTING = 500;

    @Override
    public String name() {
        return "audience";
    }

    @Override
    public String about() {
        return "signed-in WebSockets open rooms, react, mark them read, type, come and go; then a gateway is killed";
    }

    @Override
    public List<Shape> shapes() {
        return List.of(
                new Shape(100, 4, 1, 500).withRate(ACTING),
                new Shape(100, 4, 1, 5_000).withRate(ACTING),
                new Shape(100, 4, 100, 100).withRate(ACTING),
                new Shape(100, 4, 1_000, 1_000).withRate(ACTING));
    }

    @Override
    public Exercise open(RunningTarget target, Shape shape, Settings settings) {
        return new NotedExercise(note -> {
            try (AudienceRun run = new AudienceRun(target, shape, settings)) {
                Figures figures = run.measure();
                note.accept(run.note());
                return figures;
            }
        });
    }
}
