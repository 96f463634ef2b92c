package dev.skein.benchmarks.audience;

import dev.skein.benchmarks.sockets.EdgeDialer;
import dev.skein.benchmarks.sockets.JsonSocket;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import tools.jackson.databind.JsonNode;

/** One user who repeats a call as fast as the gateway responds, on many connections, and ignores every refusal. */
public final class LoopingUser implements AutoCloseable {

    private static final int CONNECTIONS = 20;
    private static final int PUBLISHES_IN_FLIGHT = 64;
    private static final int READS_IN_FLIGHT = 8;

    /** What is repeated. */
    public enum Call {
        MESSAGE,
        REACTION,
        MARKER,
        TYPING,
        PAGE,
        HISTORY,
        UNREAD,
        SUBSCRIBE,
        CONNECT
    }

    private final EdgeDialer dialer = new EdgeDialer();
    private final AudiencePlan plan;
    private final Call call;
    private final String channel;
    private final int inFlight;
    private final AtomicLong accepted = new AtomicLong();

    // Owned by the dialer's event loop.
    private final List<JsonSocket> sockets = new ArrayList<>();
    private long calls;
    private boolean closed;

    /** Starts at once, in the plan's first room. */
    public LoopingUser(AudiencePlan plan, Call call) {
        this(plan, call, Collections.nCopies(CONNECTIONS, "looper"), inFlight(call));
    }

    /** The same with a connection for each of these users, and so many unanswered calls on each. */
    public LoopingUser(AudiencePlan plan, Call call, List<String> users, int inFlight) {
        this.plan = plan;
        this.call = call;
        this.inFlight = inFlight;
        channel = "\"channel\":\"" + plan.rooms().get(0) + "\"";
        for (String user : users) {
            dialer.later(() -> new Connection(plan.tokens().of(user)).dial(), 0);
        }
    }

    private static int inFlight(Call call) {
        return switch (call) {
            case MESSAGE, REACTION, MARKER, TYPING -> PUBLISHES_IN_FLIGHT;
            case PAGE, HISTORY, UNREAD -> READS_IN_FLIGHT;
            case SUBSCRIBE, CONNECT -> 1;
        };
    }

    /** The calls that were answered without an error. */
    public long accepted() {
        return accepted.get();
    }

    private final class Connection implements JsonSocket.Listener {
        private final String token;
        private final JsonSocket socket;
        private final String producer = UUID.randomUUID() + ";keep=60";
        private long sent;

        Connection(String token) {
            this.token = token;
            socket = new JsonSocket(token, this);
        }

        void dial() {
            if (!closed) {
                sockets.add(socket);
                dialer.dial(plan.gateways().get(0), socket);
            }
        }

        @Override
        public void connected() {
            for (int i = 0; i < inFlight; i++) {
                repeat();
            }
        }

        private void repeat() {
            Consumer<JsonNode> again = reply -> {
                accepted.addAndGet(reply.has("error") ? 0 : 1);
                repeat();
            };
            String target = ",\"change\":{\"target\":" + (1 + sent++ / 2 % Transcript.PAGE);
            switch (call) {
                case MESSAGE -> socket.call("publish", numbered(",\"data\":\"spam\""), again);
                case REACTION ->
                    socket.call(
                            "publish",
                            numbered(target + ",\"reaction\":\"+1\",\"kind\":\"" + (sent % 2 == 1 ? "" : "un")
                                    + "react\"}"),
                            again);
                case MARKER -> socket.call("publish", request(target + ",\"kind\":\"read\"}"), again);
                case TYPING -> socket.call("publish", request(",\"ephemeral\":true,\"data\":1"), again);
                case PAGE -> socket.call("folded_history", request(",\"limit\":" + (300 - ++calls % 200)), again);
                case HISTORY -> socket.call("history", request(",\"limit\":300"), again);
                case UNREAD ->
                    socket.call("unread", "{\"channels\":[\"" + String.join("\",\"", plan.rooms()) + "\"]}", again);
                case SUBSCRIBE ->
                    socket.ask("subscribe", request(""), reply -> socket.ask("unsubscribe", request(""), again));
                case CONNECT -> socket.end("again");
            }
        }

        /** Several publishes in flight have a producer each, so that none waits for another. */
        private String numbered(String more) {
            if (inFlight == 1) {
                return request(more + ",\"sequence\":" + sent + ",\"confirmed\":" + (sent - 1) + ",\"producer\":\""
                        + producer + "\"");
            }
            return request(
                    more + ",\"sequence\":1,\"producer\":\"" + System.nanoTime() + "-" + ++calls + "-looper;keep=60\"");
        }

        private String request(String more) {
            return "{" + channel + more + "}";
        }

        @Override
        public void ended(String why) {
            sockets.remove(socket);
            new Connection(token).dial();
        }
    }

    @Override
    public void close() {
        dialer.later(
                () -> {
                    closed = true;
                    List.copyOf(sockets).forEach(socket -> socket.end("done"));
                },
                0);
        dialer.close();
    }
}
