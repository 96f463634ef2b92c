package dev.skein.server;

import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/** Changes at the gateway, the gRPC port and the HTTP API, and erasing a user. */
@Timeout(120)
class ChangesIT {
    private static AccessCluster cluster;
    private static Path data;
    private final List<EdgeClient> clients = new ArrayList<>();

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        data = directory;
        cluster = new AccessCluster(
                directory,
                asked -> !asked.event().equals("publish")
                        ? "{'result':{}}"
                        : asked.text("/data").equals("spam")
                                ? "{'error':{'code':1000,'message':'no spam'}}"
                                : "{'result':{'data':'checked " + asked.text("/change/kind") + "','tags':{'a':'b'}}}");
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
    void aUserIsTheSameAuthorAtEveryPort() {
        EdgeClient ann = connect("ann");
        ann.ask("subscribe", json("{'channel':'chat:ports'}"));
        grpc("ann", "chat:ports", "payload: '1'", "OK");
        assertEquals("ann", ann.publication().at("/info/user").asString());
        grpc("bob", "chat:ports", "change {kind: CHANGE_KIND_REACT target: 1 reaction: 'up'}", "OK");
        assertEquals(
                json("{'skein-edge-change':'react','skein-edge-target':'1','skein-edge-reaction':'up'}"),
                ann.publication().path("tags").toString());

        assertEquals(0, change(ann, "chat:ports", "'data':2,'change':{'kind':'edit','target':1,'expected_version':1}"));
        http(
                "publish",
                "{'channel':'chat:ports','user':'ann','data':3,'change':{'kind':'append','target':1}}",
                "offset.:4");
        grpc("bob", "chat:ports", "change {kind: CHANGE_KIND_DELETE target: 1}", "PERMISSION_DENIED.*same author");

        JsonNode folded = call(connect("bob"), "folded_history", "{'channel':'chat:ports'}")
                .at("/rpc/data/publications/0");
        assertEquals(
                json(
                        "{'data':2,'offset':1,'version':4,'appends':[{'data':3}],'reactions':[{'reaction':'up','count':1,'own':true}],'editor':'ann','edit_offset':3}"),
                ((ObjectNode) folded).without(List.of("time", "edited", "info")).toString());
    }

    @Test
    void aChangeThatTheShardRefusesUsesItsSequence() {
        EdgeClient ann = connect("ann");
        String edit = "'producer':'0123456789abcdef','sequence':1,'data':1,'change':{'kind':'edit','target':1}";

        assertEquals(192, change(ann, "chat:sequence", edit));
        assertEquals(0, change(ann, "chat:sequence", "'producer':'0123456789abcdef','sequence':2,'data':1"));
        assertEquals(192, change(ann, "chat:sequence", edit));
        assertEquals(191, change(ann, "chat:sequence", edit.replace("edit", "append")));
    }

    @Test
    void thePublishHookSeesEveryChangeButMarkers() {
        EdgeClient ann = connect("ann");
        change(ann, "hooked:a", "'data':'a'");

        assertEquals(1000, change(ann, "hooked:a", "'data':'spam','change':{'kind':'edit','target':1}"));
        assertEquals(0, change(ann, "hooked:a", "'data':'b','change':{'kind':'edit','target':1}"));
        grpc("ann", "hooked:a", "payload: '1' change {kind: CHANGE_KIND_APPEND target: 1}", "OK");
        assertEquals(0, change(ann, "hooked:a", "'change':{'kind':'react','target':1,'reaction':'up'}"));
        assertEquals(0, change(ann, "hooked:a", "'change':{'kind':'read','target':1}"));
        grpc("bob", "hooked:a", "change {kind: CHANGE_KIND_READ target: 1}", "OK");

        assertEquals(
                List.of("", "edit", "edit", "append", "react"),
                cluster.backend.asked("publish", "hooked:a").stream()
                        .map(asked -> asked.text("/change/kind"))
                        .toList());
        assertEquals(
                List.of("checked edit", "checked append"),
                call(ann, "folded_history", "{'channel':'hooked:a'}")
                        .at("/rpc/data")
                        .findValuesAsString("data"));
    }

    @Test
    void oneCallCountsAThousandRooms() {
        Stream.of("chat:r7", "chat:r7", "chat:r7", "chat:r999").forEach(channel -> cluster.publish(channel, "1"));
        grpc("cy", "chat:r7", "change {kind: CHANGE_KIND_READ target: 1}", "OK");
        String rooms =
                IntStream.range(0, 1_000).mapToObj(i -> "'chat:r" + i + "'").collect(Collectors.joining(","));

        JsonNode counts =
                call(connect("cy"), "unread", "{'channels':[" + rooms + "]}").at("/rpc/data/counts");

        assertEquals(1_000, counts.size());
        assertEquals(List.of("2", "1"), counts.findValuesAsString("unread"));
        assertEquals(1, counts.at("/7/read").asInt());
        http("unread", "{'user':'cy','channels':[" + rooms + ",'chat:a']}", "channels: 1001");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "chat  | 'change':{'kind':'like','target':1}                   | change.kind: like",
                "chat  | 'change':{'kind':'edit','target':1}                   | data: missing",
                "chat  | 'data':1,'change':{'kind':'edit'}                     | change.target: 0",
                "chat  | 'data':1,'change':{'kind':'edit','versoin':1}         | field: versoin",
                "chat  | 'data':1,'ttl_ms':5,'change':{'kind':'edit','target':1} | ttl_ms: 5",
                "chat  | 'change':{'kind':'react','target':1}                  | change.reaction bytes: 0",
                "chat  | 'change':{'kind':'read','target':1}                   | user: none",
                "chat  | 'user':'a','data':1,'change':{'kind':'read','target':1} | payload bytes: 1",
                "members | 'data':1,'user':'ann'                               | one with the option changes"
            })
    void aMalformedChangeNamesItsField(String namespace, String fields, String expected) {
        http("publish", "{'channel':'" + namespace + ":bad'," + fields + "}", expected);
    }

    @Test
    void erasingAUserLeavesNothingOfTheirsOnDisk() throws IOException {
        EdgeClient eve = connect("eve", "'info':'SECRET-info'");
        cluster.publish("chat:erased", "\"KEPT\"");
        for (String channel : List.of("chat:erased", "members:erased")) {
            eve.ask("subscribe", json("{'channel':'" + channel + "'}"));
            for (int i = 0; i < 40; i++) {
                assertEquals(0, change(eve, channel, "'data':'SECRET-text'"));
            }
        }
        change(eve, "chat:erased", "'data':'SECRET-edit','change':{'kind':'edit','target':2}");
        change(eve, "chat:erased", "'change':{'kind':'react','target':1,'reaction':'SECRET-reaction'}");
        change(eve, "chat:erased", "'change':{'kind':'read','target':1}");
        change(eve, "chat:erased", "'change':{'kind':'delete','target':3}");
        eventually(() ->
                cluster.asRoot("Presence/ListMembers", "channel: 'chat:erased'").await("SECRET-info"));
        try (AccessProbe snapshot = cluster.storage.rpc("Admin/Snapshot", AccessCluster.ROOT, "")) {
            snapshot.await("<end>OK");
        }
        assertTrue(filesWith("SECRET-info").size() > 1);

        AtomicReference<JsonNode> step = new AtomicReference<>(MissingNode.getInstance());
        eventually(() -> {
            String request =
                    "{'user':'eve','cursor':'" + step.get().path("cursor").asString() + "'}";
            step.set(new ObjectMapper()
                    .readTree(http("erase_user", request, "\r\n\r\n\\{.*}}"))
                    .required("result"));
            assertTrue(step.get().has("not_reached"), step::toString);
        });

        assertTrue(eve.closeCode() >= 3500);
        assertEquals(List.of(), filesWith("SECRET"));
        String page = http("folded_history", "{'channel':'chat:erased','user':'eve'}", "\\{.*}}");
        assertTrue(page.contains("KEPT") && !page.matches(".*\"(eve|reactions|read)\".*"), page);
        String plain = http("history", "{'channel':'chat:erased','limit':100}", "(?s)\\{.*\"epoch\".*}}");
        assertTrue(plain.contains(json("'skein-edge-target':'3'")) && !plain.contains(json("'eve'")), plain);
        cluster.asRoot("Audit/ReadAudit", "").await("user.erase");
        http("erase_user", "{'user':'ann','cursor':'AAAA'}", "cursor: AAAA");
    }

    private static List<Path> filesWith(String text) throws IOException {
        List<Path> found = new ArrayList<>();
        Files.walkFileTree(data, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                try {
                    if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(text)) {
                        found.add(data.relativize(file));
                    }
                } catch (NoSuchFileException deleted) {
                    // The node is running.
                }
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException deleted) {
                return FileVisitResult.CONTINUE;
            }
        });
        return found;
    }

    private EdgeClient connect(String user, String... claims) {
        EdgeClient client = new EdgeClient(cluster.gateway.server.edgeAddress().orElseThrow());
        clients.add(client);
        assertFalse(client.ask(
                        "connect",
                        json("{'token':'" + AccessCluster.bare(AccessCluster.token("users", user, claims)) + "'}"))
                .has("error"));
        return client;
    }

    private static void grpc(String user, String channel, String message, String status) {
        String publish = "publish {section {channels {channel: '" + channel + "' messages {" + message + "}}}}";
        try (AccessProbe call = cluster.storage.rpc("Messaging/Publish", AccessCluster.token("users", user), publish)) {
            call.await(AccessProbe.END + status);
        }
    }

    private static String http(String method, String request, String expected) {
        try (AccessProbe call = cluster.gateway.http("/api/" + method, AccessCluster.ROOT, request)) {
            return call.await(expected).group();
        }
    }

    /** Returns the error's code, or 0. */
    private static int change(EdgeClient client, String channel, String fields) {
        return call(client, "publish", "{'channel':'" + channel + "'," + fields + "}")
                .at("/error/code")
                .asInt();
    }

    private static JsonNode call(EdgeClient client, String method, String request) {
        return client.ask("rpc", json("{'method':'skein." + method + "','data':" + request + "}"));
    }

    private static String json(String text) {
        return text.replace('\'', '"');
    }
}
