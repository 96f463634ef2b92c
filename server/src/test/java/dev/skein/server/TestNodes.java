package dev.skein.server;

import dev.skein.core.TimeSource;
import dev.skein.core.testing.FreePorts;
import dev.skein.server.config.SkeinConfig;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Configurations for nodes of one JVM, on ports that were free a moment ago. */
final class TestNodes {

    private final List<String> regions;
    private final String namespaces;
    private final Path directory;
    private final List<Integer> ports = new ArrayList<>();
    private String nodeOptions = "";
    private String nameSuffix = "-a";

    /** One node a region, named {@code region-a}. */
    TestNodes(Path directory, String namespaces, String... regions) {
        this.directory = directory;
        this.namespaces = namespaces;
        this.regions = List.of(regions);
        this.ports.addAll(FreePorts.take(2 * regions.length));
    }

    SkeinConfig config(String region) {
        return SkeinConfig.parse(text(region), "test.yaml");
    }

    String text(String region) {
        StringBuilder text =
                new StringBuilder("cluster:\n  name: test\n  timing: lan\n  regions: " + regions + "\n  nodes:\n");
        for (int i = 0; i < regions.size(); i++) {
            text.append(String.format(
                    "    - {id: %s, region: %s, zone: a, peer: \"127.0.0.1:%d\", client: \"127.0.0.1:%d\"}%n",
                    regions.get(i) + nameSuffix, regions.get(i), ports.get(2 * i), ports.get(2 * i + 1)));
        }
        return text + "  namespaces: " + namespaces + "\nnode:\n  id: " + region + nameSuffix
                + "\n  transport: plaintext\n  dataDirectory: " + directory.resolve(region + "-a")
                + "\n  logSegmentBytes: 4MiB\n" + nodeOptions;
    }

    /** Lines of YAML that every node's own part gets too, each with two blanks before it. */
    TestNodes withNodeOptions(String lines) {
        nodeOptions = lines;
        return this;
    }

    /** For clusters that run at the same time: JRaft registers replicas by node name, once for the JVM. */
    TestNodes withUniqueNames() {
        nameSuffix = "-" + ports.get(0);
        return this;
    }

    /** Starts all nodes; each needs the others, so each has a thread. */
    List<SkeinServer> startAll() {
        return startAll(region -> TimeSource.system());
    }

    /** The same, each with a clock of its own. */
    List<SkeinServer> startAll(Function<String, TimeSource> clockOf) {
        List<CompletableFuture<SkeinServer>> starting = regions.stream()
                .map(region -> CompletableFuture.supplyAsync(() -> start(region, clockOf), task -> {
                    new Thread(task, "start-" + region).start();
                }))
                .toList();
        return starting.stream().map(CompletableFuture::join).toList();
    }

    /** Stops the nodes without a handover, all at the same time, because each waits for its connections to close. */
    static void stopAll(Collection<SkeinServer> nodes) {
        nodes.stream()
                .map(node -> CompletableFuture.runAsync(
                        node::closeAtOnce, task -> new Thread(task, "stop-" + node.id()).start()))
                .toList()
                .forEach(CompletableFuture::join);
    }

    private SkeinServer start(String region, Function<String, TimeSource> clockOf) {
        return SkeinServer.start(config(region), clockOf.apply(region));
    }
}
