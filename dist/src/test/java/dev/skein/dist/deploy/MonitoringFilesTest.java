package dev.skein.dist.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.server.SkeinServer;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The alerts, the dashboard and the autoscaler use only metrics and labels that the server has. */
class MonitoringFilesTest {

    private static final Set<String> TARGET_LABELS = Set.of("job", "instance", "region");
    private static final Pattern GROUPING = Pattern.compile("\\b(?:by|on) \\(([^)]*)\\)");

    /** The labels of every metric. */
    private static final Map<String, List<String>> METRICS = new HashMap<>();

    @BeforeAll
    static void readTheCatalogue() throws IOException {
        Properties help = new Properties();
        try (InputStream in = SkeinServer.class.getResourceAsStream("runtime/metrics/help.properties")) {
            help.load(in);
        }
        for (String key : help.stringPropertyNames()) {
            List<String> parts = List.of(key.split("[{,}]"));
            METRICS.put(parts.get(0), parts.subList(1, parts.size()));
            if (parts.contains("quantile")) {
                METRICS.put(
                        parts.get(0).replace("_seconds", "_duration_seconds_bucket"),
                        parts.stream()
                                .skip(1)
                                .map(label -> label.equals("quantile") ? "le" : label)
                                .toList());
            }
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "monitoring/alerts.yaml",
                "monitoring/dashboard.json",
                "monitoring/prometheus-adapter.yaml",
                "helm/skein/templates/gateways.yaml"
            })
    void everyMetricExists(String file) {
        List<String> used = DeployFiles.metricsIn(DeployFiles.text(file));
        assertFalse(used.isEmpty());
        assertEquals(
                List.of(),
                used.stream().filter(name -> !METRICS.containsKey(name)).toList());
    }

    @Test
    void queriesGroupByLabelsThatTheirMetricsHave() {
        Stream.concat(DeployFiles.alertQueries().stream(), DeployFiles.dashboardQueries().stream())
                .forEach(query -> {
                    Set<String> known = new HashSet<>(TARGET_LABELS);
                    DeployFiles.metricsIn(query).forEach(name -> known.addAll(METRICS.getOrDefault(name, List.of())));
                    GROUPING.matcher(query)
                            .results()
                            .forEach(labels -> assertTrue(
                                    known.containsAll(List.of(labels.group(1).split(", "))), query));
                });
    }

    @Test
    void everyAlertHasARuleTest() {
        String tests = DeployFiles.text("monitoring/alerts-test.yaml");
        for (String alert : DeployFiles.tree("monitoring/alerts.yaml").findValuesAsString("alert")) {
            assertTrue(tests.contains("alertname=\"" + alert + "\""), alert);
        }
    }
}
