package dev.skein.server.embedded.dev;

import dev.skein.server.config.CapabilityRules;
import dev.skein.server.config.SkeinConfig;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The addresses and the configuration of a development node. Its four ports are those of a local cluster's first node.
 *
 * @param port for gRPC clients; the peer port is just below it, and the metrics and gateway ports are just above
 * @param tokenSecret turns access control on; it verifies tokens, and is also an API key with every permission
 */
@SuppressWarnings("InlineFormatString") // the templates are long
record DevNode(int port, Optional<String> tokenSecret) {

    static final int DEFAULT_PORT = 7201;

    /** Below the range from which systems take the ports of outgoing connections. */
    private static final int RANDOM_PORT_MAX = 31_000;

    private static final int RANDOM_PORT_MIN = 11_000;
    private static final int ATTEMPTS = 100;
    private static final String HOST = "127.0.0.1";

    /** A directory below feature level 5 is identified by this cluster part, so it must not change. */
    private static final String CONFIGURATION = """
            cluster:
              name: dev
              regions: [local]
              nodes: [{id: dev, region: local, zone: a, peer: '%s', client: '%s'}]
              namespaces: [{name: default, shards: 2, presence: {enabled: true, joinLeave: asked}}]
            node:
              id: dev
              transport: plaintext
              metrics: '%s'
              edge: {listen: '%s', origins: ['http://localhost:*', 'http://127.0.0.1:*'], hooks: %s, hosts: %s}
              webhooks: {allow: %s}
              logSegmentBytes: 16MiB
              dataDirectory: %s
            """;

    private static final String ACCESS = """
              access:
                tokens: {secret: %1$s, audience: skein, holders: %2$s}
                apiKeys: [{name: dev, key: %1$s, clientPort: true, allow: %3$s}]
            """;

    private static final String HOOK = "{event: %s, endpoint: %s, httpHeaders: [Cookie, Origin]}";

    /** A node whose ports are free now. If none are found, {@link #takenPort} reports one that is not. */
    static DevNode onFreePorts(Optional<String> tokenSecret) {
        return ThreadLocalRandom.current()
                .ints(ATTEMPTS, RANDOM_PORT_MIN, RANDOM_PORT_MAX)
                .mapToObj(port -> new DevNode(port, tokenSecret))
                .filter(node -> node.takenPort().isEmpty())
                .findFirst()
                .orElseGet(() -> new DevNode(RANDOM_PORT_MIN, tokenSecret));
    }

    int firstPort() {
        return port - 1;
    }

    int lastPort() {
        return port + 2;
    }

    String client() {
        return address(port);
    }

    String metrics() {
        return address(port + 1);
    }

    String gateway() {
        return address(lastPort());
    }

    /**
     * @param webhookAllow the entries of {@code node.webhooks.allow}
     * @param hooks the endpoints of the gateway's hooks, by event
     * @param hosts the names under which the gateway responds, besides loopback
     * @param holders who holds the tokens
     */
    SkeinConfig config(
            Path data, List<String> webhookAllow, Map<String, String> hooks, List<String> hosts, String holders) {
        String directory = quote(data.toAbsolutePath().toString().replace("$", "$$"));
        String everything = CapabilityRules.format(CapabilityRules.EVERYTHING.getFirst());
        String access = tokenSecret
                .map(secret -> ACCESS.formatted(literal(secret), literal(holders), literal(everything)))
                .orElse("  access: none\n");
        List<String> hookEntries = hooks.entrySet().stream()
                .map(hook -> HOOK.formatted(literal(hook.getKey()), literal(hook.getValue())))
                .toList();
        List<String> allowEntries = webhookAllow.stream().map(DevNode::literal).toList();
        List<String> hostEntries = Stream.concat(hosts.stream(), Stream.of("localhost"))
                .map(DevNode::literal)
                .toList();
        String node = CONFIGURATION.formatted(
                address(firstPort()),
                client(),
                metrics(),
                gateway(),
                hookEntries,
                hostEntries,
                allowEntries,
                directory);
        return SkeinConfig.parse(node + access, "skein dev");
    }

    /** A port that cannot be opened, with the client port first. */
    OptionalInt takenPort() {
        return IntStream.of(port, firstPort(), port + 1, lastPort())
                .filter(DevNode::isTaken)
                .findFirst();
    }

    @SuppressWarnings("AddressSelection") // HOST is a literal address
    private static boolean isTaken(int port) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.bind(new InetSocketAddress(HOST, port));
            return false;
        } catch (IOException taken) {
            return true;
        }
    }

    private static String address(int port) {
        return HOST + ":" + port;
    }

    /** Quoted, and with no variable expanded. */
    private static String literal(String text) {
        return quote(text.replace("${", "$${"));
    }

    private static String quote(String text) {
        return "'" + text.replace("'", "''") + "'";
    }
}
