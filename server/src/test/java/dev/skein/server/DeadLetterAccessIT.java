package dev.skein.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Users and dead-letter channels, at a storage node and at a gateway-only node. */
class DeadLetterAccessIT {

    private static AccessCluster cluster;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        cluster = new AccessCluster(directory, asked -> "{\"result\": {}}");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void noRouteServesAUserEvenInTheirOwnRoomAndAfterTheGroupIsGone() throws IOException {
        String eve = AccessCluster.token("users", "eve");
        cluster.changeRoom("rooms:dead", "action: ROOM_ACTION_CREATE");
        cluster.changeRoom("rooms:dead", "action: ROOM_ACTION_ADD user: 'eve'");
        for (String channel : List.of("chat:dead", "rooms:dead")) {
            cluster.publish(channel, "1");
            createGroup("gone", channel);
            cluster.asRoot("Groups/DeleteGroup", "name: 'gone'");

            List<AccessRow> reads = AccessRow.all().stream()
                    .filter(row -> String.join(" ", row.needs()).matches("(subscribe|history|pattern)( room)?"))
                    .filter(row -> row.concernsChannel() && !row.target().contains("uni_"))
                    .toList();
            assertTrue(reads.size() > 10, reads::toString);
            for (AccessCluster.Node node : List.of(cluster.storage, cluster.gateway)) {
                assertEquals(
                        List.of(),
                        reads.stream()
                                .filter(row -> succeeds(row, node, eve, channel))
                                .toList());
            }
            try (AccessProbe read =
                    cluster.gateway.rpc("Messaging/History", cluster.key(), "channel: '" + channel + "'")) {
                assertTrue(read.gets("<end>OK"), read::toString);
            }
        }
    }

    @Test
    void subscriptionsThatWereOpenBeforeTheGroupGetNoLetter() {
        String eve = AccessCluster.token("users", "eve");
        String subscribedByIssuer = AccessCluster.token("users", "eve", "'channels':['chat:late']");
        try (AccessProbe socket = cluster.gateway.connect("/connection/websocket", subscribedByIssuer, "");
                AccessProbe pattern = cluster.gateway.rpc("Patterns/SubscribePattern", eve, "pattern: 'chat:late*'")) {
            socket.await("chat:late");
            pattern.await("<message>");
            cluster.publish("chat:late", "\"early\"");
            socket.await("early");
            pattern.await("early");

            createGroup("late", "chat:late");
            cluster.publish("chat:late", "\"letter\"");
            cluster.publish("chat:later", "\"marker\"");

            socket.await("insufficient state");
            pattern.await("marker");
            assertFalse(socket.has("\"letter\""), socket::toString);
            assertFalse(pattern.has("letter"), pattern::toString);
        }
    }

    private static boolean succeeds(AccessRow row, AccessCluster.Node node, String user, String channel) {
        try (AccessProbe probe = row.as("eve").start(node, user, channel, "")) {
            return row.succeeds(probe);
        }
    }

    private static void createGroup(String name, String deadLetters) {
        cluster.asRoot(
                "Groups/CreateGroup",
                "spec {name: '%s' channels: 'other:jobs' attempts_max: 1 dead_letter_channel: '%s'}"
                        .formatted(name, deadLetters));
    }
}
