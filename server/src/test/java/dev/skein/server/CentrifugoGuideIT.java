package dev.skein.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.core.testing.FreePorts;
import dev.skein.server.access.Tokens;
import dev.skein.server.config.SkeinConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** The configuration in docs/centrifugo.md behaves like the Centrifugo that it replaces. */
@Timeout(120)
class CentrifugoGuideIT {

    private static final String SECRET = "my_secret";
    private static final String API_KEY = "my.api-key";

    private static SkeinServer node;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        Path root = Files.writeString(directory.resolve("root"), "root.0123456789abcdef0123456789abcdef");
        List<Integer> ports = FreePorts.take(2);
        String yaml = Files.readString(Path.of("../docs/centrifugo.md"))
                .split("```yaml", -1)[1]
                .split("```", -1)[0]
                .replace(":7200", ":" + ports.get(0))
                .replace(":7201", ":" + ports.get(1))
                .replace(":8000", ":0")
                .replace(": data", ": " + directory.resolve("data"))
                .replace("root.key", root.toString())
                .replace("${CENTRIFUGO_CLIENT_TOKEN_HMAC_SECRET_KEY}", SECRET)
                .replace("${CENTRIFUGO_HTTP_API_KEY}", API_KEY);
        node = SkeinServer.start(SkeinConfig.parse(yaml, "centrifugo.md"));
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @Test
    void onlyTheNamespaceWithHistoryRecovers() {
        try (EdgeClient user = connected("ann")) {
            assertTrue(publishAndRecover(user, "chat:room").path("recovered").asBoolean());
            assertEquals(1, user.publication().path("data").asInt());
            assertFalse(publishAndRecover(user, "news").path("recovered").asBoolean());
            assertEquals(
                    108,
                    api("history", "{'channel':'news','limit':9}")
                            .at("/error/code")
                            .asInt());

            api("publish", "{'channel':'news','data':2}");
            assertEquals(2, user.publication().path("data").asInt());
        }
    }

    @Test
    void aQuickJoinAndLeaveAreBothDelivered() {
        String channel = "{\"channel\":\"chat:lobby\"}";
        try (EdgeClient watcher = connected("bob");
                EdgeClient visitor = connected("eve")) {
            watcher.ask("subscribe", channel);
            watcher.ask("presence", channel);
            visitor.ask("subscribe", channel);
            visitor.ask("unsubscribe", channel);

            watcher.push(push -> push.at("/join/info/user").asString().equals("eve"));
            assertEquals("eve", watcher.push("leave").at("/leave/info/user").asString());
        }
    }

    @Test
    void aDisconnectWithCode3000SendsNoCloseFrame() {
        try (EdgeClient user = connected("joe")) {
            api("disconnect", "{'user':'joe','disconnect':{'code':3000,'reason':'again'}}");

            assertEquals(1006, user.closeCode());
        }
    }

    private static JsonNode publishAndRecover(EdgeClient user, String channel) {
        String epoch = api("publish", "{'channel':'" + channel + "','data':1}")
                .at("/result/epoch")
                .asString();
        JsonNode reply = user.ask(
                "subscribe", "{\"channel\":\"%s\",\"recover\":true,\"epoch\":\"%s\"}".formatted(channel, epoch));
        assertTrue(reply.has("subscribe"), reply::toString);
        return reply.path("subscribe");
    }

    private static JsonNode api(String method, String body) {
        return EdgeHttpCall.parsed(EdgeHttpCall.post(
                        node.edgeAddress().orElseThrow(),
                        "/api/" + method,
                        body.replace('\'', '"'),
                        "X-API-Key",
                        API_KEY)
                .body());
    }

    private static EdgeClient connected(String user) {
        EdgeClient client = new EdgeClient(node.edgeAddress().orElseThrow());
        client.ask(
                "connect", "{\"token\":\"" + Tokens.withSecret("HS256", SECRET, "{\"sub\":\"" + user + "\"}") + "\"}");
        return client;
    }
}
