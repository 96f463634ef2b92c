package dev.skein.server.runtime.outbound;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import dev.skein.core.tls.CredentialsException;
import dev.skein.server.access.keys.JwksServer;
import dev.skein.server.runtime.outbound.BackendClient.Failure;
import dev.skein.server.runtime.outbound.BackendClient.Request;
import dev.skein.server.runtime.outbound.BackendClient.Response;
import dev.skein.server.runtime.outbound.BackendClient.Result;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class BackendClientIT {

    private static final Duration LONG = Duration.ofSeconds(50);
    private static final int BYTES_MAX = 100;

    private final List<Integer> clientPorts = new CopyOnWriteArrayList<>();
    private BackendClient client;
    private HttpServer server;

    /** The path is the status, and the request's body is the response's. */
    @BeforeEach
    void start() throws IOException, CredentialsException {
        client = new BackendClient("test-backend", "trust", Optional.empty());
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            clientPorts.add(exchange.getRemoteAddress().getPort());
            byte[] body = exchange.getRequestBody().readAllBytes();
            exchange.getResponseHeaders().add("Location", "/200");
            exchange.sendResponseHeaders(
                    Integer.parseInt(exchange.getRequestURI().getPath().substring(1)), body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        server.start();
    }

    @AfterEach
    void stop() {
        client.close();
        server.stop(0);
    }

    @Test
    void connectionsAreReused() {
        for (int i = 0; i < 10; i++) {
            assertEquals("hello", new String(echo(200, "hello").body(), UTF_8));
        }

        assertTrue(clientPorts.stream().distinct().count() < 10, clientPorts::toString);
    }

    @Test
    void aRedirectOrAChallengeIsJustAResponse() {
        assertEquals(307, echo(307, "x").status());
        assertEquals(401, echo(401, "x").status());
        assertEquals(2, clientPorts.size());
    }

    @Test
    void aBodyBeyondTheLimitIsDropped() {
        assertEquals(BYTES_MAX, echo(200, "x".repeat(BYTES_MAX)).body().length);

        Response tooLong = echo(200, "x".repeat(BYTES_MAX + 1));

        assertTrue(tooLong.truncated());
        assertEquals(0, tooLong.body().length);
    }

    @Test
    void theDeadlineCoversTheBodyAndClosesTheConnection() throws IOException {
        try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            CompletableFuture<Result> result = post(listener.getLocalPort(), 200, "x", Duration.ofSeconds(2));
            try (Socket connection = listener.accept()) {
                connection.getInputStream().read();
                connection.getOutputStream().write("HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\n{".getBytes(UTF_8));

                assertEquals(new Failure("no response within 2s", true), result.join());
                connection.getInputStream().readAllBytes();
            }
        }
    }

    @Test
    void closingTheClientEndsItsRequests() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            CompletableFuture<Result> result = post(silent.getLocalPort(), 200, "x", LONG);

            client.close();

            assertEquals(new Failure("the request was cancelled", false), result.join());
        }
    }

    @Test
    void onlyATrustedCertificateIsAccepted(@TempDir Path directory) throws Exception {
        try (JwksServer https = new JwksServer(directory);
                BackendClient trusting = new BackendClient("test-trusting", "trust", Optional.of(https.trust()))) {
            https.serve("{}");
            Request request = new Request(https.url(), Map.of(), new byte[0], LONG, BYTES_MAX, true);

            assertEquals(
                    200,
                    assertInstanceOf(Response.class, trusting.post(request).join())
                            .status());
            Failure failure =
                    assertInstanceOf(Failure.class, client.post(request).join());
            assertTrue(failure.reason().startsWith("TLS failed"), failure::reason);

            URI otherName = URI.create(https.url().toString().replace("127.0.0.1", "localhost"));
            Result mismatch = trusting.get(new Request(otherName, Map.of(), new byte[0], LONG, BYTES_MAX, true))
                    .join();
            assertTrue(assertInstanceOf(Failure.class, mismatch).concernsTls(), mismatch::toString);
        }
    }

    private Response echo(int status, String body) {
        return assertInstanceOf(
                Response.class,
                post(server.getAddress().getPort(), status, body, LONG).join());
    }

    private CompletableFuture<Result> post(int port, int status, String body, Duration timeout) {
        URI url = URI.create("http://127.0.0.1:" + port + "/" + status);
        return client.post(new Request(url, Map.of(), body.getBytes(UTF_8), timeout, BYTES_MAX, true));
    }
}
