package dev.skein.systemtests.tls;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.cli.certificates.CertifiedKey;
import dev.skein.client.BlockingClient;
import dev.skein.client.ClientTls;
import dev.skein.client.HistoryQuery;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.PublishOptions;
import dev.skein.client.SkeinClient;
import dev.skein.client.SkeinClientBuilder;
import dev.skein.client.SkeinException;
import dev.skein.local.process.Ports;
import dev.skein.server.SkeinServer;
import dev.skein.server.testing.TestNodes;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Each common mistake fails the client's calls with one sentence that names the likely cause and the next step. */
@Timeout(120)
@Tag("slow")
class ClientDiagnosisIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(4);

    @TempDir
    private Path directory;

    private final TestAuthority authority = new TestAuthority();
    private final List<AutoCloseable> running = new ArrayList<>();
    private final List<Executable> checks = new ArrayList<>();

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable each : running) {
            each.close();
        }
    }

    @Test
    void namesTheLikelyCauseAndTheNextStep() throws IOException {
        TlsNodes nodes = new TlsNodes(directory, authority, "us", "eu", "ap");
        List<SkeinServer> servers = TestNodes.startAll(
                Stream.of("us", "eu", "ap").map(region -> nodes.text(region, "clientCertificates: required")));
        running.add(servers.get(0)::closeAtOnce);
        ClientTls trusting = ClientTls.trusting(nodes.trust());
        ClientTls good = withCertificate(trusting, "good", authority.client(TlsNodes.CLUSTER, "app"));
        SkeinClient client =
                at(nodes.client("us")).followRoutes(false).tls(good).build();
        running.add(client);
        try {
            client.blocking()
                    .publish(
                            "room",
                            OutgoingMessage.of("first"),
                            PublishOptions.defaults().withTimeout(Duration.ofMinutes(1)));
        } finally {
            servers.subList(1, 3).forEach(SkeinServer::closeAtOnce);
        }

        expectNoQuorum(client);
        expectConnectionMistakes(nodes.client("us"), trusting, good);
        assertAll(checks);
    }

    private void expectNoQuorum(SkeinClient client) {
        String hint = "may have no quorum";
        expect(hint, client.publish("room", OutgoingMessage.of("second")));
        expect(hint, client.history(HistoryQuery.oldestFirst("room")));
        expect(hint, client.admin().revokeSubject("ann"));
    }

    private void expectConnectionMistakes(String address, ClientTls trusting, ClientTls good) throws IOException {
        Path otherCa = Files.writeString(directory.resolve("other.pem"), new TestAuthority().certificate());
        String uri = "skein://test/client/app";

        expect("probably requires TLS; enable TLS", at(address));
        expect("not signed by a CA in " + otherCa, at(address).tls(ClientTls.trusting(otherCa)));
        expect("not signed by a CA that Java trusts", at(address).tls(ClientTls.systemTrust()));
        expect(
                "does not name this host",
                at(address.replace("127.0.0.1", "localhost")).tls(good));
        expect("requires a client certificate; give one", at(address).tls(trusting));
        expect(
                "rejected the client certificate",
                at(address).tls(withCertificate(trusting, "old", authority.expired(uri))));
        expect(
                "certificate has expired",
                at(serve("expired", authority.expired(uri))).tls(trusting));
        expect(
                "certificate is not valid yet",
                at(serve("early", authority.notYetValid(uri))).tls(trusting));
        expect("does not use TLS on this port", at(start(server())).tls(trusting));
        expect("nothing is listening there", at("127.0.0.1:" + Ports.free(1).get(0)));
    }

    private static SkeinClientBuilder at(String endpoint) {
        return SkeinClient.builder().endpoints(endpoint).publishTimeout(TIMEOUT).requestTimeout(TIMEOUT);
    }

    /** Only starts the calls, so that all clients wait for their timeouts at the same time. */
    private void expect(String text, SkeinClientBuilder builder) {
        SkeinClient client = builder.build();
        running.add(client);
        expect(text, client.publish("room", OutgoingMessage.of("x")));
        expect(text, client.admin().status(false));
    }

    private void expect(String text, CompletableFuture<?> call) {
        checks.add(() -> {
            String message = assertThrows(SkeinException.class, () -> BlockingClient.await(call))
                    .getMessage();
            assertTrue(message.contains(text), () -> message + " (expected: " + text + ")");
            assertFalse(message.matches("(?s).*(\\n|Pipeline|CallOptions|Exception).*"), message);
        });
    }

    private ClientTls withCertificate(ClientTls tls, String name, CertifiedKey key) throws IOException {
        key.write(directory, name);
        return tls.withCertificate(directory.resolve(name + ".pem"), directory.resolve(name + "-key.pem"));
    }

    /** A node refuses to start with such a certificate, so a bare gRPC server presents it. */
    private String serve(String name, CertifiedKey key) throws IOException {
        key.write(directory, name);
        return start(server().useTransportSecurity(
                        directory.resolve(name + ".pem").toFile(),
                        directory.resolve(name + "-key.pem").toFile()));
    }

    private static NettyServerBuilder server() {
        return NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    }

    private String start(NettyServerBuilder builder) throws IOException {
        Server server = builder.build().start();
        running.add(server::shutdownNow);
        return "127.0.0.1:" + server.getPort();
    }
}
