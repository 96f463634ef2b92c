package dev.skein.benchmarks.chat;

import dev.skein.core.Checks;
import dev.skein.local.traffic.Chat;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.json.JsonMapper;

/**
 * The data that both systems start with. The chat's messages are dealt to the rooms in turn, so every page is full, and
 * its messages were stored far apart.
 */
final class ChatRooms {
    static final int WORKERS = 128;
    static final int BUSY_ROOMS_PER_WORKER = 2;
    static final int PAGE = 50;

    /** In each room at the start: two pages. */
    static final int MESSAGES = 2 * PAGE;

    private final Chat chat;
    private final List<String> payloads;
    private final int quiet;

    /** @param quiet rooms that are only read; rounded up to a multiple of the workers */
    ChatRooms(Chat chat, int quiet) {
        Checks.check(quiet >= 1 && quiet <= 1_000_000, "channels", quiet, "1 to 1000000");
        this.chat = chat;
        this.quiet = Math.ceilDiv(quiet, WORKERS) * WORKERS;
        payloads = chat.lines().stream()
                .map(line -> JsonMapper.shared().writeValueAsString(Map.of("text", line.text())))
                .toList();
    }

    int quiet() {
        return quiet;
    }

    int all() {
        return quiet + WORKERS * BUSY_ROOMS_PER_WORKER;
    }

    long messages() {
        return (long) all() * MESSAGES;
    }

    String payload(long index) {
        return payloads.get((int) (index % payloads.size()));
    }

    String author(long index) {
        return chat.line(index).sender();
    }

    /** The participant of the rooms of a worker. */
    static String user(int workerOrRoom) {
        return "user" + workerOrRoom % WORKERS;
    }

    /** Checks that a page of JSON is full, without the cost of parsing it. */
    static void checkPage(String json) {
        int messages = 0;
        for (int at = json.indexOf("\"text\""); at >= 0; at = json.indexOf("\"text\"", at + 1)) {
            messages++;
        }
        Checks.check(messages >= PAGE, "page", json, PAGE + " messages");
    }
}
