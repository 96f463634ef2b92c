package dev.skein.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;

/** An application's backend on loopback, which records what its hooks are asked. */
final class HookServer implements AutoCloseable {

    /** @param event the last segment of the path */
    record Asked(String event, String cookie, JsonNode body) {

        String text(String pointer) {
            return body.at(pointer).asString();
        }
    }

    private final HttpServer server;
    private final List<Asked> asked = new CopyOnWriteArrayList<>();

    /** @param backend gives JSON with apostrophes for quotes, or an empty text for no response at all */
    HookServer(Function<Asked, String> backend) throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> handle(exchange, backend));
        server.start();
    }

    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    List<Asked> asked(String event, String channel) {
        return asked.stream()
                .filter(each ->
                        each.event.equals(event) && each.text("/channel").equals(channel))
                .toList();
    }

    private void handle(HttpExchange exchange, Function<Asked, String> backend) throws IOException {
        Asked request = new Asked(
                exchange.getRequestURI().getPath().substring(1),
                String.valueOf(exchange.getRequestHeaders().getFirst("Cookie")),
                EdgeHttpCall.parsed(new String(exchange.getRequestBody().readAllBytes(), UTF_8)));
        asked.add(request);
        byte[] response = backend.apply(request).replace('\'', '"').getBytes(UTF_8);
        if (response.length > 0) {
            exchange.sendResponseHeaders(200, response.length);
            exchange.getResponseBody().write(response);
            exchange.close();
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
