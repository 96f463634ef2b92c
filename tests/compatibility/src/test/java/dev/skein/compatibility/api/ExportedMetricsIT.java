package dev.skein.compatibility.api;

import static dev.skein.core.testing.Eventually.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.client.OutgoingMessage;
import dev.skein.client.SkeinClient;
import dev.skein.server.SkeinServer;
import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The reference has every metric that a cluster exports, with its labels and with the samples of its type. */
class ExportedMetricsIT {
    private static final Pattern DOCUMENTED = Pattern.compile("(?m)^- `(skein_\\w+)(\\S*)` \\((\\w+),");
    private static final Pattern SAMPLE = Pattern.compile("(?m)^(skein_\\w+)(\\S*) ");
    private static final Pattern LABEL = Pattern.compile("(\\w+)=\"");

    /** These are named after the JVM's collectors and memory pools, which differ between JVMs. */
    private static final Pattern JVM_SPECIFIC = Pattern.compile("skein_jvm_(gc|memory_pools)_.*");

    @TempDir
    Path directory;

    @Test
    void everyExportedMetricIsInTheReference() throws IOException {
        Set<String> exported = new TreeSet<>();
        try (ProbedCluster cluster = ProbedCluster.start(directory);
                SkeinClient client = cluster.client()) {
            eventually(() -> client.blocking().publish("chat:room", OutgoingMessage.of("hello")));
            for (SkeinServer server : cluster.servers()) {
                exported.addAll(exported(server));
            }
        }
        assertTrue(exported.size() > 100, exported::toString);
        exported.removeAll(documented());
        assertEquals(Set.of(), exported, "metrics and labels that help.properties or metrics.md lacks");
    }

    /** Each name alone, and with each of its labels. */
    private static Set<String> exported(SkeinServer server) throws IOException {
        URI uri = URI.create("http://" + server.metricsAddress().orElseThrow() + "/metrics");
        Set<String> names = new HashSet<>();
        try (InputStream page = uri.toURL().openConnection(Proxy.NO_PROXY).getInputStream()) {
            for (Matcher sample = SAMPLE.matcher(new String(page.readAllBytes(), UTF_8)); sample.find(); ) {
                String name = sample.group(1);
                names.add(name);
                LABEL.matcher(sample.group(2)).results().forEach(label -> names.add(name + "{" + label.group(1) + "}"));
            }
        }
        names.removeIf(JVM_SPECIFIC.asMatchPredicate());
        return names;
    }

    private static Set<String> documented() throws IOException {
        Set<String> names = new HashSet<>();
        String page = Files.readString(Path.of("../../docs/reference/metrics.md"));
        for (Matcher entry = DOCUMENTED.matcher(page); entry.find(); ) {
            List<String> samples = switch (entry.group(3)) {
                case "histogram" -> List.of("_bucket", "_bucket{le}", "_count", "_sum");
                case "summary" -> List.of("", "{quantile}", "_count", "_sum");
                default -> List.of("");
            };
            for (String suffix : samples) {
                String sample = entry.group(1) + suffix;
                names.add(sample);
                Stream.of(entry.group(2).split("[{,}]")).forEach(label -> names.add(sample + "{" + label + "}"));
            }
        }
        return names;
    }
}
