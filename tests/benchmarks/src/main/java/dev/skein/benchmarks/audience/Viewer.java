package dev.skein.benchmarks.audience;

import dev.skein.benchmarks.sockets.JsonSocket;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** One user with a WebSocket, who reconnects and retries as a browser does. Owned by the event loop. */
final class Viewer implements JsonSocket.Listener {
    private static final List<String> REACTIONS = List.of("+1", "heart", "laugh");
    private static final int READS_MAX = 8;
    private static final int RETRY_MILLIS = 500;
    private static final int RETRY_DOUBLINGS_MAX = 5;

    /** One viewer in so many types, and another one leaves and comes back. */
    private static final int RARE = 20;

    private final Fleet fleet;
    private final int number;
    private final Map<String, OpenRoom> rooms = new LinkedHashMap<>();

    /** Reactions and markers without a receipt. Sending one twice has no further effect. */
    private final List<String> unanswered = new ArrayList<>(0);

    private final Queue<Runnable> waitingReads = new ArrayDeque<>(0);
    private int reading;
    private @Nullable JsonSocket socket;
    private boolean connected;
    private boolean watching;
    private boolean leaving;
    private int failures;

    Viewer(Fleet fleet, int number, List<String> channels) {
        this.fleet = fleet;
        this.number = number;
        channels.forEach(channel -> rooms.put(channel, new OpenRoom(this, channel)));
    }

    Counts counts() {
        return fleet.counts;
    }

    Iterable<OpenRoom> rooms() {
        return rooms.values();
    }

    boolean isSettled() {
        return watching ? unanswered.isEmpty() && rooms.values().stream().allMatch(OpenRoom::isOpen) : connected;
    }

    void dial() {
        socket = new JsonSocket(fleet.token(number), this);
        fleet.dial(socket);
    }

    /** Opens the rooms, and does so again after each reconnect. */
    void watch() {
        watching = true;
        if (connected) {
            connected();
        }
    }

    /** Reacts to the newest message of each room, and marks it as read. */
    void act() {
        for (OpenRoom room : rooms.values()) {
            String target = ",\"change\":{\"target\":" + room.transcript.newest();
            String reaction = REACTIONS.get(number % REACTIONS.size());
            change(room.request(target + ",\"kind\":\"react\",\"reaction\":\"" + reaction + "\"}"));
            change(room.request(target + ",\"kind\":\"read\"}"));
            if (number % RARE == 0 && connected && socket != null) {
                socket.call("publish", room.request(",\"ephemeral\":true,\"data\":\"typing\""), reply -> {});
            }
        }
        if (number % RARE == 1 && connected && socket != null) {
            leaving = true;
            rooms.values().forEach(OpenRoom::forget);
            socket.end("the viewer has left");
        }
    }

    private void change(String request) {
        unanswered.add(request);
        if (connected) {
            publish(request);
        }
    }

    private void publish(String request) {
        call("publish", request, receipt -> unanswered.remove(request));
    }

    /** Like client-js, it keeps to the gateway's limit of unanswered reads. */
    void read(String request, Consumer<JsonNode> page) {
        if (reading == READS_MAX) {
            waitingReads.add(() -> read(request, page));
            return;
        }
        reading++;
        call("folded_history", request, result -> {
            reading--;
            if (!waitingReads.isEmpty()) {
                waitingReads.remove().run();
            }
            page.accept(result);
        });
    }

    private void call(String method, String request, Consumer<JsonNode> result) {
        send((via, reply) -> via.call(method, request, reply), reply -> result.accept(reply.at("/rpc/data")));
    }

    void subscribe(String request, Consumer<JsonNode> result) {
        send((via, reply) -> via.ask("subscribe", request, reply), reply -> result.accept(reply.path("subscribe")));
    }

    void unsubscribe(String request, Runnable done) {
        send((via, reply) -> via.ask("unsubscribe", request, reply), reply -> done.run());
    }

    private interface Command {
        void send(JsonSocket via, Consumer<JsonNode> reply);
    }

    /** Repeats a command after a temporary error, as long as its connection lasts. */
    private void send(Command command, Consumer<JsonNode> answered) {
        JsonSocket via = socket;
        if (via == null || !connected) {
            return;
        }
        command.send(via, reply -> {
            if (reply.has("error")) {
                counts().lastProblem = reply.get("error").toString();
            }
            if (!reply.at("/error/temporary").asBoolean()) {
                failures = 0;
                answered.accept(reply);
            } else {
                retry(() -> {
                    if (socket == via) {
                        send(command, answered);
                    }
                });
            }
        });
    }

    private void retry(Runnable task) {
        fleet.later(task, RETRY_MILLIS + fleet.randomMillis(RETRY_MILLIS << Math.min(failures++, RETRY_DOUBLINGS_MAX)));
    }

    @Override
    public void connected() {
        connected = true;
        if (watching) {
            rooms.values().forEach(OpenRoom::connected);
            List.copyOf(unanswered).forEach(this::publish);
        }
    }

    @Override
    public void pushed(JsonNode push) {
        OpenRoom room = rooms.get(push.path("channel").asString());
        if (room != null) {
            room.pushed(push);
        }
    }

    @Override
    public void received(int bytes) {
        counts().bytes += bytes;
    }

    @Override
    public void ended(String why) {
        if (!leaving) {
            counts().disconnects++;
            counts().lastProblem = why;
        }
        connected = false;
        leaving = false;
        socket = null;
        reading = 0;
        waitingReads.clear();
        rooms.values().forEach(OpenRoom::disconnected);
        retry(this::dial);
    }
}
