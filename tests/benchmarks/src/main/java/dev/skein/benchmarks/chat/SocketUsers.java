package dev.skein.benchmarks.chat;

import dev.skein.benchmarks.audience.Tokens;
import dev.skein.benchmarks.system.ProtectedCluster;
import dev.skein.core.Checks;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.asynchttpclient.AsyncHttpClient;
import org.asynchttpclient.ws.WebSocket;
import org.asynchttpclient.ws.WebSocketListener;
import org.asynchttpclient.ws.WebSocketUpgradeHandler;
import tools.jackson.databind.json.JsonMapper;

/** Signed-in users, one for each worker, who send the commands of client-js over a WebSocket. */
final class SocketUsers {
    static final String SECOND_PAGE = ",\"before\":" + (SkeinChat.ROOM_CHANGES + ChatRooms.PAGE + 1);

    private static final int REPLY_SECONDS_MAX = 60;

    private final AsyncHttpClient http;
    private final ProtectedCluster cluster;
    private final Tokens tokens;
    private final Map<Integer, Session> sessions = new ConcurrentHashMap<>();

    SocketUsers(AsyncHttpClient http, ProtectedCluster cluster, Tokens tokens) {
        this.http = http;
        this.cluster = cluster;
        this.tokens = tokens;
    }

    Caller caller() {
        String local = ",\"local\":true";
        return new Caller(
                "WebSocket",
                Map.of(
                        Operation.CONNECT, turn -> new Session(turn.worker()).socket.sendCloseFrame(),
                        Operation.LIST, turn -> call(turn, "rooms", "\"namespace\":\"" + SkeinChat.NAMESPACE + "\""),
                        Operation.OPEN, turn -> page(turn, ""),
                        Operation.OPEN_LOCALLY, turn -> page(turn, local),
                        Operation.SCROLL_BACK, turn -> page(turn, local + SECOND_PAGE),
                        Operation.SEND, this::send,
                        Operation.REACT, this::react,
                        Operation.MARK_READ, this::sendAndMark));
    }

    private void page(Turn turn, String fields) throws Exception {
        ChatRooms.checkPage(call(turn, "folded_history", channel(turn.quietRoom()) + fields));
    }

    private String send(Turn turn) throws Exception {
        return publish(turn, ",\"data\":" + turn.payload());
    }

    private void sendAndMark(Turn turn) throws Exception {
        change(
                turn,
                "read",
                JsonMapper.shared().readTree(send(turn)).at("/rpc/data/offset").asLong(),
                "");
    }

    private void react(Turn turn) throws Exception {
        int target = SkeinChat.ROOM_CHANGES + turn.message();
        change(turn, turn.withdraws() ? "unreact" : "react", target, ",\"reaction\":\"+1\"");
    }

    private void change(Turn turn, String kind, long target, String fields) throws Exception {
        publish(turn, ",\"change\":{\"kind\":\"" + kind + "\",\"target\":" + target + fields + "}");
    }

    private String publish(Turn turn, String fields) throws Exception {
        return call(turn, "publish", channel(turn.busyRoom()) + fields);
    }

    private static String channel(int room) {
        return "\"channel\":\"" + SkeinChat.channel(room) + "\"";
    }

    private String call(Turn turn, String method, String fields) throws Exception {
        Session session = sessions.get(turn.worker());
        if (session == null) {
            session = new Session(turn.worker());
            sessions.put(turn.worker(), session);
        }
        return session.ask("rpc", "\"method\":\"skein." + method + "\",\"data\":{" + fields + "}");
    }

    /** Has one command in flight. */
    private final class Session implements WebSocketListener {
        private final BlockingQueue<String> replies = new LinkedBlockingQueue<>();
        private final WebSocket socket;

        Session(int worker) throws Exception {
            socket = http.prepareGet(cluster.gateway("ws", worker) + "/connection/websocket")
                    .execute(new WebSocketUpgradeHandler.Builder().build())
                    .get()
                    .addWebSocketListener(this);
            ask("connect", "\"token\":\"" + tokens.of(ChatRooms.user(worker)) + "\"");
        }

        String ask(String command, String fields) throws IOException, InterruptedException {
            String start = "{\"id\":1,\"" + command + "\":";
            socket.sendTextFrame(start + "{" + fields + "}}");
            String reply = replies.poll(REPLY_SECONDS_MAX, TimeUnit.SECONDS);
            if (reply == null) {
                throw new IOException("no reply to " + command);
            }
            Checks.check(reply.startsWith(start), "reply", reply, "a result");
            return reply;
        }

        @Override
        public void onTextFrame(String frame, boolean last, int extensions) {
            frame.lines().forEach(line -> {
                if (line.equals("{}")) {
                    socket.sendTextFrame(line);
                } else {
                    replies.add(line);
                }
            });
        }

        @Override
        public void onOpen(WebSocket opened) {}

        @Override
        public void onClose(WebSocket closed, int code, String reason) {
            replies.add("closed with " + code + ": " + reason);
        }

        @Override
        public void onError(Throwable failure) {
            replies.add(failure.toString());
        }
    }
}
