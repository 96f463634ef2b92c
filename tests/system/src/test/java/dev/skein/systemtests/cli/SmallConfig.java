package dev.skein.systemtests.cli;

import dev.skein.local.process.Ports;
import dev.skein.server.SkeinServer;
import dev.skein.server.config.SkeinConfig;
import dev.skein.server.testing.TestNodes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** The least configuration for up to three nodes of one region, addressed as {@code localhost}. */
final class SmallConfig {

    private final Path directory;
    private final List<Integer> ports = Ports.free(6);
    private final List<String> foundingZones;

    SmallConfig(Path directory, String... foundingZones) throws IOException {
        this.directory = directory;
        this.foundingZones = List.of(foundingZones);
    }

    String text(int node, String zone) {
        List<String> founders = new ArrayList<>();
        for (int i = 0; i < foundingZones.size(); i++) {
            founders.add("{" + identity(i, foundingZones.get(i)) + "}");
        }
        return """
                cluster: {name: dev, regions: [local], nodes: %s, namespaces: [{name: default, shards: 2}]}
                node: {%s, dataDirectory: '%s', transport: plaintext, logSegmentBytes: 4MiB}
                """.formatted(founders, identity(node, zone), directory.resolve("n" + node));
    }

    SkeinServer start(int node, String zone) {
        return SkeinServer.start(SkeinConfig.parse(text(node, zone), "small.yaml"));
    }

    /** Founding nodes wait for each other, so each starts on a thread of its own. */
    List<SkeinServer> startFounders() {
        return TestNodes.startAll(
                IntStream.range(0, foundingZones.size()).mapToObj(node -> text(node, foundingZones.get(node))));
    }

    private String identity(int node, String zone) {
        return "id: n%d, region: local, zone: %s, peer: 'localhost:%d', client: 'localhost:%d'"
                .formatted(node, zone, ports.get(2 * node), ports.get(2 * node + 1));
    }
}
