package dev.skein.server;

import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import java.util.UUID;
import java.util.regex.Pattern;

/** Reads a channel through every row of {@code access/ways-out.txt}, a worker, a webhook and a dead letter. */
record WaysOut(AccessCluster cluster, String channel, String epoch, boolean changes) {

    private static final String READER = AccessCluster.token(
            "services", "reader", "'caps':[{'channels':'*','permissions':['subscribe','history']}]");

    /** Requires exactly so many messages, all by one user, and that a moderator's edit shows as such. */
    void check(String user, int messages) throws IOException {
        cluster.asRoot("Messaging/DescribeChannel", "channel: '" + channel + "'")
                .await("last_serial: " + messages + "\\b");
        if (changes) {
            String edit = "user: 'moderator' change {kind: 1 moderator: true target: " + messages + "} payload";
            cluster.asRoot(
                    "Messaging/Publish", AccessCluster.publishing(channel, "2").replace("payload", edit));
        }
        String start = Long.toUnsignedString(Long.parseUnsignedLong(epoch), Character.MAX_RADIX) + ".0";
        for (String[] cells : AccessRow.cells("ways-out.txt")) {
            boolean folded = cells[2].contains("editor");
            if (changes || !folded) {
                String authors = times(cells[1].replace("USER", user), messages);
                read(new AccessRow(cells[0].replace("START", start), List.of(), authors, cells[3]), cells[2]);
            }
        }
        checkWorker(user, messages);
        checkWebhook(user, messages);
    }

    private void checkWorker(String user, int messages) {
        String letters = "other:letters" + UUID.randomUUID();
        String group = createGroup("unordered: true attempts_max: 1 dead_letter_channel: '" + letters + "'");
        try (AccessProbe worker = cluster.storage.rpc(
                "Consumers/Consume", AccessCluster.ROOT, "join {group: '" + group + "' credit: 99}")) {
            worker.await(times(user, messages) + (changes ? ".*CHANGE_KIND_EDIT" : ""));
            worker.send("settle {reject {id: "
                    + worker.await("deliveries \\{ id: (\\d+)").group(1) + "}}");
            eventually(() -> cluster.asRoot("ServerApi/History", "channel: '" + letters + "' limit: 1")
                    .await("user: \"" + user));
        }
    }

    private void checkWebhook(String user, int messages) {
        String path = UUID.randomUUID().toString();
        createGroup("webhook {url: '%s/%s' secret: 'whsec_%s'}".formatted(cluster.backend.url(), path, "A".repeat(32)));
        Pattern expected =
                Pattern.compile(times("\"user\":\"" + user, messages) + (changes ? ".*\"kind\":\"edit\"" : ""));
        eventually(() -> {
            String received = cluster.backend.asked(path, "").toString();
            assertTrue(expected.matcher(received).find(), received);
        });
    }

    private String createGroup(String options) {
        String name = "g" + UUID.randomUUID();
        cluster.asRoot(
                "Groups/CreateGroup",
                "spec {name: '%s' channels: '%s' %s} start {earliest: true}".formatted(name, channel, options));
        return name;
    }

    private static String times(String regex, int count) {
        return "^(?>.*?" + regex + "){" + count + "}";
    }

    private void read(AccessRow row, String edit) {
        String credential = row.port() == AccessRow.Port.SDK ? READER : AccessCluster.ROOT;
        try (AccessProbe read = row.start(cluster.storage, credential, channel, epoch)) {
            assertDoesNotThrow(() -> read.await(row.success()), row.target() + " " + row.request());
            if (changes) {
                assertDoesNotThrow(() -> read.await(edit), row.target() + " " + row.request());
            }
        }
    }
}
