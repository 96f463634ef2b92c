package dev.skein.server.testing;

import dev.skein.core.TimeSource;
import dev.skein.core.testing.FreePorts;
import dev.skein.server.SkeinServer;
import dev.skein.server.config.SkeinConfig;
import dev.skein.server.embedded.EmbeddedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The cluster fixture: real nodes in this JVM, on ports that were free a moment ago. A node is named by its place,
 * {@code region-zone}; a region alone means its zone {@code a}.
 */
public final class TestNodes {
    public static final String CLUSTER = "test";

    private final Path directory;
    private final String namespaces;
    private final List<String> places;
    private final List<Integer> ports;
    private String nodeOptions = "";
    private String nameSuffix = "";
    private boolean tls;

    /** @param namespaces as one line of YAML */
    public TestNodes(Path directory, String namespaces, String... founders) {
        this.directory = directory;
        this.namespaces = namespaces;
        this.places = Stream.of(founders).map(TestNodes::place).toList();
        this.ports = FreePorts.take(2 * founders.length);
    }

    /** Lines of YAML that every node's own part gets too, each with two blanks before it. */
    public TestNodes withNodeOptions(String lines) {
        nodeOptions = lines;
        return this;
    }

    /** Switches access control on, in addition to the options so far. */
    public TestNodes withRootKey(String key) throws IOException {
        return withNodeOptions(
                nodeOptions + "  access: {rootKey: '" + Files.writeString(directory.resolve("root"), key) + "'}\n");
    }

    /** The directory must have {@code ca.pem}, and each node's {@code ID.pem} and {@code ID-key.pem}. */
    public TestNodes withTls() {
        tls = true;
        return this;
    }

    /** For clusters that run at the same time: JRaft registers replicas by node name, once for the JVM. */
    public TestNodes withUniqueNames() {
        nameSuffix = "-" + ports.get(0);
        return this;
    }

    public String peer(String founder) {
        return "127.0.0.1:" + ports.get(2 * places.indexOf(place(founder)));
    }

    public String client(String founder) {
        return "127.0.0.1:" + ports.get(2 * places.indexOf(place(founder)) + 1);
    }

    public SkeinConfig config(String founder) {
        return SkeinConfig.parse(text(founder), "test.yaml");
    }

    /** A founder's configuration file, which ends in its {@code node} part. */
    public String text(String founder) {
        String id = place(founder) + nameSuffix;
        List<String> regions =
                places.stream().map(place -> place.split("-", 2)[0]).distinct().toList();
        return """
                cluster:
                  name: %s
                  timing: lan
                  regions: %s
                  nodes:
                %s
                  namespaces: %s
                node:
                  id: %s
                  dataDirectory: %s
                  logSegmentBytes: 4MiB
                """.formatted(
                                CLUSTER,
                                regions,
                                places.stream().map(this::entry).collect(Collectors.joining("\n")),
                                namespaces,
                                id,
                                directory.resolve(place(founder)))
                + transport(id)
                + nodeOptions;
    }

    /** Starts all founders, or starts them again on what they have on disk. */
    public EmbeddedCluster start() {
        return start(region -> TimeSource.system());
    }

    /** The same with a clock for each region. */
    public EmbeddedCluster start(Function<String, TimeSource> clockOf) {
        return EmbeddedCluster.start(
                places.stream().map(this::config).toList(),
                config -> clockOf.apply(config.node().self().region()));
    }

    /** For a test that stops the nodes itself. */
    public List<SkeinServer> startAll() {
        return start().servers();
    }

    /** Starts founders whose files the test has edited. */
    public static List<SkeinServer> startAll(Stream<String> files) {
        return EmbeddedCluster.start(
                        files.map(file -> SkeinConfig.parse(file, "test.yaml")).toList())
                .servers();
    }

    /** A gateway-only node that joins through the seed. It is plaintext unless the options have {@code tls}. */
    public static SkeinConfig gateway(String id, String region, String seed, String options) {
        String text = """
                cluster: {name: %s, seeds: ["%s"]}
                node:
                  id: %s
                  role: gateway
                  region: %s
                  peer: "127.0.0.1:%d"
                  client: "127.0.0.1:%d"
                """.formatted(CLUSTER, seed, id, region, FreePorts.take(), FreePorts.take());
        boolean encrypted = options.lines().anyMatch(line -> line.startsWith("  tls:"));
        return SkeinConfig.parse(text + (encrypted ? "" : "  transport: plaintext\n") + options, "gateway.yaml");
    }

    /** Stops the nodes without a handover, all at the same time, because each waits for its connections to close. */
    public static void stopAll(Collection<SkeinServer> nodes) {
        nodes.stream()
                .map(node -> CompletableFuture.runAsync(
                        node::closeAtOnce, task -> new Thread(task, "stop-" + node.id()).start()))
                .toList()
                .forEach(CompletableFuture::join);
    }

    private String entry(String place) {
        String[] parts = place.split("-", 2);
        return "    - {id: %s, region: %s, zone: %s, peer: \"%s\", client: \"%s\"}"
                .formatted(place + nameSuffix, parts[0], parts[1], peer(place), client(place));
    }

    private String transport(String id) {
        return !tls ? "  transport: plaintext\n" : """
                  tls:
                    certificate: "%1$s/%2$s.pem"
                    key: "%1$s/%2$s-key.pem"
                    trust: "%1$s/ca.pem"
                    reload: 100ms
                """.formatted(directory, id);
    }

    private static String place(String founder) {
        return founder.contains("-") ? founder : founder + "-a";
    }
}
