package dev.skein.server;

import static dev.skein.server.AccessCluster.token;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.core.testing.Eventually;
import dev.skein.server.config.EdgeConfig;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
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
import tools.jackson.databind.node.ObjectNode;

/** The gateway's {@code skein.*} methods, as the SDK of any language would call them. */
@Timeout(120)
class ReservedMethodsIT {

    private static AccessCluster cluster;

    private final List<EdgeClient> clients = new ArrayList<>();

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        cluster = new AccessCluster(directory, asked -> switch (asked.text("/data")) {
            case "spam" -> "{'error':{'code':1000,'message':'no spam'}}";
            case "stamp" -> "{'result':{'data':'" + UUID.randomUUID() + "'}}";
            case "skip" -> "{'result':{'skip_history':true}}";
            default -> "{'result':{}}";
        });
    }

    @AfterEach
    void closeClients() {
        clients.forEach(EdgeClient::close);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @ParameterizedTest
    @CsvSource({"plain, 1", "stamp, 1", "skip, 0"})
    void aRetryAtAnotherNodeGetsTheOriginalReceipt(String text, int serial) {
        String channel = "hooked:retry." + text;
        ObjectNode first = (ObjectNode)
                publish(connect(cluster.storage, "ann"), channel, 1, text).at("/rpc/data");
        EdgeClient elsewhere = connect(cluster.gateway, "ann");

        assertEquals(serial, first.path("offset").asInt());
        assertEquals(
                first.put("duplicate", true),
                publish(elsewhere, channel, 1, text).at("/rpc/data"));
        assertEquals(191, code(publish(elsewhere, channel, 1, "other")));
        assertEquals(serial, history(elsewhere, channel).size());
        List<String> ids = cluster.backend.asked("publish", channel).stream()
                .map(asked -> asked.text("/message_id"))
                .toList();
        assertEquals(List.of(0, 0, 2), ids.stream().map(ids::indexOf).toList(), ids::toString);
    }

    @Test
    void nothingOvertakesARefusedMessage() {
        EdgeClient ann = connect(cluster.gateway, "ann");
        assertEquals(190, code(publish(ann, "hooked:order", 2, "b")));
        assertEquals(0, code(publish(ann, "hooked:order", 1, "a")));
        assertEquals(1000, code(publish(ann, "hooked:order", 2, "spam")));
        assertEquals(190, code(publish(ann, "hooked:order", 3, "c")));
        assertEquals(0, code(publish(ann, "hooked:order", 2, "c")));

        assertEquals(List.of("a", "c"), history(ann, "hooked:order"));
    }

    @Test
    void aProducerBelongsToOneUserAndChannel() {
        for (String user : List.of("ann", "bob")) {
            for (String channel : List.of("chat:one", "chat:two")) {
                assertEquals(0, code(publish(connect(cluster.storage, user), channel, 1, "a")));
            }
        }

        assertEquals(List.of("a", "a"), history(clients.get(0), "chat:two"));
    }

    @Test
    void aPublishWaitsForTheSubscribeBeforeIt() {
        EdgeClient ann = connect(cluster.gateway, "ann");
        ann.send(
                json(
                        "{'id':8,'subscribe':{'channel':'members:a'}}\n{'id':9,'rpc':{'method':'skein.publish','data':{'channel':'members:a','data':1}}}"));

        assertEquals(
                1,
                ann.await(reply -> reply.path("id").asInt() == 9)
                        .at("/rpc/data/offset")
                        .asInt());
    }

    @Test
    void aResumingSubscriptionAdmitsThePublishBehindItAndDeliversIt() {
        EdgeClient ann = connect(cluster.gateway, "ann");
        String token = AccessCluster.bare(AccessCluster.token("users", "ann", "'channel':'chat:$club'"));
        String frame =
                "{'id':8,'subscribe':{'channel':'chat:$club','recover':true,'token':'%s'}}\n{'id':9,'rpc':{'method':'skein.publish','data':{'channel':'chat:$club','data':1}}}";
        ann.send(json(frame.replace("%s", "")));
        assertEquals(103, code(ann.await(reply -> reply.path("id").asInt() == 9)));

        ann.send(json(frame.replace("%s", token)));
        assertEquals(1, ann.publication().path("offset").asInt());
    }

    @Test
    void aReadMarkerDoesNotOvertakeAMessageThatWaitsForTheHook() {
        EdgeClient ann = connect(cluster.storage, "ann");
        String command = "{'id':10%1$d,'rpc':{'method':'skein.publish','data':"
                + "{'channel':'hooked:marked','producer':'0123456789abcdef','sequence':%1$d,%2$s}}}";

        ann.send(json(command.formatted(1, "'data':'a'") + "\n"
                + command.formatted(2, "'change':{'kind':'read','target':1}")));

        JsonNode marker = ann.await(reply -> reply.path("id").asInt() == 102);
        assertEquals(2, marker.at("/rpc/data/offset").asInt(), marker::toString);
        assertEquals(1, cluster.backend.asked("publish", "hooked:marked").size());
    }

    @Test
    void aHookIsToldOfAnEphemeralMessage() {
        EdgeClient ann = connect(cluster.storage, "ann");
        assertEquals(0, code(call(ann, "publish", "{'channel':'hooked:typing','data':1,'ephemeral':true}")));

        assertEquals(
                "true", cluster.backend.asked("publish", "hooked:typing").get(0).text("/ephemeral"));
        assertEquals(List.of(), history(ann, "hooked:typing"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
    publish | []                                                          | not a JSON object
    publish | {'data':1}                                                  | channel: missing
    publish | {'channel':'chat:a'}                                        | data: empty
    publish | {'channel':'chat:a','b64data':'?'}                          | b64data: malformed
    publish | {'channel':'chat:a','data':1,'seq':1}                       | field: seq
    publish | {'channel':'chat:a','data':1,'sequence':1}                  | producer: 0 bytes
    publish | {'channel':'chat:a','data':1,'producer':'0123456789abcdef'} | sequence: 0
    history | {'channel':'chat:a','limit':-1}                             | limit: -1
    history | {'channel':'chat:a','before':'x'}                           | before: a value of the wrong type
    """)
    void aBadRequestNamesItsField(String method, String request, String text) {
        JsonNode reply = call(connect(cluster.storage, "ann"), method, request);

        assertEquals(107, code(reply), reply::toString);
        assertTrue(reply.at("/error/message").asString().contains(text), reply::toString);
    }

    @ParameterizedTest
    @CsvSource({"skein-js, ann, {\"user\":\"ann\"}", "skein-js, '', {}", "js, ann, ''"})
    void theConnectResultTellsClientJsItsUser(String name, String user, String expected) {
        String token = user.isEmpty() ? "" : AccessCluster.bare(token("users", user));
        try (EdgeClient client = new EdgeClient(address(cluster.gateway))) {
            JsonNode reply = client.ask("connect", json("{'name':'%s','token':'%s'}".formatted(name, token)));
            assertEquals(expected, reply.required("connect").path("skein").toString());
        }
    }

    @Test
    void gatewaysAreListedByRegion() {
        EdgeClient ann = connect(cluster.storage, "ann");

        Eventually.eventually(() -> {
            JsonNode list = call(ann, "gateways", "{}").at("/rpc/data");
            assertEquals("us", list.path("region").asString());
            assertEquals("healthy", list.at("/regions/0/health").asString());
            assertEquals(
                    Set.of(address(cluster.gateway), address(cluster.storage)),
                    list.at("/regions/0/gateways")
                            .valueStream()
                            .map(JsonNode::asString)
                            .collect(Collectors.toSet()));
        });
    }

    /** SDKs send all their subscribes in one message after a reconnect. */
    @Test
    void aConnectionFollowsAsManyChannelsAsItsLimit() {
        EdgeClient ann = connect(cluster.gateway, "ann");
        int limit = EdgeConfig.SUBSCRIPTIONS_DEFAULT;
        ann.send(IntStream.rangeClosed(0, limit)
                .mapToObj(
                        i -> json("{'id':%d,'subscribe':{'channel':'chat:%060d','recover':true}}".formatted(10 + i, i)))
                .collect(Collectors.joining("\n")));

        List<Integer> codes = Stream.generate(() -> code(ann.await(reply -> reply.has("id"))))
                .limit(limit + 1L)
                .filter(code -> code != 0)
                .toList();
        assertEquals(List.of(106), codes);
        cluster.publish("chat:%060d".formatted(limit - 1), "7");
        assertEquals(7, ann.publication().path("data").asInt());
    }

    @Test
    void aGatewayOnlyNodeRevokesTokensThroughTheHttpApi() {
        EdgeClient eve = connect(cluster.storage, "eve");

        try (AccessProbe call = cluster.gateway.http("/api/revoke_tokens", "apikey operator", "{'user':'eve'}");
                AccessProbe direct = cluster.gateway.rpc("Admin/RevokeTokens", "apikey operator", "")) {
            assertTrue(call.gets("\"result\""), call::toString);
            assertFalse(direct.gets("<end>"), "the key is not one for the client port");
        }
        assertTrue(eve.closeCode() >= 3500);
    }

    private EdgeClient connect(AccessCluster.Node node, String user) {
        EdgeClient client = new EdgeClient(address(node));
        clients.add(client);
        assertEquals(
                0,
                code(client.ask(
                        "connect",
                        json("{'token':'" + AccessCluster.bare(AccessCluster.token("users", user)) + "'}"))));
        return client;
    }

    private static String address(AccessCluster.Node node) {
        return node.server.edgeAddress().orElseThrow();
    }

    private static JsonNode publish(EdgeClient client, String channel, int sequence, String text) {
        return call(
                client,
                "publish",
                "{'channel':'%s','data':'%s','producer':'0123456789abcdef','sequence':%d}"
                        .formatted(channel, text, sequence));
    }

    private static List<String> history(EdgeClient client, String channel) {
        return call(client, "history", "{'channel':'" + channel + "'}")
                .requiredAt("/rpc/data")
                .findValuesAsString("data");
    }

    private static JsonNode call(EdgeClient client, String method, String data) {
        return client.ask("rpc", json("{'method':'skein." + method + "','data':" + data + "}"));
    }

    private static int code(JsonNode reply) {
        return reply.at("/error/code").asInt();
    }

    private static String json(String text) {
        return text.replace('\'', '"');
    }
}
