package dev.skein.systemtests.faults.participants;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** One WebSocket in the gateway's JSON protocol. It does not reconnect. Thread-safe. */
final class GatewayConnection implements WebSocket.Listener {

    private static final ObjectMapper JSON = new ObjectMapper();

    /** Reached: further commands are dropped, as the gateway is not responding. */
    private static final int UNANSWERED_MAX = 64;

    private final Consumer<JsonNode> pushes;
    private final Map<Integer, Consumer<JsonNode>> unanswered = new ConcurrentHashMap<>();
    private final StringBuilder frame = new StringBuilder();
    private final CompletableFuture<WebSocket> opened;
    private CompletableFuture<WebSocket> lastSend;
    private int commands;
    private volatile boolean connected;
    private volatile boolean closed;

    GatewayConnection(HttpClient http, URI uri, String token, Consumer<JsonNode> pushes) {
        this.pushes = pushes;
        opened = http.newWebSocketBuilder().buildAsync(uri, this);
        lastSend = opened;
        command("connect", Map.of("token", token), reply -> {
            connected = !reply.has("error");
            closed |= !connected;
        });
    }

    boolean isReady() {
        return connected && unanswered.size() < UNANSWERED_MAX;
    }

    synchronized boolean hasEnded() {
        return closed || lastSend.isCompletedExceptionally();
    }

    synchronized void command(String method, Map<String, ?> fields, Consumer<JsonNode> reply) {
        unanswered.put(++commands, reply);
        send(JSON.valueToTree(Map.of("id", commands, method, fields)).toString());
    }

    void abort() {
        var _ = opened.thenAccept(WebSocket::abort);
    }

    private synchronized void send(String text) {
        lastSend = lastSend.thenCompose(socket -> socket.sendText(text, true));
    }

    @Override
    public @Nullable CompletionStage<?> onText(WebSocket socket, CharSequence text, boolean last) {
        frame.append(text);
        if (last) {
            frame.toString().lines().forEach(this::receive);
            frame.setLength(0);
        }
        socket.request(1);
        return null;
    }

    private void receive(String line) {
        JsonNode reply = JSON.readTree(line);
        if (reply.has("id")) {
            Objects.requireNonNull(unanswered.remove(reply.path("id").asInt())).accept(reply);
        } else if (reply.has("push")) {
            pushes.accept(reply.path("push"));
        } else {
            // A ping.
            send("{}");
        }
    }

    @Override
    public @Nullable CompletionStage<?> onClose(WebSocket socket, int code, String reason) {
        closed = true;
        return null;
    }

    @Override
    public void onError(WebSocket socket, Throwable failure) {
        closed = true;
    }
}
