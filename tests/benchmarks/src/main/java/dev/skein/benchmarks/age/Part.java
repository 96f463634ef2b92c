package dev.skein.benchmarks.age;

import dev.skein.core.Checks;
import java.util.Arrays;
import java.util.Locale;

/** What the workload can measure, in the order of the report. */
public enum Part {
    HEAP,
    STORAGE,
    CRASH,
    SNAPSHOT,
    FILES,
    WIPE,
    EXPIRY,
    FULL_DISK,
    APPLY;

    /** The name on the command line and in JSON. */
    public String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** The part of this name. */
    public static Part named(String word) {
        String known = String.join(", ", Arrays.stream(values()).map(Part::word).toList());
        return Arrays.stream(values())
                .filter(part -> part.word().equals(word))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(Checks.text("parts", word, "one of " + known)));
    }
}
