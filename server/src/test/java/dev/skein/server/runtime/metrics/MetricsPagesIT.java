package dev.skein.server.runtime.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class MetricsPagesIT {

    private static final InetSocketAddress LOOPBACK = new InetSocketAddress("127.0.0.1", 0);

    private final AtomicReference<String> trouble = new AtomicReference<>("");
    private final HttpClient http = HttpClient.newHttpClient();
    private final MetricsPages.Sources sources =
            new MetricsPages.Sources(() -> "skein_a 1\n", trouble::get, () -> "starting");
    private MetricsPages pages;

    @BeforeEach
    void open() throws IOException {
        pages = MetricsPages.open(LOOPBACK, sources, Duration.ofMinutes(5));
    }

    @AfterEach
    void close() {
        pages.close();
    }

    @Test
    void servesTheMetrics() throws Exception {
        HttpResponse<String> answer = get("/metrics");

        assertEquals(200, answer.statusCode());
        assertEquals("skein_a 1\n", answer.body());
        assertEquals(
                PrometheusText.CONTENT_TYPE,
                answer.headers().firstValue("content-type").orElse(""));
    }

    @Test
    void tellsHealthAndTrouble() throws Exception {
        assertEquals(200, get("/health").statusCode());

        trouble.set("quarantined: disk");

        assertEquals(503, get("/health").statusCode());
        assertEquals("quarantined: disk\n", get("/health").body());
    }

    @Test
    void hasNothingElse() throws Exception {
        assertEquals(404, get("/metrics/x").statusCode());
        assertEquals(404, get("/").statusCode());
        HttpRequest post = HttpRequest.newBuilder(uri("/metrics"))
                .POST(HttpRequest.BodyPublishers.noBody())
                .build();
        assertEquals(405, http.send(post, HttpResponse.BodyHandlers.ofString()).statusCode());
    }

    @Test
    void headGivesTheStatusWithoutABody() throws Exception {
        for (var expected :
                Map.of("/health", 200, "/ready", 503, "/metrics", 200).entrySet()) {
            try (Socket socket = send("HEAD " + expected.getKey() + "?probe HTTP/1.0\r\n\r\n")) {
                String response = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
                assertTrue(response.startsWith("HTTP/1.1 " + expected.getValue()), response);
                assertTrue(response.endsWith("\r\n\r\n"), response);
            }
        }
    }

    @Test
    void anyNumberOfIncompleteRequestsDelaysNobody() throws Exception {
        List<Socket> idle = new ArrayList<>();
        try {
            for (int i = 0; i < MetricsPages.CONNECTIONS_MAX + 10; i++) {
                idle.add(send(i % 2 == 0 ? "GET /hea" : "GET /health HTTP/1.1\r\nHost: x\r\n"));
            }

            assertEquals(200, get("/health").statusCode());
            assertEquals(200, get("/metrics").statusCode());
        } finally {
            for (Socket each : idle) {
                each.close();
            }
        }
    }

    @Test
    void anIncompleteRequestTimesOut() throws Exception {
        pages.close();
        pages = MetricsPages.open(LOOPBACK, sources, Duration.ofMillis(300));

        try (Socket idle = send("GET /hea")) {
            assertEquals(-1, idle.getInputStream().read());
        }
    }

    @Test
    void aSlowCollectionAndAClientThatDoesNotReadDelayNoProbe() throws Exception {
        CompletableFuture<String> page = new CompletableFuture<>();
        pages.close();
        pages = MetricsPages.open(LOOPBACK, new MetricsPages.Sources(page::join, trouble::get, trouble::get));

        try (Socket slow = send("GET /metrics HTTP/1.1\r\n\r\n")) {
            assertEquals(200, get("/ready").statusCode());
            page.complete("#".repeat(8 << 20));
            assertEquals('H', slow.getInputStream().read());
            assertEquals(200, get("/ready").statusCode());
        }
    }

    private Socket send(String text) throws IOException {
        Socket socket = new Socket("127.0.0.1", pages.port());
        socket.setSoTimeout(30_000);
        socket.getOutputStream().write(text.getBytes(StandardCharsets.UTF_8));
        return socket;
    }

    private HttpResponse<String> get(String path) throws Exception {
        return http.send(HttpRequest.newBuilder(uri(path)).build(), HttpResponse.BodyHandlers.ofString());
    }

    private URI uri(String path) {
        return URI.create("http://127.0.0.1:" + pages.port() + path);
    }
}
