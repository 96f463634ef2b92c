package dev.skein.benchmarks.chat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.skein.client.BlockingClient;
import dev.skein.client.SkeinClient;
import dev.skein.client.groups.GroupSpec;
import dev.skein.client.groups.GroupStart;
import dev.skein.client.groups.Webhook;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/** The endpoint of a webhook for one namespace. Thread-safe. */
final class WebhookReceiver implements AutoCloseable {
    static final String NAMESPACE = "hooked";

    private static final Pattern TURN = Pattern.compile("turn-(WEBHOOK-[0-9]+-[0-9]+)");

    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final Map<String, CompletableFuture<Void>> expected = new ConcurrentHashMap<>();

    WebhookReceiver(SkeinClient admin) throws IOException {
        Webhook endpoint = Webhook.to("http://127.0.0.1:" + server.getAddress().getPort() + "/");
        GroupSpec group = GroupSpec.of("backend", NAMESPACE + ":*").withWebhook(endpoint);
        BlockingClient.await(admin.groups().create(group, GroupStart.earliest()));
        server.createContext("/", this::receive);
        server.start();
    }

    static String payload(Turn turn) {
        return "{\"id\":\"turn-" + turn.id() + "\"," + turn.payload().substring(1);
    }

    /** Completes when the message with the payload of that turn has arrived. */
    CompletableFuture<Void> expect(String turnId) {
        return expected.computeIfAbsent(turnId, _ -> new CompletableFuture<>());
    }

    private void receive(HttpExchange exchange) throws IOException {
        try (exchange) {
            String batch = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
            exchange.sendResponseHeaders(HttpURLConnection.HTTP_NO_CONTENT, -1);
            TURN.matcher(batch).results().forEach(turn -> {
                CompletableFuture<Void> waiting = expected.remove(turn.group(1));
                if (waiting != null) {
                    waiting.complete(null);
                }
            });
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
