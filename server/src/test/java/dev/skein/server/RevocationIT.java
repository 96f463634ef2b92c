package dev.skein.server;

import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Iterators;
import dev.skein.core.FeatureLevel;
import dev.skein.core.TimeSource;
import dev.skein.proto.admin.v1.AdminGrpc;
import dev.skein.proto.admin.v1.CreateGroupRequest;
import dev.skein.proto.admin.v1.CreateKeyRequest;
import dev.skein.proto.admin.v1.CreateKeyResponse;
import dev.skein.proto.admin.v1.GroupSpec;
import dev.skein.proto.admin.v1.GroupsGrpc;
import dev.skein.proto.admin.v1.Permission;
import dev.skein.proto.admin.v1.RevokeKeyRequest;
import dev.skein.proto.admin.v1.RevokeTokensRequest;
import dev.skein.proto.admin.v1.StatusRequest;
import dev.skein.proto.admin.v1.TokenRevocation;
import dev.skein.proto.backup.v1.BackupGrpc;
import dev.skein.proto.backup.v1.ExportKeysRequest;
import dev.skein.proto.backup.v1.ImportKeysRequest;
import dev.skein.proto.client.v1.HistoryRequest;
import dev.skein.proto.client.v1.MessagingGrpc;
import dev.skein.proto.client.v1.ResolveRequest;
import dev.skein.proto.client.v1.RoutingGrpc;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.node.v1.ControlFrame;
import dev.skein.proto.node.v1.GatewaysGrpc;
import dev.skein.proto.node.v1.WatchControlRequest;
import dev.skein.server.access.Tokens;
import dev.skein.server.testing.TestNodes;
import dev.skein.wire.Errors;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Revocations on three storage nodes and a gateway. The first table exceeds a gRPC message. */
@Tag("slow")
class RevocationIT {

    private static final Tokens ISSUER = new Tokens();
    private static final String ROOT = "root.0123456789abcdef0123456789abcdef";
    private static final String EDGE = "  edge: {listen: '127.0.0.1:0'}\n";
    private static final long HOUR = 3_600_000;
    private static final int BATCH = 4_096;
    private static final int IMPORTED = 10 * BATCH;

    @TempDir
    private Path directory;

    private final List<SkeinServer> servers = new ArrayList<>();
    private final Map<SkeinServer, ManagedChannel> channels = new HashMap<>();

    @AfterEach
    void stop() {
        channels.values().forEach(ManagedChannel::shutdownNow);
        TestNodes.stopAll(servers);
        servers.clear();
    }

    @Test
    void revocationsHoldAtANewGatewayAcrossARestoreAndOnANodeThatRestartsWithoutAQuorum() throws IOException {
        TestNodes nodes =
                new TestNodes(directory, "[{name: default, shards: 1}]", "us", "eu", "ap").withNodeOptions(access(""));
        servers.addAll(nodes.startAll());
        SkeinServer us = servers.get(0);
        var admin = AdminGrpc.newBlockingStub(as(us, "apikey " + ROOT));
        eventually(
                "the namespace exists",
                () -> admin.status(StatusRequest.getDefaultInstance()).getNamespacesCount() == 1);
        awaitFeatureLevel(admin);
        servers.remove(2).closeAtOnce();
        importTokenIds(us);
        servers.add(SkeinServer.start(nodes.config("ap")));
        eventually("ap catches up", () -> isRefused(servers.get(2), token(id(IMPORTED - 1))));
        assertEquals(IMPORTED, exported(servers.get(2)));

        SkeinServer gateway = startGateway(us);
        assertRefused(gateway, token(id(IMPORTED - 1)));
        assertEquals(IMPORTED, exported(gateway));
        assertThrows(StatusRuntimeException.class, () -> backup(us).exportKeys(ExportKeysRequest.getDefaultInstance()));
        eventually("the gateway's issuer holds the revocations", () -> heldUntilMs(us, admin) > 0);

        String key = revokeAndRestoreAKey(us, admin);
        assertRefused(us, key);
        resolve(gateway, token("logout"));
        admin.revokeTokens(RevokeTokensRequest.newBuilder()
                .setRevocation(TokenRevocation.newBuilder().setTokenId("logout"))
                .build());
        assertRefused(gateway, token("logout"));

        GroupsGrpc.newBlockingStub(as(us, "apikey " + ROOT))
                .createGroup(CreateGroupRequest.newBuilder()
                        .setSpec(GroupSpec.newBuilder()
                                .setName("jobs")
                                .setChannels("default:jobs")
                                .setAttemptsMax(1)
                                .setDeadLetterChannel("default:letters"))
                        .build());
        String cluster = admin.status(StatusRequest.getDefaultInstance()).getClusterId();

        // Without ap, a commit proves that us has stored all earlier entries.
        servers.remove(2).closeAtOnce();
        assertEquals("ap-a", pendingAt(() -> revokeKey(admin, "none")));
        stop();
        SkeinServer alone = SkeinServer.start(nodes.config("us"));
        servers.add(alone);
        eventually("the node refuses the token", () -> isRefused(alone, token("logout")));
        assertRefused(alone, token(id(0)));
        assertRefused(alone, key);
        assertFalse(isRefused(alone, token("valid")));
        var reader = MessagingGrpc.newBlockingStub(as(alone, token("valid")));
        var history = HistoryRequest.newBuilder().setAllowStale(true);
        eventually(() -> reader.history(history.setChannel("default:jobs").build()));
        assertFails(
                "PERMISSION_DENIED",
                () -> reader.history(history.setChannel("default:letters").build()));
        assertFeedsNoGateway(alone, cluster);
    }

    private static void assertFeedsNoGateway(SkeinServer node, String cluster) {
        ManagedChannel peer =
                NettyChannelBuilder.forTarget(node.peerAddress()).usePlaintext().build();
        var request = WatchControlRequest.newBuilder()
                .setClusterId(cluster)
                .setNode("gw")
                .setRegion("us")
                .build();
        try {
            assertFails(
                    "has not reached the control group",
                    () -> GatewaysGrpc.newBlockingStub(peer)
                            .watchControl(request)
                            .next());
        } finally {
            peer.shutdownNow();
        }
    }

    private static void assertFails(String text, Executable call) {
        String message = assertThrows(StatusRuntimeException.class, call).getMessage();
        assertTrue(message.contains(text), message);
    }

    @Test
    void aRevocationHoldsWhateverOneClockSaysAndNamesTheNodesThatHaveNotConfirmedIt() throws IOException {
        TestNodes nodes =
                new TestNodes(directory, "[{name: default, shards: 1}]", "us", "eu", "ap").withNodeOptions(access(""));
        AtomicLong behindMillis = new AtomicLong();
        TimeSource wrong = behindBy(behindMillis);
        servers.addAll(nodes.start(region -> region.equals("us") ? wrong : TimeSource.system())
                .servers());
        SkeinServer us = servers.get(0);
        var admin = AdminGrpc.newBlockingStub(as(us, "apikey " + ROOT));
        awaitFeatureLevel(admin);
        servers.add(SkeinServer.start(TestNodes.gateway("gw", "us", us.peerAddress(), access("") + EDGE), wrong));
        eventually(() -> assertEquals(
                List.of(2, 2, 2, 3),
                servers.stream().map(RevocationIT::clockPeers).toList()));
        String token = token("banned");
        String expired = "Bearer " + ISSUER.token("hs", expiredClaims());

        behindMillis.set(HOUR);

        for (SkeinServer node : servers) {
            resolve(node, token);
            var refused = assertThrows(StatusRuntimeException.class, () -> resolve(node, expired));
            assertEquals(
                    Reason.REASON_CREDENTIAL_EXPIRED,
                    Errors.fromThrowable(refused).getReason());
        }
        String subject = Tokens.claims(0).get("sub").replace("\"", "");
        admin.revokeTokens(RevokeTokensRequest.newBuilder()
                .setRevocation(TokenRevocation.newBuilder().setSubject(subject))
                .build());
        servers.forEach(node -> assertRefused(node, token));

        String key = createKey(admin).getKey().getId();
        servers.remove(2).closeAtOnce();
        ManagedChannel silentGateway = peerChannel(us);
        try {
            watchControl(silentGateway, admin, "silent").next();
            assertEquals("ap-a,silent", pendingAt(() -> revokeKey(admin, key)));
        } finally {
            silentGateway.shutdownNow();
        }
        int port = URI.create("http://" + servers.getLast().edgeAddress().orElseThrow())
                .getPort();
        List<String> headers = List.of("Host: localhost", "X-API-Key: " + ROOT);
        try (AccessProbe call = new AccessProbe.Http(port, "/api/revoke_tokens", headers, "{'id':'logout'}")) {
            call.await("\"error\".*have not confirmed the revocation: ap-a ");
        }
        servers.add(SkeinServer.start(nodes.config("ap")));
        eventually(() -> assertTrue(revokeKey(admin, key)));
        assertFalse(revokeKey(admin, "aaaaaaaaaaaaaaaa"));
        assertFalse(revokeKey(admin, "aaaaaaaaaaaaaaaa"));
    }

    private static TimeSource behindBy(AtomicLong millis) {
        return new TimeSource() {
            @Override
            public long wallMillis() {
                return System.currentTimeMillis() - millis.get();
            }

            @Override
            public long nanoTime() {
                return System.nanoTime();
            }
        };
    }

    /** They are valid by a clock that is an hour behind. */
    private static Map<String, String> expiredClaims() {
        long now = System.currentTimeMillis();
        Map<String, String> claims = Tokens.claims(now - 2 * HOUR);
        claims.put("exp", Long.toString((now - HOUR / 2) / 1_000));
        return claims;
    }

    private static void awaitFeatureLevel(AdminGrpc.AdminBlockingStub admin) {
        eventually(() -> assertEquals(
                FeatureLevel.SUPPORTED,
                admin.status(StatusRequest.getDefaultInstance()).getFeatureLevel()));
    }

    private static Object clockPeers(SkeinServer node) {
        return node.metrics().getGauges().get("clock.peers").getValue();
    }

    private static boolean revokeKey(AdminGrpc.AdminBlockingStub admin, String id) {
        return admin.revokeKey(RevokeKeyRequest.newBuilder().setId(id).build()).getExisted();
    }

    /** The nodes that a failing revocation names. */
    private static String pendingAt(Executable revocation) {
        var error = Errors.fromThrowable(assertThrows(StatusRuntimeException.class, revocation));
        assertEquals(Reason.REASON_REVOCATION_PENDING, error.getReason());
        return error.getMetadataOrThrow("nodes");
    }

    private static CreateKeyResponse createKey(AdminGrpc.AdminBlockingStub admin) {
        CreateKeyRequest.Builder wanted = CreateKeyRequest.newBuilder();
        wanted.getKeyBuilder().addCapabilitiesBuilder().setChannels("*").addPermissions(Permission.PERMISSION_PUBLISH);
        return admin.createKey(wanted.build());
    }

    private void importTokenIds(SkeinServer node) {
        for (int from = 0; from < IMPORTED; from += BATCH) {
            ImportKeysRequest.Builder request = ImportKeysRequest.newBuilder();
            for (int i = from; i < from + BATCH; i++) {
                request.getKeysBuilder().addRevocationsBuilder().setTokenId(id(i));
            }
            backup(node).importKeys(request.build());
        }
    }

    private int exported(SkeinServer node) {
        int revocations = 0;
        ExportKeysRequest.Builder request = ExportKeysRequest.newBuilder().setPaged(true);
        do {
            var page = backup(node).exportKeys(request.build());
            revocations += page.getKeys().getRevocationsCount();
            request.setPage(page.getNextPage());
        } while (request.getPage() != 0);
        return revocations;
    }

    private String revokeAndRestoreAKey(SkeinServer node, AdminGrpc.AdminBlockingStub admin) {
        CreateKeyResponse created = createKey(admin);
        var saved = backup(node)
                .exportKeys(ExportKeysRequest.newBuilder().setPaged(true).build())
                .getKeys();
        admin.revokeKey(
                RevokeKeyRequest.newBuilder().setId(created.getKey().getId()).build());

        var restored = backup(node)
                .importKeys(ImportKeysRequest.newBuilder()
                        .setKeys(saved.toBuilder().clearRevocations())
                        .build());

        assertEquals(0, restored.getKeysAdded());
        assertEquals(List.of(created.getKey().getId()), restored.getKeysRevokedList());
        return "apikey " + created.getKey().getId() + "." + created.getSecret();
    }

    private static long heldUntilMs(SkeinServer node, AdminGrpc.AdminBlockingStub admin) {
        ManagedChannel peer = peerChannel(node);
        try {
            return Iterators.find(watchControl(peer, admin, ""), ControlFrame::hasUpdate)
                    .getUpdate()
                    .getState()
                    .getRevocations()
                    .getHeldUntilMs();
        } finally {
            peer.shutdownNow();
        }
    }

    private static ManagedChannel peerChannel(SkeinServer node) {
        return NettyChannelBuilder.forTarget("dns:///" + node.peerAddress())
                .usePlaintext()
                .build();
    }

    private static Iterator<ControlFrame> watchControl(Channel peer, AdminGrpc.AdminBlockingStub admin, String name) {
        return GatewaysGrpc.newBlockingStub(peer)
                .watchControl(WatchControlRequest.newBuilder()
                        .setClusterId(
                                admin.status(StatusRequest.getDefaultInstance()).getClusterId())
                        .setNode(name)
                        .setRegion("us")
                        .setAccessControl(true)
                        .build());
    }

    private SkeinServer startGateway(SkeinServer seed) throws IOException {
        SkeinServer gateway =
                SkeinServer.start(TestNodes.gateway("gw", "us", seed.peerAddress(), access(", requiredClaims: [sub]")));
        servers.add(gateway);
        return gateway;
    }

    private String access(String tokenOptions) throws IOException {
        Path files = Files.createTempDirectory(directory, "access");
        return "  access: {rootKey: '%s', tokens: {jwks: '%s', audience: %s%s}}\n"
                .formatted(
                        Files.writeString(files.resolve("root"), ROOT),
                        Files.writeString(files.resolve("jwks"), ISSUER.jwks()),
                        Tokens.AUDIENCE,
                        tokenOptions);
    }

    private static String id(int number) {
        return "t".repeat(120) + number;
    }

    private static String token(String id) {
        Map<String, String> claims = Tokens.claims(System.currentTimeMillis());
        claims.put("jti", '"' + id + '"');
        return "Bearer " + ISSUER.token("hs", claims);
    }

    private void assertRefused(SkeinServer node, String authorization) {
        assertTrue(isRefused(node, authorization));
    }

    private boolean isRefused(SkeinServer node, String authorization) {
        try {
            resolve(node, authorization);
            return false;
        } catch (StatusRuntimeException refused) {
            return refused.getMessage().contains("revoked");
        }
    }

    private void resolve(SkeinServer node, String authorization) {
        RoutingGrpc.newBlockingStub(as(node, authorization)).resolve(ResolveRequest.getDefaultInstance());
    }

    private BackupGrpc.BackupBlockingStub backup(SkeinServer node) {
        return BackupGrpc.newBlockingStub(as(node, "apikey " + ROOT));
    }

    private Channel as(SkeinServer node, String authorization) {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), authorization);
        ManagedChannel channel = channels.computeIfAbsent(
                node,
                first -> NettyChannelBuilder.forTarget("dns:///" + node.clientAddress())
                        .usePlaintext()
                        .build());
        return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }
}
