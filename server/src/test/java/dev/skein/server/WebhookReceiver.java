package dev.skein.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.standardwebhooks.Webhook;
import com.standardwebhooks.exceptions.EmptyWebhookSecretException;
import com.standardwebhooks.exceptions.WebhookVerificationException;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpHeaders;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** An endpoint on loopback that records the requests to each path. It responds with 204 unless told otherwise. */
final class WebhookReceiver implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final HttpServer server;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Map<String, List<Request>> requests = new ConcurrentHashMap<>();
    private final Map<String, Responder> responders = new ConcurrentHashMap<>();

    interface Responder {
        void respond(Request request, HttpExchange exchange) throws IOException, InterruptedException;
    }

    record Request(HttpHeaders headers, String body, List<JsonNode> messages) {
        String header(String name) {
            return headers.firstValue(name).orElseThrow();
        }

        List<String> texts() {
            return messages.stream()
                    .map(message -> message.path("text").asString())
                    .toList();
        }

        /** Asks the specification's own library. */
        boolean isSignedWith(String secret) {
            try {
                new Webhook(secret).verify(body, headers);
                return true;
            } catch (WebhookVerificationException invalid) {
                return false;
            } catch (EmptyWebhookSecretException empty) {
                throw new AssertionError(empty);
            }
        }
    }

    WebhookReceiver() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::handle);
        server.setExecutor(threads);
        server.start();
    }

    String url(String path) {
        return "http://127.0.0.1:" + server.getAddress().getPort() + path;
    }

    void on(String path, Responder responder) {
        responders.put(path, responder);
    }

    List<Request> requests(String path) {
        return List.copyOf(requests.getOrDefault(path, List.of()));
    }

    /** The messages in the order of their first arrival. */
    List<String> texts(String path) {
        return requests(path).stream()
                .flatMap(request -> request.texts().stream())
                .distinct()
                .toList();
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            String path = exchange.getRequestURI().getPath();
            String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
            List<JsonNode> messages = new ArrayList<>();
            JSON.readTree(body).at("/data/messages").forEach(messages::add);
            Request request =
                    new Request(HttpHeaders.of(exchange.getRequestHeaders(), (name, value) -> true), body, messages);
            requests.computeIfAbsent(path, first -> new CopyOnWriteArrayList<>())
                    .add(request);
            responders
                    .getOrDefault(path, (any, response) -> response.sendResponseHeaders(204, -1))
                    .respond(request, exchange);
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }
}
