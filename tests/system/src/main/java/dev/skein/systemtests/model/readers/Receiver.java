package dev.skein.systemtests.model.readers;

import static dev.skein.systemtests.model.nodes.Calls.await;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.skein.client.Delivery;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import tools.jackson.databind.JsonNode;

/** The backend of workers and webhooks. It rejects poison messages, and records what it gets. Thread-safe. */
public final class Receiver implements AutoCloseable {

    private final HttpServer server;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Queue<Seen> received = new ConcurrentLinkedQueue<>();
    private volatile CompletableFuture<Boolean> released = CompletableFuture.completedFuture(true);

    public Receiver() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::post);
        server.setExecutor(threads);
        server.start();
    }

    public String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort() + "/";
    }

    public void handle(Delivery delivery) {
        if (!accepts(List.of(Seen.of(delivery.message())))) {
            delivery.reject();
        }
    }

    /** Delays responses until {@link #release}, except to requests that carry only gaps. */
    public void hold() {
        released = new CompletableFuture<>();
    }

    public void release() {
        released.complete(true);
    }

    /** In the order of arrival, with repetitions. */
    public List<Seen> received() {
        return List.copyOf(received);
    }

    public void clear() {
        received.clear();
    }

    private void post(HttpExchange exchange) throws IOException {
        try (exchange) {
            List<Seen> batch = new ArrayList<>();
            for (JsonNode each :
                    HttpReads.JSON.readTree(exchange.getRequestBody()).at("/data/messages")) {
                if (each.path("type").asString().equals("message")) {
                    batch.add(new Seen(
                            each.path("channel").asString(),
                            each.path("serial").asLong(),
                            each.path("text").asString()));
                }
            }
            exchange.sendResponseHeaders(accepts(batch) ? 204 : 500, -1);
        }
    }

    private boolean accepts(List<Seen> batch) {
        received.addAll(batch);
        if (!batch.isEmpty()) {
            await(released);
        }
        return batch.stream().noneMatch(message -> message.payload().contains("poison"));
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
