package dev.skein.server;

import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.core.Limits;
import dev.skein.server.gateway.protocol.EdgeLimits;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** A namespace's room options, at a storage node and a gateway-only node. Each test has a namespace of its own. */
@Timeout(120)
class RoomOptionsIT {
    private static AccessCluster cluster;
    private static Path data;
    private final List<EdgeClient> clients = new ArrayList<>();
    private String namespace;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        data = directory;
        cluster = new AccessCluster(
                directory,
                asked -> asked.body().toString().contains("hooked:denied")
                                || asked.text("/change/reaction").equals("\u2620\ufe0f")
                        ? "{'error':{'code':403,'message':'no'}}"
                        : "{'result':{}}");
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
    void slowModeHoldsAtEveryNodeAndPortAndSparesRetriesAndModerators() {
        create("slow", "slow_mode_ms: 3600000");
        EdgeClient ann = connect("ann", cluster.gateway);
        String first = "'data':1,'producer':'0123456789abcdef','sequence':1";
        assertEquals(1, publish(ann, "a", first).at("/rpc/data/offset").asInt());

        EdgeClient elsewhere = connect("ann", cluster.storage);
        JsonNode refusal = publish(elsewhere, "a", "'data':2").path("error");
        assertEquals(196, refusal.path("code").asInt());
        assertTrue(refusal.path("retry_after_ms").asLong() > 3_000_000, refusal::toString);
        try (AccessProbe call =
                cluster.storage.rpc("Messaging/Publish", token("ann"), AccessCluster.publishing("slow:a", "2"))) {
            call.await(AccessProbe.END + "RESOURCE_EXHAUSTED");
        }

        assertTrue(publish(elsewhere, "a", first).at("/rpc/data/duplicate").asBoolean());
        assertAccepted(publish(ann, "a", "'data':3,'change':{'kind':'edit','target':1}"));
        assertAccepted(publish(ann, "b", "'data':1"));
        EdgeClient moderator = connect(token("mod", "'delete'"), cluster.gateway);
        assertAccepted(publish(moderator, "a", "'data':1"));
        assertAccepted(publish(moderator, "a", "'data':2"));
    }

    @Test
    void aUserWhoIgnoresSlowModeIsSoonRefusedWithoutTheLog() {
        create("flood", "slow_mode_ms: 3600000");
        EdgeClient eve = connect("eve", cluster.gateway);

        eventually(() -> {
            List<Integer> codes = IntStream.range(0, 200)
                    .mapToObj(
                            i -> publish(eve, "a", "'data':1").at("/error/code").asInt())
                    .toList();
            assertTrue(codes.contains(111), codes::toString);
        });
        assertAccepted(publish(connect("bob", cluster.gateway), "a", "'data':1"));
    }

    @Test
    void aLargeRefusedPublishCountsAsManyChecks() {
        create("heavy", "slow_mode_ms: 3600000");
        String large = AccessCluster.publishing("heavy:a", "a".repeat(200_000));
        List<String> ends = new ArrayList<>();

        // Small ones would need more than 128 refusals.
        for (int i = 0; i < 50; i++) {
            ends.add(cluster.storage
                    .rpc("Messaging/Publish", token("eve"), large)
                    .skipToEnd());
        }

        assertTrue(ends.stream().anyMatch(end -> end.contains("refused writes")), ends::toString);
    }

    @Test
    void aBatchThatCannotBeCheckedForARetryGetsATemporaryError() {
        create("unchecked", "slow_mode_ms: 3600000");
        String messages = ("messages {message_id: 'm%d' payload: '" + "a".repeat(200_000) + "'} ").repeat(3);
        String batch = "publish {section {channels {channel: 'unchecked:a' " + messages.formatted(1, 2, 3) + "}}}";

        eventually(() -> {
            String end = cluster.storage
                    .rpc("Messaging/Publish", token("eve"), batch)
                    .skipToEnd();
            assertTrue(end.contains("RESOURCE_EXHAUSTED") && end.contains("refused writes"), end);
        });
    }

    @Test
    void oneChannelCanHaveASlowModeOfItsOwn() {
        create("single", "slow_mode_ms_by_channel {key: 'hot' value: 3600000}");
        EdgeClient ann = connect("ann", cluster.gateway);
        List.of("hot", "calm", "calm").forEach(channel -> assertAccepted(publish(ann, channel, "'data':1")));
        assertEquals(196, publish(ann, "hot", "'data':1").at("/error/code").asInt());

        AccessProbe altered = cluster.asRoot(
                "Admin/AlterNamespace",
                "name: 'single' rooms {slow_mode_resets: 'hot' slow_mode_ms_by_channel {key: 'staff' value: 0}}");

        assertTrue(altered.has("staff"), altered::toString);
        assertFalse(altered.has("hot"), altered::toString);
        eventually(() -> assertAccepted(publish(ann, "hot", "'data':1")));
    }

    @Test
    void aUserOverTheWriteLimitIsToldWhenToRetryAndStillGetsEarlierReceipts() {
        create("rate", "user_writes_per_second: 1");
        List<EdgeClient> eve = List.of(connect("eve", cluster.gateway), connect("eve", cluster.gateway));
        String first = "'data':1,'producer':'0123456789abcdef','sequence':1";
        assertAccepted(publish(eve.get(0), "a", first));

        JsonNode refusal = null;
        for (int i = 0; refusal == null; i++) {
            refusal = publish(eve.get(i % 2), "room" + i, "'data':1").get("error");
        }

        assertEquals(111, refusal.path("code").asInt());
        assertTrue(
                refusal.path("message").asString().contains("at most 1 a second in namespace rate"), refusal::toString);
        assertTrue(refusal.path("retry_after_ms").asInt() > 0, refusal::toString);
        for (int i = 0; i < 10; i++) {
            assertTrue(publish(eve.get(1), "a", first).at("/rpc/data/duplicate").asBoolean());
        }
        assertAccepted(publish(eve.get(0), "a", "'data':1,'ephemeral':true"));
        assertAccepted(publish(connect("bob", cluster.gateway), "a", "'data':1"));
    }

    @Test
    void readMarkersHaveARateLimitOfTheirOwn() {
        create("marker-rate", "user_writes_per_second: 1 slow_mode_ms: 1");
        EdgeClient eve = connect("eve", cluster.gateway);

        int refused = 0;
        for (int i = 0; i < 1_000 && refused < 200; i++) {
            JsonNode reply = publish(eve, "ready", "'change':{'kind':'read','target':1}");
            refused += reply.at("/error/code").asInt() == 111 ? 1 : 0;
        }
        assertEquals(200, refused);

        for (int i = 0; i < 3; i++) {
            assertAccepted(publish(eve, "room" + i, "'data':1"));
        }
    }

    @Test
    void aUserHasOnlySoManyConnections() {
        create("few", "user_connections_max: 2");
        EdgeClient first = connect("eve", cluster.gateway);
        connect("eve", cluster.gateway);

        try (EdgeClient third =
                new EdgeClient(cluster.gateway.server.edgeAddress().orElseThrow())) {
            third.send(json("{'id':1,'connect':{'token':'" + AccessCluster.bare(token("eve")) + "'}}"));
            assertEquals(3013, third.closeCode());
        }
        assertAccepted(publish(connect("bob", cluster.gateway), "a", "'data':1"));

        first.close();
        eventually(() -> {
            try (AccessProbe again = cluster.gateway.connect("/connection/websocket", token("eve"), "")) {
                assertEquals("client", again.await("client|connections").group());
            }
        });
    }

    @Test
    void typingReachesViewersOnAllNodesAndNoDisk() throws IOException {
        create("typing", "ephemeral_in_memory: true");
        List<EdgeClient> viewers = List.of(connect("bob", cluster.gateway), connect("cy", cluster.storage));
        viewers.forEach(viewer -> viewer.ask("subscribe", json("{'channel':'typing:a'}")));
        EdgeClient ann = connect("ann", cluster.gateway);

        for (int i = 0; i < 20; i++) {
            assertAccepted(publish(ann, "a", "'data':'only in memory','ephemeral':true"));
            viewers.forEach(viewer ->
                    assertEquals("ann", viewer.publication().at("/info/user").asString()));
            assertAccepted(publish(ann, "a", "'data':'on the disk'"));
            viewers.forEach(viewer -> assertEquals(
                    "on the disk", viewer.publication().path("data").asString()));
        }

        assertTrue(anyLogHolds("on the disk"));
        assertFalse(anyLogHolds("only in memory"));
    }

    @Test
    void spellingsOfAnEmojiAreOneReactionWhichAModeratorCanRemove() {
        create("emoji", "");
        cluster.publish("emoji:a", "1");
        EdgeClient ann = connect("ann", cluster.gateway);
        assertAccepted(publish(ann, "a", reaction("react", "\\u2764", "")));
        assertAccepted(publish(connect("bob", cluster.storage), "a", reaction("react", "\\u2764\\ufe0f", "")));
        assertEquals(
                json("[{'reaction':'\u2764\ufe0f','count':2,'own':true}]"),
                reactions(ann).toString());

        String clear = reaction("unreact", "\\u2764", ",'moderator':true");
        assertEquals(103, publish(ann, "a", clear).at("/error/code").asInt());
        assertAccepted(publish(connect(token("mod", "'delete'"), cluster.gateway), "a", clear));
        assertTrue(reactions(ann).isEmpty());
    }

    @Test
    void anotherSpellingDoesNotGetAReactionPastTheHook() {
        namespace = "hooked";
        cluster.publish("hooked:a", "1");
        EdgeClient eve = connect("eve", cluster.gateway);

        eventually(() -> assertEquals(
                403,
                publish(eve, "a", reaction("react", "\\u2620", ""))
                        .at("/error/code")
                        .asInt()));
        assertAccepted(publish(eve, "a", reaction("react", "\\u2764", "")));
    }

    @Test
    void commandsOfAUserWhoSendsFasterThanTheGatewayReadsAreAllAnsweredInOrder() {
        create("burst", "");
        EdgeClient eve = connect("eve", cluster.gateway);
        int frames = 40;
        int perFrame = 1_000;

        for (int frame = 0; frame < frames; frame++) {
            eve.send(IntStream.range(frame * perFrame, (frame + 1) * perFrame)
                    .mapToObj(i -> json("{'id':" + (100 + i) + ",'rpc':{'method':'skein.ping'}}"))
                    .collect(Collectors.joining("\n")));
        }

        assertAccepted(publish(connect("bob", cluster.gateway), "a", "'data':1"));
        for (int i = 0; i < frames * perFrame; i++) {
            assertEquals(100 + i, eve.await(reply -> reply.has("id")).path("id").asInt());
        }
    }

    @Test
    void publishesThatWaitForATimeSliceAreStoredAfterTheClientHasClosed() {
        create("last", "");
        EdgeClient eve = connect("eve", cluster.gateway);
        String pings = IntStream.range(100, 1_100)
                .mapToObj(id -> json("{'id':" + id + ",'rpc':{'method':'skein.ping'}}"))
                .collect(Collectors.joining("\n"));
        List<String> rooms = List.of("a", "b", "c");
        for (int i = 0; i < 10; i++) {
            eve.send(pings);
        }
        rooms.forEach(room -> eve.send(json("{'id':2,'publish':{'channel':'last:" + room + "','data':1}}")));
        eve.leave();

        EdgeClient bob = connect("bob", cluster.gateway);
        rooms.forEach(room -> eventually(() -> assertEquals(1, stored(bob, room))));
    }

    @Test
    void publishesRightAfterConnectingAreStoredAfterTheClientHasClosed() {
        EdgeClient bob = connect(AccessCluster.token("users", "bob"), cluster.gateway);
        for (String each : List.of("chat", "hooked")) {
            namespace = each;
            EdgeClient eve = connect("eve", cluster.gateway);
            List<String> rooms =
                    IntStream.range(0, 100).mapToObj(i -> "last" + i).toList();
            rooms.forEach(
                    room -> eve.send(json("{'id':2,'publish':{'channel':'" + each + ":" + room + "','data':1}}")));
            eve.leave();

            rooms.forEach(room -> eventually(() -> assertEquals(1, stored(bob, room))));
        }
    }

    @Test
    void withoutOptionsAReadersMarkersReplaceEachOtherAndAreLimited() {
        create("markers", "");
        cluster.asRoot(
                "Messaging/Publish",
                "publish {section {channels {channel: 'markers:a' " + "messages {payload: '1'} ".repeat(200) + "}}}");
        EdgeClient eve = connect("eve", cluster.gateway);

        int taken = 0;
        JsonNode refusal;
        while ((refusal = publish(eve, "a", marker(taken + 1)).get("error")) == null) {
            taken++;
        }

        assertEquals(196, refusal.path("code").asInt(), refusal::toString);
        assertTrue(refusal.path("retry_after_ms").asInt() > 0, refusal::toString);
        assertTrue(taken >= 30, taken + " markers");
        assertAccepted(publish(connect("bob", cluster.gateway), "a", marker(1)));
        JsonNode page = call(eve, "history", "{'channel':'markers:a'}").at("/rpc/data/publications");
        assertEquals(2, page.findValues("skein-edge-change").size(), page::toString);
    }

    @Test
    void markersWithoutATargetAreSoonRefusedWithoutTheLog() {
        create("targets", "");
        EdgeClient eve = connect("eve", cluster.gateway);

        eventually(() -> {
            List<Integer> codes = IntStream.range(0, 200)
                    .mapToObj(i -> publish(eve, "none" + i, marker(1))
                            .at("/error/code")
                            .asInt())
                    .toList();
            assertTrue(codes.contains(111), codes::toString);
        });
    }

    @Test
    void aLimitByCountBoundsWithdrawnReactions() {
        create("toggles", "");
        cluster.asRoot("Admin/AlterNamespace", "name: 'toggles' retention {messages_per_channel: 10}");
        cluster.publish("toggles:a", "1");
        EdgeClient eve = connect("eve", cluster.gateway);

        IntStream.range(0, 260).forEach(i -> toggle(eve, "r" + i));

        eventually(() -> assertEquals(
                1,
                call(eve, "history", "{'channel':'toggles:a','before':10}")
                        .at("/rpc/data/publications")
                        .size()));
        assertEquals(
                3,
                call(eve, "history", "{'channel':'toggles:a','before':12}")
                        .at("/rpc/data/publications")
                        .size());
    }

    @Test
    void aDeletionThatReusesARequestIdForOtherMessagesIsRefused() {
        create("reused", "");
        List.of("1", "2").forEach(payload -> cluster.publish("reused:a", payload));
        String deletion = "channel: 'reused:a' request_id: 'report' serials {first: %1$d last: %1$d}";
        String purge = "channel: 'reused:a' request_id: 'purge' all: true";
        cluster.asRoot("Deletion/DeleteMessages", deletion.formatted(1));

        try (AccessProbe other =
                cluster.storage.rpc("Deletion/DeleteMessages", AccessCluster.ROOT, deletion.formatted(2))) {
            other.await(AccessProbe.END + "INVALID_ARGUMENT");
        }

        assertTrue(
                cluster.asRoot("Deletion/DeleteMessages", deletion.formatted(1)).has("messages: 1"));
        cluster.asRoot("Deletion/DeleteMessages", purge);
        cluster.publish("reused:a", "3");
        cluster.asRoot("Deletion/DeleteMessages", purge);
        assertEquals(1, stored(connect("ann", cluster.gateway), "a"));
    }

    @Test
    void compactionWaitsForAGroupThatIsBehind() {
        create("compact", "compact_after_ms: 1");
        cluster.publish("compact:a", "1");
        EdgeClient ann = connect("ann", cluster.gateway);
        toggle(ann, "first");
        eventually(() -> assertEquals(1, stored(ann, "a")));

        cluster.asRoot("Groups/CreateGroup", "spec {name: 'behind' channels: 'compact:*'}");
        toggle(ann, "started");
        eventually(() -> assertTrue(
                cluster.asRoot("Groups/DescribeGroup", "name: 'behind'").has("messages: [1-9]")));
        int before = stored(ann, "a");
        toggle(ann, "second");
        assertAccepted(publish(ann, "b", "'data':1"));
        String expiring = "publish {section {channels {channel: 'compact:b' messages {payload: '1' ttl_ms: 1000}}}}";
        cluster.asRoot("Messaging/Publish", expiring);
        eventually(() -> assertEquals(1, stored(ann, "b")));
        assertEquals(before + 2, stored(ann, "a"));

        cluster.asRoot("Groups/DeleteGroup", "name: 'behind'");
        eventually(() -> assertEquals(1, stored(ann, "a")));
    }

    @Test
    void unreadCountsHaveAResultForEachRoom() {
        List.of("chat:counted", "hooked:counted").forEach(channel -> cluster.publish(channel, "1"));
        List<String> refused = List.of("closed:a", "other:a", "hooked:denied", "members:a");
        String channels = Stream.concat(refused.stream(), Stream.of("chat:counted", "hooked:counted"))
                .map(channel -> "'" + channel + "'")
                .toList()
                .toString();
        String token = AccessCluster.token("users", "ann");
        EdgeClient ann = connect(token, cluster.gateway);

        JsonNode counts = call(ann, "unread", "{'channels':" + channels + "}").at("/rpc/data/counts");
        assertEquals(List.of("103", "103", "403", "103"), counts.findValuesAsString("code"));
        assertEquals(List.of("1", "1"), counts.findValuesAsString("unread"));
        assertEquals(
                403,
                call(ann, "unread", "{'channels':['hooked:denied']}")
                        .at("/error/code")
                        .asInt());

        try (AccessProbe call = cluster.storage.rpc("Changes/CountUnread", token, "channels: " + channels)) {
            call.await("(?s)(PERMISSION_DENIED.*){4}(unread: 1.*){2}");
        }
    }

    @Test
    void whereWritesAreLimitedAUsersAppendsAreFewerThanAServices() {
        create("appends", "user_writes_per_second: 1000");
        EdgeClient eve = connect("eve", cluster.gateway);
        assertAccepted(publish(eve, "a", "'data':1"));
        String append = "'data':1,'change':{'kind':'append','target':1}";
        for (int i = 0; i < Limits.APPENDED_BYTES_MAX / Limits.LIMITED_APPEND_BYTES_MIN; i++) {
            assertAccepted(publish(eve, "a", append));
        }

        assertEquals(195, publish(eve, "a", append).at("/error/code").asInt());

        assertAccepted(publish(eve, "a", "'data':2,'change':{'kind':'edit','target':1}"));
        String ofService = "payload: '1' user: 'eve' change {kind: CHANGE_KIND_APPEND target: 1}";
        for (int i = 0; i < 2; i++) {
            cluster.asRoot("Messaging/Publish", publishing(ofService));
        }
        for (int i = 1; i < Limits.APPENDED_BYTES_MAX / Limits.LIMITED_APPEND_BYTES_MIN; i++) {
            assertAccepted(publish(eve, "a", append));
        }
    }

    @Test
    void theHeadersOfAUsersAppendsCountAsAppendedBytes() {
        create("headers", "");
        assertAccepted(publish(connect("eve", cluster.gateway), "a", "'data':1"));
        String append = "payload: '1' change {kind: CHANGE_KIND_APPEND target: 1} headers {key: 'x' value: '"
                + "x".repeat(100_000) + "'}";

        for (String end : List.of("OK", "OK", "FAILED_PRECONDITION")) {
            try (AccessProbe call = cluster.storage.rpc("Messaging/Publish", token("eve"), publishing(append))) {
                call.await(AccessProbe.END + end);
            }
        }
    }

    @Test
    void aPageOfHeadersThatJsonEscapesKeepsItsLimitAndSkipsNothing() {
        create("escapes", "");
        for (int i = 0; i < 7; i++) {
            cluster.asRoot(
                    "Messaging/Publish",
                    publishing("payload: '1' headers {key: 'x' value: '" + "\\001".repeat(30_000) + "'}"));
        }
        EdgeClient ann = connect("ann", cluster.gateway);

        for (String method : List.of("history", "folded_history")) {
            int messages = 0;
            long before = 0;
            do {
                JsonNode page = call(ann, method, "{'channel':'escapes:a','before':" + before + "}")
                        .at("/rpc/data");
                assertTrue(page.toString().length() <= EdgeLimits.ANSWER_BYTES_MAX, method);
                messages += page.path("publications").size();
                before = page.path("before").asLong();
            } while (before != 0);
            assertEquals(7, messages, method);
        }
    }

    @Test
    void aUsersHeadersCountTowardsTheMessageSizeAsBrowsersReceiveThem() {
        create("inflated", "");
        String message = "payload: '1' headers {key: 'x' value: '" + "\\001".repeat(50_000) + "'}";

        try (AccessProbe call = cluster.storage.rpc("Messaging/Publish", token("eve"), publishing(message))) {
            call.await("with its headers as JSON");
        }
        assertFalse(cluster.asRoot("Messaging/Publish", publishing(message)).has("as JSON"));
    }

    private String publishing(String message) {
        return "publish {section {channels {channel: '" + namespace + ":a' messages {" + message + "}}}}";
    }

    private void create(String name, String rooms) {
        namespace = name;
        cluster.asRoot(
                "Admin/CreateNamespace", "spec {name: '" + name + "' shards: 1 changes: true rooms {" + rooms + "}}");
        eventually(() -> cluster.publish(name + ":ready", "1"));
    }

    private String token(String user, String... more) {
        List<String> permissions = Stream.concat(Stream.of("'subscribe'", "'publish'", "'history'"), Stream.of(more))
                .toList();
        return AccessCluster.token(
                "users", user, "'caps':[{'channels':'" + namespace + ":*','permissions':" + permissions + "}]");
    }

    private EdgeClient connect(String userOrToken, AccessCluster.Node node) {
        String token = userOrToken.startsWith("Bearer ") ? userOrToken : token(userOrToken);
        EdgeClient client = new EdgeClient(node.server.edgeAddress().orElseThrow());
        clients.add(client);
        client.ask("connect", json("{'token':'" + AccessCluster.bare(token) + "'}"));
        return client;
    }

    private void toggle(EdgeClient client, String name) {
        assertAccepted(publish(client, "a", reaction("react", name, "")));
        assertAccepted(publish(client, "a", reaction("unreact", name, "")));
    }

    private static String marker(int target) {
        return "'change':{'kind':'read','target':" + target + "}";
    }

    private static String reaction(String kind, String name, String more) {
        return "'change':{'kind':'" + kind + "','target':1,'reaction':'" + name + "'" + more + "}";
    }

    private JsonNode reactions(EdgeClient client) {
        return call(client, "folded_history", "{'channel':'" + namespace + ":a'}")
                .at("/rpc/data/publications/0/reactions");
    }

    private int stored(EdgeClient client, String channel) {
        return call(client, "history", "{'channel':'" + namespace + ":" + channel + "'}")
                .at("/rpc/data/publications")
                .size();
    }

    private JsonNode publish(EdgeClient client, String channel, String fields) {
        return call(client, "publish", "{'channel':'" + namespace + ":" + channel + "'," + fields + "}");
    }

    private static JsonNode call(EdgeClient client, String method, String request) {
        return client.ask("rpc", json("{'method':'skein." + method + "','data':" + request + "}"));
    }

    private static void assertAccepted(JsonNode reply) {
        assertFalse(reply.has("error"), reply::toString);
    }

    private static boolean anyLogHolds(String text) throws IOException {
        try (Stream<Path> files = Files.walk(data)) {
            for (Path file :
                    files.filter(each -> each.toString().endsWith(".log")).toList()) {
                if (new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1).contains(text)) {
                    return true;
                }
            }
            return false;
        }
    }

    private static String json(String text) {
        return text.replace('\'', '"');
    }
}
