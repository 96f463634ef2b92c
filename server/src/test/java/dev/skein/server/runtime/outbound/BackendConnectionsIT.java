package dev.skein.server.runtime.outbound;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.server.access.keys.JwksServer;
import dev.skein.server.runtime.outbound.BackendClient.Failure;
import dev.skein.server.runtime.outbound.BackendClient.Request;
import dev.skein.server.runtime.outbound.BackendClient.Response;
import dev.skein.server.runtime.outbound.BackendClient.Result;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The client against a server whose every byte the test writes. */
class BackendConnectionsIT {
    private static final int PATIENCE_MILLIS = 30_000;
    private static final String OK = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok";

    private final List<Socket> accepted = new ArrayList<>();
    private ServerSocket listener;
    private BackendClient client;
    private String url;
    private Map<String, String> headers = Map.of();
    private boolean repeatable = true;

    @BeforeEach
    void start() throws Exception {
        listener = new ServerSocket(0, 16, InetAddress.getLoopbackAddress());
        listener.setSoTimeout(PATIENCE_MILLIS);
        url = "http://127.0.0.1:" + listener.getLocalPort();
        client = new BackendClient("test-backend", "trust", Optional.empty());
    }

    @AfterEach
    void stop() throws IOException {
        client.close();
        listener.close();
        for (Socket connection : accepted) {
            connection.close();
        }
    }

    @Test
    void anIdleConnectionIsClosed() throws IOException {
        assertEquals(-1, idleConnection().getInputStream().read());
    }

    @Test
    void aRequestOnADroppedConnectionIsRepeatedOnANewOne() throws IOException {
        CompletableFuture<Result> slow = post();
        Socket lastUsed = accept();
        idleConnection();
        respond(lastUsed, OK);
        slow.join();

        CompletableFuture<Result> result = post();
        reset(lastUsed);
        respond(accept(), OK);

        assertEquals(200, response(result).status());
    }

    @Test
    void aRequestIsNotRepeatedOnANewConnectionOrAgainstItsWill() throws IOException {
        CompletableFuture<Result> first = post();
        reset(accept());
        assertFailed(first);

        Socket connection = idleConnection();
        repeatable = false;
        CompletableFuture<Result> second = post();
        reset(connection);
        assertFailed(second);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "HTTP/1.0 200 OK\r\nContent-Length: 2\r\n\r\nok",
                "HTTP/1.1 204 No Content\r\nContent-Length: 2\r\n\r\n",
                "HTTP/1.1 204 No Content\r\nContent-Length: 2\r\n\r\nok",
                "HTTP/1.1 204 No Content\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n"
            })
    void theResponseCountsButItsConnectionIsNotReused(String text) throws IOException {
        repeatable = false;
        for (int i = 0; i < 2; i++) {
            CompletableFuture<Result> result = post();
            respond(accept(), text);
            assertEquals(2, response(result).status() / 100);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "HTTP/1.0 200 OK\r\n\r\nok",
                "HTTP/1.0 200 OK\nContent-Length: 2\n\nok",
                "HTTP/1.1 100 Continue\r\n\r\n" + OK,
                "HTTP/1.1 103 Early Hints\r\nLink: </a>\r\n\r\n" + OK,
                "HTTP/1.1 200\r\nTransfer-Encoding: chunked\r\n\r\n1\r\no\r\n1\r\nk\r\n0\r\n\r\n"
            })
    void everyFramingGivesTheBody(String text) throws IOException {
        assertEquals("ok", new String(response(answeredAndClosed(text)).body(), UTF_8));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "hello\r\n\r\n",
                "HTTP/1.1 200 OK\r\nContent-",
                "HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\n{}",
                "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\n{}\r\n"
            })
    void anIncompleteResponseIsAFailure(String text) throws IOException {
        assertFailed(answeredAndClosed(text));
    }

    @Test
    void headersAndTheUrlKeepTheirBytesAndNoCookieIsRemembered() throws IOException {
        answeredAndClosed("HTTP/1.0 200 OK\r\nSet-Cookie: session=other\r\n\r\n")
                .join();
        headers = Map.of("cookie", new String("name=Zoë; à=✓".getBytes(UTF_8), ISO_8859_1));
        url += "/a%20b?c=%2B+d";

        post();

        String request = respond(accept(), OK);
        assertTrue(request.startsWith("POST /a%20b?c=%2B+d HTTP/1.1\r\n"), request);
        assertTrue(request.contains("cookie: name=Zoë; à=✓\r\n"), request);
        assertFalse(request.contains("session"), request);
    }

    @Test
    void aHostWithAnUnderscoreIsReachedThroughJavasProxy() throws Exception {
        useListenerAsProxy(Optional.empty());
        url = "http://my_app.localhost:" + listener.getLocalPort() + "/connect";

        post();

        assertTrue(respond(accept(), OK).startsWith("POST " + url + " "));
    }

    @Test
    void allCallsCompleteOnOneThread() throws IOException {
        Socket connection = idleConnection();
        Set<Thread> threads = new HashSet<>();
        for (int i = 0; i < 10; i++) {
            CompletableFuture<Thread> thread = post().thenApply(result -> Thread.currentThread());
            respond(connection, OK);
            threads.add(thread.join());
        }

        assertEquals(1, threads.size());
    }

    @Test
    void httpsGoesThroughAProxysTunnel(@TempDir Path directory) throws Exception {
        try (JwksServer https = new JwksServer(directory);
                Socket far =
                        new Socket(InetAddress.getLoopbackAddress(), https.url().getPort())) {
            https.serve("ok");
            useListenerAsProxy(Optional.of(https.trust()));
            url = https.url().toString();

            CompletableFuture<Result> result = post();
            Socket near = accept();
            assertTrue(
                    respond(near, "HTTP/1.0 200 Connection established\r\n\r\n").startsWith("CONNECT "));
            new Thread(new FutureTask<>(() -> near.getInputStream().transferTo(far.getOutputStream()))).start();
            new Thread(new FutureTask<>(() -> far.getInputStream().transferTo(near.getOutputStream()))).start();

            assertEquals("ok", new String(response(result).body(), UTF_8));
        }
    }

    private void useListenerAsProxy(Optional<Path> trust) throws Exception {
        ProxySelector usual = ProxySelector.getDefault();
        ProxySelector.setDefault(ProxySelector.of((InetSocketAddress) listener.getLocalSocketAddress()));
        try {
            client.close();
            client = new BackendClient("test-proxied", "trust", trust);
        } finally {
            ProxySelector.setDefault(usual);
        }
    }

    private CompletableFuture<Result> post() {
        return client.post(new Request(
                URI.create(url), headers, new byte[0], Duration.ofMillis(PATIENCE_MILLIS), 100, repeatable));
    }

    private CompletableFuture<Result> answeredAndClosed(String text) throws IOException {
        CompletableFuture<Result> result = post();
        try (Socket connection = accept()) {
            respond(connection, text);
        }
        return result;
    }

    private Socket idleConnection() throws IOException {
        CompletableFuture<Result> result = post();
        Socket connection = accept();
        respond(connection, OK);
        response(result);
        return connection;
    }

    private Socket accept() throws IOException {
        Socket connection = listener.accept();
        connection.setSoTimeout(PATIENCE_MILLIS);
        accepted.add(connection);
        return connection;
    }

    /** Answers the next request as a NAT does that has forgotten the connection. */
    private static void reset(Socket connection) throws IOException {
        respond(connection, "");
        connection.setSoLinger(true, 0);
        connection.close();
    }

    /** Returns the request. */
    private static String respond(Socket connection, String text) throws IOException {
        ByteArrayOutputStream request = new ByteArrayOutputStream();
        while (!request.toString(UTF_8).endsWith("\r\n\r\n")) {
            int next = connection.getInputStream().read();
            assertTrue(next >= 0, "the client closed the connection");
            request.write(next);
        }
        connection.getOutputStream().write(text.getBytes(UTF_8));
        return request.toString(UTF_8);
    }

    private static Response response(CompletableFuture<Result> result) {
        return assertInstanceOf(Response.class, result.join());
    }

    private static void assertFailed(CompletableFuture<Result> result) {
        assertFalse(assertInstanceOf(Failure.class, result.join()).timedOut());
    }
}
