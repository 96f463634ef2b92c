package dev.skein.server;

import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import dev.skein.proto.admin.v1.AdminGrpc;
import dev.skein.proto.admin.v1.ApiKey;
import dev.skein.proto.admin.v1.AuditGrpc;
import dev.skein.proto.admin.v1.CreateGroupRequest;
import dev.skein.proto.admin.v1.CreateKeyRequest;
import dev.skein.proto.admin.v1.CreateKeyResponse;
import dev.skein.proto.admin.v1.DeleteGroupRequest;
import dev.skein.proto.admin.v1.GroupSpec;
import dev.skein.proto.admin.v1.GroupStart;
import dev.skein.proto.admin.v1.GroupsGrpc;
import dev.skein.proto.admin.v1.ReadAuditRequest;
import dev.skein.proto.admin.v1.RevokeKeyRequest;
import dev.skein.proto.client.v1.ChannelMessages;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.client.v1.MessagingGrpc;
import dev.skein.proto.client.v1.Publish;
import dev.skein.proto.client.v1.PublishRequest;
import dev.skein.proto.client.v1.Section;
import dev.skein.server.config.CapabilityRules;
import dev.skein.server.testing.TestNodes;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** The requests of the console's channel and group pages, at four storage nodes and a gateway-only node. */
@Timeout(120)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ConsoleApiIT {

    private static final String ROOT = "root.0123456789abcdef0123456789abcdef";
    private static final List<String> ROOMS =
            IntStream.range(100, 160).mapToObj(i -> "chat:room." + i).toList();

    @TempDir
    private static Path directory;

    private static final List<SkeinServer> running = new ArrayList<>();
    private static SkeinServer us;
    private static SkeinServer eu;
    private static SkeinServer ap;
    private static SkeinServer withoutReplicas;
    private static SkeinServer gateway;
    private static ManagedChannel grpc;

    @BeforeAll
    static void start() throws IOException {
        Path root = Files.writeString(directory.resolve("root"), ROOT);
        String options = "  access: {rootKey: " + root + "}\n"
                + "  edge: {listen: \"127.0.0.1:0\", origins: [\"https://app.example\"]}\n";
        String namespaces = "[{name: chat, shards: 3, regions: [us, eu, ap]},"
                + " {name: teams, shards: 1, regions: [us, eu, ap], changes: true, rooms: {participants: true}}]";
        running.addAll(new TestNodes(directory, namespaces, "us", "eu", "ap", "sa")
                .withNodeOptions(options)
                .startAll());
        us = running.get(0);
        eu = running.get(1);
        ap = running.get(2);
        withoutReplicas = running.get(3);
        gateway = startGateway(options);
        running.add(gateway);
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "apikey " + ROOT);
        grpc = NettyChannelBuilder.forTarget(us.clientAddress())
                .usePlaintext()
                .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
                .build();
        ROOMS.forEach(channel -> publish(channel, 1, "hi"));
    }

    @AfterAll
    static void stop() {
        if (grpc != null) {
            grpc.shutdownNow();
        }
        TestNodes.stopAll(running);
    }

    @Test
    void everyKindOfNodeListsTheChannelsOfAllShards() {
        for (SkeinServer node : List.of(us, withoutReplicas, gateway)) {
            eventually(() -> {
                JsonNode first = ok(node, "channels", "{'namespace':'chat','search':'room.*'}");
                assertEquals(ROOMS.subList(0, 50), first.findValuesAsString("channel"));
                JsonNode second = ok(
                        node, "channels", "{'namespace':'chat','search':'room.*','after':" + first.get("next") + "}");
                assertEquals(ROOMS.subList(50, 60), second.findValuesAsString("channel"));
                assertTrue(second.get("next").isNull());
                assertEquals(List.of("chat:room.137"), channels(node, "{'namespace':'chat','search':'OM.137'}"));
            });
        }
    }

    @Test
    void historyIsPagedNewestFirst() {
        publish("chat:long", 70, "line");

        JsonNode newest = ok(gateway, "messages", "{'channel':'chat:long'}");
        JsonNode older = ok(gateway, "messages", "{'channel':'chat:long','from':20}");

        assertEquals(List.of(70, 21), ends(newest));
        assertEquals(List.of(20, 1), ends(older));
        assertEquals(newest, ok(us, "messages", "{'channel':'chat:long','from':9000}"));
        assertEquals(
                0, ok(us, "messages", "{'channel':'chat:unused'}").get("rows").size());
    }

    @Test
    void aLongPayloadIsCutBetweenCharactersAndBinaryDataBecomesHex() {
        String euros = "\u20ac".repeat(1_000);
        publish("chat:payloads", 1, euros);
        publish("chat:payloads", 1, ByteString.fromHex("00ff3c"));

        JsonNode rows = ok(us, "messages", "{'channel':'chat:payloads'}").get("rows");

        assertEquals("00ff3c", rows.at("/0/payload/hex").asString());
        assertEquals(euros.substring(0, 682), rows.at("/1/payload/text").asString());
        assertTrue(rows.at("/1/payload/truncated").asBoolean());
        JsonNode whole = ok(us, "message", "{'channel':'chat:payloads','serial':1}");
        assertEquals(euros, whole.at("/payload/text").asString());
    }

    @Test
    void publishingDeletingAndPurgingAreAuditedWithoutThePayload() {
        String message = "{'channel':'chat:edited','id':'one','payload':'private'}";
        assertEquals(1, ok(us, "publish", message).get("serial").asInt());
        assertTrue(ok(us, "publish", message).get("duplicate").asBoolean());
        publish("chat:edited", 3, "more");

        ok(us, "delete", "{'channel':'chat:edited','serial':3}");
        assertEquals(
                "deleted",
                ok(eu, "messages", "{'channel':'chat:edited'}")
                        .at("/rows/1/gap")
                        .asString());
        assertEquals(
                404,
                post(eu, ROOT, "message", "{'channel':'chat:edited','serial':3}")
                        .statusCode());
        assertEquals(
                2,
                ok(us, "purge", "{'channel':'chat:edited','before':4}")
                        .get("messages")
                        .asInt());

        assertEquals(
                List.of(
                        "channel.delete SUCCEEDED channel=chat:edited serials.first=3 serials.last=3 via=console",
                        "channel.publish SUCCEEDED channel=chat:edited bytes=7 via=console",
                        "channel.publish SUCCEEDED channel=chat:edited bytes=7 via=console",
                        "channel.purge SUCCEEDED channel=chat:edited before_serial=4 via=console"),
                audited("chat:edited"));
    }

    @Test
    void everyRequestNeedsACredentialAndTheConsolesOwnPage() {
        for (String name : List.of(
                "namespaces",
                "channels",
                "messages",
                "message",
                "tail",
                "publish",
                "delete",
                "purge",
                "groups",
                "group")) {
            String path = "/console/api/" + name;
            assertEquals(401, EdgeHttpCall.post(edge(us), path, "{}").statusCode(), name);

            assertEquals(405, EdgeHttpCall.get(edge(us), path).statusCode(), name);
            HttpResponse<String> foreign = EdgeHttpCall.post(
                    edge(us), path, "{}", "Authorization", "apikey " + ROOT, "Origin", "https://app.example");
            assertEquals(403, foreign.statusCode(), name);
        }
    }

    @Test
    void aDestructiveRequestRefusesAFieldThatItWouldIgnore() {
        publish("chat:spared", 1, "text");
        String both = "{'channel':'chat:spared','serial':1,'before':2}";
        assertTrue(post(us, ROOT, "delete", both).body().contains("field: before"));
        assertTrue(post(us, ROOT, "purge", both).body().contains("field: serial"));
        assertEquals(List.of(1, 1), ends(ok(us, "messages", both)));
        assertEquals(
                400,
                EdgeHttpCall.post(
                                edge(us),
                                "/console/drain?node=nobody&dry_run=true",
                                "",
                                "Authorization",
                                "apikey " + ROOT)
                        .statusCode());
    }

    @Test
    void aKeyThatOnlyReadsSomeChannelsFindsOnlyThose() {
        String key = key("history=chat:room.13*");

        eventually(() -> assertEquals(
                ROOMS.subList(30, 40),
                EdgeHttpCall.parsed(post(gateway, key, "channels", "{'namespace':'chat','search':' chat:room.13* '}")
                                .body())
                        .findValuesAsString("channel")));
        assertEquals(
                403,
                post(gateway, key, "channels", "{'namespace':'chat','search':'room'}")
                        .statusCode());
        assertEquals(
                "{\"namespaces\":[\"chat\"]}",
                post(gateway, key, "namespaces", "{}").body());
        assertEquals(
                "{\"may\":[]}",
                post(gateway, key, "rights", "{'channel':'chat:room.130'}").body());
    }

    @Test
    void anOperatorNeedsThePermissionOnTheChannelToo() {
        publish("chat:closed", 1, "private");
        String key = key("admin=*", "history,subscribe,publish,delete=chat:open");
        String closed = "{'channel':'chat:closed','serial':1,'before':2,'after':0}";

        for (String name : List.of("messages", "message", "tail", "publish")) {
            assertEquals(403, post(us, key, name, closed).statusCode(), name);
        }
        assertEquals(
                403,
                post(us, key, "delete", "{'channel':'chat:closed','serial':1}").statusCode());
        assertEquals(
                403,
                post(us, key, "purge", "{'channel':'chat:closed','before':2}").statusCode());

        assertEquals(200, post(us, key, "publish", "{'channel':'chat:open'}").statusCode());
        assertEquals(List.of(1, 1), ends(ok(us, "messages", closed)));
        assertEquals(
                3,
                audited("chat:closed").stream()
                        .filter(record -> record.contains(" DENIED "))
                        .count());
    }

    @Test
    void groupActionsWorkAndAreAuditedAtEveryKindOfNode() {
        publish("chat:jobs", 2, "job");
        GroupsGrpc.newBlockingStub(grpc)
                .createGroup(CreateGroupRequest.newBuilder()
                        .setSpec(GroupSpec.newBuilder().setName("jobs").setChannels("chat:jobs"))
                        .build());
        for (SkeinServer node : List.of(us, gateway)) {
            eventually(() -> ok(node, "group", "{'name':'jobs'}"));
            ok(node, "admin/reset_group", "{'name':'jobs','start':{'earliest':true}}");
            assertEquals(
                    0,
                    ok(node, "admin/retry_messages", "{'name':'jobs'}")
                            .get("messages")
                            .asInt());
            assertEquals(
                    404,
                    post(node, ROOT, "admin/skip_message", "{'name':'jobs','channel':'chat:jobs','serial':1}")
                            .statusCode());
        }

        eventually(() -> assertEquals(
                2, ok(us, "group", "{'name':'jobs'}").get("lagMessages").asInt()));
        eventually(() -> assertEquals(
                6,
                Stream.concat(audited("jobs").stream(), audited("chat:jobs").stream())
                        .filter(line -> line.matches("group.(reset|retry|skip) .*"))
                        .count()));
        assertRefused(400, "sinceMs", "admin/reset_group", "{'name':'jobs','sinceMs':1}");
        GroupsGrpc.newBlockingStub(grpc)
                .deleteGroup(DeleteGroupRequest.newBuilder().setName("jobs").build());
    }

    @Test
    void seekingFindsTheFirstMessageFromATimeOn() {
        publish("chat:timed", 2, "early");
        long after = ok(us, "messages", "{'channel':'chat:timed'}")
                        .findValue("timeMs")
                        .asLong()
                + 1;
        String seek = "{'channel':'chat:timed','sinceMs':" + after + "}";
        assertTrue(ok(gateway, "seek", seek).get("serial").isNull());
        eventually(() -> assertTrue(System.currentTimeMillis() > after + 5));
        publish("chat:timed", 2, "late");
        assertEquals(3, ok(gateway, "seek", seek).get("serial").asInt());
    }

    @Test
    void badRequestsNameTheField() {
        assertRefused(400, "request body: malformed", "channels", "{");
        assertRefused(400, "request body: [] ", "channels", "[]");
        assertRefused(400, "namespace: missing", "channels", "");
        assertRefused(404, "namespace: nope", "channels", "{'namespace':'nope'}");
        assertRefused(400, "search: 7", "channels", "{'namespace':'chat','search':7}");
        assertRefused(400, "from: 0", "messages", "{'channel':'chat:a','from':0}");
        assertRefused(400, "channel: ", "publish", "{'channel':'chat:'}");
        assertRefused(400, "payload: ", "publish", "{'channel':'chat:a','payload':'\\ud800'}");
        assertRefused(400, "headers[0]: 1", "publish", "{'channel':'chat:a','headers':[1]}");
        assertRefused(400, "skein-edge-", "publish", "{'channel':'chat:a','headers':[{'name':'skein-edge-info'}]}");
        assertRefused(400, "serial: 2", "delete", "{'channel':'chat:room.100','serial':2}");
        assertRefused(409, "epoch: 1", "delete", "{'channel':'chat:room.100','serial':1,'epoch':'1'}");
        assertRefused(400, "epoch: x", "tail", "{'channel':'chat:a','after':0,'epoch':'x'}");
        assertRefused(404, "namespace: nope", "tail", "{'channel':'nope:a','after':0}");
    }

    @Test
    void aTailThatFallsBehindSkipsAheadAndAccountsForEverySerial() throws Exception {
        publish("chat:busy", 1, "first");
        try (Stream<JsonNode> events = tail(gateway, ROOT, "chat:busy")) {
            publish("chat:busy", 900, "flood");

            long next = 2;
            boolean skipped = false;
            for (Iterator<JsonNode> each = events.iterator(); next <= 901; ) {
                for (JsonNode row : each.next().get("rows")) {
                    assertEquals(
                            next, row.path(row.has("gap") ? "first" : "serial").asLong());
                    next = row.get("serial").asLong() + 1;
                    skipped |= row.path("gap").asString().equals("skipped");
                }
            }
            assertTrue(skipped);
        }
    }

    @Test
    void aTailEndsWhenItsKeyIsRevoked() throws Exception {
        String key = key("admin,subscribe=*");
        try (Stream<JsonNode> events = tail(us, key, "chat:room.100")) {
            AdminGrpc.newBlockingStub(grpc)
                    .revokeKey(RevokeKeyRequest.newBuilder()
                            .setId(key.substring(0, key.indexOf('.')))
                            .build());

            JsonNode last = events.reduce((earlier, later) -> later).orElseThrow();

            assertTrue(last.path("error").asString().contains("revoked"), last::toString);
        }
    }

    @Test
    void everyKindOfNodeReportsTheLagOfAGroup() {
        GroupsGrpc.newBlockingStub(grpc)
                .createGroup(CreateGroupRequest.newBuilder()
                        .setSpec(GroupSpec.newBuilder().setName("archive").setChannels("chat:room.*"))
                        .setStart(GroupStart.newBuilder().setEarliest(true))
                        .build());

        for (SkeinServer node : List.of(us, gateway)) {
            eventually(() -> {
                assertEquals(
                        ROOMS.size(),
                        ok(node, "groups", "").at("/groups/0/lagMessages").asInt());
                assertEquals(
                        3, ok(node, "group", "{'name':'archive'}").get("shards").size());
            });
        }
        assertRefused(404, "nobody", "group", "{'name':'nobody'}");
    }

    @Test
    void participantsAndBannedUsersAreListedInPages() {
        createRoom("teams:large");
        IntStream.range(100, 153).forEach(i -> changeRoom("teams:large", "'action':'add','user':'u" + i + "'"));
        changeRoom("teams:large", "'action':'set_role','user':'u150','role':'owner'");
        changeRoom("teams:large", "'action':'mute','user':'u150','muteMs':3600000");
        changeRoom("teams:large", "'action':'remove','user':'u151'");
        changeRoom("teams:large", "'action':'ban','user':'u152'");

        JsonNode first = ok(gateway, "participants", "{'channel':'teams:large'}");
        JsonNode second = ok(gateway, "participants", "{'channel':'teams:large','after':" + first.get("next") + "}");

        assertEquals(50, first.get("participants").size());
        assertEquals(List.of("u150"), second.findValuesAsString("user"));
        assertEquals("owner", second.at("/participants/0/role").asString());
        assertTrue(second.at("/participants/0/mutedUntilMs").asLong() > 0);
        assertTrue(second.get("next").isNull());
        assertEquals(
                51,
                ok(withoutReplicas, "room", "{'channel':'teams:large'}")
                        .get("participants")
                        .asInt());
        assertEquals(
                List.of("u152"),
                ok(us, "participants", "{'channel':'teams:large','banned':true}")
                        .findValuesAsString("user"));
    }

    @Test
    void aRetriedRoomChangeDoesNotUndoALaterOneAndIsAudited() {
        createRoom("teams:retry");
        String ban = "'action':'ban','user':'eve','id':'b1'";
        changeRoom("teams:retry", ban);
        changeRoom("teams:retry", "'action':'unban','user':'eve'");

        assertTrue(changeRoom("teams:retry", ban).get("duplicate").asBoolean());

        JsonNode newest = ok(us, "messages", "{'channel':'teams:retry'}").at("/rows/0/change/room");
        assertEquals(
                "unban eve",
                newest.get("action").asString() + " " + newest.get("user").asString());
        String done = " SUCCEEDED channel=teams:retry user=eve via=console";
        eventually(() -> assertEquals(
                List.of("room.ban" + done, "room.ban" + done, "room.unban" + done), audited("teams:retry")));
    }

    @Test
    void aMalformedRoomChangeIsRefused() {
        createRoom("teams:bad");
        String bob = "{'channel':'teams:bad','user':'bob',";
        assertRefused(400, "action: forget", "change_room", bob + "'action':'forget'}");
        assertRefused(400, "role: boss", "change_room", bob + "'action':'add','role':'boss'}");
        assertRefused(400, "mute_ms", "change_room", bob + "'action':'ban','muteMs':1}");
        assertRefused(409, "ROOM_CONFLICT", "change_room", bob + "'action':'set_role','role':'owner'}");
        assertRefused(400, "banned", "participants", "{'channel':'teams:bad','banned':'yes'}");
    }

    @Test
    void foldedHistoryAppliesEditsAppendsAndReactions() {
        createRoom("teams:folded");
        for (String message : List.of(
                "payload: 'draft'",
                "payload: 'final' change {kind: CHANGE_KIND_EDIT target: 2}",
                "payload: ' text' change {kind: CHANGE_KIND_APPEND target: 2}",
                "change {kind: CHANGE_KIND_REACT target: 2 reaction: 'ok'}",
                "payload: 'later'")) {
            publishText("teams:folded", "user: 'ann' " + message);
        }

        JsonNode rows = ok(gateway, "folded", "{'channel':'teams:folded'}").get("rows");

        assertEquals(List.of("6", "2"), rows.findValuesAsString("serial"));
        assertEquals("final text", rows.at("/1/payload/text").asString());
        assertEquals(
                "[{\"reaction\":\"ok\",\"count\":1}]", rows.at("/1/reactions").toString());
        assertEquals(
                rows.get(1),
                ok(us, "folded", "{'channel':'teams:folded','before':6}").at("/rows/0"));
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void aListUsesOtherReplicasAndSaysWhichShardsHaveNoneLeft() {
        String rooms = "{'namespace':'chat','search':'room.*'}";

        stop(List.of(eu));
        eventually(() -> assertEquals(ROOMS.subList(0, 50), channels(gateway, rooms)));

        stop(List.of(us, ap));
        assertEquals(
                "[0,1,2]",
                ok(withoutReplicas, "channels", rooms).get("unavailableShards").toString());
    }

    private static void stop(List<SkeinServer> nodes) {
        running.removeAll(nodes);
        TestNodes.stopAll(nodes);
    }

    private static void assertRefused(int status, String text, String name, String request) {
        HttpResponse<String> response = post(us, ROOT, name, request);
        assertEquals(status, response.statusCode(), response::body);
        assertTrue(response.body().contains(text), response::body);
    }

    /** Follows a channel after its present last serial. */
    private static Stream<JsonNode> tail(SkeinServer node, String key, String channel) throws Exception {
        JsonNode page = ok(node, "messages", "{'channel':'" + channel + "'}");
        String body = "{\"channel\":\"%s\",\"epoch\":%s,\"after\":%s}"
                .formatted(channel, page.get("epoch"), page.get("lastSerial"));
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + edge(node) + "/console/api/tail"))
                .header("Authorization", "apikey " + key)
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .build();
        HttpResponse<Stream<String>> response =
                HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofLines());
        assertEquals(200, response.statusCode());
        return response.body()
                .filter(line -> !line.isEmpty())
                .map(line -> EdgeHttpCall.parsed(line.substring("data: ".length())));
    }

    /** The serials of the first and the last row. */
    private static List<Integer> ends(JsonNode page) {
        JsonNode rows = page.get("rows");
        return List.of(
                rows.get(0).get("serial").asInt(),
                rows.get(rows.size() - 1).get("serial").asInt());
    }

    private static List<String> channels(SkeinServer node, String request) {
        return ok(node, "channels", request).findValuesAsString("channel");
    }

    private static JsonNode ok(SkeinServer node, String name, String request) {
        HttpResponse<String> response = post(node, ROOT, name, request);
        assertEquals(200, response.statusCode(), response::body);
        return EdgeHttpCall.parsed(response.body());
    }

    /** @param request JSON with single quotes */
    private static HttpResponse<String> post(SkeinServer node, String key, String name, String request) {
        return EdgeHttpCall.post(
                edge(node),
                "/console/api/" + name,
                request.replace('\'', '"'),
                "Authorization",
                "apikey " + key,
                "Origin",
                "http://" + edge(node));
    }

    private static void publish(String channel, int count, String payload) {
        publish(channel, count, ByteString.copyFromUtf8(payload));
    }

    /** Retries through elections; the message ids make that safe. */
    private static void publish(String channel, int count, ByteString payload) {
        ChannelMessages.Builder messages = ChannelMessages.newBuilder().setChannel(channel);
        for (int i = 0; i < count; i++) {
            messages.addMessages(MessageBody.newBuilder()
                    .setMessageId(UUID.randomUUID().toString())
                    .setPayload(payload));
        }
        PublishRequest request = PublishRequest.newBuilder()
                .setPublish(Publish.newBuilder().setSection(Section.newBuilder().addChannels(messages)))
                .build();
        eventually(() -> MessagingGrpc.newBlockingStub(grpc).publish(request));
    }

    private static void createRoom(String channel) {
        publishText(channel, "change {kind: CHANGE_KIND_ROOM room {action: ROOM_ACTION_CREATE}}");
    }

    private static JsonNode changeRoom(String channel, String fields) {
        return ok(us, "change_room", "{'channel':'" + channel + "'," + fields + "}");
    }

    /** @param body in Protobuf's text format */
    private static void publishText(String channel, String body) {
        String request = "publish {section {channels {channel: '%s' messages {message_id: '%s' %s}}}}"
                .formatted(channel, UUID.randomUUID(), body);
        eventually(() -> MessagingGrpc.newBlockingStub(grpc).publish(TextFormat.parse(request, PublishRequest.class)));
    }

    private static String key(String... rules) {
        ApiKey.Builder key = ApiKey.newBuilder();
        Stream.of(rules).forEach(rule -> key.addCapabilities(CapabilityRules.parse("allow", rule)));
        CreateKeyResponse created = AdminGrpc.newBlockingStub(grpc)
                .createKey(CreateKeyRequest.newBuilder().setKey(key).build());
        return created.getKey().getId() + "." + created.getSecret();
    }

    private static List<String> audited(String target) {
        return AuditGrpc.newBlockingStub(grpc)
                .readAudit(ReadAuditRequest.newBuilder().setTarget(target).build())
                .getRecordsList()
                .stream()
                .map(record -> record.getAction() + " "
                        + record.getOutcome().name().replace("AUDIT_OUTCOME_", "") + " " + record.getDetails())
                .sorted()
                .toList();
    }

    private static String edge(SkeinServer node) {
        return node.edgeAddress().orElseThrow();
    }

    private static SkeinServer startGateway(String options) {
        return SkeinServer.start(TestNodes.gateway("gw", "eu", us.peerAddress(), options));
    }
}
