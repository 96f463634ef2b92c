package dev.skein.systemtests.faults.consume;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.skein.local.check.ConsumersHold.Event;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Records the messages that the cluster posts to a loopback port. Thread-safe. */
final class WebhookEndpoint implements AutoCloseable {

    /** The nodes' allow-list. They start before the port is known. */
    static final String ALLOWED = "http://127.0.0.1:*/consumed";

    private static final ObjectMapper JSON = new ObjectMapper();

    private final HttpServer server;
    private final List<Event> posted = new ArrayList<>();

    WebhookEndpoint() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/consumed", this::receive);
        server.start();
    }

    String url() {
        return ALLOWED.replace("*", Integer.toString(server.getAddress().getPort()));
    }

    synchronized List<Event> posted() {
        return List.copyOf(posted);
    }

    @Override
    public void close() {
        server.stop(0);
    }

    private void receive(HttpExchange exchange) throws IOException {
        try (exchange) {
            JSON.readTree(exchange.getRequestBody()).findParents("serial").forEach(this::add);
            exchange.sendResponseHeaders(204, -1);
        }
    }

    private synchronized void add(JsonNode message) {
        String channel = message.path("channel").asString();
        posted.add(new Event("the endpoint", channel, message.path("serial").asLong(), System.nanoTime()));
    }
}
