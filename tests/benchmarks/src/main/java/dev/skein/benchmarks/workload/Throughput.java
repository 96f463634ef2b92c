package dev.skein.benchmarks.workload;

import dev.skein.benchmarks.harness.RunningTarget;
import dev.skein.benchmarks.report.Shape;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** A saturated system; see {@link Saturation}. */
record Throughput(String name, String about, List<Shape> shapes) implements Workload {

    static Throughput throughput() {
        List<Shape> shapes = new ArrayList<>();
        for (int payload : new int[] {100, 1_024}) {
            for (int shards : new int[] {1, 12, 96}) {
                shapes.add(Shape.of(payload, shards, 1));
                shapes.add(Shape.of(payload, shards, 10_000));
            }
        }
        return new Throughput("throughput", "as many messages as are acknowledged, over shards and channels", shapes);
    }

    @Override
    public Exercise open(RunningTarget target, Shape shape, Settings settings) throws IOException {
        return new Saturation(target, shape, settings);
    }
}
