package dev.skein.examples.chat;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.skein.testkit.SkeinExtension;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The packaged backend as a process, against a node that verifies its tokens. */
class ChatIT {

    private static final String SECRET = "the secret that this test shares with Skein";
    private static final String READY = "The chat is at ";
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    @RegisterExtension
    static final SkeinExtension skein = SkeinExtension.singleNode().withTokenSecret(SECRET);

    private static Process backend;
    private static URI page;

    @BeforeAll
    static void startBackend() throws Exception {
        backend = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-jar",
                        "target/chat.jar",
                        "--port=0",
                        "--endpoints=" + String.join(",", skein.endpoints()),
                        "--gateway=" + skein.gateway(),
                        "--token-secret=" + SECRET)
                .redirectErrorStream(true)
                .start();
        page = backend.inputReader(StandardCharsets.UTF_8)
                .lines()
                .peek(System.out::println)
                .filter(line -> line.startsWith(READY))
                .map(line -> URI.create(line.substring(READY.length())))
                .findFirst()
                .orElseThrow();
    }

    @AfterAll
    static void stopBackend() throws InterruptedException {
        if (backend != null) {
            backend.destroyForcibly().waitFor();
        }
    }

    @Test
    void aLateUserSeesHistoryAndMembersAndIsSeen() throws Exception {
        String text = "<img src=x> \"grüße\"\n";
        JsonNode expected = JSON.valueToTree(Map.of("user", "ann", "text", text.strip()));
        JsonNode annLogin = login("ann");
        try (Browser ann = new Browser(page, annLogin)) {
            post("messages", annLogin.path("token").asText(), Map.of("text", text, "user", "bob"));
            ann.await(push -> push.at("/push/pub/data").equals(expected));

            try (Browser bob = new Browser(page, login("bob"))) {
                ann.await(push -> push.at("/push/join/info/user").asText().equals("bob"));
                JsonNode history = bob.call("history", Map.of("channel", ChatServer.ROOM, "limit", 50));
                assertEquals(List.of(expected), history.findValues("data"));
                JsonNode members = bob.call("presence", Map.of("channel", ChatServer.ROOM));
                assertTrue(members.findValuesAsText("user").containsAll(List.of("ann", "bob")), members::toString);
            }
        }
    }

    @Test
    void aUserCannotPublishPastTheBackend() throws Exception {
        try (Browser eve = new Browser(page, login("eve"))) {
            JsonNode reply = eve.call("publish", Map.of("channel", ChatServer.ROOM, "data", Map.of("user", "ann")));
            assertEquals(103, reply.at("/error/code").asInt(), reply::toString);
        }
    }

    @Test
    void badRequestsAreRefused() throws Exception {
        String foreign = new Tokens("another secret of at least 32 bytes").forUser("ann");
        assertEquals(401, post("messages", foreign, Map.of("text", "hello")).statusCode());
        HttpResponse<String> tooLong = post("login", "", Map.of("name", "n".repeat(25)));
        assertEquals(400, tooLong.statusCode());
        assertTrue(tooLong.body().contains("name: 25 characters (expected: 1 to 24)"), tooLong.body());
    }

    @Test
    void thePageLoadsItsSdkFromTheGatewayAndWritesNoMarkup() throws Exception {
        assertTrue(get("").contains("src=\"" + skein.gateway() + "/console/centrifuge.js\""));
        String script = get("chat.js");
        assertTrue(script.contains("textContent"));
        assertFalse(script.contains("HTML"));
    }

    private static JsonNode login(String name) throws Exception {
        return JSON.readTree(post("login", "", Map.of("name", name)).body());
    }

    private static String get(String path) throws Exception {
        return HTTP.send(HttpRequest.newBuilder(page.resolve(path)).build(), HttpResponse.BodyHandlers.ofString())
                .body();
    }

    private static HttpResponse<String> post(String path, String token, Map<String, String> body) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(page.resolve(path))
                .header("Authorization", "Bearer " + token)
                .POST(HttpRequest.BodyPublishers.ofString(JSON.writeValueAsString(body)))
                .build();
        return HTTP.send(request, HttpResponse.BodyHandlers.ofString());
    }
}
