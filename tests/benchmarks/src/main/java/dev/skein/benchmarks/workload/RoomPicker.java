package dev.skein.benchmarks.workload;

import dev.skein.benchmarks.report.Shape;
import java.util.SplittableRandom;
import java.util.function.Supplier;

/** Picks channels by their popularity. Used by one thread. */
final class RoomPicker implements Supplier<String> {

    private final Shape shape;
    private final SplittableRandom random;
    private int unvisited;

    private RoomPicker(Shape shape, long seed, int unvisited) {
        this.shape = shape;
        this.random = new SplittableRandom(seed);
        this.unvisited = unvisited;
    }

    /** Picks every channel once first, so that all of them exist. */
    static RoomPicker forPublisher(Shape shape) {
        return new RoomPicker(shape, 1, shape.channels());
    }

    static RoomPicker forReader(Shape shape) {
        return new RoomPicker(shape, 2, 0);
    }

    static String name(int number) {
        return "c" + number;
    }

    @Override
    public String get() {
        if (unvisited > 0) {
            return name(--unvisited);
        }
        // A rank whose logarithm is uniform follows Zipf's law with exponent 1.
        return name(
                shape.skew() == 0
                        ? random.nextInt(shape.channels())
                        : (int) Math.pow(shape.channels() + 1.0, random.nextDouble()) - 1);
    }
}
