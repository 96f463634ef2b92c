package dev.skein.server.runtime.metrics;

import static dev.skein.core.testing.ReferencePage.escape;
import static dev.skein.core.testing.ReferencePage.item;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.MetricRegistry;
import dev.skein.core.testing.ReferencePage;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Generates {@code docs/reference/metrics.md} from the help texts that {@code /metrics} serves. {@code
 * ExportedMetricsIT} compares the page's names and labels with those of a running cluster.
 */
class MetricsReferenceTest {

    private static final Pattern REGISTRATION = Pattern.compile(
            "\\.(?:meter|timer|histogram|counter|gauge|register|registerGauge)\\(\\s*\"([a-z][\\w.-]*)");

    /** The template places each group; a metric's group is the word after {@code skein_}. */
    @Test
    void thePageIsCurrent() throws IOException {
        Map<String, String> texts = new HashMap<>();
        new TreeMap<>(MetricHelp.load())
                .forEach((key, help) -> texts.merge(key.split("_", -1)[1], entry(key, help), String::concat));
        texts.put("seconds buckets", buckets("seconds"));
        texts.put("count buckets", buckets("distribution"));
        new ReferencePage("metrics").check(texts);
    }

    /** Finds also the metrics that a node registers only when something rare happens. */
    @Test
    void everyMetricThatTheCodeRegistersIsOnThePage() throws IOException {
        Set<String> registered = new TreeSet<>();
        for (String module : List.of("server", "replication", "region-router")) {
            try (Stream<Path> files = Files.walk(Path.of("..", module, "src/main/java"))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    REGISTRATION
                            .matcher(Files.readString(file))
                            .results()
                            .forEach(found -> registered.add(
                                    MetricName.parse(found.group(1)).family()));
                }
            }
        }
        Set<String> documented = MetricHelp.load().keySet();

        assertTrue(registered.contains("skein_catchup_failures"), registered::toString);
        registered.removeIf(name -> documented.stream().anyMatch(key -> key.startsWith(name)));
        assertEquals(Set.of(), registered, "metrics that help.properties lacks");
    }

    private static String entry(String key, String help) {
        String[] parts = key.split("[{,}]", -1);
        String name = parts[0];
        List<String> labels = new ArrayList<>(List.of(parts).subList(1, Math.max(1, parts.length - 1)));
        String unit = unit(name, help);
        if (labels.remove("quantile")) {
            String histogram =
                    name.endsWith("_seconds") ? name.replace("_seconds", "_duration_seconds") : name + "_distribution";
            return line(histogram, "histogram", unit, labels, help)
                    + line(name, "summary", unit, labels, "Recent quantiles of the same values.");
        }
        return line(name, name.endsWith("_total") ? "counter" : "gauge", unit, labels, help);
    }

    private static String line(String name, String type, String unit, List<String> labels, String help) {
        String labelled = labels.isEmpty() ? "" : "{" + String.join(",", labels) + "}";
        return item("`" + name + labelled + "` (" + type + ", " + unit + "): " + escape(help));
    }

    private static String unit(String name, String help) {
        if (name.contains("_bytes") || help.matches("(Bytes|Maximum bytes) .*")) {
            return "bytes";
        } else if (name.contains("_seconds")) {
            return "seconds";
        } else if (help.matches(".* in (milli|micro)seconds.*")) {
            return help.contains("micro") ? "microseconds" : "milliseconds";
        } else if (name.endsWith("_usage")) {
            return "ratio";
        }
        return help.startsWith("1 while") ? "0 or 1" : "number";
    }

    private static String buckets(String suffix) {
        MetricRegistry registry = new BucketedRegistry();
        registry.timer("a");
        registry.histogram("b");
        return Pattern.compile(suffix + "_bucket\\{le=\"([\\d.E-]+)\"")
                .matcher(new PrometheusText(registry).write())
                .results()
                .map(found ->
                        new BigDecimal(found.group(1)).stripTrailingZeros().toPlainString())
                .collect(Collectors.joining(", "));
    }
}
