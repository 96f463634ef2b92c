package dev.skein.benchmarks.workload;

import dev.skein.benchmarks.harness.RunningTarget;
import dev.skein.benchmarks.report.Figure;
import dev.skein.benchmarks.report.Row;
import dev.skein.benchmarks.report.Shape;
import java.io.IOException;
import java.util.List;

/** The load of {@link Latency} on three and on nine storage nodes, with the same shards and three replicas each. */
final class Nodes implements OwnWorkload {

    @Override
    public String name() {
        return "nodes";
    }

    @Override
    public String about() {
        return "CPU time per message at a fixed rate, with 3 and with 9 storage nodes in one region";
    }

    /** The rate must leave CPU time unused. On a saturated machine both clusters take all of it, and seem equal. */
    @Override
    public List<Shape> shapes() {
        Shape three = Shape.of(100, 12, 100).withRate(500);
        return List.of(three, three.withNodes(9));
    }

    @Override
    public Exercise open(RunningTarget target, Shape shape, Settings settings) throws IOException {
        return new Latency().open(target, shape, settings);
    }

    /** Bytes written per replica assume that every node has a replica of every shard. */
    @Override
    public List<Row> finish(List<Row> rows) {
        return rows.stream()
                .map(row -> row.with(row.figures().without(Figure.BYTES_WRITTEN)))
                .toList();
    }
}
