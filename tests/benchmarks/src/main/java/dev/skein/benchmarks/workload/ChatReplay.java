package dev.skein.benchmarks.workload;

import dev.skein.benchmarks.harness.TargetClient;
import dev.skein.benchmarks.harness.TargetClient.AckListener;
import dev.skein.benchmarks.harness.TargetClient.Outlet;
import dev.skein.local.traffic.Chat;
import dev.skein.local.traffic.ChatLine;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;

/** Publishes the lines of a chat in order. A room is a channel, and the payload is the text. One thread publishes. */
final class ChatReplay {

    private final Chat chat;
    private final Map<String, Outlet> rooms;
    private final LongAdder payloadBytes = new LongAdder();
    private long next;

    ChatReplay(Chat chat, TargetClient client) {
        this.chat = chat;
        this.rooms = chat.rooms().stream().collect(Collectors.toMap(room -> room, client::outlet));
    }

    void publishNext(long token, AckListener listener) {
        ChatLine line = chat.line(next++);
        byte[] payload = line.text().getBytes(StandardCharsets.UTF_8);
        payloadBytes.add(payload.length);
        Objects.requireNonNull(rooms.get(line.room())).publish(payload, token, listener);
    }

    /** Published so far. Any thread may ask. */
    long payloadBytes() {
        return payloadBytes.sum();
    }
}
