package dev.skein.server;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import java.io.IOException;
import java.util.List;

/** Reads a channel through every row of {@code access/ways-out.txt}. */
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
                String authors = "^(?>.*?" + cells[1].replace("USER", user) + "){" + messages + "}";
                read(new AccessRow(cells[0].replace("START", start), List.of(), authors, cells[3]), cells[2]);
            }
        }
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
