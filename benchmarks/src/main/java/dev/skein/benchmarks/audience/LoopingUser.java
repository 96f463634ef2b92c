package dev.skein.benchmarks.audience;

import com.fasterxml.jackson.databind.JsonNode;
import dev.skein.benchmarks.sockets.EdgeDialer;
import dev.skein.benchmarks.sockets.JsonSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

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
    private final String token;

    // Owned by the dialer's event loop.
    private final List<JsonSocket> sockets = new ArrayList<>();
    private long calls;
    private boolean closed;

    /** Starts at once, in the plan's first room. */
    public LoopingUser(AudiencePlan plan, Call call) {
        this.plan = plan;
        this.call = call;
        channel = "\"channel\":\"" + plan.rooms().get(0) + "\"";
        token = plan.tokens().of("looper");
        for (int i = 0; i < CONNECTIONS; i++) {
            dialer.later(() -> new Connection().dial(), 0);
        }
    }

    private final class Connection implements JsonSocket.Listener {
        private final JsonSocket socket = new JsonSocket(token, this);

        void dial() {
            if (!closed) {
                sockets.add(socket);
                dialer.dial(plan.gateways().get(0), socket);
            }
        }

        @Override
        public void connected() {
            int inFlight =
                    switch (call) {
                        case MESSAGE, REACTION, MARKER, TYPING -> PUBLISHES_IN_FLIGHT;
                        case PAGE, HISTORY, UNREAD -> READS_IN_FLIGHT;
                        case SUBSCRIBE, CONNECT -> 1;
                    };
            for (int i = 0; i < inFlight; i++) {
                repeat();
            }
        }

        private void repeat() {
            Consumer<JsonNode> again = reply -> repeat();
            String target = ",\"change\":{\"target\":" + (1 + ++calls / 2 % Transcript.PAGE);
            switch (call) {
                case MESSAGE -> socket.call("publish", numbered(",\"data\":\"spam\""), again);
                case REACTION ->
                    socket.call(
                            "publish",
                            numbered(target + ",\"reaction\":\"+1\",\"kind\":\"" + (calls % 2 == 0 ? "" : "un")
                                    + "react\"}"),
                            again);
                case MARKER -> socket.call("publish", request(target + ",\"kind\":\"read\"}"), again);
                case TYPING -> socket.call("publish", request(",\"ephemeral\":true,\"data\":1"), again);
                case PAGE -> socket.call("folded_history", request(",\"limit\":" + (300 - calls % 200)), again);
                case HISTORY -> socket.call("history", request(",\"limit\":300"), again);
                case UNREAD ->
                    socket.call("unread", "{\"channels\":[\"" + String.join("\",\"", plan.rooms()) + "\"]}", again);
                case SUBSCRIBE ->
                    socket.ask("subscribe", request(""), reply -> socket.ask("unsubscribe", request(""), again));
                case CONNECT -> socket.end("again");
            }
        }

        /** A new producer each time, so that no publish waits for another. */
        private String numbered(String more) {
            return request(
                    more + ",\"sequence\":1,\"producer\":\"" + System.nanoTime() + "-" + calls + "-looper;keep=60\"");
        }

        private String request(String more) {
            return "{" + channel + more + "}";
        }

        @Override
        public void ended(String why) {
            sockets.remove(socket);
            new Connection().dial();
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
