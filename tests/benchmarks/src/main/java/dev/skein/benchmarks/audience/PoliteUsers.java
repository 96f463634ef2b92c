package dev.skein.benchmarks.audience;

import dev.skein.benchmarks.measure.LatencyRecorder;
import dev.skein.benchmarks.sockets.EdgeDialer;
import dev.skein.benchmarks.sockets.JsonSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Ordinary users who take turns to publish and to read a page, in the plan's last room and at a fixed rate. A refusal
 * is retried, and counts as delay.
 */
public final class PoliteUsers implements AutoCloseable {

    /** So many that each stays within a preset's limits. */
    private static final int USERS = 20;

    private static final int EVERY_MILLIS = 20;
    private static final int RETRY_MILLIS = 100;

    public final LatencyRecorder publishes = new LatencyRecorder();
    public final LatencyRecorder pages = new LatencyRecorder();

    private final EdgeDialer dialer = new EdgeDialer();
    private final String channel;
    private final AtomicInteger unanswered = new AtomicInteger();
    private volatile boolean sending;

    // Owned by the dialer's event loop.
    private final List<JsonSocket> connected = new ArrayList<>();
    private int turn;

    public PoliteUsers(AudiencePlan plan) {
        channel = "{\"channel\":\"" + plan.rooms().get(plan.rooms().size() - 1) + "\"";
        for (int i = 0; i < USERS; i++) {
            dialer.dial(plan.gateways().get(0), new Connection(plan.tokens().of("polite" + i)).socket);
        }
        dialer.later(this::tick, EVERY_MILLIS);
    }

    /** Starts or stops the calls. */
    public void send(boolean on) {
        sending = on;
    }

    public boolean isAnswered() {
        return unanswered.get() == 0;
    }

    private void tick() {
        if (sending && !connected.isEmpty()) {
            JsonSocket socket = connected.get(turn++ % connected.size());
            unanswered.addAndGet(2);
            call(socket, "publish", channel + ",\"data\":\"hello\"}", publishes, System.nanoTime());
            call(socket, "folded_history", channel + ",\"local\":true}", pages, System.nanoTime());
        }
        dialer.later(this::tick, EVERY_MILLIS);
    }

    private void call(JsonSocket socket, String method, String request, LatencyRecorder recorder, long sinceNanos) {
        socket.call(method, request, reply -> {
            if (reply.has("error")) {
                dialer.later(() -> call(socket, method, request, recorder, sinceNanos), RETRY_MILLIS);
            } else {
                recorder.record(sinceNanos, System.nanoTime());
                unanswered.decrementAndGet();
            }
        });
    }

    private final class Connection implements JsonSocket.Listener {
        final JsonSocket socket;

        Connection(String token) {
            socket = new JsonSocket(token, this);
        }

        @Override
        public void connected() {
            connected.add(socket);
        }

        /** The run then fails, because calls stay unanswered. */
        @Override
        public void ended(String why) {}
    }

    @Override
    public void close() {
        dialer.close();
    }
}
