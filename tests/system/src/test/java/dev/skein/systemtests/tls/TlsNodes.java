package dev.skein.systemtests.tls;

import dev.skein.server.SkeinServer;
import dev.skein.server.config.SkeinConfig;
import dev.skein.server.testing.TestNodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Nodes of one JVM, one a region named {@code region-a}, with certificates of one authority, on ports that were free a moment ago. */
final class TlsNodes {

    static final String CLUSTER = TestNodes.CLUSTER;

    private final Path directory;
    private final TestAuthority authority;
    private final TestNodes nodes;

    TlsNodes(Path directory, TestAuthority authority, String... regions) throws IOException {
        this.directory = directory;
        this.authority = authority;
        this.nodes =
                new TestNodes(directory, regions.length < 3 ? "[]" : "[{name: default, shards: 2}]", regions).withTls();
        for (String region : regions) {
            renew(region);
        }
        trust(authority.certificate());
    }

    /** Gives a node a new certificate. */
    void renew(String region) throws IOException {
        authority.node(CLUSTER, region, region + "-a").write(directory, region + "-a");
    }

    /** Gives a node a certificate of another authority. */
    void renew(String region, TestAuthority by) throws IOException {
        by.node(CLUSTER, region, region + "-a").write(directory, region + "-a");
    }

    /** What all nodes and clients believe. */
    void trust(String certificates) throws IOException {
        Files.writeString(trust(), certificates);
    }

    Path trust() {
        return directory.resolve("ca.pem");
    }

    Path certificate(String region) {
        return directory.resolve(region + "-a.pem");
    }

    String peer(String region) {
        return nodes.peer(region);
    }

    String client(String region) {
        return nodes.client(region);
    }

    /** The configuration of a region's node; more options of its TLS part, each on a line of its own. */
    SkeinConfig config(String region, String... options) {
        return SkeinConfig.parse(text(region, options), "test.yaml");
    }

    String text(String region, String... options) {
        StringBuilder text = new StringBuilder(nodes.text(region));
        for (String option : options) {
            text.append("    ").append(option).append('\n');
        }
        return text.toString();
    }

    List<SkeinServer> startAll() {
        return nodes.startAll();
    }
}
