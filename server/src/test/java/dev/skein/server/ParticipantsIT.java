package dev.skein.server;

import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.core.Limits;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Rooms with participants, at a storage node and a gateway-only node. Each test has a namespace of its own. */
@Timeout(120)
class ParticipantsIT {

    private static final int NOT_PARTICIPANT = 197;
    private static final int MUTED = 198;
    private static final int CONFLICT = 199;
    private static final int DENIED = 103;

    private static AccessCluster cluster;
    private static int namespaces;

    private final List<EdgeClient> clients = new ArrayList<>();
    private String namespace;
    private EdgeClient ann;
    private EdgeClient bob;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        cluster = new AccessCluster(directory, asked -> "{'result':{}}");
    }

    @BeforeEach
    void createNamespace() {
        namespace = "rooms" + namespaces++;
        cluster.asRoot(
                "Admin/CreateNamespace",
                "spec {name: '" + namespace + "' shards: 2 changes: true presence {enabled: true}"
                        + " rooms {participants: true ephemeral_in_memory: true"
                        + " slow_mode_ms_by_channel {key: 'slow' value: 3600000}}}");
        ann = connect("ann", cluster.gateway);
        bob = connect("bob", cluster.storage);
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
    void aRemovedUserGetsTheRemovalAndNothingAfterIt() {
        createWithBob("a", "");
        EdgeClient summarised = connect("bob", cluster.gateway);
        assertOk(subscribe(bob, "a", ""));
        assertOk(subscribe(summarised, "a", ",'skein_summaries':{}"));
        say(ann, "a", "before");

        long removal = offset(change(ann, "a", "'remove','user':'bob'"));
        say(ann, "a", "after");

        assertEquals("before", bob.publication().path("data").asString());
        JsonNode last = bob.publication();
        assertEquals(removal, last.path("offset").asLong());
        assertEquals(json("{'action':'remove','user':'bob'}"), last.path("data").toString());
        for (EdgeClient each : List.of(bob, summarised)) {
            JsonNode end = each.push(push -> {
                assertFalse(push.toString().contains("after"), push::toString);
                return push.has("unsubscribe");
            });
            assertEquals(2197, end.at("/unsubscribe/code").asInt());
            assertEquals(NOT_PARTICIPANT, code(subscribe(each, "a", ",'recover':true,'offset':1")));
            assertEquals(NOT_PARTICIPANT, code(publish(each, "a", "'data':1")));
            for (String method : List.of("history", "folded_history", "participants", "room")) {
                assertEquals(NOT_PARTICIPANT, code(call(each, method, channel("a"))), method);
            }
            assertEquals(NOT_PARTICIPANT, code(each.ask("presence", json("{" + channel("a") + "}"))));
        }
    }

    @Test
    void aJumpToTheEndDoesNotTellARemovedUserHowFarTheRoomHasGot() {
        createWithBob("a", "");
        String subscribe = "subscribe {subscription_id: 1 channel: '" + namespace + ":a' summaries {behind_max: 1}}";
        try (AccessProbe waiting =
                cluster.storage.rpc("Messaging/Session", token("bob"), "hello {version: 1}", subscribe)) {
            waiting.await("subscribed");
            say(ann, "a", "before");
            long removal = offset(change(ann, "a", "'remove','user':'bob'"));
            // More than the ring holds.
            for (int i = 0; i < 30; i++) {
                say(ann, "a", "x".repeat(50_000));
            }

            waiting.send("demand {subscription_id: 1 messages: 100}");

            waiting.await("NOT_PARTICIPANT");
            assertFalse(waiting.has("last_serial: " + (removal + 30)), waiting::toString);
        }
    }

    @Test
    void aDeletedRoomEndsItsSubscriptionsAndItsPositions() {
        createWithBob("a", "");
        long old = say(ann, "a", "old");
        String epoch = subscribe(bob, "a", ",'recoverable':true")
                .at("/subscribe/epoch")
                .asString();
        assertEquals(DENIED, code(change(bob, "a", "'delete'")));

        assertOk(change(ann, "a", "'delete'"));

        assertEquals(
                2197,
                bob.push(push -> push.has("unsubscribe"))
                        .at("/unsubscribe/code")
                        .asInt());
        assertOk(change(bob, "a", "'create'"));
        assertEquals(NOT_PARTICIPANT, code(call(ann, "room", channel("a"))));
        String history = call(bob, "history", channel("a")).toString();
        assertFalse(history.contains("old") || history.contains("ann"), history);
        assertFalse(subscribe(bob, "a", ",'recover':true,'epoch':'" + epoch + "','offset':" + old)
                .at("/subscribe/recovered")
                .asBoolean());
    }

    @Test
    void aRoomsOwnRulesBindMembersOnly() {
        createWithBob("a", ",'slow_mode_ms':3600000");
        say(bob, "a", "first");
        assertEquals(196, code(publish(bob, "a", "'data':2")));

        assertOk(change(ann, "a", "'update','slow_mode_ms':0,'moderators_only':true,'expected_version':1"));

        assertTrue(change(ann, "a", "'update','open':true,'expected_version':1")
                .toString()
                .contains("expected: 2"));
        assertEquals(DENIED, code(publish(bob, "a", "'data':2")));
        say(ann, "a", "an announcement");
    }

    @Test
    void typingReachesOnlyParticipantsAndComesOnlyFromThem() {
        createWithBob("a", "");
        assertOk(subscribe(bob, "a", ""));

        assertOk(publish(connect("eve", cluster.gateway), "a", "'data':'of eve','ephemeral':true"));
        assertOk(publish(ann, "a", "'data':'of ann','ephemeral':true"));

        assertEquals("of ann", bob.publication().path("data").asString());
    }

    @Test
    void theRetryOfAnAcceptedMessageGetsItsReceiptAfterTheRemoval() {
        createWithBob("a", "");
        String first = "'data':1,'producer':'0123456789abcdef','sequence':1";
        long serial = offset(publish(bob, "a", first));

        assertOk(change(ann, "a", "'remove','user':'bob'"));

        assertEquals(serial, offset(publish(bob, "a", first)));
        assertEquals(NOT_PARTICIPANT, code(publish(bob, "a", first.replace("'sequence':1", "'sequence':2"))));
    }

    @Test
    void aRoomThatHidesItsHistoryAlsoHidesLaterEditsOfIt() {
        assertOk(change(ann, "a", "'create','hide_history':true"));
        long secret = say(ann, "a", "secret");
        assertOk(change(ann, "a", "'add','user':'bob'"));
        assertOk(publish(ann, "a", "'data':'secret again','change':{'kind':'edit','target':" + secret + "}"));
        say(ann, "a", "welcome");

        assertOk(subscribe(bob, "a", ",'recover':true,'offset':0"));

        assertEquals("add", bob.publication().at("/data/action").asString());
        assertEquals("welcome", bob.publication().path("data").asString());
        for (JsonNode read : List.of(
                call(bob, "history", channel("a")),
                call(bob, "folded_history", channel("a")),
                bob.ask("history", json("{" + channel("a") + ",'limit':10}")),
                call(bob, "rooms", "'namespace':'" + namespace + "','consistent':true"))) {
            assertTrue(read.toString().contains("welcome"), read::toString);
            assertFalse(read.toString().contains("secret"), read::toString);
        }
        assertEquals(
                DENIED, code(publish(bob, "a", "'change':{'kind':'react','reaction':'x','target':" + secret + "}")));
    }

    @Test
    void rolesDecideWhoManagesAndModerates() {
        createWithBob("slow", "");
        long message = say(ann, "slow", "first");
        say(ann, "slow", "an owner has no slow mode");
        String moderate = "'change':{'kind':'delete','moderator':true,'target':" + message + "}";

        assertEquals(DENIED, code(publish(bob, "slow", moderate)));
        assertEquals(DENIED, code(change(bob, "slow", "'add','user':'cy'")));
        assertEquals(DENIED, code(change(bob, "slow", "'set_role','user':'bob','role':'owner'")));
        assertOk(change(ann, "slow", "'set_role','user':'bob','role':'moderator'"));

        assertOk(publish(bob, "slow", moderate));
        assertOk(change(bob, "slow", "'add','user':'cy'"));
        assertOk(change(bob, "slow", "'update','description':{'name':'Slow'}"));
        assertEquals(DENIED, code(change(bob, "slow", "'update','open':true")));
        assertEquals(DENIED, code(change(bob, "slow", "'ban','user':'ann'")));
        assertEquals(DENIED, code(change(ann, "slow", "'forget','user':'bob'")));
        assertEquals(
                "Slow",
                call(ann, "room", channel("slow"))
                        .at("/rpc/data/room/description/name")
                        .asString());
    }

    @Test
    void aMuteOutlastsLeavingAndABanKeepsAUserOutOfAnOpenRoom() {
        assertOk(change(ann, "a", "'create','open':true"));
        assertEquals(NOT_PARTICIPANT, code(call(bob, "history", channel("a"))));
        assertOk(call(bob, "room", channel("a")));
        assertOk(change(bob, "a", "'join'"));

        assertOk(change(ann, "a", "'mute','user':'bob','mute_ms':3600000"));
        assertOk(change(bob, "a", "'leave'"));
        assertOk(change(bob, "a", "'join'"));
        assertEquals(MUTED, code(publish(bob, "a", "'data':1")));
        assertOk(publish(bob, "a", "'change':{'kind':'read','target':1}"));
        assertOk(change(ann, "a", "'mute','user':'bob'"));
        say(bob, "a", "again");

        assertOk(change(ann, "a", "'ban','user':'bob'"));
        assertEquals(CONFLICT, code(change(bob, "a", "'join'")));
        assertEquals(
                List.of("bob"),
                call(ann, "participants", channel("a") + ",'banned':true").findValuesAsString("user"));
        assertOk(change(ann, "a", "'unban','user':'bob'"));
        assertOk(change(bob, "a", "'join'"));
        assertTrue(change(bob, "a", "'join'").at("/rpc/data/duplicate").asBoolean());
    }

    @Test
    void twoUsersGetOneDirectConversationWhichNobodyElseCanTake() {
        String name = directWith(ann, "bob");
        assertEquals(name, directWith(bob, "ann"));
        EdgeClient eve = connect("eve", cluster.gateway);
        assertEquals(CONFLICT, code(change(eve, name, "'create'")));
        assertEquals(CONFLICT, code(change(eve, name, "'open_direct','user':'bob'")));

        assertOk(change(ann, name, "'open_direct','user':'bob'"));
        assertTrue(change(bob, name, "'open_direct','user':'ann'")
                .at("/rpc/data/duplicate")
                .asBoolean());

        assertEquals(
                "ann",
                call(bob, "room", channel(name))
                        .at("/rpc/data/room/direct_with")
                        .asString());
        assertEquals(DENIED, code(change(ann, name, "'add','user':'eve'")));
        assertOk(change(bob, name, "'ban','user':'ann'"));
        assertEquals(198, code(publish(ann, name, "'data':1")));
        assertTrue(call(ann, "room", channel(name)).at("/rpc/data/room/blocked").asBoolean());
        assertOk(change(ann, "a", "'create'"));
        assertEquals(CONFLICT, code(change(ann, "a", "'add','user':'bob'")));

        assertOk(change(bob, name, "'unban','user':'ann'"));
        assertOk(publish(ann, name, "'data':1"));
        assertOk(change(ann, "a", "'add','user':'bob'"));
    }

    @Test
    void theDirectoryShowsABannedUserOnlyTheName() {
        createWithBob("a", ",'open':true,'description':'plans'");
        String query = "'namespace':'" + namespace + "'";
        assertTrue(call(bob, "directory", query).toString().contains("plans"));

        assertOk(change(ann, "a", "'ban','user':'bob'"));

        String page = call(bob, "directory", query).toString();
        assertTrue(page.contains(namespace + ":a") && !page.contains("plans"), page);
    }

    @Test
    void aMutedLastOwnerCanHandOverAndLeave() {
        createWithBob("a", "");
        assertOk(change(ann, "a", "'mute','user':'bob','mute_ms':3600000"));
        assertOk(change(ann, "a", "'hand_over','user':'bob'"));
        assertEquals(CONFLICT, code(change(bob, "a", "'leave'")));

        assertOk(change(bob, "a", "'hand_over','user':'ann'"));

        assertOk(change(bob, "a", "'leave'"));
    }

    @Test
    void markingAllRoomsCountsAgainstTheLimitOfMarkers() {
        createWithBob("a", "");
        Set<Integer> codes = new HashSet<>();
        for (int i = 0; i < 500 && !codes.contains(196); i++) {
            say(ann, "a", "news");
            codes.add(code(call(bob, "mark_all_read", "'namespace':'" + namespace + "'")));
        }
        assertEquals(Set.of(0, 196), codes);
    }

    @Test
    void aUserHasALimitedNumberOfWatches() {
        List<AccessProbe> watches = new ArrayList<>();
        try {
            while (watches.size() <= Limits.ROOM_WATCHES_MAX) {
                AccessProbe watch = cluster.storage.rpc(
                        "Rooms/WatchRooms", AccessCluster.ROOT, "namespace: '" + namespace + "' user: 'bob'");
                watches.add(watch);
                watch.await(watches.size() <= Limits.ROOM_WATCHES_MAX ? "reset" : "watches of this user's list: 33");
            }
        } finally {
            watches.forEach(AccessProbe::close);
        }
    }

    @Test
    void aUserCannotMakeARoomOfWhatAServiceHasPublished() {
        eventually(() -> cluster.publish(namespace + ":a", "1"));

        assertEquals(CONFLICT, code(change(ann, "a", "'create'")));
        assertEquals(NOT_PARTICIPANT, code(call(ann, "history", channel("a"))));
    }

    @Test
    void whoHasSeenAndWhoHasReactedComeInPages() {
        createWithBob("a", "");
        assertOk(change(ann, "a", "'add','user':'cy'"));
        EdgeClient cy = connect("cy", cluster.gateway);
        long message = say(ann, "a", "hello");
        String reaction = "','reaction':'x','target':" + message + "}";
        List.of(cy, ann, bob).forEach(each -> assertOk(publish(each, "a", "'change':{'kind':'react" + reaction)));
        assertOk(publish(ann, "a", "'change':{'kind':'unreact" + reaction));
        List.of(cy, bob)
                .forEach(each -> assertOk(publish(each, "a", "'change':{'kind':'read','target':" + message + "}")));

        JsonNode seen = call(ann, "participants", channel("a") + ",'limit':1,'seen':" + message);
        JsonNode rest = call(
                ann, "participants", channel("a") + ",'seen':" + message + ",'after':" + seen.at("/rpc/data/next"));
        String reacted = channel("a") + ",'reaction':'x','target':" + message;
        JsonNode first = call(ann, "reactions", reacted + ",'limit':1").at("/rpc/data");

        assertEquals(List.of("bob"), seen.findValuesAsString("user"));
        assertEquals(List.of("cy"), rest.findValuesAsString("user"));
        assertEquals(json("['cy']"), first.path("users").toString());
        assertEquals(
                json("{'users':['bob']}"),
                call(ann, "reactions", reacted + ",'after':" + first.path("next"))
                        .at("/rpc/data")
                        .toString());
    }

    @Test
    void aListComesInPagesByActivity() {
        List<String> rooms = IntStream.range(0, 7).mapToObj(i -> "r" + i).toList();
        rooms.forEach(room -> createWithBob(room, ""));
        long created = list(bob, "").at("/rooms/0/activity").asLong();
        eventually(() -> assertTrue(
                publish(ann, "r2", "'data':'news'").at("/rpc/data/time").asLong() > created));

        List<String> listed = new ArrayList<>();
        for (String after = ",'after':''"; after != null; ) {
            JsonNode page = list(bob, ",'limit':3" + after);
            listed.addAll(page.findValuesAsString("channel"));
            after = page.has("next") ? ",'after':" + page.path("next") : null;
        }

        assertEquals(namespace + ":r2", listed.get(0));
        assertEquals(
                rooms.stream().map(room -> namespace + ":" + room).toList(),
                listed.stream().sorted().toList());
        assertEquals("news", list(bob, "").at("/rooms/0/last_message/data").asString());
        assertEquals(107, code(call(bob, "rooms", "'namespace':'" + namespace + "','after':'x'")));
    }

    @Test
    void aWatchedListFollowsInvitationsMessagesOtherDevicesAndRemovals() {
        EdgeClient sidebar = connect("bob", cluster.gateway);
        assertOk(call(sidebar, "watch_rooms", "'namespace':'" + namespace + "'"));
        assertTrue(sidebar.push("message").at("/message/data/reset").asBoolean());

        createWithBob("a", ",'description':{'name':'A'}");
        awaitList(sidebar, "/rooms/0/room/description/name", "A");
        long message = say(ann, "a", "hello");
        awaitList(sidebar, "/rooms/0/unread", "1");
        assertOk(publish(ann, "a", "'data':'edited','change':{'kind':'edit','target':" + message + "}"));
        awaitList(sidebar, "/rooms/0/last_message/data", "edited");
        String marker = "'change':{'kind':'read','target':" + message + "}";
        assertOk(publish(bob, "a", marker));
        awaitList(sidebar, "/rooms/0/room/own/read", Long.toString(message));
        assertOk(change(bob, "a", "'mark_unread'"));
        awaitList(sidebar, "/rooms/0/marked_unread", "true");
        assertOk(publish(bob, "a", marker));
        awaitList(sidebar, "/rooms/0/marked_unread", "");
        cluster.asRoot("Deletion/DeleteMessages", "channel: '" + namespace + ":a' all: true");
        awaitList(sidebar, "/rooms/0/last_message/data", "");
        assertOk(change(ann, "a", "'remove','user':'bob'"));
        awaitList(sidebar, "/removed/0", namespace + ":a");
    }

    @Test
    void summariesCarryChangesOfParticipantsButNotAnotherUsersFlag() {
        createWithBob("a", "");
        assertOk(subscribe(ann, "a", ",'skein_summaries':{}"));
        ann.push(push -> push.at("/pub/skein_summary/outdated").asBoolean());

        assertOk(change(bob, "a", "'mark_unread'"));
        assertOk(change(bob, "a", "'leave'"));

        JsonNode event = ann.publication().at("/skein_summary/room_events/0");
        assertEquals("bob", event.path("author").asString());
        assertEquals("leave", event.at("/room/action").asString());
    }

    @Test
    void aDescriptionThatSubscribersCouldNotBeSentIsRefused() {
        createWithBob("a", "");
        for (int depth : List.of(127, 128)) {
            String update = "publish {section {channels {channel: '" + namespace + ":a' messages {change {"
                    + "kind: CHANGE_KIND_ROOM room {action: ROOM_ACTION_UPDATE description: '"
                    + "[".repeat(depth) + "]".repeat(depth) + "'}}}}}}";
            try (AccessProbe call = cluster.storage.rpc("Messaging/Publish", token("ann"), update)) {
                call.await(depth == 127 ? AccessProbe.END + "OK" : "nested 128 levels deep");
            }
        }
    }

    @Test
    void theOptionIsFixedAtCreationAndMalformedChangesNameTheirField() {
        try (AccessProbe altered = cluster.storage.rpc(
                "Admin/AlterNamespace", AccessCluster.ROOT, "name: 'chat' rooms {participants: true}")) {
            altered.await("INVALID_ARGUMENT.*fixed when the namespace is created");
        }
        assertTrue(change(ann, "a", "'add'").toString().contains("change.room.user bytes: 0"));
        assertTrue(change(ann, "a", "'kick','user':'bob'").toString().contains("change.room.action: kick"));
        assertTrue(change(ann, "a", "'set_role','user':'bob'").toString().contains("change.room.role: none"));
        assertTrue(change(ann, "a", "'create','description':'" + "x".repeat(2_047) + "'")
                .toString()
                .contains("change.room.description bytes: 2049"));
    }

    private static void awaitList(EdgeClient client, String field, String value) {
        client.push(push -> push.has("message")
                && push.at("/message/data" + field).asString().equals(value));
    }

    private JsonNode list(EdgeClient client, String more) {
        return call(client, "rooms", "'namespace':'" + namespace + "','consistent':true" + more)
                .at("/rpc/data");
    }

    private String directWith(EdgeClient client, String user) {
        return call(client, "room", "'namespace':'" + namespace + "','direct_with':'" + user + "'")
                .at("/rpc/data/room/channel")
                .asString()
                .substring(namespace.length() + 1);
    }

    private void createWithBob(String room, String settings) {
        assertOk(change(ann, room, "'create'" + settings));
        assertOk(change(ann, room, "'add','user':'bob'"));
    }

    private EdgeClient connect(String user, AccessCluster.Node node) {
        EdgeClient client = new EdgeClient(node.server.edgeAddress().orElseThrow());
        clients.add(client);
        assertOk(client.ask("connect", json("{'token':'" + AccessCluster.bare(token(user)) + "'}")));
        return client;
    }

    private String token(String user) {
        return AccessCluster.token(
                "users",
                user,
                "'caps':[{'channels':'" + namespace
                        + ":*','permissions':['subscribe','publish','history','presence']}]");
    }

    private JsonNode subscribe(EdgeClient client, String room, String more) {
        return client.ask("subscribe", json("{" + channel(room) + more + "}"));
    }

    private long say(EdgeClient client, String room, String text) {
        return offset(publish(client, room, "'data':'" + text + "'"));
    }

    private JsonNode change(EdgeClient client, String room, String actionAndFields) {
        return publish(client, room, "'change':{'kind':'room','room':{'action':" + actionAndFields + "}}");
    }

    private JsonNode publish(EdgeClient client, String room, String fields) {
        return call(client, "publish", channel(room) + "," + fields);
    }

    private String channel(String room) {
        return "'channel':'" + namespace + ":" + room + "'";
    }

    private static JsonNode call(EdgeClient client, String method, String fields) {
        return client.ask("rpc", json("{'method':'skein." + method + "','data':{" + fields + "}}"));
    }

    private static long offset(JsonNode reply) {
        assertOk(reply);
        return reply.at("/rpc/data/offset").asLong();
    }

    private static int code(JsonNode reply) {
        return reply.at("/error/code").asInt();
    }

    private static void assertOk(JsonNode reply) {
        assertFalse(reply.has("error"), reply::toString);
    }

    private static String json(String text) {
        return text.replace('\'', '"');
    }
}
