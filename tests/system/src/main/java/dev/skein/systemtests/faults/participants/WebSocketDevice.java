package dev.skein.systemtests.faults.participants;

import dev.skein.local.check.ParticipationHolds.Origin;
import dev.skein.local.check.ParticipationHolds.Way;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.util.RawValue;

/** A user at a gateway. With summaries, they also read folded history in place of the plain one. */
final class WebSocketDevice implements Device {

    private static final int NOT_PARTICIPANT = 197;

    private final Origin origin;
    private final Function<Consumer<JsonNode>, GatewayConnection> connector;
    private final boolean summarised;
    private final Recorder recorder;

    /** The rooms of the connection's subscriptions, and the namespace of its watch. */
    private final Set<String> followed = ConcurrentHashMap.newKeySet();

    private final Map<String, Long> positions = new ConcurrentHashMap<>();
    private GatewayConnection connection;

    /** @param connector opens a connection with this receiver of pushes */
    WebSocketDevice(
            String user,
            Function<Consumer<JsonNode>, GatewayConnection> connector,
            boolean summarised,
            Recorder recorder) {
        this.origin = new Origin(user, summarised ? "summarised WebSocket" : "WebSocket");
        this.connector = connector;
        this.summarised = summarised;
        this.recorder = recorder;
        this.connection = connector.apply(this::pushed);
    }

    @Override
    public Origin origin() {
        return origin;
    }

    @Override
    public void follow(String room) {
        if (connection.hasEnded()) {
            connection.abort();
            followed.clear();
            connection = connector.apply(this::pushed);
        }
        if (connection.isReady() && followed.add(RoomTraffic.NAMESPACE)) {
            var request = Map.of("method", "skein.watch_rooms", "data", Map.of("namespace", RoomTraffic.NAMESPACE));
            connection.command("rpc", request, reply -> started(RoomTraffic.NAMESPACE, Way.LIST, reply));
        }
        if (connection.isReady() && followed.add(room)) {
            Map<String, Object> request =
                    new HashMap<>(Map.of("channel", room, "recover", true, "offset", positions.getOrDefault(room, 0L)));
            if (summarised) {
                request.put("skein_summaries", Map.of());
            }
            connection.command("subscribe", request, reply -> started(room, Way.SUBSCRIPTION, reply));
        }
    }

    @Override
    public void write(String room) {
        String text = recorder.text();
        call("publish", Map.of("channel", room, "data", new RawValue(text)), reply -> {
            if (succeeded(reply, Way.WRITE, text)) {
                recorder.saw(
                        origin, Way.WRITE, room, reply.at("/rpc/data/offset").asLong());
            }
        });
    }

    @Override
    public void type(String room) {
        RawValue typing = new RawValue(recorder.typing(origin, room));
        call("publish", Map.of("channel", room, "data", typing, "ephemeral", true), reply -> {});
    }

    @Override
    public void react(String room) {
        var change = Map.of("kind", "react", "reaction", "+1", "target", recorder.lastMessage(room));
        call("publish", Map.of("channel", room, "change", change), reply -> {});
    }

    @Override
    public void read(String room, boolean local) {
        Way way = local ? Way.LOCAL_HISTORY : Way.CONFIRMED_HISTORY;
        call(
                summarised ? "folded_history" : "history",
                Map.of("channel", room, "limit", PAGE, "local", local),
                reply -> {
                    if (succeeded(reply, way, "")) {
                        sawEach(way, room, reply.at("/rpc/data/publications"));
                    }
                });
    }

    private void call(String method, Map<String, ?> data, Consumer<JsonNode> reply) {
        if (connection.isReady()) {
            connection.command("rpc", Map.of("method", "skein." + method, "data", data), reply);
        }
    }

    private boolean succeeded(JsonNode reply, Way way, String text) {
        if (reply.at("/error/code").asInt() == NOT_PARTICIPANT) {
            recorder.refused(origin, way, text);
        }
        return !reply.has("error");
    }

    private void started(String name, Way way, JsonNode reply) {
        if (!succeeded(reply, way, "")) {
            followed.remove(name);
        }
        reply.at("/subscribe/publications").forEach(publication -> delivered(name, publication));
    }

    private void pushed(JsonNode push) {
        String room = push.path("channel").asString();
        JsonNode list = push.at("/message/data");
        if (push.has("pub")) {
            delivered(room, push.path("pub"));
        } else if (push.has("unsubscribe")) {
            followed.remove(room);
        } else if (list.has("error")) {
            followed.remove(RoomTraffic.NAMESPACE);
        }
        list.path("rooms")
                .forEach(each -> recorder.saw(
                        origin,
                        Way.LIST,
                        each.at("/room/channel").asString(),
                        each.path("offset").asLong()));
    }

    private void delivered(String room, JsonNode publication) {
        JsonNode summary = publication.path("skein_summary");
        if (summary.isMissingNode()) {
            long serial = publication.path("offset").asLong();
            recorder.delivered(origin, room, serial, publication.path("data").toString());
            positions.merge(room, serial, Math::max);
        }
        sawEach(Way.SUBSCRIPTION, room, summary.path("own"));
        sawEach(Way.SUBSCRIPTION, room, summary.path("room_events"));
        if (summary.has("totals")) {
            recorder.saw(
                    origin,
                    Way.SUBSCRIPTION,
                    room,
                    summary.path("totals_offset").asLong());
        }
    }

    private void sawEach(Way way, String room, JsonNode array) {
        array.forEach(
                each -> recorder.saw(origin, way, room, each.path("offset").asLong()));
    }

    @Override
    public void close() {
        connection.abort();
    }
}
