package dev.skein.benchmarks.system;

import dev.skein.benchmarks.harness.ServerProcess;
import dev.skein.client.ClientTls;
import dev.skein.client.Credential;
import dev.skein.client.SkeinClient;
import dev.skein.client.SkeinClientBuilder;
import dev.skein.local.launch.Certificates;
import dev.skein.local.launch.ClusterDirectory;
import dev.skein.local.launch.ClusterPlan;
import dev.skein.local.launch.ClusterState;
import dev.skein.local.launch.Layout;
import dev.skein.local.launch.NamespacePlan;
import dev.skein.local.launch.NodeLaunch;
import dev.skein.local.launch.NodeRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;

/**
 * Three storage nodes with access control, whose gateways serve clients. They may send webhooks to loopback.
 *
 * @param trust the authority of every port's certificate; empty without TLS
 */
public record ProtectedCluster(
        List<NodeRecord> nodes, List<ServerProcess> servers, String rootKey, Optional<Path> trust)
        implements AutoCloseable {
    private static final String REGION = "us";
    private static final int NODES = 3;
    private static final int SHARDS = 6;

    /**
     * @param namespaces the options of each
     * @param access {@code node.access}, without a root key
     */
    public static ProtectedCluster start(
            Map<String, Map<String, Object>> namespaces,
            Map<String, Object> access,
            SkeinJvm jvm,
            boolean tls,
            Path root)
            throws IOException {
        String rootKey = "root." + UUID.randomUUID();
        Path keyFile = Files.writeString(root.resolve("root.key"), rootKey);
        Files.setPosixFilePermissions(keyFile, PosixFilePermissions.fromString("rw-------"));
        Map<String, Object> allAccess = new HashMap<>(access);
        allAccess.put("rootKey", keyFile.toString());
        Map<String, Object> settings = new HashMap<>(SkeinTarget.NOBODY_MOVES);
        settings.put("access", allAccess);
        settings.put("webhooks", Map.of("allow", List.of("http://127.0.0.1:*")));
        Certificates certificates = new Certificates(root);
        if (tls) {
            Certificates.Issued edge = certificates.issue("edge", List.of());
            Map<String, String> files = Map.of(
                    "certificate",
                    edge.certificate().toString(),
                    "key",
                    edge.key().toString());
            settings.put("edge", Map.of("tls", files));
        }
        ClusterDirectory directory = new ClusterDirectory(root);
        directory.create();
        ClusterState state = Layout.assign(plan(namespaces, settings), new Random());
        Layout.write(state, directory);
        if (tls) {
            certificates.secure(state, directory);
        }
        ProtectedCluster cluster = new ProtectedCluster(
                state.nodes(),
                new ArrayList<>(),
                rootKey,
                Optional.of(certificates.trust()).filter(_ -> tls));
        cluster.launch(jvm, directory);
        return cluster;
    }

    private static ClusterPlan plan(Map<String, Map<String, Object>> namespaces, Map<String, Object> settings) {
        return ClusterPlan.of(List.of(REGION), NODES, "none", SHARDS)
                .withNamespaces(namespaces.entrySet().stream()
                        .map(each -> new NamespacePlan(each.getKey(), SHARDS, "ZONE", REGION, each.getValue()))
                        .toList())
                .withLaunch(NodeLaunch.small().withNodeSettings(settings));
    }

    private void launch(SkeinJvm jvm, ClusterDirectory directory) throws IOException {
        try {
            for (NodeRecord node : nodes) {
                servers.add(jvm.launch(node, directory));
            }
            for (ServerProcess server : servers) {
                server.awaitLogged("ready");
            }
        } catch (IOException | RuntimeException failed) {
            close();
            throw failed;
        }
    }

    /** The URL of a gateway, such as {@code wss://127.0.0.1:8000}. Clients are dealt to the nodes by their number. */
    public String gateway(String scheme, int client) {
        return scheme + (trust.isPresent() ? "s" : "") + "://"
                + nodes.get(client % NODES).edge();
    }

    public SkeinClient connect(int client, Credential credential) {
        SkeinClientBuilder builder = SkeinClient.builder()
                .endpoints(nodes.get(client % NODES).client())
                .followRoutes(false)
                .credential(credential);
        return trust.map(ClientTls::trusting).map(builder::tls).orElse(builder).build();
    }

    @Override
    public void close() {
        ServerProcess.stopAll(servers);
    }
}
