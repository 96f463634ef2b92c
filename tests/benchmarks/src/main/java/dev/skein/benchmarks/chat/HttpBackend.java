package dev.skein.benchmarks.chat;

import dev.skein.benchmarks.system.ProtectedCluster;
import dev.skein.core.Checks;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.asynchttpclient.AsyncHttpClient;

/** A backend that calls the server API, over one connection for each worker. */
record HttpBackend(AsyncHttpClient http, ProtectedCluster cluster, WebhookReceiver receiver) {
    private static final int WEBHOOK_SECONDS_MAX = 30;

    Caller caller() {
        return new Caller(
                "HTTP",
                Map.of(
                        Operation.OPEN, turn -> page(turn, turn.quietRoom(), ""),
                        Operation.OPEN_LOCALLY, turn -> page(turn, turn.quietRoom(), ",\"local\":true"),
                        Operation.SCROLL_BACK, turn -> page(turn, turn.quietRoom(), SocketUsers.SECOND_PAGE),
                        Operation.SEND, this::send,
                        Operation.SEND_AND_OPEN,
                                turn -> {
                                    send(turn);
                                    page(turn, turn.busyRoom(), "");
                                },
                        Operation.WEBHOOK, this::sendToWebhook));
    }

    private void page(Turn turn, int room, String more) throws Exception {
        ChatRooms.checkPage(call(turn, "folded_history", SkeinChat.channel(room), more));
    }

    private void send(Turn turn) throws Exception {
        publish(turn, SkeinChat.channel(turn.busyRoom()), turn.payload());
    }

    private void sendToWebhook(Turn turn) throws Exception {
        CompletableFuture<Void> received = receiver.expect(turn.id());
        publish(turn, WebhookReceiver.NAMESPACE + ":room" + turn.busyRoom(), WebhookReceiver.payload(turn));
        received.get(WEBHOOK_SECONDS_MAX, TimeUnit.SECONDS);
    }

    private void publish(Turn turn, String channel, String payload) throws Exception {
        String fields = ",\"user\":\"%s\",\"idempotency_key\":\"%s\",\"data\":%s"
                .formatted(ChatRooms.user(turn.worker()), turn.id(), payload);
        call(turn, "publish", channel, fields);
    }

    private String call(Turn turn, String method, String channel, String fields) throws Exception {
        String response = http.preparePost(cluster.gateway("http", turn.worker()) + "/api/" + method)
                .setHeader("X-API-Key", cluster.rootKey())
                .setBody("{\"channel\":\"" + channel + "\"" + fields + "}")
                .execute()
                .get()
                .getResponseBody();
        Checks.check(response.startsWith("{\"result\""), "response", response, "a result");
        return response;
    }
}
