package dev.skein.examples.chat;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.skein.client.OutgoingMessage;
import dev.skein.testkit.SkeinExtension;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The packaged backend as a process, against a node that verifies its tokens. */
class ChatIT {

    private static final String SECRET = "the secret that this test shares with Skein";
    private static final String READY = "The chat is at ";
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    /** The node must know the hook's address before the backend starts. */
    private static final URI page = URI.create("http://127.0.0.1:" + freePort() + "/");

    @RegisterExtension
    static final SkeinExtension skein =
            SkeinExtension.singleNode().withUserTokenSecret(SECRET).withHook("publish", page.resolve("hooks/publish"));

    private static Path archive;
    private static Process backend;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        archive = directory.resolve("archive.jsonl");
        startBackend();
    }

    private static void startBackend() throws IOException {
        backend = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-jar",
                        "target/chat.jar",
                        "--port=" + page.getPort(),
                        "--archive=" + archive,
                        "--endpoints=" + String.join(",", skein.endpoints()),
                        "--gateway=" + skein.gateway(),
                        "--api-key=" + skein.apiKey(),
                        "--token-secret=" + SECRET)
                .redirectErrorStream(true)
                .start();
        assertTrue(backend.inputReader(StandardCharsets.UTF_8)
                .lines()
                .peek(System.out::println)
                .anyMatch(line -> line.startsWith(READY)));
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
        try (Browser ann = new Browser(page, login("ann"))) {
            say(ann, text);
            ann.await(push -> push.at("/push/pub/data").equals(expected));

            try (Browser bob = new Browser(page, login("bob"))) {
                ann.await(push -> push.at("/push/join/info/user").asText().equals("bob"));
                JsonNode history = bob.call("history", Map.of("channel", ChatServer.ROOM, "limit", 50));
                assertTrue(history.findValues("data").contains(expected), history::toString);
                JsonNode members = bob.call("presence", Map.of("channel", ChatServer.ROOM));
                assertTrue(members.findValuesAsText("user").containsAll(List.of("ann", "bob")), members::toString);
            }
        }
    }

    @Test
    void theHookRefusesLinksMasksWordsAndSetsTheSender() throws Exception {
        try (Browser eve = new Browser(page, login("eve"))) {
            JsonNode refused = publish(eve, Map.of("text", "see https://spam.example"));
            assertEquals(Moderation.REFUSED, refused.at("/error/code").asInt(), refused::toString);

            JsonNode stored = say(eve, "Darn it");

            assertEquals(JSON.valueToTree(Map.of("user", "eve", "text", "**** it")), stored);
            JsonNode history = eve.call("history", Map.of("channel", ChatServer.ROOM, "limit", 50));
            assertFalse(history.toString().contains("spam"), history::toString);
        }
    }

    @Test
    void whileTheBackendIsDownMessagesAreRefusedAndTheArchiveCatchesUpLater() throws Exception {
        try (Browser cat = new Browser(page, login("cat"))) {
            say(cat, "before");
            awaitArchived("before");
            stopBackend();

            assertTrue(publish(cat, Map.of("text", "unmoderated")).has("error"));
            skein.client().blocking().publish("chat:news", OutgoingMessage.of("{\"text\":\"meanwhile\"}"));
        } finally {
            if (!backend.isAlive()) {
                startBackend();
            }
        }

        awaitArchived("meanwhile");
        assertFalse(Files.readString(archive).contains("unmoderated"));
    }

    @Test
    void badRequestsAreRefused() throws Exception {
        HttpResponse<String> tooLong = post("login", Map.of("name", "n".repeat(25)));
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

    /** Publishes under a false name, and returns what was stored. A backend that has just started may be too slow. */
    private static JsonNode say(Browser browser, String text) throws Exception {
        JsonNode reply = publish(browser, Map.of("text", text, "user", "mallory"));
        for (int attempt = 1; attempt < 30 && reply.at("/error/temporary").asBoolean(); attempt++) {
            reply = publish(browser, Map.of("text", text, "user", "mallory"));
        }
        assertFalse(reply.has("error"), reply::toString);
        return browser.await(push -> push.at("/push/pub").has("data")).at("/push/pub/data");
    }

    private static JsonNode publish(Browser browser, Map<String, String> data) throws Exception {
        return browser.call("publish", Map.of("channel", ChatServer.ROOM, "data", data));
    }

    private static void awaitArchived(String text) {
        assertTimeoutPreemptively(Duration.ofSeconds(60), () -> {
            while (!Files.readString(archive).contains("\"text\":\"" + text + "\"")) {
                TimeUnit.MILLISECONDS.sleep(20);
            }
        });
    }

    /** Below the ephemeral range and the testkit's, so that nothing takes it while the backend is down. */
    private static int freePort() {
        return new Random()
                .ints(1_000, 20_000, 24_000)
                .filter(ChatIT::isFree)
                .findFirst()
                .orElseThrow();
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (IOException taken) {
            return false;
        }
    }

    private static JsonNode login(String name) throws Exception {
        return JSON.readTree(post("login", Map.of("name", name)).body());
    }

    private static String get(String path) throws Exception {
        return HTTP.send(HttpRequest.newBuilder(page.resolve(path)).build(), HttpResponse.BodyHandlers.ofString())
                .body();
    }

    private static HttpResponse<String> post(String path, Map<String, String> body) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(page.resolve(path))
                .POST(HttpRequest.BodyPublishers.ofString(JSON.writeValueAsString(body)))
                .build();
        return HTTP.send(request, HttpResponse.BodyHandlers.ofString());
    }
}
