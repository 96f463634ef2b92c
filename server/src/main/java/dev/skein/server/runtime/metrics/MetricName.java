package dev.skein.server.runtime.metrics;

import io.prometheus.metrics.model.snapshots.Labels;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A Dropwizard name taken apart: {@code link.up{peer=us-b}} is {@code skein_link_up} with the label
 * {@code peer="us-b"}.
 *
 * @param family in Prometheus' alphabet
 * @param labels sorted by name
 */
record MetricName(String family, Map<String, String> labels) {
    private static final Pattern LABELLED = Pattern.compile("([^{]*)\\{([^}]*)}(.*)");

    static MetricName parse(String dotted) {
        Matcher matcher = LABELLED.matcher(dotted);
        if (!matcher.matches()) {
            return new MetricName(family(dotted), Map.of());
        }
        String plain = matcher.group(1) + matcher.group(3);
        return new MetricName(family(plain), labels(matcher.group(2)));
    }

    Labels prometheusLabels() {
        return Labels.of(List.copyOf(labels.keySet()), List.copyOf(labels.values()));
    }

    private static Map<String, String> labels(String text) {
        Map<String, String> labels = new TreeMap<>();
        for (String pair : text.split(",")) {
            int equals = pair.indexOf('=');
            if (equals > 0) {
                labels.put(
                        word(pair.substring(0, equals).strip()),
                        pair.substring(equals + 1).strip());
            }
        }
        return labels;
    }

    private static String family(String dotted) {
        return "skein_" + word(dotted);
    }

    /** Anything outside Prometheus' alphabet becomes an underscore; camelCase becomes snake_case. */
    private static String word(String text) {
        return text.replaceAll("([a-z0-9])([A-Z])", "$1_$2")
                .replaceAll("[^A-Za-z0-9_]+", "_")
                .replaceAll("_+", "_")
                .replaceAll("_$", "")
                .toLowerCase(Locale.ROOT);
    }
}
