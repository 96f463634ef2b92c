package dev.skein.systemtests.faults.soak;

import dev.skein.client.Change;
import dev.skein.systemtests.faults.browsers.ReplayProcess;
import dev.skein.systemtests.faults.soak.Findings.Rule;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Users of client-js, with tokens that they must refresh every few minutes. */
final class Browsers implements AutoCloseable {
    private static final int TOKEN_SECONDS = 180;

    private final SoakCluster cluster;
    private final Ledger ledger;
    private final Findings findings;
    private final ReplayProcess process;
    private final List<Ledger.Reader> readers = new CopyOnWriteArrayList<>();
    private final Map<Integer, CompletableFuture<Chatter.Stored>> unanswered = new ConcurrentHashMap<>();
    private volatile boolean closed;

    Browsers(Path built, SoakCluster cluster, Ledger ledger, Findings findings) throws IOException {
        this.cluster = cluster;
        this.ledger = ledger;
        this.findings = findings;
        process = new ReplayProcess(
                built,
                Map.of("NODE_EXTRA_CA_CERTS", cluster.trust.toString()),
                this::record,
                problem -> findings.check(Rule.NO_FAILURE, closed, () -> problem));
    }

    /** Connects a user who follows all these channels. */
    Chatter open(String region, List<String> channels) throws IOException {
        int client = readers.size();
        String user = "browser-" + region;
        readers.add(ledger.reader(user, Rule.DELIVERED));
        process.send(ReplayProcess.command("open", client)
                .put("gateways", "https://" + cluster.processes.edges(region).get(0))
                .put(
                        "proxy",
                        "http://127.0.0.1:"
                                + cluster.processes.clientProxy(region).getPort())
                .put("secret", cluster.tokenSecret)
                .putPOJO(
                        "claims",
                        Map.of(
                                "user",
                                user,
                                "ttlSeconds",
                                TOKEN_SECONDS,
                                "allow",
                                Map.of(SoakCluster.NAMESPACE + ":*", List.of("subscribe", "publish", "history")))));
        channels.forEach(channel -> process.send(
                ReplayProcess.command("subscribe", client).put("source", client).put("channel", channel)));
        return new Chatter(user, (message, change) -> publish(client, message, change));
    }

    private CompletableFuture<Chatter.Stored> publish(int client, Ledger.Sent message, Optional<Change> change) {
        ObjectNode command =
                ReplayProcess.command("publish", client).put("id", message.id).put("channel", message.channel);
        if (message.text != null) {
            command.set("data", message.payload());
        }
        change.ifPresent(wanted -> command.putObject("change")
                .put("kind", wanted.kind().name().toLowerCase(Locale.ROOT))
                .put("target", wanted.target())
                .put("reaction", wanted.reaction()));
        CompletableFuture<Chatter.Stored> receipt = new CompletableFuture<>();
        unanswered.put(message.id, receipt);
        process.send(command);
        return receipt;
    }

    private void record(JsonNode event) {
        long serial = event.path("serial").asLong();
        switch (event.path("event").asString()) {
            case "region" -> {}
            case "receipt" ->
                answered(event)
                        .complete(new Chatter.Stored(
                                serial, Instant.parse(event.path("time").asString())));
            case "failure" ->
                answered(event)
                        .completeExceptionally(
                                new IOException(event.path("message").asString()));
            case "message" ->
                ledger.received(
                        readers.get(event.path("source").asInt()),
                        event.path("channel").asString(),
                        serial,
                        event.path("json").asString());
            default -> findings.failed("a browser's subscription was interrupted: " + event);
        }
    }

    private CompletableFuture<Chatter.Stored> answered(JsonNode event) {
        return Objects.requireNonNull(unanswered.remove(event.path("id").asInt()));
    }

    @Override
    public void close() {
        closed = true;
        process.close();
    }
}
