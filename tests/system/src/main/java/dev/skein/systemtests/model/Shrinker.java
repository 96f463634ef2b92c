package dev.skein.systemtests.model;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Shortens a failing sequence by removing ever smaller parts of it, as in delta debugging. */
final class Shrinker {

    /** Runs a candidate. */
    interface Runner {
        Optional<Trial.Failure> run(List<Operation> sequence) throws IOException;
    }

    private Shrinker() {}

    /** Stops when no single step can be removed, or when there is no time left. */
    static Trial.Failure shrink(Trial.Failure failure, Runner runner, BooleanSupplier hasTime) throws IOException {
        Trial.Failure shortest = failure;
        for (int size = Math.max(1, failure.sequence().size() / 2); size >= 1; size /= 2) {
            // The last step is the one that fails, so it stays.
            int end = shortest.sequence().size() - 1;
            while (end > 0 && hasTime.getAsBoolean()) {
                int start = Math.max(0, end - size);
                List<Operation> candidate = new ArrayList<>(shortest.sequence());
                candidate.subList(start, end).clear();
                shortest = runner.run(candidate).orElse(shortest);
                end = Math.min(start, shortest.sequence().size() - 1);
            }
        }
        return shortest;
    }
}
