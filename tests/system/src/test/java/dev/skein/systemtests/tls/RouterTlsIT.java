package dev.skein.systemtests.tls;

import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.skein.core.tls.CredentialFiles;
import dev.skein.core.tls.CredentialsException;
import dev.skein.core.tls.PeerIdentity;
import dev.skein.local.process.Ports;
import dev.skein.proto.admin.v1.AdminGrpc;
import dev.skein.proto.admin.v1.StatusRequest;
import dev.skein.proto.client.v1.NodeRoute;
import dev.skein.proto.client.v1.ResolveRequest;
import dev.skein.proto.client.v1.RoutingGrpc;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.gossip.v1.ExchangeRequest;
import dev.skein.proto.gossip.v1.GossipGrpc;
import dev.skein.proto.gossip.v1.MemberRecord;
import dev.skein.router.RouterProcess;
import dev.skein.router.gossip.SelfIdentity;
import dev.skein.router.tls.RouterTls;
import dev.skein.server.SkeinServer;
import dev.skein.server.config.SkeinConfig;
import dev.skein.server.runtime.Cleanup;
import dev.skein.wire.Errors;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** A standalone router in a cluster that uses TLS, of which one node has joined through a seed. */
class RouterTlsIT {

    @TempDir
    private Path directory;

    private final TestAuthority authority = new TestAuthority();
    private final Cleanup cleanup = new Cleanup();
    private final List<String> addresses = new ArrayList<>();

    @AfterEach
    void stop() {
        cleanup.close();
    }

    @Test
    void aRouterServesRoutesAndItsCertificateAllowsOnlyGossip() throws Exception {
        TlsNodes nodes = new TlsNodes(directory, authority, "us");
        start(nodes.config("us"));
        Ports.free(3).forEach(port -> addresses.add("127.0.0.1:" + port));
        SkeinServer joined = start(joining(nodes));
        String address = addresses.get(2);
        RouterTls tls = routerTls(nodes);
        cleanup.add(RouterProcess.start(
                new SelfIdentity("router", "us", "", address, address, true),
                new RouterProcess.Port(address, Optional.of(tls)),
                List.of(nodes.peer("us")),
                "",
                twin -> {}));

        ManagedChannel client = open(NettyChannelBuilder.forTarget(address)
                .sslContext(GrpcSslContexts.forClient()
                        .trustManager(nodes.trust().toFile())
                        .build()));
        eventually(() -> assertEquals(Set.of(nodes.client("us"), joined.clientAddress()), routes(client)));

        ExchangeRequest asNode = ExchangeRequest.newBuilder()
                .setFrom("router")
                .setSelf(MemberRecord.newBuilder().setNode("router").setRegion("us"))
                .build();
        assertRefused(() -> GossipGrpc.newBlockingStub(client).exchange(asNode));
        assertRefused(() -> GossipGrpc.newBlockingStub(open(address, tls)).exchange(asNode));
        ManagedChannel peer = open(nodes.peer("us"), tls);
        assertRefused(() -> GossipGrpc.newBlockingStub(peer).exchange(asNode));
        assertRefused(() -> AdminGrpc.newBlockingStub(peer).status(StatusRequest.getDefaultInstance()));
    }

    private static Set<String> routes(ManagedChannel router) {
        return RoutingGrpc.newBlockingStub(router)
                .resolve(ResolveRequest.getDefaultInstance())
                .getRegionsList()
                .stream()
                .flatMap(region -> region.getNodesList().stream())
                .map(NodeRoute::getEndpoint)
                .collect(Collectors.toSet());
    }

    private static void assertRefused(Executable call) {
        StatusRuntimeException refused = assertThrows(StatusRuntimeException.class, call);
        assertEquals(
                Reason.REASON_IDENTITY_REFUSED, Errors.fromThrowable(refused).getReason());
    }

    private SkeinServer start(SkeinConfig config) {
        SkeinServer server = SkeinServer.start(config);
        cleanup.add(server::closeAtOnce);
        return server;
    }

    private SkeinConfig joining(TlsNodes nodes) throws IOException {
        authority.node(TlsNodes.CLUSTER, "us", "us-b").write(directory, "us-b");
        return SkeinConfig.parse(
                """
                cluster: {name: test, seeds: ["%2$s"]}
                node:
                  id: us-b
                  region: us
                  zone: b
                  peer: "%3$s"
                  client: "%4$s"
                  dataDirectory: "%1$s/data-us-b"
                  logSegmentBytes: 4MiB
                  tls: {certificate: "%1$s/us-b.pem", key: "%1$s/us-b-key.pem", trust: "%1$s/ca.pem"}
                """.formatted(directory, nodes.peer("us"), addresses.get(0), addresses.get(1)), "test.yaml");
    }

    private RouterTls routerTls(TlsNodes nodes) throws IOException, CredentialsException {
        PeerIdentity identity = PeerIdentity.router(TlsNodes.CLUSTER, "us", "router");
        authority.server(identity.uri()).write(directory, "router");
        CredentialFiles files = new CredentialFiles(
                directory.resolve("router.pem"), directory.resolve("router-key.pem"), nodes.trust());
        return cleanup.add(new RouterTls(files, identity, false));
    }

    private ManagedChannel open(String address, RouterTls tls) {
        NettyChannelBuilder builder = NettyChannelBuilder.forTarget(address);
        tls.protect(builder);
        return open(builder);
    }

    private ManagedChannel open(NettyChannelBuilder builder) {
        ManagedChannel channel = builder.build();
        cleanup.add(channel::shutdownNow);
        return channel;
    }
}
