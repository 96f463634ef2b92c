package dev.skein.systemtests.faults.soak;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.skein.client.Closed;
import dev.skein.client.ConsumeOptions;
import dev.skein.client.Message;
import dev.skein.client.SkeinClient;
import dev.skein.client.SubscribeOptions;
import dev.skein.client.groups.GroupSpec;
import dev.skein.client.groups.GroupStart;
import dev.skein.client.groups.Webhook;
import dev.skein.systemtests.faults.soak.Findings.Rule;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import tools.jackson.databind.JsonNode;

/** Java services that follow every channel and share a consumer group, and the receiver of a webhook. */
final class Backends implements AutoCloseable {
    private static final String CHANNELS = SoakCluster.NAMESPACE + ":*";
    private static final int WORKER_THREADS = 16;

    private final SoakCluster cluster;
    private final Ledger ledger;
    private final Findings findings;
    private final Ledger.Reader group;
    private final HttpServer receiver;
    private final List<SkeinClient> clients = new ArrayList<>();
    private volatile boolean closed;

    Backends(SoakCluster cluster, Ledger ledger, Findings findings) throws IOException {
        this.cluster = cluster;
        this.ledger = ledger;
        this.findings = findings;
        group = ledger.reader("the group", Rule.CONSUMED);
        Ledger.Reader webhook = ledger.reader("the webhook", Rule.CONSUMED);
        receiver = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        receiver.createContext("/soak", exchange -> receive(exchange, webhook));
        cluster.operator
                .groups()
                .create(GroupSpec.of("archive", CHANNELS), GroupStart.earliest())
                .join();
        cluster.operator
                .groups()
                .create(
                        GroupSpec.of("push", CHANNELS)
                                .withWebhook(Webhook.to("http://127.0.0.1:"
                                        + receiver.getAddress().getPort() + "/soak")),
                        GroupStart.earliest())
                .join();
        receiver.start();
    }

    Chatter open(String region, List<String> channels) throws IOException {
        String user = "java-" + region;
        SkeinClient client = cluster.connect(region);
        clients.add(client);
        Ledger.Reader reader = ledger.reader(user, Rule.DELIVERED);
        channels.stream()
                .map(channel -> client.subscribe(channel, SubscribeOptions.fromSerial(1), event -> {
                            if (event instanceof Message message) {
                                received(reader, message);
                            } else if (event instanceof Closed ended) {
                                findings.check(Rule.NO_FAILURE, closed, ended::toString);
                            }
                        })
                        .started())
                .toList()
                .forEach(CompletableFuture::join);
        ConsumeOptions options = ConsumeOptions.concurrency(WORKER_THREADS)
                .withGapListener(
                        gap -> findings.check(Rule.CONSUMED, false, () -> "the group fell behind retention: " + gap));
        client.consume("archive", options, delivery -> received(group, delivery.message()))
                .started()
                .join();
        return Chatter.of(user, client);
    }

    private void received(Ledger.Reader reader, Message message) {
        ledger.received(reader, message.channel(), message.serial(), message.text());
    }

    private void receive(HttpExchange exchange, Ledger.Reader webhook) throws IOException {
        try (exchange) {
            for (JsonNode message : Ledger.parse(
                            new String(exchange.getRequestBody().readAllBytes(), UTF_8))
                    .at("/data/messages")) {
                if (message.path("type").asString().equals("message")) {
                    ledger.received(
                            webhook,
                            message.path("channel").asString(),
                            message.path("serial").asLong(),
                            message.path("text").asString());
                }
            }
            exchange.sendResponseHeaders(204, -1);
        }
    }

    @Override
    public void close() {
        closed = true;
        clients.forEach(SkeinClient::close);
        receiver.stop(0);
    }
}
