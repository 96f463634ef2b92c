package dev.skein.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Many users, and one who takes all that they can get, at a gateway-only node. */
@Timeout(120)
class CrowdIT {
    private final List<EdgeClient> clients = new ArrayList<>();
    private AccessCluster cluster;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        cluster = new AccessCluster(
                directory, "  sessionsMax: 20\n  shedding: {settled: 1h}\n", asked -> "{'result':{}}");
    }

    @AfterEach
    void stop() {
        clients.forEach(EdgeClient::close);
        cluster.close();
    }

    @Test
    void aUsersShareOfTheSessionsHoldsAtEveryPort() {
        IntStream.range(0, 16).forEach(i -> connect("eve"));
        String eve = AccessCluster.token("users", "eve");

        assertEquals(3013, dial("eve").closeCode());
        try (AccessProbe stream = cluster.gateway.rpc("Messaging/Session", eve)) {
            stream.await("sessions of this user: 17");
        }
        try (AccessProbe poll = cluster.gateway.http("/poll?channel=chat:a", eve, "")) {
            poll.await("sessions of this user: 17");
        }
        assertFalse(
                connect("bob").ask("subscribe", json("{'channel':'chat:a'}")).has("error"));
    }

    @Test
    void viewersWhoShareAPageEachSeeTheirOwnMarkerAndReactions() {
        int viewers = 8;
        int pages = 6;
        IntStream.range(0, viewers).forEach(i -> cluster.publish("chat:a", "1"));
        for (int serial = 1; serial <= viewers; serial++) {
            EdgeClient viewer = connect("u" + serial);
            for (String kind : List.of("'read'", "'react','reaction':'up'")) {
                String change = "{'channel':'chat:a','change':{'target':" + serial + ",'kind':" + kind + "}}";
                JsonNode reply = viewer.ask("rpc", json("{'method':'skein.publish','data':" + change + "}"));
                assertFalse(reply.has("error"), reply::toString);
            }
        }

        // The requests of one frame arrive while the first is being read.
        String open = json("{'id':99,'rpc':{'method':'skein.folded_history','data':{'channel':'chat:a'}}}");
        clients.forEach(viewer -> viewer.send(String.join("\n", Collections.nCopies(pages, open))));

        for (int i = 0; i < viewers * pages; i++) {
            int viewer = i % viewers;
            JsonNode page = clients.get(viewer)
                    .await(reply -> reply.path("id").asInt() == 99)
                    .at("/rpc/data");
            assertEquals(viewer + 1, page.path("read").asInt());
            assertEquals(1, page.findValues("own").size());
            assertTrue(page.at("/publications/" + viewer + "/reactions/0/own").asBoolean());
        }
    }

    private EdgeClient connect(String user) {
        EdgeClient client = dial(user);
        assertTrue(client.next().has("connect"));
        return client;
    }

    private EdgeClient dial(String user) {
        EdgeClient client = new EdgeClient(cluster.gateway.server.edgeAddress().orElseThrow());
        clients.add(client);
        client.send(
                json("{'id':1,'connect':{'token':'" + AccessCluster.bare(AccessCluster.token("users", user)) + "'}}"));
        return client;
    }

    private static String json(String text) {
        return text.replace('\'', '"');
    }
}
