package dev.skein.testkit;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A cluster's ports and its temporary directory, with one configuration file for each region's node. */
final class ClusterFiles {

    private static final String HOST = "127.0.0.1";

    /** Below the ephemeral range, so that no outgoing connection takes a port while its region is stopped. */
    private static final int PORT_MIN = 24_000;

    private static final int PORT_MAX = 32_000;
    private static final int PORT_CANDIDATES = 1_000;

    /** Part of every node's id, because JRaft refuses two nodes of one name in a JVM. */
    private static final AtomicInteger CLUSTERS = new AtomicInteger();

    record Node(String id, String region, String peer, String client, String gateway) {}

    private final Path directory;
    private final List<Node> nodes = new ArrayList<>();
    private final Optional<String> apiKey;

    ClusterFiles(ClusterSettings settings) throws IOException {
        List<String> addresses = freeAddresses(3 * settings.regions().size());
        int number = CLUSTERS.incrementAndGet();
        for (String region : settings.regions()) {
            String id = region + "-" + number;
            nodes.add(new Node(id, region, addresses.remove(0), addresses.remove(0), addresses.remove(0)));
        }
        directory = Files.createTempDirectory("skein-testkit-");
        apiKey = settings.tokenSecret().map(secret -> newRootKey());
        if (apiKey.isPresent()) {
            Files.writeString(directory.resolve("root.key"), apiKey.get());
            Files.writeString(
                    directory.resolve("token.secret"), settings.tokenSecret().orElseThrow());
        }
        for (Node node : nodes) {
            Files.writeString(configuration(node), clusterPart(settings) + nodePart(node, settings));
        }
    }

    List<Node> nodes() {
        return nodes;
    }

    /** Empty if the nodes admit everybody. */
    Optional<String> apiKey() {
        return apiKey;
    }

    Path configuration(Node node) {
        return directory.resolve(node.region() + ".yaml");
    }

    void delete() throws IOException {
        try (Stream<Path> tree = Files.walk(directory)) {
            for (Path file : tree.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(file);
            }
        }
    }

    private String clusterPart(ClusterSettings settings) {
        String members = nodes.stream()
                .map(node -> "{id: %s, region: %s, zone: a, peer: '%s', client: '%s'}"
                        .formatted(node.id(), node.region(), node.peer(), node.client()))
                .collect(Collectors.joining(", "));
        return """
                cluster:
                  name: testkit
                  regions: %s
                  nodes: [%s]
                  namespaces: [{name: default, shards: %d}]
                """.formatted(settings.regions(), members, ClusterSettings.SHARDS);
    }

    private String nodePart(Node node, ClusterSettings settings) {
        List<String> hooks = settings.hooks().entrySet().stream()
                .map(hook -> "{event: %s, endpoint: %s, httpHeaders: [Cookie, Origin]}"
                        .formatted(
                                literal(hook.getKey()), literal(hook.getValue().toString())))
                .toList();
        List<String> allow =
                settings.webhookAllow().stream().map(ClusterFiles::literal).toList();
        String part = """
                node:
                  id: %s
                  transport: plaintext
                  dataDirectory: %s
                  logSegmentBytes: 4MiB
                  eventLoopThreads: 1
                  edge: {listen: '%s', origins: ['http://localhost:*', 'http://127.0.0.1:*'], hooks: %s}
                  webhooks: {allow: %s}
                """.formatted(node.id(), quoted(node.region()), node.gateway(), hooks, allow);
        return apiKey.isEmpty()
                ? part
                : part
                        + "  access: {rootKey: %s, tokens: {secretFile: %s, audience: skein, holders: %s}}\n"
                                .formatted(
                                        quoted("root.key"),
                                        quoted("token.secret"),
                                        settings.serviceTokens() ? "services" : "users");
    }

    private String quoted(String file) {
        return "'" + directory.resolve(file).toString().replace("'", "''").replace("$", "$$") + "'";
    }

    private static String literal(String text) {
        return "'" + text.replace("'", "''").replace("${", "$${") + "'";
    }

    private static String newRootKey() {
        byte[] secret = new byte[32];
        new SecureRandom().nextBytes(secret);
        return "root." + HexFormat.of().formatHex(secret);
    }

    private static List<String> freeAddresses(int count) throws IOException {
        List<String> addresses = ThreadLocalRandom.current()
                .ints(PORT_CANDIDATES, PORT_MIN, PORT_MAX)
                .distinct()
                .filter(ClusterFiles::isFree)
                .limit(count)
                .mapToObj(port -> HOST + ":" + port)
                .collect(Collectors.toCollection(ArrayList::new));
        if (addresses.size() < count) {
            throw new IOException("free ports on %s: %d (expected: %d between %d and %d)"
                    .formatted(HOST, addresses.size(), count, PORT_MIN, PORT_MAX));
        }
        return addresses;
    }

    @SuppressWarnings("AddressSelection") // a literal address
    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getByName(HOST))) {
            return socket.isBound();
        } catch (IOException taken) {
            return false;
        }
    }
}
