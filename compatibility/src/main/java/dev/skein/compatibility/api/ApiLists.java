package dev.skein.compatibility.api;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.SortedSet;

/** Records the lists of whichever release is on the class path. Arguments: its checkout, the baselines, a work area. */
public final class ApiLists {
    private ApiLists() {}

    public static void main(String[] args) throws Exception {
        Path baselines = Path.of(args[1]);
        for (var list : capture(Path.of(args[0]), baselines, Path.of(args[2])).entrySet()) {
            Files.write(baselines.resolve(list.getKey()), list.getValue());
        }
        System.exit(0);
    }

    /** Returns each list by its file name. Routes cannot be enumerated, so those in the baseline are tried. */
    static Map<String, SortedSet<String>> capture(Path checkout, Path baselines, Path work)
            throws IOException, ReflectiveOperationException {
        try (ProbedCluster cluster = ProbedCluster.start(work)) {
            SortedSet<String> routes = HttpSurface.routes(cluster, Files.readAllLines(baselines.resolve("routes.txt")));
            // The commands also cause the events whose metrics exist only after their first occurrence.
            SortedSet<String> jsonFields = JsonFields.of(cluster);
            HttpSurface.awaitMetric(cluster, "skein_router_rtt_micros");
            return Map.of(
                    "commands.txt",
                    Commands.of(checkout),
                    "configuration.txt",
                    ConfigurationKeys.all(),
                    "documented-metrics.txt",
                    HttpSurface.documentedMetrics(checkout),
                    "json-fields.txt",
                    jsonFields,
                    "metrics.txt",
                    HttpSurface.metrics(cluster),
                    "routes.txt",
                    routes,
                    "sealed-types.txt",
                    SealedTypes.all());
        }
    }
}
