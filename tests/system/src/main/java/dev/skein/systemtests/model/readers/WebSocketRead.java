package dev.skein.systemtests.model.readers;

import static dev.skein.systemtests.model.nodes.Calls.await;
import static dev.skein.systemtests.model.nodes.Mismatch.expect;

import dev.skein.systemtests.model.nodes.Calls;
import java.io.IOException;
import java.net.URI;
import java.net.http.WebSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Recovers a whole channel over a WebSocket, with delta compression. The protocol has no gaps: where a recovery fails,
 * this reader tries the next offset.
 */
final class WebSocketRead implements WebSocket.Listener {

    private final HttpReads target;
    private final BlockingQueue<String> replies = new LinkedBlockingQueue<>();
    private final StringBuilder frame = new StringBuilder();
    private final List<Seen> messages = new ArrayList<>();
    private int commands;
    private long offset;
    private boolean subscribed;
    private String base = "";

    WebSocketRead(HttpReads target) {
        this.target = target;
    }

    /** @param through the last readable serial, because nothing else tells that a recovery is complete */
    List<Seen> read(long through) throws IOException, InterruptedException {
        WebSocket socket = open();
        try {
            call(socket, "connect", Map.of("token", target.token()));
            while (offset < target.lastAssigned()) {
                long before = offset;
                recover(socket, through);
                offset = Math.max(offset, before + 1);
            }
            return messages;
        } finally {
            socket.abort();
        }
    }

    private void recover(WebSocket socket, long through) throws IOException, InterruptedException {
        base = "";
        JsonNode result = call(
                socket,
                "subscribe",
                Map.of(
                        "channel",
                        target.channel(),
                        "recover",
                        true,
                        "recoverable",
                        true,
                        "epoch",
                        target.epoch(),
                        "offset",
                        offset,
                        "delta",
                        "fossil"));
        expect(result.path("delta").asBoolean(), "subscription", result, "delta compression");
        subscribed = result.path("recovered").asBoolean();
        result.path("publications").forEach(this::publication);
        while (subscribed && offset < through) {
            next();
        }
        call(socket, "unsubscribe", Map.of("channel", target.channel()));
    }

    private JsonNode call(WebSocket socket, String method, Map<String, Object> fields)
            throws IOException, InterruptedException {
        await(socket.sendText(HttpReads.JSON.writeValueAsString(Map.of("id", ++commands, method, fields)), true));
        JsonNode reply = next();
        while (reply.path("id").asInt() != commands) {
            reply = next();
        }
        if (reply.has("error")) {
            throw new IOException(method + ": " + reply);
        }
        return reply.path(method);
    }

    private JsonNode next() throws IOException, InterruptedException {
        String line = replies.poll(Calls.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        if (line == null || !line.startsWith("{")) {
            throw new IOException("reply after offset " + offset + ": " + line + " (expected: JSON)");
        }
        JsonNode reply = HttpReads.JSON.readTree(line);
        subscribed &= !reply.path("push").has("unsubscribe");
        if (reply.path("push").has("pub")) {
            publication(reply.at("/push/pub"));
        }
        return reply;
    }

    private void publication(JsonNode publication) {
        String data = publication.path("data").asString();
        base = publication.path("delta").asBoolean() ? FossilDelta.apply(base, data) : data;
        offset = publication.path("offset").asLong();
        messages.add(new Seen(target.channel(), offset, base));
    }

    @Override
    public @Nullable CompletionStage<?> onText(WebSocket socket, CharSequence text, boolean last) {
        frame.append(text);
        if (last) {
            frame.toString().lines().forEach(replies::add);
            frame.setLength(0);
        }
        socket.request(1);
        return null;
    }

    @Override
    public @Nullable CompletionStage<?> onClose(WebSocket socket, int code, String reason) {
        replies.add("closed with " + code);
        return null;
    }

    @Override
    public void onError(WebSocket socket, Throwable failure) {
        replies.add(failure.toString());
    }

    /** Scrolls back through {@code skein.history}, a few messages at a time. */
    List<Seen> pages() throws IOException, InterruptedException {
        WebSocket socket = open();
        try {
            call(socket, "connect", Map.of("token", target.token()));
            long before = 0;
            do {
                var request = Map.of("channel", target.channel(), "limit", 5, "before", before);
                JsonNode page = call(socket, "rpc", Map.of("method", "skein.history", "data", request))
                        .path("data");
                messages.addAll(
                        0,
                        page.path("publications")
                                .valueStream()
                                .map(each -> new Seen(
                                        target.channel(),
                                        each.path("offset").asLong(),
                                        each.path("data").toString()))
                                .toList());
                before = page.path("before").asLong();
            } while (before != 0);
            return messages;
        } finally {
            socket.abort();
        }
    }

    private WebSocket open() {
        URI uri = URI.create("ws://" + target.node().gateway() + "/connection/websocket");
        return await(HttpReads.HTTP.newWebSocketBuilder().buildAsync(uri, this));
    }
}
