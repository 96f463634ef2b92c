package dev.skein.server.runtime.metrics;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.stream.Collectors;

/** The help texts of all metrics, from {@code help.properties} beside this class. */
final class MetricHelp {
    /** The text of a metric that the file lacks. A test fails if a running node exposes it. */
    static final String MISSING = "No description.";

    private static final Map<String, String> TEXTS = load().entrySet().stream()
            .collect(Collectors.toUnmodifiableMap(
                    entry -> entry.getKey().replaceFirst("\\{.*", ""), Map.Entry::getValue));

    private MetricHelp() {}

    /** The text of a metric, by its Prometheus name. */
    static String of(String name) {
        // The names of collectors and memory pools differ between JVMs.
        String key = name.replaceFirst("^(skein_jvm_(?:gc|memory_pools))_.+?_(used_after_gc|[a-z]+)$", "$1_*_$2");
        return TEXTS.getOrDefault(key, MISSING);
    }

    /** The texts by name and labels, such as <code>skein_link_up{peer}</code>. */
    static Map<String, String> load() {
        try (InputStream in = Objects.requireNonNull(MetricHelp.class.getResourceAsStream("help.properties"))) {
            Properties texts = new Properties();
            texts.load(in);
            return texts.stringPropertyNames().stream().collect(Collectors.toMap(key -> key, texts::getProperty));
        } catch (IOException broken) {
            throw new UncheckedIOException(broken);
        }
    }
}
