package dev.skein.server.gateway.hook;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.codahale.metrics.MetricRegistry;
import dev.skein.core.TimeSource;
import dev.skein.server.config.NodeConfig;
import dev.skein.server.config.SkeinConfig;
import dev.skein.server.runtime.outbound.BackendClient;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Hooks whose requests the test answers by hand. Nothing is sent. */
final class FakeBackend {

    final MetricRegistry metrics = new MetricRegistry();
    final NodeConfig node;
    final Hooks hooks;

    /** Requests without a response, oldest first. */
    final List<Exchange> open = new ArrayList<>();

    record Exchange(BackendClient.Request request, CompletableFuture<BackendClient.Result> result) {

        /** With apostrophes for quotes. */
        String body() {
            return new String(request.body(), UTF_8).replace('"', '\'');
        }
    }

    /** Each entry has the keys of one hook except its endpoint. */
    FakeBackend(TimeSource time, String... entries) {
        StringBuilder yaml = new StringBuilder("""
                cluster: {name: test, seeds: ["127.0.0.1:7101"]}
                node:
                  {id: n, role: gateway, region: us, peer: "127.0.0.1:7102", client: "127.0.0.1:7202",
                   transport: plaintext, access: {}, edge: {listen: "127.0.0.1:0", hooks: [
                """);
        for (String entry : entries) {
            yaml.append("    {endpoint: \"http://127.0.0.1:1/\", ")
                    .append(entry)
                    .append("},\n");
        }
        node = SkeinConfig.parse(yaml + "    ]}}", "test.yaml").node();
        hooks = new Hooks(
                node.edge().orElseThrow().hooks().stream()
                        .map(config -> new Hook(config, this::post, time, metrics))
                        .toList(),
                List.of());
    }

    /** Answers the oldest request with JSON that has apostrophes for quotes. */
    void respond(String json) {
        respond(0, 200, json);
    }

    void respond(int index, int status, String json) {
        byte[] body = json.replace('\'', '"').getBytes(UTF_8);
        open.remove(index).result.complete(new BackendClient.Response(status, EmptyHttpHeaders.INSTANCE, body, false));
    }

    void timeOut() {
        open.remove(0).result.complete(new BackendClient.Failure("no response", true));
    }

    private CompletableFuture<BackendClient.Result> post(BackendClient.Request request) {
        Exchange exchange = new Exchange(request, new CompletableFuture<>());
        open.add(exchange);
        return exchange.result;
    }
}
