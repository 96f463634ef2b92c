package dev.skein.server.gateway.console;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The cluster's figures over the last minutes, one of each for every look. Used by one thread. */
final class Samples {

    private static final int KEPT = 180;

    private final ArrayDeque<Map<String, Double>> looks = new ArrayDeque<>();

    /** @param figures by the name of their line */
    void add(Map<String, Double> figures) {
        if (looks.size() == KEPT) {
            looks.remove();
        }
        looks.add(figures);
    }

    /** The oldest first. A look without the figure is null, which a chart shows as a gap. */
    Supplier<Map<String, List<@Nullable Double>>> lines() {
        List<Map<String, Double>> copy = List.copyOf(looks);
        return () -> {
            Map<String, List<@Nullable Double>> lines = new TreeMap<>();
            copy.forEach(look -> look.keySet().forEach(name -> lines.computeIfAbsent(name, _ -> line(copy, name))));
            return lines;
        };
    }

    private static List<@Nullable Double> line(List<Map<String, Double>> looks, String name) {
        List<@Nullable Double> line = new ArrayList<>();
        for (Map<String, Double> look : looks) {
            Double value = look.get(name);
            line.add(value == null ? null : Math.round(value * 100) / 100.0);
        }
        return line;
    }
}
