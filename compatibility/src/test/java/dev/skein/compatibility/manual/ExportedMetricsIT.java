package dev.skein.compatibility.manual;

import static dev.skein.core.testing.Eventually.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.cli.SkeinCli;
import dev.skein.client.ClientTls;
import dev.skein.client.Credential;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.SkeinClient;
import dev.skein.server.SkeinServer;
import dev.skein.server.config.SkeinConfig;
import dev.skein.server.embedded.EmbeddedCluster;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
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

    private static final String ROOT_KEY = "root.this-secret-opens-only-the-probed-cluster";

    /** The ports are next to those of the fixtures. */
    private static final String CONFIGURATION = """
            cluster:
              name: probed
              timing: lan
              regions: [us]
              nodes:
                - {id: a, region: us, zone: a, peer: "127.0.0.1:10881", client: "127.0.0.1:10882"}
                - {id: b, region: us, zone: b, peer: "127.0.0.1:10883", client: "127.0.0.1:10884"}
                - {id: c, region: us, zone: c, peer: "127.0.0.1:10885", client: "127.0.0.1:10886"}
              namespaces: [{name: chat, shards: 1, retention: {messages: 2}}]
            node:
              id: $ID
              dataDirectory: '$DIR/$ID'
              logSegmentBytes: 4MiB
              metrics: "127.0.0.1:0"
              tls: {certificate: '$DIR/$ID.pem', key: '$DIR/$ID-key.pem', trust: '$DIR/ca.pem'}
              access: {rootKey: '$DIR/root.key'}
              edge:
                listen: "127.0.0.1:0"
                tls: {certificate: '$DIR/$ID.pem', key: '$DIR/$ID-key.pem'}
            """;

    @TempDir
    Path directory;

    @Test
    void everyExportedMetricIsInTheReference() throws IOException {
        Set<String> exported = new TreeSet<>();
        try (EmbeddedCluster cluster = start();
                SkeinClient client = connect(cluster.server("a"))) {
            eventually(() -> client.blocking().publish("chat:room", OutgoingMessage.of("hello")));
            for (String node : cluster.running()) {
                exported.addAll(exported(cluster.server(node)));
            }
        }
        assertTrue(exported.size() > 100, exported::toString);
        exported.removeAll(documented());
        assertEquals(Set.of(), exported, "metrics and labels that help.properties or metrics.md lacks");
    }

    private EmbeddedCluster start() throws IOException {
        Files.writeString(directory.resolve("root.key"), ROOT_KEY);
        StringWriter output = new StringWriter();
        PrintWriter out = new PrintWriter(output);
        int status = SkeinCli.execute(
                out,
                out,
                "certificates",
                "--cluster=probed",
                "--node=us/a",
                "--node=us/b",
                "--node=us/c",
                "--directory=" + directory);
        assertEquals(0, status, output::toString);
        return EmbeddedCluster.start(Stream.of("a", "b", "c")
                .map(id -> CONFIGURATION.replace("$ID", id).replace("$DIR", directory.toString()))
                .map(text -> SkeinConfig.parse(text, "probed.yaml"))
                .toList());
    }

    private SkeinClient connect(SkeinServer server) {
        return SkeinClient.builder()
                .endpoints(server.clientAddress())
                .tls(new ClientTls(Optional.of(directory.resolve("ca.pem")), Optional.empty(), Optional.empty()))
                .credential(Credential.apiKey(ROOT_KEY))
                .build();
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
        String page = Files.readString(Path.of("../docs/reference/metrics.md"));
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
