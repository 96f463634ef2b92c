package dev.skein.server;

import static dev.skein.core.testing.Eventually.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.proto.client.v1.HistoryRequest;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.client.v1.MessagingGrpc;
import dev.skein.server.HookServer.Asked;
import dev.skein.server.access.Tokens;
import dev.skein.server.testing.TestNodes;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** A node whose gateway asks a backend over HTTP. JSON is written with apostrophes for quotes. */
@Timeout(120)
class GatewayHooksIT {

    private static final String SECRET = "a secret of 32 bytes, shared....";
    private static final String API_KEY = "api-key";
    private static final String ANN = "session=ann";

    private static List<SkeinServer> nodes = List.of();
    private static HookServer backend;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        backend = new HookServer(GatewayHooksIT::decide);
        nodes = new TestNodes(directory, "[{name: default, shards: 1}, {name: chat, shards: 1}]", "us")
                .withUniqueNames()
                .withNodeOptions("""
                          access:
                            tokens: {secret: "SECRET", profile: centrifugo, allow: "subscribe,publish=*"}
                            apiKeys: [{key: API_KEY, clientPort: true}]
                          edge:
                            listen: "127.0.0.1:0"
                            origins: ["https://app.example"]
                            hooks:
                              - {event: connect, endpoint: "URL/connect", timeout: 30s, httpHeaders: [Cookie],
                                 allow: ["subscribe,publish,history=chat:*", "subscribe,publish=default:open"]}
                              - {event: subscribe, endpoint: "URL/silent", timeout: 50ms, channels: "chat:silent"}
                              - {event: publish, endpoint: "URL/silent", timeout: 50ms, channels: "chat:silent"}
                              - {event: subscribe, endpoint: "URL/subscribe", timeout: 30s, channels: "chat:*"}
                              - {event: sub_refresh, endpoint: "URL/sub_refresh", timeout: 30s,
                                 channels: "chat:lease.*"}
                              - {event: publish, endpoint: "URL/publish", timeout: 30s,
                                 channels: ["chat:*", "default:closed"]}
                              - {event: rpc, endpoint: "URL/rpc", timeout: 30s, methods: echo, httpHeaders: [Cookie],
                                 includeConnectionMeta: true}
                        """.replace("SECRET", SECRET)
                        .replace("API_KEY", API_KEY)
                        .replace("URL", backend.url()))
                .startAll();
        for (String channel : List.of("open", "chat:ready")) {
            eventually(
                    channel + " has a leader",
                    () -> api("publish", "{'channel':'" + channel + "','data':0}")
                            .has("result"));
        }
    }

    @AfterAll
    static void stop() {
        TestNodes.stopAll(nodes);
        backend.close();
    }

    private static String decide(Asked asked) {
        String channel = asked.text("/channel");
        return switch (asked.event()) {
            case "connect" ->
                switch (asked.cookie().startsWith("session=") ? asked.cookie() : asked.text("/data/cookie")) {
                    case ANN ->
                        "{'result':{'user':'ann','info':{'name':'Ann'},'data':{'hello':1},'meta':{'plan':'pro'},"
                                + "'subs':{'personal#ann':{'data':{'unread':3}}}}}";
                    case "session=banned" -> "{'disconnect':{'code':4501,'reason':'banned'}}";
                    case "session=old" -> "{'result':{'user':'old','expire_at':1}}";
                    case "session=unknown" -> "{'error':{'code':401,'message':'log in'}}";
                    default -> "{}";
                };
            case "subscribe" ->
                switch (channel) {
                    case "chat:staff" -> "{'error':{'code':403,'message':'staff only'}}";
                    case "chat:brief", "chat:lease.kept", "chat:lease.lost" -> "{'result':{'expire_at':" + in(2) + "}}";
                    default -> "{'result':{'info':{'role':'guest'},'data':{'topic':'cats'}}}";
                };
            case "sub_refresh" ->
                channel.equals("chat:lease.kept")
                        ? "{'result':{'expire_at':" + in(3_600) + ",'info':{'role':'member'}}}"
                        : "{'result':{'expired':true}}";
            case "publish" ->
                switch (asked.text("/data")) {
                    case "spam" -> "{'error':{'code':1000,'message':'no spam'}}";
                    case "darn" -> "{'result':{'data':'****','tags':{'moderated':'yes'}}}";
                    case "edit" -> "{'Result':{'Data':'edited','Key':'k'}}";
                    case "typing" -> "{'result':{'skip_history':true}}";
                    case "once" -> "{'result':{'idempotency_key':'k'}}";
                    case "abuse" -> "{'disconnect':{'code':4502,'reason':'abuse'}}";
                    default -> "{'result':{}}";
                };
            case "rpc" -> "{'result':{'data':{'request':" + asked.body() + ",'cookie':'" + asked.cookie() + "'}}}";
            default -> "";
        };
    }

    @Test
    void aCookieAuthenticatesAndCommandsSentBehindTheConnectWaitForIt() {
        try (EdgeClient ann = new EdgeClient(edge(), "Cookie", ANN, "Origin", "https://app.example")) {
            ann.send(json("{'id':1,'connect':{}}\n{'id':2,'rpc':{'method':'echo','data':[1]}}"));

            JsonNode connected = ann.await(reply -> true).path("connect");
            assertEquals(1, connected.at("/data/hello").asInt(), connected::toString);
            assertEquals(3, connected.at("/subs/personal#ann/data/unread").asInt());
            assertFalse(connected.toString().contains("plan"));
            String request = "{'client':'" + connected.path("client").asString() + "','transport':'websocket',"
                    + "'protocol':'json','encoding':'json','user':'ann','method':'echo','data':[1],"
                    + "'meta':{'plan':'pro'}}";
            assertEquals(
                    json("{'request':" + request + ",'cookie':'session=ann'}"),
                    ann.await(reply -> true).at("/rpc/data").toString());
            assertEquals(104, code(ask(ann, "rpc", "{'method':'other'}")));
        }
    }

    @Test
    void theConnectHookRefusesAndIsNotAskedAboutAToken() {
        assertEquals(401, code(connect("session=unknown", "{}")));
        assertEquals(110, code(connect("session=old", "{}")));
        assertEquals(101, code(connect("other=1", "{}")));
        assertTrue(connect("session=unknown", "{'token':'" + token("{'sub':'bob'}") + "'}")
                .has("connect"));
        try (EdgeClient banned = new EdgeClient(edge(), "Cookie", "session=banned")) {
            banned.send(json("{'id':1,'connect':{}}"));
            assertEquals(4501, banned.closeCode());
        }
    }

    @Test
    void publishesAreModeratedInOrder() {
        try (EdgeClient ann = ann()) {
            JsonNode subscribed = ask(ann, "subscribe", "{'channel':'chat:hall'}");
            assertEquals("cats", subscribed.at("/subscribe/data/topic").asString());
            List<String> sent = new ArrayList<>(List.of("darn", "spam", "typing", "once", "once"));
            IntStream.range(0, 10).forEach(i -> sent.add("m" + i));
            for (int i = 0; i < sent.size(); i++) {
                ann.send(json(
                        "{'id':" + (100 + i) + ",'publish':{'channel':'chat:hall','data':'" + sent.get(i) + "'}}"));
            }

            JsonNode masked = ann.publication();
            assertEquals("****", masked.path("data").asString());
            assertEquals("yes", masked.at("/tags/moderated").asString());
            assertEquals("Ann", masked.at("/info/conn_info/name").asString());
            assertEquals("guest", masked.at("/info/chan_info/role").asString());
            for (int i = 0; i < sent.size(); i++) {
                JsonNode reply = ann.await(any -> any.has("id"));
                assertEquals(reply.path("id").asInt() == 101 ? 1000 : 0, code(reply), reply::toString);
            }
            List<String> stored = new ArrayList<>(List.of("****", "once"));
            stored.addAll(sent.subList(5, sent.size()));
            assertEquals(stored, history("chat:hall"));
            assertEquals(
                    sent,
                    backend.asked("publish", "chat:hall").stream()
                            .map(each -> each.text("/data"))
                            .toList());

            ann.send(json("{'id':200,'publish':{'channel':'chat:hall','data':'abuse'}}"));
            assertEquals(4502, ann.closeCode());
        }
    }

    @Test
    void thePublishHookSetsTheKeyAndThePayloadInAnyLetterCase() {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "apikey " + API_KEY);
        ManagedChannel grpc = NettyChannelBuilder.forTarget(nodes.get(0).clientAddress())
                .usePlaintext()
                .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
                .build();
        try (EdgeClient ann = ann()) {
            assertEquals(0, code(ask(ann, "publish", "{'channel':'chat:keyed','data':'edit'}")));

            MessageBody stored = MessagingGrpc.newBlockingStub(grpc)
                    .history(
                            HistoryRequest.newBuilder().setChannel("chat:keyed").build())
                    .getMessages(0)
                    .getBody();
            assertEquals("k", stored.getKey());
            assertEquals("\"edited\"", stored.getPayload().toStringUtf8());
        } finally {
            grpc.shutdownNow();
        }
    }

    @Test
    void aHookNeverWidensCapabilitiesAndSeesOnlyItsChannels() {
        try (EdgeClient ann = ann()) {
            assertEquals(103, code(ask(ann, "publish", "{'channel':'closed','data':1}")));
            assertEquals(103, code(ask(ann, "subscribe", "{'channel':'$chat:club'}")));
            assertEquals(0, code(ask(ann, "publish", "{'channel':'open','data':'spam'}")));
            assertEquals(List.of(), backend.asked("publish", "closed"));
            assertEquals(List.of(), backend.asked("subscribe", "$chat:club"));
        }
    }

    @Test
    void theSubscribeHookRefusesUnlessASubscriptionTokenDecides() {
        try (EdgeClient ann = ann()) {
            JsonNode refused = ask(ann, "subscribe", "{'channel':'chat:staff'}");
            assertEquals(
                    json("{'code':403,'message':'staff only'}"),
                    refused.path("error").toString());

            String token = token("{'sub':'ann','channel':'chat:staff'}");
            assertEquals(0, code(ask(ann, "subscribe", "{'channel':'chat:staff','token':'" + token + "'}")));
        }
    }

    @Test
    void whatTheBackendDoesNotAnswerIsRefused() {
        try (EdgeClient ann = ann()) {
            for (String command : List.of("subscribe", "publish")) {
                JsonNode reply = ask(ann, command, "{'channel':'chat:silent','data':1}");
                assertEquals(100, code(reply));
                assertTrue(reply.at("/error/temporary").asBoolean());
            }
            assertEquals(List.of(), history("chat:silent"));
            assertEquals(503, poll("chat:silent", "Cookie", ANN));
        }
    }

    @Test
    void aSubscriptionLastsAsLongAsTheBackendSays() {
        try (EdgeClient ann = ann()) {
            List<String> channels = List.of("chat:brief", "chat:lease.kept", "chat:lease.lost");
            for (String channel : channels) {
                // On a stalled machine, the approval may have expired on arrival.
                eventually(
                        channel + " is subscribed",
                        () -> ask(ann, "subscribe", "{'channel':'" + channel + "'}")
                                .has("subscribe"));
            }

            List<JsonNode> ended = List.of(ann.push("unsubscribe"), ann.push("unsubscribe"));
            assertEquals(
                    List.of("chat:brief", "chat:lease.lost"),
                    ended.stream()
                            .map(push -> push.path("channel").asString())
                            .sorted()
                            .toList());
            ended.forEach(
                    push -> assertEquals(2501, push.at("/unsubscribe/code").asInt()));
            eventually("the refreshed info is published", () -> {
                ask(ann, "publish", "{'channel':'chat:lease.kept','data':1}");
                return ann.publication().at("/info/chan_info/role").asString().equals("member");
            });
        }
    }

    @Test
    void aTokensMetaReachesTheHooks() {
        try (EdgeClient bob = new EdgeClient(edge())) {
            ask(bob, "connect", "{'token':'" + token("{'sub':'bob','meta':{'plan':'free'}}") + "'}");

            JsonNode reply = ask(bob, "rpc", "{'method':'echo'}");

            assertEquals("free", reply.at("/rpc/data/request/meta/plan").asString(), reply::toString);
        }
    }

    @Test
    void everyStreamingTransportAsksTheHooks() {
        String connect = json("{'data':{'cookie':'session=ann'},'subs':{'chat:uni':{},'chat:staff':{}}}");
        String command = "{\"id\":1,\"connect\":" + connect + "}";
        try (EdgeStream lines = EdgeStream.ofLines(edge(), command);
                EdgeStream events = EdgeStream.ofEvents(edge(), command);
                EdgeStream uniLines = EdgeStream.ofPushes(edge(), false, connect);
                EdgeStream uniEvents = EdgeStream.ofPushes(edge(), true, connect);
                EdgeClient uniSocket = EdgeClient.listening(edge(), connect)) {
            assertEquals(1, lines.next().at("/connect/data/hello").asInt());
            assertEquals(1, events.next().at("/connect/data/hello").asInt());
            for (JsonNode first : List.of(uniLines.next(), uniEvents.next(), uniSocket.next())) {
                JsonNode subs = first.at("/connect/subs");
                assertTrue(subs.has("chat:uni") && !subs.has("chat:staff"), first::toString);
            }
        }
        assertEquals(
                List.of("http_stream", "sse", "uni_http_stream", "uni_sse", "uni_websocket"),
                backend.asked("connect", "").stream()
                        .filter(each -> each.body().path("channels").size() == 2)
                        .map(each -> each.text("/transport"))
                        .sorted()
                        .toList());
    }

    @Test
    void clientsWithoutAnSdkAreJudgedByTheSameHooks() {
        assertEquals(200, poll("chat:news", "Cookie", ANN));
        assertEquals(403, poll("chat:staff", "Cookie", ANN));
        assertEquals(403, poll("chat:staff&token=" + token("{'sub':'bob'}")));
        assertEquals(401, poll("chat:news", "Cookie", "session=unknown"));
        assertEquals(401, poll("chat:news"));
        assertEquals(
                403,
                EdgeHttpCall.get(edge(), "/events?channel=chat:staff", "Cookie", ANN)
                        .statusCode());
    }

    @Test
    void aPageOfAnotherSiteCannotUseTheCookie() {
        assertEquals(403, poll("chat:news", "Cookie", ANN, "Origin", "https://other.example"));
        assertEquals(401, poll("chat:news", "Cookie", ANN, "Sec-Fetch-Mode", "no-cors"));
        String asImage = EdgeHttpCall.get(
                        edge(),
                        "/connection/uni_sse?cf_connect=" + URLEncoder.encode("{}", UTF_8),
                        "Cookie",
                        ANN,
                        "Sec-Fetch-Mode",
                        "no-cors")
                .body();
        assertTrue(asImage.contains("disconnect"), asImage);
    }

    private static EdgeClient ann() {
        EdgeClient client = new EdgeClient(edge(), "Cookie", ANN);
        JsonNode reply = client.ask("connect", "{}");
        assertTrue(reply.has("connect"), reply::toString);
        return client;
    }

    private static JsonNode connect(String cookie, String request) {
        try (EdgeClient client = new EdgeClient(edge(), "Cookie", cookie)) {
            return ask(client, "connect", request);
        }
    }

    private static JsonNode ask(EdgeClient client, String command, String request) {
        return client.ask(command, json(request));
    }

    private static int poll(String query, String... headers) {
        return EdgeHttpCall.get(edge(), "/poll?channel=" + query, headers).statusCode();
    }

    private static List<String> history(String channel) {
        JsonNode page = api("history", "{'channel':'" + channel + "','limit':100}");
        assertTrue(page.has("result"), page::toString);
        return page.at("/result/publications").findValuesAsString("data");
    }

    private static JsonNode api(String method, String request) {
        return EdgeHttpCall.parsed(EdgeHttpCall.post(edge(), "/api/" + method, json(request), "X-API-Key", API_KEY)
                .body());
    }

    private static String token(String claims) {
        return Tokens.withSecret("HS256", SECRET, json(claims));
    }

    private static long in(int seconds) {
        return Instant.now().getEpochSecond() + seconds;
    }

    private static int code(JsonNode reply) {
        return reply.at("/error/code").asInt();
    }

    private static String json(String text) {
        return text.replace('\'', '"');
    }

    private static String edge() {
        return nodes.get(0).edgeAddress().orElseThrow();
    }
}
