package dev.skein.examples.chat;

import static org.junit.jupiter.api.Assertions.assertNotNull;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Sends the gateway the commands that the page's SDK sends, from the page's origin. */
final class Browser implements WebSocket.Listener, AutoCloseable {

    private static final ObjectMapper JSON = new ObjectMapper();

    private final BlockingQueue<String> lines = new LinkedBlockingQueue<>();
    private final List<JsonNode> received = new ArrayList<>();
    private final StringBuilder frame = new StringBuilder();
    private final WebSocket socket;
    private int lastId;

    Browser(URI page, JsonNode login) throws IOException, InterruptedException {
        socket = HttpClient.newHttpClient()
                .newWebSocketBuilder()
                .header("Origin", "http://" + page.getAuthority())
                .buildAsync(URI.create(login.path("websocket").asText()), this)
                .join();
        call("connect", Map.of("token", login.path("token").asText()));
        call("subscribe", Map.of("channel", ChatServer.ROOM, "join_leave", true));
    }

    JsonNode call(String method, Map<String, Object> parameters) throws IOException, InterruptedException {
        int id = ++lastId;
        socket.sendText(JSON.writeValueAsString(Map.of("id", id, method, parameters)), true)
                .join();
        return await(reply -> reply.path("id").asInt() == id);
    }

    JsonNode await(Predicate<JsonNode> wanted) throws IOException, InterruptedException {
        while (received.stream().noneMatch(wanted)) {
            String line = lines.poll(30, TimeUnit.SECONDS);
            assertNotNull(line, () -> "received only " + received);
            received.add(JSON.readTree(line));
        }
        return received.stream().filter(wanted).findFirst().orElseThrow();
    }

    @Override
    public CompletionStage<?> onText(WebSocket source, CharSequence part, boolean last) {
        frame.append(part);
        if (last) {
            frame.toString().lines().forEach(lines::add);
            frame.setLength(0);
        }
        return WebSocket.Listener.super.onText(source, part, last);
    }

    @Override
    public void close() {
        socket.abort();
    }
}
