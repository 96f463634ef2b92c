package dev.skein.systemtests.edge;

import static dev.skein.core.testing.Eventually.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.skein.client.Change;
import dev.skein.client.HistoryPage;
import dev.skein.client.HistoryQuery;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.PublishOptions;
import dev.skein.local.launch.PlaceName;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Users of the example chat, in Chromium. */
@Timeout(400)
@Tag("slow")
class ChatExampleSystemTest {
    private static final Duration SETTLING = Duration.ofMinutes(2);
    private static final int COUNTED = 80;
    private static ChatExample chat;
    private static NodeJs browser;

    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        assumeTrue(NodeJs.isThere(), "Node.js and npm are not on the PATH");
        browser = NodeJs.start("browser.js", "chat");
        assumeTrue(Page.launch(browser).isPresent(), "there is no Chromium for this machine");
        chat = new ChatExample();
        chat.start(data);
    }

    @AfterEach
    void closePages() {
        Page.closeAll(browser);
    }

    @AfterAll
    static void stop() {
        Optional.ofNullable(chat).ifPresent(ChatExample::close);
        Optional.ofNullable(browser).ifPresent(NodeJs::close);
    }

    @ParameterizedTest
    @CsvSource({"general, true", "random, false"})
    void bothUsersEndWithTheFoldedHistoryAfterTheLossOfARegion(String room, boolean killed) throws IOException {
        Page ann = signIn("ann", "us", room, 900);
        Page bob = signIn("bob", "eu", room, 900);
        ann.evaluate("say('@bot count to " + COUNTED + "'), writing = true");
        bob.evaluate("writing = true");
        ann.await("shows('bot 1 2 3') && shows('bob m1')");

        if (killed) {
            chat.cluster.kill(PlaceName.region("us"));
        } else {
            chat.cluster.partition(PlaceName.region("us"));
        }
        Map<String, Integer> written = new HashMap<>();
        try {
            awaitRegion(ann, "eu|ap");
            String later = "shows('ann m" + (ann.evaluate("written").asInt() + 5) + "')";
            eventually(SETTLING, () -> assertTrue(bob.evaluate(later).asBoolean(), later));
            written.put("ann", ann.evaluate("writing = false, written").asInt());
            written.put("bob", bob.evaluate("writing = false, written").asInt());
        } finally {
            chat.cluster.restore(PlaceName.region("us"));
        }

        String answer =
                IntStream.rangeClosed(1, COUNTED).mapToObj(String::valueOf).collect(Collectors.joining(" "));
        eventually(SETTLING, () -> {
            List.of(ann, bob)
                    .forEach(page -> assertEquals("[]", page.evaluate("errors").toString()));
            List<String> folded = chat.folded("chat:" + room);
            written.forEach((user, count) -> assertEquals(expected(count), textsOf(user, folded)));
            assertEquals(List.of(answer), textsOf("bot", folded));
            assertEquals(folded, transcript(ann));
            assertEquals(folded, transcript(bob));
        });
        assertEquals(answer, appended("chat:" + room));
        List.of(ann, bob).forEach(Page::assertNoProblems);
    }

    @Test
    void aPrivateRoomHasBadgesScrollBackTypingAndModeration() throws IOException {
        chat.operator
                .publish(
                        "chat:$staff",
                        IntStream.range(0, 120)
                                .mapToObj(i -> OutgoingMessage.of("{\"text\": \"Build " + i + " passed.\"}")
                                        .withUser("ci"))
                                .toList(),
                        PublishOptions.defaults())
                .join();
        String badge = "document.querySelector('[href$=staff] .badge').textContent";
        Page ann = signIn("ann", "ap", "staff", 1_200).await("transcript().length === 50");
        Page otherDevice = signIn("bob", "ap", "general", 900).await(badge + " === '120'");
        Page bob = signIn("bob", "eu", "staff", 375);
        otherDevice.await(badge + " === ''");

        bob.say("<img src=x onerror=alert(1)> heck " + "long".repeat(30));
        ann.await("shows('bob <img src=x onerror=alert(1)> **** long') && !document.images.length");
        ann.click("#messages li:last-child").click("#messages li:last-child .react");
        bob.await("shows('👍 1')");
        eventually(() -> {
            bob.fill("#text", "").fill("#text", "One more");
            assertEquals(
                    "bob is typing…",
                    ann.evaluate("document.querySelector('#typing').textContent")
                            .asText());
        });
        ann.picture(Page.pictures().resolve("chat-desktop.png"), false);
        bob.click("#messages li:last-child .text").picture(Page.pictures().resolve("chat-phone.png"), false);
        assertEquals(375, bob.evaluate("document.documentElement.scrollWidth").asInt());

        ann.click("#messages li:last-child").click("#messages li:last-child .delete");
        bob.await("!shows('<img')")
                .await("document.querySelector('#scroller').scrollTop = 0, transcript().length === 120");
        assertEquals(chat.folded("chat:$staff"), transcript(bob));
        List.of(ann, bob).forEach(Page::assertNoProblems);

        Page eve = signIn("eve", "ap", "staff", 900);
        assertEquals(
                403,
                eve.evaluate(
                                "fetch('/token', {method: 'POST', body: JSON.stringify({channel: 'chat:$staff'}),"
                                        + " headers: {authorization: 'Bearer ' + sessionStorage.session}}).then((it) => it.status)")
                        .asInt());
    }

    private static Page signIn(String user, String region, String room, int width) throws IOException {
        Page page = Page.open(
                browser, chat.url + "/?region=" + region + "#" + room, width, 700, width < 500 ? "dark" : "light");
        awaitRegion(page.fill("#name", user).click("#login button"), region);
        try (InputStream script = NodeJs.class.getResourceAsStream("/sdk/chat-user.js")) {
            page.await("!document.querySelector('#send').disabled").evaluate(new String(script.readAllBytes(), UTF_8));
        }
        return page;
    }

    private static void awaitRegion(Page page, String regions) {
        eventually(
                SETTLING,
                () -> assertLinesMatch(
                        List.of("region (" + regions + ")"),
                        List.of(page.evaluate("document.querySelector('#status').textContent")
                                .asText())));
    }

    /** What {@code chat-user.js} makes of so many messages. */
    private static List<String> expected(int messages) {
        return IntStream.range(0, messages)
                .mapToObj(i -> "m" + i + (i % 3 == 0 ? " edited" : "") + (i % 2 == 0 ? " 👍 1" : ""))
                .toList();
    }

    private static List<String> textsOf(String user, List<String> lines) {
        return lines.stream()
                .map(line -> line.split(" ", 3))
                .filter(parts -> parts[1].equals(user) && !parts[2].startsWith("@bot"))
                .map(parts -> parts[2])
                .toList();
    }

    /** The bot's final edit would hide a lost or doubled append. */
    private static String appended(String channel) {
        StringBuilder text = new StringBuilder();
        for (var query = Optional.of(HistoryQuery.oldestFirst(channel)); query.isPresent(); ) {
            HistoryPage page = chat.operator.blocking().history(query.get());
            page.messages().stream()
                    .filter(message -> message.change().map(Change::kind).equals(Optional.of(Change.Kind.APPEND)))
                    .forEach(append -> text.append(append.text().replaceAll("[^\\d ]", "")));
            query = page.next();
        }
        return text.toString();
    }

    private static List<String> transcript(Page page) {
        return page.evaluate("transcript()").valueStream().map(JsonNode::asText).toList();
    }
}
