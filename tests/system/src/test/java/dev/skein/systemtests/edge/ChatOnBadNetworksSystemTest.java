package dev.skein.systemtests.edge;

import static dev.skein.core.testing.Eventually.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.skein.client.OutgoingMessage;
import dev.skein.local.launch.PlaceName;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** The example chat in Chromium, behind a proxy that refuses WebSockets and adds a path prefix, or a slow one. */
@Timeout(400)
@Tag("slow")
@Tag("long")
class ChatOnBadNetworksSystemTest {

    @Test
    void usersChatThroughNginxAcrossTheLossOfTheirRegion(@TempDir Path data) throws Exception {
        assumeTrue(NodeJs.isThere(), "Node.js and npm are not on the PATH");
        Optional<Nginx> installed = Nginx.find();
        assumeTrue(installed.isPresent(), "nginx is not installed");
        try (Nginx nginx = installed.get();
                NodeJs browser = NodeJs.start("browser.js", "chat-nginx");
                ChatExample chat = new ChatExample()) {
            assumeTrue(Page.launch(browser).isPresent(), "there is no Chromium for this machine");
            chat.start(data, Optional.of(nginx));
            Page ann = signIn(browser, chat, "ann");
            Page bob = signIn(browser, chat, "bob");
            ann.type("before\n");
            bob.await("shows('ann before')");

            String status = ann.await("document.querySelector('#status').textContent.startsWith('region')")
                    .evaluate("document.querySelector('#status').textContent")
                    .asString();
            chat.cluster.kill(PlaceName.region(status.substring("region ".length())));
            ann.type("during\n");
            bob.await("shows('ann during')").type("after\n");

            for (Page page : List.of(ann, bob)) {
                eventually(
                        Duration.ofMinutes(1),
                        () -> assertEquals(List.of("ann before", "ann during", "bob after"), texts(page)));
                page.assertNoProblems();
            }
            String requests = Files.readString(data.resolve("proxy/access.log"));
            assertTrue(requests.contains("POST /realtime/emulation"), requests);
        }
    }

    @Test
    void usersOpenAFullRoomAndChatAt100KilobitsAcrossTheLossOfTheirRegion(@TempDir Path data) throws Exception {
        assumeTrue(NodeJs.isThere(), "Node.js and npm are not on the PATH");
        try (LoadBalancer link = new LoadBalancer(List.of());
                NodeJs browser = NodeJs.start("browser.js", "chat-slow");
                ChatExample chat = new ChatExample()) {
            assumeTrue(Page.launch(browser).isPresent(), "there is no Chromium for this machine");
            chat.start(data, Optional.of(link));
            link.narrow(12_500);
            Page ann = signIn(browser, chat, "ann");
            ann.type("before\n").await("shows('ann before')");

            publishNoise(chat, 40);
            ann.type("behind the backlog\n");
            Page bob = signIn(browser, chat, "bob");
            bob.await("shows('ann behind the backlog')");
            chat.cluster.kill(PlaceName.region("us"));
            bob.type("after\n");

            for (Page page : List.of(ann, bob)) {
                page.await("shows('bob after')");
                eventually(() -> assertEquals(43, texts(page).size()));
                page.assertNoProblems();
            }
            assertEquals(texts(ann), texts(bob));
        }
    }

    /** Incompressible messages of the longest size that the chat allows. */
    private static void publishNoise(ChatExample chat, int count) {
        Random random = new Random(1);
        byte[] noise = new byte[1_500];
        for (int i = 0; i < count; i++) {
            random.nextBytes(noise);
            String json = "{\"text\":\"" + Base64.getEncoder().encodeToString(noise) + "\"}";
            chat.operator.publish("chat:general", OutgoingMessage.of(json)).join();
        }
    }

    private static Page signIn(NodeJs browser, ChatExample chat, String user) throws IOException {
        Page page = Page.open(browser, chat.url + "/#general", 900, 700, "light");
        page.awaitFocus("#name").type(user + "\n");
        try (InputStream script = NodeJs.class.getResourceAsStream("/sdk/chat-observer.js")) {
            page.await("!document.querySelector('#send').disabled").evaluate(new String(script.readAllBytes(), UTF_8));
        }
        return page;
    }

    private static List<String> texts(Page page) {
        return page.evaluate("transcript()")
                .valueStream()
                .map(JsonNode::asString)
                .map(line -> line.substring(line.indexOf(' ') + 1))
                .toList();
    }
}
