package dev.skein.examples.chat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.skein.client.BlockingClient;
import dev.skein.client.Reason;
import dev.skein.client.SkeinClient;
import dev.skein.client.SkeinException;
import dev.skein.client.admin.NamespaceSpec;
import dev.skein.client.admin.PayloadFormat;
import dev.skein.client.admin.Presence;
import dev.skein.client.admin.Retention;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Serves the page, {@code POST /login}, and the gateway's publish hook at {@code POST /hooks/publish}. */
final class ChatServer implements AutoCloseable {

    static final String ROOM = "chat:lobby";

    private static final int BODY_BYTES_MAX = 16_384;
    private static final int NAME_LENGTH_MAX = 24;
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Tokens tokens;
    private final URI gateway;
    private final HttpServer http;
    private final ExecutorService threads = Executors.newFixedThreadPool(16);

    @SuppressWarnings("AddressSelection") // a literal address
    ChatServer(SkeinClient skein, Tokens tokens, URI gateway, int port) throws IOException {
        this.tokens = tokens;
        this.gateway = URI.create(gateway.getScheme() + "://" + gateway.getRawAuthority());
        createNamespace(skein);
        http = HttpServer.create(new InetSocketAddress("127.0.0.1", port), 0);
        http.createContext("/", this::handle);
        http.setExecutor(threads);
        http.start();
    }

    URI address() {
        return URI.create("http://127.0.0.1:" + http.getAddress().getPort() + "/");
    }

    @Override
    public void close() {
        http.stop(0);
        threads.shutdownNow();
    }

    private static void createNamespace(SkeinClient skein) {
        NamespaceSpec chat = NamespaceSpec.named("chat")
                .withShards(2)
                .withPayload(PayloadFormat.JSON)
                .withRetention(new Retention(Duration.ofDays(7), 0, 0))
                .withPresence(new Presence(true, Duration.ZERO, 0, true, false));
        try {
            BlockingClient.await(skein.admin().createNamespace(chat));
        } catch (SkeinException refused) {
            if (refused.reason() != Reason.ALREADY_EXISTS) {
                throw refused;
            }
        }
    }

    private void handle(HttpExchange request) throws IOException {
        try {
            switch (request.getRequestMethod() + " " + request.getRequestURI().getPath()) {
                case "GET /" -> sendFile(request, "index.html", "text/html");
                case "GET /chat.js" -> sendFile(request, "chat.js", "text/javascript");
                case "GET /chat.css" -> sendFile(request, "chat.css", "text/css");
                case "POST /login" -> sendJson(request, 200, login(body(request)));
                case "POST /hooks/publish" -> sendJson(request, 200, Moderation.review(body(request)));
                default -> throw new Refusal(404, "not found");
            }
        } catch (Refusal refusal) {
            sendJson(request, refusal.status, Map.of("error", String.valueOf(refusal.getMessage())));
        } finally {
            request.close();
        }
    }

    /** This example trusts any name. A real backend checks a password or a session here. */
    private Map<String, Object> login(JsonNode body) {
        String token = tokens.forUser(text(body, "name", NAME_LENGTH_MAX));
        return Map.of("token", token, "channel", ROOM, "websocket", webSocketOrigin() + "/connection/websocket");
    }

    private static JsonNode body(HttpExchange request) throws IOException {
        try {
            return JSON.readTree(request.getRequestBody().readNBytes(BODY_BYTES_MAX));
        } catch (JsonProcessingException malformed) {
            throw new Refusal(400, "body: malformed (expected: JSON of at most " + BODY_BYTES_MAX + " bytes)");
        }
    }

    private static String text(JsonNode body, String field, int lengthMax) {
        String value = body.path(field).asText("").strip();
        if (value.isEmpty() || value.length() > lengthMax) {
            throw new Refusal(400, "%s: %d characters (expected: 1 to %d)".formatted(field, value.length(), lengthMax));
        }
        return value;
    }

    private String webSocketOrigin() {
        return gateway.toString().replaceFirst("^http", "ws");
    }

    private void sendFile(HttpExchange request, String name, String type) throws IOException {
        try (InputStream file = Objects.requireNonNull(ChatServer.class.getResourceAsStream("/page/" + name))) {
            String text = new String(file.readAllBytes(), StandardCharsets.UTF_8);
            send(request, 200, type, text.replace("{{gateway}}", gateway.toString()));
        }
    }

    private void sendJson(HttpExchange request, int status, Map<String, Object> value) throws IOException {
        send(request, status, "application/json", JSON.writeValueAsString(value));
    }

    private void send(HttpExchange request, int status, String type, String text) throws IOException {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        request.getResponseHeaders().set("Content-Type", type + "; charset=utf-8");
        request.getResponseHeaders().set("X-Content-Type-Options", "nosniff");
        request.getResponseHeaders()
                .set("Content-Security-Policy", "default-src 'self' " + gateway + " " + webSocketOrigin());
        request.sendResponseHeaders(status, bytes.length);
        request.getResponseBody().write(bytes);
    }

    private static final class Refusal extends RuntimeException {
        private final int status;

        Refusal(int status, String text) {
            super(text);
            this.status = status;
        }
    }
}
