package dev.skein.server;

import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.proto.admin.v1.AdminGrpc;
import dev.skein.proto.admin.v1.StatusRequest;
import dev.skein.proto.edge.v1.ApiInfoRequest;
import dev.skein.proto.edge.v1.ServerApiGrpc;
import dev.skein.server.access.Tokens;
import dev.skein.server.access.keys.JwksServer;
import dev.skein.server.testing.TestNodes;
import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** A backend written for Centrifugo, guests, and the users of an identity provider on one cluster. */
@Timeout(120)
class CentrifugoMigrationIT {

    private static final String SECRET = "my_secret";
    private static final String API_KEY = "my.api-key";
    private static final Tokens PROVIDER = new Tokens();

    private static List<SkeinServer> nodes = List.of();
    private static JwksServer jwks;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        jwks = new JwksServer(directory);
        jwks.serve(Tokens.jwks(List.of(PROVIDER.rsa.toPublicJWK())));
        nodes = new TestNodes(
                        directory,
                        "[{name: default, shards: 1}, {name: chat, shards: 1, presence: {enabled: true}}]",
                        "us",
                        "eu",
                        "ap")
                .withNodeOptions("""
                          edge: {listen: "127.0.0.1:0"}
                          access:
                            tokens:
                              secret: %s
                              profile: centrifugo
                              allow: ["subscribe,publish=default:room*", "subscribe,publish,history,presence=chat:*"]
                            issuers:
                              - {jwksUrl: "%s", jwksTrust: "%s", issuer: idp, audience: app, allow: ["subscribe=*"]}
                            apiKeys: [{key: %s}]
                            guests: {allow: ["subscribe=default:room.public", "history=*"]}
                        """.formatted(SECRET, jwks.url(), jwks.trust(), API_KEY))
                .startAll();
    }

    @AfterAll
    static void stop() {
        TestNodes.stopAll(nodes);
        jwks.close();
    }

    @Test
    void aUserWithOnlySubAndExpPublishesToAGuest() {
        try (EdgeClient user = connected(token("{'sub':'42','exp':" + in(86_400 * 7) + "}"));
                EdgeClient guest = connected("")) {
            assertTrue(subscribe(guest, "room.public", "").has("subscribe"));
            assertTrue(user.ask("publish", "{\"channel\":\"room.public\",\"data\":1}")
                    .has("publish"));

            assertEquals("42", guest.publication().at("/info/user").asString());
            assertEquals(103, code(subscribe(guest, "room.members", "")));
            assertEquals(103, code(guest.ask("publish", "{\"channel\":\"room.public\",\"data\":1}")));
            assertEquals(103, code(guest.ask("history", "{\"channel\":\"$private\",\"limit\":1}")));
            assertEquals(103, code(subscribe(user, "elsewhere", "")));
        }
        assertEquals(200, EdgeHttpCall.get(edge(), "/poll?channel=room.public").statusCode());
        assertEquals(403, EdgeHttpCall.get(edge(), "/poll?channel=room.members").statusCode());
    }

    @Test
    void connectionClaimsAndSubscriptionTokensOpenOtherChannels() {
        try (EdgeClient user = new EdgeClient(edge());
                EdgeClient guest = connected("")) {
            JsonNode connected =
                    user.ask("connect", withToken(token("{'sub':'7','info':{'n':1},'channels':['personal#7']}")));

            assertTrue(connected.at("/connect/subs").has("personal#7"), connected.toString());
            assertTrue(subscribe(user, "$club", token("{'sub':'7','channel':'$club'}"))
                    .has("subscribe"));
            assertTrue(subscribe(guest, "$club", token("{'sub':'','channel':'$club'}"))
                    .has("subscribe"));
            assertEquals(109, code(subscribe(user, "$old", token("{'sub':'7','channel':'$old','exp':1}"))));
        }
    }

    @Test
    void aPrivateChannelMayHaveItsDollarSignBeforeTheNamespace() {
        String request = "{\"channel\":\"$chat:club\",\"data\":1,\"limit\":9}";
        try (EdgeClient user = connected(token("{'sub':'7'}"));
                EdgeClient guest = connected("")) {
            assertEquals(103, code(subscribe(user, "$chat:club", "")));
            for (String command : List.of("publish", "history", "presence")) {
                assertEquals(103, code(user.ask(command, request)), command);
                assertEquals(103, code(guest.ask(command, request)), command);
            }
            assertEquals(
                    403,
                    EdgeHttpCall.get(edge(), "/poll?channel=$chat:club&token=" + token("{'sub':'7'}"))
                            .statusCode());

            assertTrue(subscribe(user, "$chat:club", token("{'sub':'7','channel':'$chat:club'}"))
                    .has("subscribe"));
            EdgeHttpCall.post(edge(), "/api/publish", "{\"channel\":\"$chat:club\",\"data\":1}", "X-API-Key", API_KEY);

            assertEquals(
                    "$chat:club",
                    user.push(push -> push.has("pub")).path("channel").asString());
            assertTrue(user.ask("publish", request).has("publish"));
            assertEquals(
                    2, user.ask("history", request).at("/history/publications").size());
            eventually(
                    "the user is present",
                    () -> user.ask("presence", request).at("/presence/presence").size() == 1);
            String stored = EdgeHttpCall.post(
                            edge(), "/api/history", "{\"channel\":\"chat:$club\"}", "X-API-Key", API_KEY)
                    .body();
            assertEquals(2, EdgeHttpCall.parsed(stored).at("/result/offset").asInt(), stored);
        }
    }

    @Test
    void aRefusalIsCountedAndNeverFallsBackToAGuest() {
        try (EdgeClient forger = new EdgeClient(edge());
                EdgeClient guest = connected("")) {
            forger.send("{\"id\":1,\"connect\":" + withToken(Tokens.withSecret("HS256", "other", "{}")) + "}");
            guest.send("{\"id\":9,\"subscribe\":{\"channel\":\"c\",\"token\":\"" + token("{'sub':'7','channel':'c'}")
                    + "\"}}");

            assertEquals(3500, forger.closeCode());
            assertEquals(3500, guest.closeCode());
        }
        assertEquals(
                1, nodes.get(0).metrics().meter("auth.refused{cause=signature}").getCount());
        assertEquals(
                1, nodes.get(0).metrics().meter("auth.refused{cause=mismatch}").getCount());
    }

    @Test
    void theApiKeyWorksInEveryPlaceWhereCentrifugoLooks() {
        assertEquals(200, publish("", "X-API-Key", API_KEY));
        assertEquals(200, publish("", "Authorization", "apikey " + API_KEY));
        assertEquals(200, publish("", "Authorization", "APIKey \t " + API_KEY));
        assertEquals(200, publish("", "X-API-Key", "", "Authorization", "apikey " + API_KEY));
        assertEquals(200, publish("?api_key=" + API_KEY));
        assertEquals(200, publish("?api_key=" + API_KEY, "X-API-Key", "stale"));
        assertEquals(401, publish(""));
        assertEquals(401, publish("", "X-API-Key", API_KEY + "x"));
        assertEquals(401, publish("", "Authorization", "Bearer " + token("{'sub':'7'}")));
    }

    @Test
    void theApiKeyReachesTheServerApiOverGrpcButCannotAdministerTheCluster() {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "apikey " + API_KEY);
        ClientInterceptor key = MetadataUtils.newAttachHeadersInterceptor(headers);
        ManagedChannel channel = NettyChannelBuilder.forTarget(nodes.get(0).clientAddress())
                .usePlaintext()
                .intercept(key)
                .build();
        try {
            assertTrue(ServerApiGrpc.newBlockingStub(channel)
                    .info(ApiInfoRequest.getDefaultInstance())
                    .hasResult());
            StatusRuntimeException refused = assertThrows(
                    StatusRuntimeException.class,
                    () -> AdminGrpc.newBlockingStub(channel).status(StatusRequest.getDefaultInstance()));
            assertEquals(Status.Code.UNAUTHENTICATED, refused.getStatus().getCode());
        } finally {
            channel.shutdownNow();
        }
    }

    @Test
    void aProvidersStockTokenWorksAndItsNextKeyIsPickedUpAfterATemporaryError() {
        Map<String, String> claims =
                Map.of("sub", "\"ann\"", "iss", "\"idp\"", "aud", "[\"app\"]", "iat", in(0), "exp", in(300));
        eventually(
                "the first key is known",
                () -> connect(PROVIDER.token("rs", claims)).has("connect"));
        String next = PROVIDER.token("es", claims);

        jwks.serve(Tokens.jwks(List.of(PROVIDER.rsa.toPublicJWK(), PROVIDER.curve.toPublicJWK())));

        assertTrue(connect(next).at("/error/temporary").asBoolean());
        eventually("the next key is known", () -> connect(next).has("connect"));
    }

    private static JsonNode connect(String token) {
        try (EdgeClient client = new EdgeClient(edge())) {
            return client.ask("connect", withToken(token));
        }
    }

    private static EdgeClient connected(String token) {
        EdgeClient client = new EdgeClient(edge());
        JsonNode reply = client.ask("connect", withToken(token));
        assertTrue(reply.has("connect"), reply.toString());
        return client;
    }

    private static JsonNode subscribe(EdgeClient client, String channel, String token) {
        return client.ask("subscribe", "{\"channel\":\"" + channel + "\",\"token\":\"" + token + "\"}");
    }

    private static int publish(String query, String... headers) {
        return EdgeHttpCall.post(edge(), "/api/publish" + query, "{\"channel\":\"api\",\"data\":{}}", headers)
                .statusCode();
    }

    private static String token(String claims) {
        return Tokens.withSecret("HS256", SECRET, claims.replace('\'', '"'));
    }

    private static String withToken(String token) {
        return "{\"token\":\"" + token + "\"}";
    }

    private static String in(long seconds) {
        return Long.toString(System.currentTimeMillis() / 1_000 + seconds);
    }

    private static int code(JsonNode reply) {
        return reply.at("/error/code").asInt();
    }

    private static String edge() {
        return nodes.get(0).edgeAddress().orElseThrow();
    }
}
