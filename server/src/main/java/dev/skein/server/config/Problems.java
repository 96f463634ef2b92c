package dev.skein.server.config;

import dev.skein.core.Checks;
import dev.skein.core.text.Printable;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Collects what is wrong with a configuration, so that one run tells all of it. */
final class Problems {

    private static final int LINES_MAX = 50;

    private final List<String> lines = new ArrayList<>();
    private int notShown;

    void add(String name, Object value, String expected) {
        add(Checks.text(name, value, expected));
    }

    void add(String line) {
        if (lines.size() < LINES_MAX) {
            lines.add(Printable.escape(line));
        } else {
            notShown++;
        }
    }

    /** The result of a step, or empty after adding the message of its {@link IllegalArgumentException}. */
    <T> Optional<T> attempt(Supplier<T> step) {
        try {
            return Optional.of(step.get());
        } catch (IllegalArgumentException refused) {
            add(String.valueOf(refused.getMessage()));
            return Optional.empty();
        }
    }

    /** Refuses the configuration if anything was added. */
    void refuseIfAny() {
        if (lines.isEmpty()) {
            return;
        }
        List<String> all = new ArrayList<>(lines);
        if (notShown > 0) {
            all.add("and " + notShown + " more");
        }
        throw new ConfigException(all);
    }
}
