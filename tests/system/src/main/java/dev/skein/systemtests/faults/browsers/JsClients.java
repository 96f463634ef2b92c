package dev.skein.systemtests.faults.browsers;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.skein.client.Payload;
import dev.skein.local.history.Client;
import dev.skein.local.history.History;
import dev.skein.local.history.Identity;
import dev.skein.local.history.Outcome;
import dev.skein.local.history.Sighting;
import dev.skein.local.history.Source;
import dev.skein.local.launch.LocalCluster;
import dev.skein.local.traffic.Tally;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import tools.jackson.databind.JsonNode;

/** Clients of client-js in one Node.js process. Records what they publish and receive for the checkers. Thread-safe. */
final class JsClients implements AutoCloseable {

    private final History history;
    private final Tally tally;
    private final ReplayProcess process;
    private final Map<Integer, String> regions = new ConcurrentHashMap<>();
    private final Map<String, Long> ends = new ConcurrentHashMap<>();
    private final Map<Followed, Long> positions = new ConcurrentHashMap<>();
    private final Set<String> problems = ConcurrentHashMap.newKeySet();

    private record Followed(int source, String channel) {}

    JsClients(Path built, History history, Tally tally) throws IOException {
        this.history = history;
        this.tally = tally;
        process = new ReplayProcess(built, Map.of(), event -> record(event, System.nanoTime()), problems::add);
    }

    /** Opens a client that is told of one gateway only, and follows channels from their beginning. Returns its number. */
    int open(LocalCluster cluster, Client who, List<String> channels) throws IOException {
        int client = history.addClient(who);
        int source = history.addSource(new Source(Source.Kind.SUBSCRIBER, who.region() + " (" + who.role() + ")"));
        regions.put(client, "");
        process.send(ReplayProcess.command("open", client)
                .put("gateways", "http://" + cluster.state().nodes().get(0).edge())
                .put(
                        "proxy",
                        "http://127.0.0.1:" + cluster.clientProxy(who.region()).getPort()));
        for (String channel : channels) {
            history.cover(source, history.channel(channel));
            positions.put(new Followed(source, channel), 0L);
            process.send(ReplayProcess.command("subscribe", client)
                    .put("source", source)
                    .put("channel", channel));
        }
        return client;
    }

    synchronized void publish(int client, String channel, String sender, String text) {
        int id = history.invoked(client, history.channel(channel), System.nanoTime());
        tally.published.increment();
        process.send(ReplayProcess.command("publish", client)
                .put("id", id)
                .put("channel", channel)
                .put("data", new String(Identity.payload(id, sender, text), UTF_8)));
    }

    /** Whether every client is connected to its own region. */
    boolean areAtHome() {
        return regions.entrySet().stream()
                .allMatch(each -> history.client(each.getKey()).region().equals(each.getValue()));
    }

    /** Whether every subscription has reached the last receipt of its channel. */
    boolean areCaughtUp() {
        return positions.entrySet().stream()
                .allMatch(each ->
                        each.getValue() >= ends.getOrDefault(each.getKey().channel(), 0L));
    }

    List<String> problems() {
        return List.copyOf(problems);
    }

    @Override
    public void close() {
        process.close();
    }

    private void record(JsonNode event, long nanos) {
        switch (event.path("event").asString()) {
            case "region" ->
                regions.put(event.path("client").asInt(), event.path("region").asString());
            case "receipt" -> acknowledged(event, nanos);
            case "failure" -> failed(event, nanos);
            case "message" -> received(event, nanos);
            default -> problems.add("a subscription was interrupted: " + event);
        }
    }

    private void acknowledged(JsonNode event, long nanos) {
        int id = event.path("id").asInt();
        long serial = event.path("serial").asLong();
        boolean duplicate = event.path("duplicate").asBoolean();
        history.payload(id, crc(event));
        history.acknowledged(id, epoch(event), serial, duplicate, nanos);
        ends.merge(history.channelName(history.publish(id).channel()), serial, Math::max);
        tally.acknowledged.increment();
        tally.duplicates.add(duplicate ? 1 : 0);
    }

    private void failed(JsonNode event, long nanos) {
        int id = event.path("id").asInt();
        boolean unknown = event.path("outcomeUnknown").asBoolean();
        history.payload(id, crc(event));
        history.ended(id, unknown ? Outcome.UNKNOWN : Outcome.FAILED, nanos);
        (unknown ? tally.unknown : tally.failed).increment();
        problems.add("a publish failed: " + event.path("message"));
    }

    private void received(JsonNode event, long nanos) {
        Followed followed =
                new Followed(event.path("source").asInt(), event.path("channel").asString());
        long serial = event.path("serial").asLong();
        history.sighted(new Sighting(
                followed.source(),
                history.channel(followed.channel()),
                epoch(event),
                serial,
                Identity.idIn(Payload.of(event.path("json").asString())),
                crc(event),
                0,
                event.path("time").asLong(),
                nanos));
        positions.put(followed, serial);
        tally.delivered.increment();
    }

    private static int crc(JsonNode event) {
        return Identity.crc(UTF_8.encode(event.path("json").asString()));
    }

    private static long epoch(JsonNode event) {
        return Long.parseUnsignedLong(event.path("epoch").asString(), Character.MAX_RADIX);
    }
}
