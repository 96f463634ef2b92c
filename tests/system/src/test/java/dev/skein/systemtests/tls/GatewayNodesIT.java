package dev.skein.systemtests.tls;

import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.backup.Backups;
import dev.skein.backup.model.BackupOptions;
import dev.skein.backup.model.BackupReport;
import dev.skein.cli.SkeinCli;
import dev.skein.client.ClientTls;
import dev.skein.client.ConnectionEvent;
import dev.skein.client.Deletion;
import dev.skein.client.HistoryQuery;
import dev.skein.client.Message;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.Reason;
import dev.skein.client.Routes;
import dev.skein.client.SkeinClient;
import dev.skein.client.SkeinException;
import dev.skein.client.SubscribeOptions;
import dev.skein.client.Worker;
import dev.skein.client.admin.AuditQuery;
import dev.skein.client.admin.Capability;
import dev.skein.client.admin.CreatedKey;
import dev.skein.client.admin.KeySpec;
import dev.skein.client.admin.NamespaceSpec;
import dev.skein.client.admin.Permission;
import dev.skein.client.admin.Quota;
import dev.skein.client.groups.GroupSpec;
import dev.skein.client.groups.GroupStart;
import dev.skein.proto.admin.v1.AuditCopiesGrpc;
import dev.skein.proto.admin.v1.AuditHoldings;
import dev.skein.proto.admin.v1.EraseUserRequest;
import dev.skein.proto.admin.v1.ErasureGrpc;
import dev.skein.proto.admin.v1.SyncAuditRequest;
import dev.skein.proto.gossip.v1.ExchangeRequest;
import dev.skein.proto.gossip.v1.GossipGrpc;
import dev.skein.proto.gossip.v1.MemberRecord;
import dev.skein.proto.node.v1.NodeServiceGrpc;
import dev.skein.server.SkeinServer;
import dev.skein.server.config.SkeinConfig;
import dev.skein.server.runtime.startup.ExitCode;
import dev.skein.server.runtime.startup.StartException;
import dev.skein.server.testing.TestNodes;
import dev.skein.systemtests.tls.Caller.Outcome;
import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsChannelCredentials;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** One storage node and its gateway-only nodes, with TLS and access control, used through the Java client. */
@Timeout(180)
class GatewayNodesIT {

    private static final String ROOT = "root.0123456789abcdef0123456789abcdef";
    private static final String GATEWAYS = "skein://test/gateway/us";
    private static final TestAuthority AUTHORITY = new TestAuthority();

    @TempDir
    private static Path directory;

    private static TlsNodes nodes;
    private static String access;
    private static SkeinServer storage;
    private static SkeinServer gateway;
    private static SkeinClient root;
    private static HttpsReceiver trusted;
    private static HttpsReceiver untrusted;

    @BeforeAll
    static void start() throws IOException, GeneralSecurityException {
        nodes = new TlsNodes(directory, AUTHORITY, "us");
        AUTHORITY.server(GATEWAYS).write(directory, "gateways");
        access = "  access: {rootKey: \"" + Files.writeString(directory.resolve("root"), ROOT) + "\"}\n";
        trusted = new HttpsReceiver(AUTHORITY);
        untrusted = new HttpsReceiver(new TestAuthority());
        String webhooks = "  webhooks: {allow: ['%s', '%s'], trust: '%s'}\n"
                .formatted(trusted.url(), untrusted.url(), nodes.trust());
        storage = SkeinServer.start(SkeinConfig.parse(nodes.text("us") + access + webhooks, "test.yaml"));
        gateway = startGateway("gw-1", access);
        root = client(gateway, ROOT);
        root.admin()
                .createNamespace(NamespaceSpec.named("default").withShards(1))
                .join();
    }

    @AfterAll
    static void stop() {
        root.close();
        gateway.closeAtOnce();
        storage.closeAtOnce();
        trusted.close();
        untrusted.close();
    }

    @Test
    void aStoppingGatewayHandsOverItsClientsWhichLoseAndRepeatNothing() throws IOException {
        SkeinServer leaving = startGateway("gw-2", access);
        List<String> sent = new ArrayList<>();
        List<String> received = new CopyOnWriteArrayList<>();
        List<String> visited = new CopyOnWriteArrayList<>();
        try (SkeinClient client = client(leaving, ROOT)) {
            client.onConnection(event -> {
                if (event instanceof ConnectionEvent.Connected connected) {
                    visited.add(connected.node());
                }
            });
            client.subscribe("moving", SubscribeOptions.fromLatest(), event -> {
                        if (event instanceof Message message) {
                            received.add(message.payload().utf8());
                        }
                    })
                    .started()
                    .join();
            eventually(() -> assertEquals(Set.of("us-a", "gw-1", "gw-2"), routedBy(client)));

            CompletableFuture<Void> stopped =
                    CompletableFuture.runAsync(leaving::close, task -> new Thread(task).start());
            boolean last = false;
            while (!last) {
                last = stopped.isDone();
                sent.add("m" + sent.size());
                client.publish("moving", OutgoingMessage.of(sent.get(sent.size() - 1)))
                        .join();
            }

            eventually(() -> assertEquals(sent, received));
            eventually(() -> assertTrue(visited.stream().anyMatch(node -> !node.equals("gw-2")), visited::toString));
        }
    }

    @Test
    void aKeyWorksAtTheGatewayOnceItsCreationReturnsAndStopsWithItsRevocation() {
        Capability reading = new Capability("default:*", List.of(Permission.HISTORY));
        CreatedKey key = root.admin()
                .createKey(new KeySpec("reader", List.of(reading), Quota.unlimited(), Optional.empty()))
                .join();
        try (SkeinClient reader = client(gateway, key.text())) {
            reader.history(HistoryQuery.oldestFirst("room")).join();
            assertEquals(Reason.PERMISSION_DENIED, refusal(reader.admin().drain("us-a")));

            root.admin().revokeKey(key.key().id()).join();

            assertEquals(Reason.UNAUTHENTICATED, refusal(reader.history(HistoryQuery.oldestFirst("room"))));
        }
    }

    @Test
    void relayedAndOwnActionsOfAGatewayAreAuditedOnceOnTheStorageNode() {
        root.publish("purged", OutgoingMessage.of("x")).join();
        root.deletions().delete(Deletion.purge("purged")).join();

        eventually(() -> assertEquals(List.of("gw-1 127.0.0.1 SUCCEEDED"), audited("channel.purge")));
        eventually(() -> assertEquals(List.of("us-a 127.0.0.1 SUCCEEDED"), audited("namespace.create")));
    }

    @Test
    void aBackupStreamsThroughAGateway() {
        for (int i = 0; i < 20; i++) {
            root.publish("large", OutgoingMessage.of(new byte[60_000])).join();
        }

        BackupReport report = Backups.of(root).create(directory.resolve("backup"), BackupOptions.defaults());

        assertTrue(report.namespaces().get(0).messageBytes() >= 20 * 60_000, report::toString);
    }

    @Test
    void workersAtAGatewayAndAtAStorageNodeContinueOneGroup() {
        root.groups()
                .create(GroupSpec.of("jobs", "jobs.*"), GroupStart.earliest())
                .join();
        Capability jobs = new Capability("default:jobs.*", List.of(Permission.SUBSCRIBE));
        String key = root.admin()
                .createKey(new KeySpec("worker", List.of(jobs), Quota.unlimited(), Optional.empty()))
                .join()
                .text();
        Set<String> sent = new HashSet<>();
        Set<String> handled = ConcurrentHashMap.newKeySet();

        for (SkeinServer node : List.of(gateway, storage)) {
            try (SkeinClient client = client(node, key);
                    Worker worker = client.consume(
                            "jobs",
                            1,
                            delivery -> handled.add(delivery.message().text()))) {
                worker.started().join();
                sent.add(node.clientAddress());
                root.publish("jobs.a", OutgoingMessage.of(node.clientAddress())).join();

                eventually(() -> assertEquals(sent, handled));
                eventually(() -> assertEquals(
                        0, root.groups().describe("jobs").join().lag().messages()));
            }
        }
    }

    @Test
    void aWebhookFromTheCommandLineIsSentOnlyToATrustedCertificate() throws Exception {
        root.publish("hooked", OutgoingMessage.of("first")).join();
        JsonNode created = skein("groups create hook --channels hooked --from earliest --dead-letter unsent"
                + " --attempts-max 1 --webhook-batch 7 --webhook-timeout 20s --webhook-concurrency 2 --webhook "
                + untrusted.url());
        assertTrue(created.at("/webhook/secret").asString().startsWith("whsec_"));
        eventually(() -> {
            String letters = skein("history unsent").toString();
            assertTrue(letters.contains("TLS failed"), letters);
        });
        assertEquals(List.of(), untrusted.requests);

        String secret = "whsec_" + "B".repeat(32);
        Path file = Files.writeString(directory.resolve("secret"), secret + "\n");
        JsonNode updated = skein(
                "groups update hook --webhook-batch 3 --webhook " + trusted.url() + " --webhook-secret-file " + file);
        assertEquals(
                "{\"url\":\"" + trusted.url() + "\",\"batchMessagesMax\":3,\"timeoutMs\":20000,\"concurrency\":2}",
                updated.path("webhook").toString());

        // The previous worker may still take a message, and make it a dead letter.
        eventually(() -> {
            root.publish("hooked", OutgoingMessage.of("later")).join();
            assertFalse(trusted.requests.isEmpty());
        });
        assertTrue(trusted.requests.get(0).body().contains("later"));
        assertTrue(trusted.requests.get(0).isSignedWith(secret));
    }

    @Test
    void theGatewaysCertificateOpensNoRpcOfStorageOrAdministration() throws Exception {
        Caller caller = new Caller(storage.peerAddress(), Credential.of("gateway", AUTHORITY.server(GATEWAYS)));
        Set<String> forGateways = Set.of(
                "NodeService",
                "Gateways",
                "Gossip",
                "Discovery",
                "AuditCopies",
                "Leases",
                "HookReports",
                "NodeProgress");
        Map<String, Outcome> reached = new TreeMap<>();
        for (MethodDescriptor<?, ?> method : EveryRpc.list()) {
            // The console lists channels for keys without admin. NodeService already shows a gateway their messages.
            boolean needed = forGateways.contains(method.getServiceName().replaceAll(".*\\.", ""))
                    || method.getFullMethodName().endsWith("Admin/ListChannels");
            Outcome outcome = needed ? Outcome.REFUSED : caller.call(method);
            if (outcome != Outcome.REFUSED && outcome != Outcome.UNKNOWN_RPC) {
                reached.put(method.getFullMethodName(), outcome);
            }
        }

        assertEquals(Map.of(), reached);
        assertEquals(Outcome.REFUSED, caller.call(NodeServiceGrpc.getProposeControlMethod()));
        assertEquals(
                Outcome.REFUSED,
                caller.call(
                        AuditCopiesGrpc.getSyncAuditMethod(),
                        SyncAuditRequest.newBuilder()
                                .setHoldings(AuditHoldings.getDefaultInstance())
                                .build()));
        assertEquals(Outcome.REFUSED, caller.call(GossipGrpc.getExchangeMethod(), gossip("us-a", "us", true)));
        assertEquals(Outcome.REFUSED, caller.call(GossipGrpc.getExchangeMethod(), gossip("gw-9", "eu", true)));
        assertEquals(Outcome.REFUSED, caller.call(GossipGrpc.getExchangeMethod(), gossip("gw-9", "us", false)));
        assertEquals(Outcome.SERVED, caller.call(GossipGrpc.getExchangeMethod(), gossip("gw-9", "us", true)));
    }

    /** A storage node of the last release would ignore the namespace, and act on the user of every tenant. */
    @Test
    void belowFeatureLevelNineAGatewayRelaysNoCallThatNamesATenant(@TempDir Path other) throws IOException {
        TlsNodes held = new TlsNodes(other, AUTHORITY, "eu");
        AUTHORITY.server("skein://test/gateway/eu").write(other, "gateways");
        SkeinServer node =
                SkeinServer.start(SkeinConfig.parse(held.text("eu") + access + "  featureLevelMax: 8\n", "test.yaml"));
        SkeinServer relay = startGateway("gw-eu", "eu", held, access);
        // The Java client asks for the level by itself, so this is a generated one.
        ChannelCredentials trust = TlsChannelCredentials.newBuilder()
                .trustManager(held.trust().toFile())
                .build();
        ManagedChannel channel =
                Grpc.newChannelBuilder(relay.clientAddress(), trust).build();
        Metadata key = new Metadata();
        key.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "ApiKey " + ROOT);
        var erasure =
                ErasureGrpc.newBlockingStub(channel).withInterceptors(MetadataUtils.newAttachHeadersInterceptor(key));
        EraseUserRequest request = EraseUserRequest.newBuilder()
                .setUser("ann")
                .setNamespace("acme")
                .build();
        try {
            String refusal = assertThrows(StatusRuntimeException.class, () -> erasure.eraseUser(request))
                    .getMessage();

            assertTrue(
                    refusal.endsWith("at a gateway-only node, this call needs feature level 9; finish the upgrade"),
                    refusal);
        } finally {
            channel.shutdownNow();
            relay.closeAtOnce();
            node.closeAtOnce();
        }
    }

    @Test
    void aGatewayWithoutAccessControlIsRefused() {
        StartException refused = assertThrows(StartException.class, () -> startGateway("gw-open", ""));

        assertEquals(ExitCode.BAD_CONFIGURATION, refused.exitCode());
        assertTrue(refused.getMessage().contains("node.access: missing"), refused::getMessage);
    }

    /** Runs a command at the gateway, and returns the first value that it prints. */
    private static JsonNode skein(String command) throws IOException {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        String options = " --json --timeout 30s --endpoints %s --tls-trust %s --api-key %s"
                .formatted(gateway.clientAddress(), nodes.trust(), ROOT);
        int exitCode = SkeinCli.execute(new PrintWriter(out), new PrintWriter(err), (command + options).split(" "));
        assertEquals(0, exitCode, err::toString);
        return new ObjectMapper().readTree(out.toString());
    }

    private static ExchangeRequest gossip(String node, String region, boolean isGateway) {
        return ExchangeRequest.newBuilder()
                .setFrom(node)
                .setSelf(MemberRecord.newBuilder()
                        .setNode(node)
                        .setRegion(region)
                        .setGateway(isGateway))
                .build();
    }

    private static Set<String> routedBy(SkeinClient client) {
        return client.routes().join().regions().stream()
                .flatMap(region -> region.nodes().stream())
                .map(Routes.NodeRoute::node)
                .collect(Collectors.toSet());
    }

    private static List<String> audited(String action) {
        return root.admin().audit(AuditQuery.newest().withAction(action)).join().records().stream()
                .map(record -> record.node() + " " + record.address() + " " + record.outcome())
                .toList();
    }

    private static Reason refusal(CompletableFuture<?> call) {
        return ((SkeinException)
                        assertThrows(CompletionException.class, call::join).getCause())
                .reason();
    }

    private static SkeinClient client(SkeinServer at, String key) {
        return SkeinClient.builder()
                .endpoints(at.clientAddress())
                .followRoutes(false)
                .requestTimeout(Duration.ofSeconds(30))
                .tls(ClientTls.trusting(nodes.trust()))
                .credential(dev.skein.client.Credential.apiKey(key))
                .build();
    }

    private static SkeinServer startGateway(String id, String options) throws IOException {
        return startGateway(id, "us", nodes, options);
    }

    private static SkeinServer startGateway(String id, String region, TlsNodes of, String options) throws IOException {
        String tls = "  tls: {certificate: '%1$s/gateways.pem', key: '%1$s/gateways-key.pem', trust: '%1$s/ca.pem'}\n"
                .formatted(of.trust().getParent());
        return SkeinServer.start(TestNodes.gateway(id, region, of.peer(region), tls + options));
    }
}
