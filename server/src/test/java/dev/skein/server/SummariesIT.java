package dev.skein.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Summarised subscriptions at a gateway-only node, which learns everything from the storage node. */
@Timeout(120)
class SummariesIT {
    private static AccessCluster cluster;
    private final List<EdgeClient> clients = new ArrayList<>();

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        cluster = new AccessCluster(directory, asked -> "{'result':{}}");
    }

    @AfterEach
    void closeClients() {
        clients.forEach(EdgeClient::close);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void aViewerGetsTotalsAndOnlyTheirOwnReactionsAndMarkers() {
        cluster.publish("chat:totals", "1");
        EdgeClient ann = watch("ann", "chat:totals", "");
        for (String user : List.of("bob", "ann", "cy")) {
            EdgeClient client = connect(user, cluster.storage);
            change(client, "chat:totals", "'kind':'react','target':1,'reaction':'up'");
            change(client, "chat:totals", "'kind':'read','target':1");
        }
        cluster.publish("chat:totals", "2");

        // The last reaction has serial 6. The marker after it causes no summary, so wait for the message too.
        List<JsonNode> seen = until(ann, pub -> pub.at("/skein_summary/offset").asInt() >= 6);
        if (seen.stream().noneMatch(pub -> pub.path("offset").asInt() == 8)) {
            seen.addAll(until(ann, pub -> pub.path("offset").asInt() == 8));
        }
        assertEquals(3, last(seen, "up").asInt());
        assertEquals(
                List.of("react", "read"),
                seen.stream()
                        .flatMap(pub -> pub.findValuesAsString("kind").stream())
                        .toList());
        assertTrue(seen.stream().noneMatch(pub -> pub.has("tags")), seen::toString);
    }

    @Test
    void aDeletionIsReportedAndAnUndoneReactionOutdatesTheRoom() {
        cluster.publish("chat:removed", "1");
        cluster.publish("chat:removed", "2");
        change(connect("bob", cluster.storage), "chat:removed", "'kind':'react','target':1,'reaction':'up'");
        EdgeClient ann = watch("ann", "chat:removed", "'every_change':true");

        delete("chat:removed", 2);
        assertEquals(
                json("{'offset':3,'removed':[{'first':2,'last':2}]}"),
                summary(ann).toString());
        delete("chat:removed", 3);
        assertTrue(summary(ann).path("outdated").asBoolean());

        JsonNode outline = call(ann, "folded_history", "{'channel':'chat:removed','outline':true}");
        assertEquals(json("[{'offset':1}]"), outline.at("/rpc/data/outlines").toString());
    }

    @Test
    void theChangesOfADeletedMessageAreNotReportedOneByOne() {
        EdgeClient bob = connect("bob", cluster.storage);
        call(bob, "publish", "{'channel':'chat:cascade','data':1}");
        change(bob, "chat:cascade", "'kind':'react','target':1,'reaction':'up'");
        EdgeClient ann = watch("ann", "chat:cascade", "");

        change(bob, "chat:cascade", "'kind':'delete','target':1");
        change(connect("ann", cluster.storage), "chat:cascade", "'kind':'read','target':1");

        assertEquals("delete", ann.publication().at("/tags/skein-edge-change").asString());
        assertEquals(
                json("{'offset':4,'own':[{'offset':4,'kind':'read','target':1}]}"),
                summary(ann).toString());
    }

    @Test
    void aUserWhoTypesInALoopLeavesOthersTheirShare() {
        cluster.publish("chat:typing", "1");
        EdgeClient ann = watch("ann", "chat:typing", "");
        EdgeClient eve = connect("eve", cluster.storage);
        String typing = "{'channel':'chat:typing','data':1,'ephemeral':true}";

        IntStream.range(0, 50).forEach(i -> call(eve, "publish", typing));
        call(connect("bob", cluster.storage), "publish", typing);

        List<JsonNode> seen = until(ann, pub -> pub.at("/info/user").asString().equals("bob"));
        long seconds = seen.stream()
                .map(pub -> pub.path("time").asLong() / 1_000)
                .distinct()
                .count();
        assertTrue(seen.size() > 1 && seen.size() <= 2 * seconds + 1, seen::toString);
    }

    @Test
    void aViewerResumesOverReactionsOrJumpsIfTheyAsk() {
        cluster.publish("chat:behind", "1");
        EdgeClient bob = connect("bob", cluster.storage);
        for (int i = 0; i < 5; i++) {
            change(bob, "chat:behind", "'kind':'react','target':1,'reaction':'r" + i + "'");
        }
        cluster.publish("chat:behind", "2");
        String resume = "{'channel':'chat:behind','recover':true,'offset':1,'skein_summaries':{'behind_max':%d}}";

        EdgeClient patient = connect("ann", cluster.gateway);
        assertTrue(patient.ask("subscribe", json(resume.formatted(6)))
                .at("/subscribe/recovered")
                .asBoolean());
        assertEquals(7, last(until(patient, pub -> pub.has("data")), "offset").asInt());

        JsonNode jumped = connect("ann", cluster.gateway).ask("subscribe", json(resume.formatted(5)));
        assertFalse(jumped.at("/subscribe/recovered").asBoolean());
        assertEquals(7, jumped.at("/subscribe/offset").asInt());
    }

    @Test
    void viewersAreCountedOverNodesAndPorts() {
        cluster.publish("chat:viewers", "1");
        EdgeClient ann = watch("ann", "chat:viewers", "'count_viewers':true");
        String request = "channel: 'chat:viewers' summaries {count_viewers: true}";

        try (AccessProbe bob =
                cluster.storage.rpc("Messaging/Subscribe", AccessCluster.token("users", "bob"), request)) {
            bob.await("viewers: 2");
            until(ann, pub -> pub.at("/skein_summary/viewers").asInt() == 2);
        }

        until(ann, pub -> pub.at("/skein_summary/viewers").asInt() == 1);
    }

    @Test
    void aUsersSessionCannotMultiplyItselfInARoom() {
        cluster.publish("chat:many", "1");
        String[] frames = Stream.concat(
                        Stream.of("hello {version: 1 name_leaders: true}"),
                        IntStream.rangeClosed(1, 33)
                                .mapToObj(id -> "subscribe {subscription_id: " + id
                                        + " demand: 10 channel: 'chat:many' summaries {count_viewers: true}}"))
                .toArray(String[]::new);

        try (AccessProbe eve = cluster.storage.rpc("Messaging/Session", AccessCluster.token("users", "eve"), frames)) {
            eve.await("subscriptions to this channel: 33");
            eve.await("viewers: 32");
        }
    }

    @Test
    void theCountNeedsThePermissionPresenceAndTheNamespacesConsent() {
        cluster.asRoot("Admin/AlterNamespace", "name: 'hooked' edge {presence: EDGE_CLIENTS_NOBODY}");
        cluster.publish("hooked:secret", "1");
        String request = "channel: 'hooked:secret' summaries {count_viewers: true}";
        EdgeClient ann = watch("ann", "hooked:secret", "'count_viewers':true");

        try (AccessProbe key = cluster.gateway.rpc("Messaging/Subscribe", cluster.key("subscribe"), request);
                AccessProbe bob =
                        cluster.gateway.rpc("Messaging/Subscribe", AccessCluster.token("users", "bob"), request);
                AccessProbe root = cluster.gateway.rpc("Messaging/Subscribe", AccessCluster.ROOT, request)) {
            root.await("viewers: 4");
            cluster.publish("hooked:secret", "\"end\"");

            for (AccessProbe denied : List.of(key, bob)) {
                denied.await("end");
                assertFalse(denied.has("viewers"), denied::toString);
            }
            assertEquals("end", ann.publication().path("data").asString());
        }
    }

    @Test
    void joinsAreThinned() {
        cluster.asRoot("Admin/AlterNamespace", "name: 'chat' presence_change {join_leave: true}");
        cluster.publish("chat:joins", "1");
        EdgeClient all = connect("ann", cluster.gateway);
        EdgeClient few = connect("bob", cluster.gateway);
        all.ask("subscribe", json("{'channel':'chat:joins','join_leave':true}"));
        few.ask("subscribe", json("{'channel':'chat:joins','join_leave':true,'skein_summaries':{}}"));
        List<EdgeClient> crowd = IntStream.range(0, 60)
                .mapToObj(i -> connect("crowd", cluster.storage))
                .toList();
        long began = System.nanoTime();

        crowd.forEach(client -> client.send(json("{'id':9,'subscribe':{'channel':'chat:joins'}}")));
        crowd.forEach(
                client -> all.push(push -> push.at("/join/info/user").asString().equals("crowd")));
        cluster.publish("chat:joins", "2");

        int joins = 0;
        for (JsonNode push = few.push(any -> true); !push.path("pub").has("data"); push = few.push(any -> true)) {
            joins += push.has("join") ? 1 : 0;
        }
        long secondsTouched = 2 + TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - began);
        assertTrue(joins > 0 && joins <= 2 + 2 * secondsTouched, joins + " joins");
    }

    @Test
    void aNamespaceWithoutChangesGivesAnOrdinarySubscription() {
        String request = "channel: 'other:plain' summaries {}";
        try (AccessProbe stream = cluster.gateway.rpc("Messaging/Subscribe", AccessCluster.ROOT, request)) {
            stream.await("caught_up");
            cluster.publish("other:plain", "\"end\"");
            stream.await("end");

            assertFalse(stream.has("summar"), stream::toString);
        }
    }

    /** Returns once the subscription has its first summary. */
    private EdgeClient watch(String user, String channel, String options) {
        EdgeClient client = connect(user, cluster.gateway);
        client.ask("subscribe", json("{'channel':'" + channel + "','skein_summaries':{" + options + "}}"));
        until(client, pub -> pub.at("/skein_summary/outdated").asBoolean());
        return client;
    }

    private static List<JsonNode> until(EdgeClient client, Predicate<JsonNode> last) {
        List<JsonNode> seen = new ArrayList<>();
        do {
            seen.add(client.publication());
        } while (!last.test(seen.get(seen.size() - 1)));
        return seen;
    }

    private static JsonNode last(List<JsonNode> seen, String field) {
        return seen.stream()
                .flatMap(pub -> pub.findValues(field).stream())
                .reduce((earlier, later) -> later)
                .orElseThrow();
    }

    private static JsonNode summary(EdgeClient client) {
        return client.publication().required("skein_summary");
    }

    private EdgeClient connect(String user, AccessCluster.Node node) {
        EdgeClient client = new EdgeClient(node.server.edgeAddress().orElseThrow());
        clients.add(client);
        client.ask("connect", json("{'token':'" + AccessCluster.bare(AccessCluster.token("users", user)) + "'}"));
        return client;
    }

    private static void delete(String channel, long serial) {
        String request = "{'channel':'" + channel + "','offset':" + serial + "}";
        try (AccessProbe call = cluster.gateway.http("/api/delete", AccessCluster.ROOT, request)) {
            call.await("result");
        }
    }

    private static void change(EdgeClient client, String channel, String change) {
        call(client, "publish", "{'channel':'" + channel + "','change':{" + change + "}}");
    }

    private static JsonNode call(EdgeClient client, String method, String request) {
        JsonNode reply = client.ask("rpc", json("{'method':'skein." + method + "','data':" + request + "}"));
        assertFalse(reply.has("error"), reply::toString);
        return reply;
    }

    private static String json(String text) {
        return text.replace('\'', '"');
    }
}
