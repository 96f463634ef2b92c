package dev.skein.compatibility.api;

import dev.skein.cli.SkeinCli;
import dev.skein.client.ClientTls;
import dev.skein.client.Credential;
import dev.skein.client.SkeinClient;
import dev.skein.server.SkeinServer;
import dev.skein.server.config.SkeinConfig;
import dev.skein.server.embedded.EmbeddedCluster;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Three real nodes on loopback with every optional part enabled: TLS, access control, the edge and metrics. */
final class ProbedCluster implements AutoCloseable {
    // Fixed ports, next to the fixtures'. Test JVMs run side by side, so each has its own.
    private static final int PORT = 10881 + 6 * Integer.getInteger("skein.test.fork", 0);

    private static final String ROOT_KEY = "root.this-secret-opens-only-the-probed-cluster";
    private static final String EDGE_TLS = "    tls: {certificate: '$DIR/$ID.pem', key: '$DIR/$ID-key.pem'}\n";

    private final Path directory;
    private final EmbeddedCluster nodes;
    private final List<SkeinServer> servers;

    private ProbedCluster(Path directory, EmbeddedCluster nodes) {
        this.directory = directory;
        this.nodes = nodes;
        this.servers = nodes.running().stream().map(nodes::server).toList();
    }

    /** Only the last node's edge uses TLS. */
    static ProbedCluster start(Path directory) throws IOException {
        Files.writeString(directory.resolve("root.key"), ROOT_KEY);
        cli("certificates --cluster=probed --node=us/a --node=us/b --node=us/c", "--directory=" + directory);
        String template = """
            cluster:
              name: probed
              timing: lan
              regions: [us]
              nodes:
                - {id: a, region: us, zone: a, peer: "127.0.0.1:%d", client: "127.0.0.1:%d"}
                - {id: b, region: us, zone: b, peer: "127.0.0.1:%d", client: "127.0.0.1:%d"}
                - {id: c, region: us, zone: c, peer: "127.0.0.1:%d", client: "127.0.0.1:%d"}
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
            """.formatted(PORT, PORT + 1, PORT + 2, PORT + 3, PORT + 4, PORT + 5);
        List<SkeinConfig> configs = Stream.of("a", "b", "c")
                .map(id -> (template + (id.equals("c") ? EDGE_TLS : "")).replace("$ID", id))
                .map(text -> SkeinConfig.parse(text.replace("$DIR", directory.toString()), "probed.yaml"))
                .toList();
        return new ProbedCluster(directory, EmbeddedCluster.start(configs));
    }

    List<SkeinServer> servers() {
        return servers;
    }

    Path directory() {
        return directory;
    }

    /** A client of the first node. */
    SkeinClient client() {
        return SkeinClient.builder()
                .endpoints(servers.get(0).clientAddress())
                .followRoutes(false)
                .tls(new ClientTls(Optional.of(directory.resolve("ca.pem")), Optional.empty(), Optional.empty()))
                .credential(Credential.apiKey(ROOT_KEY))
                .build();
    }

    @Override
    public void close() {
        nodes.close();
    }

    private static void cli(String words, String... more) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int status = SkeinCli.execute(
                new PrintWriter(out),
                new PrintWriter(err),
                Stream.concat(Stream.of(words.split(" ")), Stream.of(more)).toArray(String[]::new));
        if (status != 0) {
            throw new IllegalStateException("skein " + words + ": exit status " + status + " (expected: 0): " + err);
        }
    }
}
