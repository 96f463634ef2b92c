package dev.skein.systemtests.faults.participants;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/** Returns all its values in a random order, then all of them in another, and so on. Not thread-safe. */
final class Cycle<T> {

    private final List<T> values;
    private final Random random;
    private int next;

    Cycle(List<T> values, Random random) {
        this.values = new ArrayList<>(values);
        this.random = random;
    }

    T next() {
        if (next == 0) {
            Collections.shuffle(values, random);
        }
        T value = values.get(next);
        next = (next + 1) % values.size();
        return value;
    }
}
