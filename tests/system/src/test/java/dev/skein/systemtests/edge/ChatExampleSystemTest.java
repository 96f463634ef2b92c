package dev.skein.systemtests.edge;

import static dev.skein.core.testing.Eventually.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.skein.client.BlockingClient;
import dev.skein.client.Change;
import dev.skein.client.HistoryPage;
import dev.skein.client.HistoryQuery;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.PublishOptions;
import dev.skein.client.RoomChange;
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
import tools.jackson.databind.JsonNode;

/** Users of the example chat, in Chromium. */
@Timeout(400)
@Tag("slow")
class ChatExampleSystemTest {
    private static final Duration SETTLING = Duration.ofMinutes(2);
    private static final int COUNTED = 80;
    private static final String NEWEST = "#messages li:last-child";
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
        String answer =
                IntStream.rangeClosed(1, COUNTED).mapToObj(String::valueOf).collect(Collectors.joining(" "));
        ann.type("@bot count to " + COUNTED + "\n");
        try (ChatWriter annWrites = new ChatWriter(ann, "ann");
                ChatWriter bobWrites = new ChatWriter(bob, "bob")) {
            ann.await("shows('bot 1 2 3') && shows('bob m1')");

            if (killed) {
                chat.cluster.kill(PlaceName.region("us"));
            } else {
                chat.cluster.partition(PlaceName.region("us"));
            }
            Map<String, List<String>> written = new HashMap<>();
            try {
                awaitRegion(ann, "eu|ap");
                String later = "shows('ann m" + (annWrites.written() + 5) + "')";
                eventually(SETTLING, () -> assertTrue(bob.evaluate(later).asBoolean(), later));
                written.put("ann", annWrites.stopWriting());
                written.put("bob", bobWrites.stopWriting());
            } finally {
                chat.cluster.restore(PlaceName.region("us"));
            }

            eventually(SETTLING, () -> {
                List.of(ann, bob)
                        .forEach(page ->
                                assertEquals("[]", page.evaluate("errors").toString()));
                List<String> folded = chat.folded("chat:" + room);
                written.forEach((user, texts) -> assertEquals(texts, textsOf(user, folded)));
                assertEquals(List.of(answer), textsOf("bot", folded));
                assertEquals(folded, transcript(ann));
                assertEquals(folded, transcript(bob));
            });
        }
        assertEquals(answer, appended("chat:" + room));
        List.of(ann, bob).forEach(Page::assertNoProblems);
    }

    @Test
    void twoUsersChatByKeyboardAlone() throws IOException {
        Page cat = changeRoom(signIn("cat", "ap", "general", 900), "random");
        Page dan = changeRoom(signIn("dan", "eu", "general", 900), "random");
        cat.type("Hello\nLunch at 12\n").await("shows('cat Lunch at 12')");
        dan.await("shows('cat Lunch at 12')").press("ArrowUp", "Tab", "Enter");

        cat.await("shows('12 👍 1')").press("ArrowUp").tabTo(".edit").press("Enter", "Backspace");
        cat.compose("時", "ArrowUp", "Escape", "Enter").type("?\n");
        // The focus is still on the button, although its message has changed twice.
        dan.await("shows('cat Lunch at 1時? 👍 1')").await(note("edited")).press("Space");
        cat.await("transcript().at(-1).endsWith('1時?')");

        cat.press("ArrowUp").tabTo(".delete").press("Enter");
        for (Page page : List.of(cat, dan)) {
            page.await("!shows('Lunch')").awaitFocus(NEWEST);
        }
        dan.press("Escape").type("Bye\n");
        cat.await("shows('dan Bye')").press("ArrowDown", "ArrowDown").awaitFocus("#text");
        List.of(cat, dan).forEach(Page::assertNoProblems);
    }

    @Test
    void eachRoomKeepsItsDraftAndItsUnfinishedEdit() throws IOException {
        Page fay = signIn("fay", "ap", "general", 900);
        fay.type("Sent\nUnsent").press("Escape").await("shows('fay Sent')");
        changeRoom(fay, "random").await(draft("")).type("Other");
        changeRoom(fay, "general").await(draft("Unsent")).await("shows('fay Sent')");

        fay.press("ArrowUp").tabTo(".edit").press("Enter").type(" twice");
        changeRoom(fay, "random").await(draft("Other"));
        changeRoom(fay, "general").await(draft("Sent twice")).press("Enter");
        fay.await("shows('fay Sent twice')").await(draft("Unsent"));

        fay.press("ArrowUp").tabTo(".edit").press("Enter", "Escape");
        fay.await(draft("Unsent")).assertNoProblems();
    }

    @Test
    void aModeratorsEditNamesTheModerator() throws IOException {
        Page hal = signIn("hal", "ap", "general", 900).type("Rude\n").await("shows('hal Rude')");
        long serial =
                hal.evaluate("document.querySelector('" + NEWEST + "').value").asLong();

        OutgoingMessage edit = OutgoingMessage.of("{\"text\": \"Polite\"}")
                .withChange(Change.edit(serial).asModerator())
                .withUser("ann");
        chat.operator.publish("chat:general", edit).join();

        hal.await("shows('hal Polite')").await(note("edited by ann"));
        hal.press("ArrowUp").tabTo(".edit").press("Enter").type("r\n");
        hal.await("shows('hal Politer')").await(note("edited")).assertNoProblems();
    }

    @Test
    void aTapOnAMessageOnlyShowsItsButtons() throws IOException {
        Page gus = signIn("gus", "ap", "general", 375);
        String text = "This line is as wide as a phone, or nearly.";
        gus.say(text);
        gus.await("shows('gus " + text + "')");

        for (int x = 100; x < 340; x += 40) {
            gus.click("#text").tapAt(NEWEST + " .text", x, 1).awaitFocus(NEWEST);
        }

        // A user's changes keep their order, so this one follows any that a tap has sent.
        gus.click(NEWEST + " .react:nth-child(3)").await("shows('🎉 1')");
        assertEquals(List.of(text + " 🎉 1"), textsOf("gus", transcript(gus)));
        gus.click(NEWEST + " .reaction").await("!shows('🎉')").assertNoProblems();
    }

    @Test
    void aPrivateRoomHasBadgesScrollBackTypingAndModeration() throws IOException {
        chat.operator
                .rooms()
                .forUser("ann")
                .change("chat:staff", RoomChange.create())
                .join();
        chat.operator.rooms().change("chat:staff", RoomChange.add("bob")).join();
        chat.operator
                .publish(
                        "chat:staff",
                        IntStream.range(0, 120)
                                .mapToObj(i -> OutgoingMessage.of("{\"text\": \"Build " + i + " passed.\"}")
                                        .withUser("ci"))
                                .toList(),
                        PublishOptions.defaults())
                .join();
        String badge = "document.querySelector('[href$=staff] .badge')?.textContent";
        Page ann = signIn("ann", "ap", "staff", 1_200)
                .await("shows('Build 0 ')")
                .click("#latest")
                .await("shows('Build 119')");
        Page otherDevice = signIn("bob", "ap", "general", 900).await(badge + " === '100+'");
        Page bob = signIn("bob", "eu", "staff", 375).click("#latest");
        otherDevice.await(badge + " === ''");

        bob.say("<img src=x onerror=alert(1)> heck " + "long".repeat(30));
        ann.await("shows('bob <img src=x onerror=alert(1)> **** long') && !document.images.length");
        ann.click("#messages li:last-child").click("#messages li:last-child .react");
        bob.await("shows('👍 1')");
        eventually(() -> {
            bob.fill("#text", "One more");
            assertEquals(
                    "bob is typing…",
                    ann.evaluate("document.querySelector('#typing').textContent")
                            .asString());
        });

        bob.click("#messages li:last-child .text").picture(Page.pictures().resolve("chat-phone.png"), false);
        assertEquals(375, bob.evaluate("document.documentElement.scrollWidth").asInt());

        ann.click("#messages li:last-child").click("#messages li:last-child .delete");
        bob.await("!shows('<img')");
        eventually(() ->
                assertEquals(120, transcript(bob.wheel("#scroller", -10_000)).size()));
        // Tab does not stop at each of the messages on its way.
        ann.tabBackTo("[href$=general]").tabTo("#text");
        assertEquals(chat.folded("chat:staff"), transcript(bob));
        List.of(ann, bob).forEach(Page::assertNoProblems);
    }

    @Test
    void anOwnerInvitesAUserOfAnotherRegionAndRemovesThemWhileARegionIsDown() throws IOException {
        Page ida = signIn("ida", "us", "general", 1_100);
        Page jon = signIn("jon", "eu", "general", 1_100);
        ida.click("#create").type("plans").click("#private").click("#confirm");
        ida.await(text("#title", "# plans")).awaitFocus("#text").type("<b>Friday</b>\n");
        ida.await("shows('Friday')").fill("#invitee", "jon").press("Enter");
        jon.await(text("#rooms a", "# plansprivatenewida: <b>Friday</b>"));
        ida.fill("#text", "At noon\n");
        jon.await(text("#rooms .badge", "1")).click("#rooms a").await("shows('ida At noon')");
        jon.type("Agreed\n").await("!document.querySelector('#participants button')");
        ida.await("shows('jon Agreed')");

        chat.cluster.kill(PlaceName.region("us"));
        try {
            awaitRegion(ida, "eu|ap");
            ida.click("[aria-label='Remove jon']").click("#yes").await(text("#participants", "idaowner"));
            ida.fill("#text", "Without Jon\n").await(text("#rooms .last", "ida: Without Jon"));

            jon.await(text("#notice:not([hidden])", "You were removed from # plans."));
            jon.await("!document.querySelector('[href$=plans]') && document.querySelector('#text').disabled");
            assertEquals(List.of(), transcript(jon));
            jon.reload().await(text("#notice:not([hidden])", "You are not in # plans."));
        } finally {
            chat.cluster.restore(PlaceName.region("us"));
        }

        ida.fill("#invitee", "jon\n");
        jon.await(text(NEWEST + " .text", "Without Jon"));
        assertEquals("[]", ida.evaluate("errors").toString());
        List.of(ida, jon).forEach(Page::assertNoProblems);
    }

    @Test
    void aModeratorMutesAndBansAMemberOfAnOpenRoom() throws IOException {
        Page kay = signIn("kay", "ap", "general", 1_100);
        Page lou = signIn("lou", "eu", "general", 1_100);
        Page max = signIn("max", "ap", "general", 1_100);
        kay.click("#create").type("games\n").await(text("#title", "# games"));
        List.of(lou, max).forEach(page -> page.click("#join").type("games\n").await(text("#title", "# games")));
        kay.click("[aria-label='Promote lou']");

        lou.click("[aria-label='Mute max']").await("!document.querySelector('[aria-label$=kay]')");
        max.await(text("#participants li:last-child", "maxmuted"));
        max.await(
                "document.querySelector('#text').disabled && document.querySelector('#restriction').textContent.includes('muted')");
        lou.click("[aria-label='Ban max']").click("#yes");
        max.await("!document.querySelector('#notice').hidden").click("#join").type("games\n");
        max.await(text("#problem", "That name is taken, or you are banned there."));
        lou.click("[aria-label='Unban max']").await("!document.querySelector('.unban')");

        max.press("Enter").await(text("#people:not([hidden]) h2", "# games"));
        List.of(kay, lou, max).forEach(Page::assertNoProblems);
    }

    @Test
    void aDirectMessageComesFirstInTheSidebarAndCanBeMarkedUnread() throws IOException {
        Page ned = signIn("ned", "ap", "general", 1_100);
        Page oda = signIn("oda", "eu", "general", 1_100);

        ned.click("#direct").type("oda\n").await(text("#title", "@ oda")).type("Psst\n");

        oda.await(text("#rooms a", "@ ned1ned: Psst")).click("#rooms a").await("shows('ned Psst')");
        String channel = "chat:" + oda.evaluate("location.hash.slice(1)").asString();
        eventually(() -> assertEquals(
                0, chat.operator.unread("oda", List.of(channel)).join().get(0).count()));
        oda.click("#mark-unread").await(text("#rooms .badge", "new"));
        oda.click("[href$=general]").click("#rooms a").await(text("#rooms .badge", ""));
        ned.click("#leave");
        ned.await(text("#notice:not([hidden])", "You have left @ oda."));
        oda.await(text("#title", "@ ned"))
                .click("[aria-label='Block ned']")
                .await("!!document.querySelector('.unban')");
        ned.click("#direct")
                .type("oda\n")
                .await(text("#restriction", "oda has blocked you."))
                .await("shows('ned Psst')");
        List.of(ned, oda).forEach(Page::assertNoProblems);
    }

    @Test
    void onAPhoneAUserFollowsAMentionIntoAnOldThreadAndRepliesWhileTheOthersRegionIsDown() throws IOException {
        String room = "chat:release";
        Page pia = signIn("pia", "us", "general", 1_200);
        Page rex = signIn("rex", "eu", "general", 375);
        chat.operator.blocking().rooms().forUser("pia").change(room, RoomChange.create());
        long parent = chat.operator
                .blocking()
                .publish(room, saying("pia", "Which day suits for the release?"))
                .serial();
        chat.operator
                .publish(
                        room,
                        IntStream.range(0, 200)
                                .mapToObj(i -> saying("ci", "Build " + i + " passed."))
                                .toList(),
                        PublishOptions.defaults())
                .join();
        chat.operator.blocking().rooms().change(room, RoomChange.add("rex"));
        chat.operator
                .blocking()
                .publish(room, saying("pia", "The notes are ready.").withThread(parent));
        pia.evaluate("location.hash = 'release?thread=" + parent + "'");
        pia.await("shows('notes')")
                .awaitFocus("#text")
                .type("@rex does Tuesday work for you?\n")
                .await("shows('Tuesday')");
        chat.operator.blocking().publish(room, saying("ci", "Build 200 passed."));

        chat.cluster.kill(PlaceName.region("us"));
        try {
            rex.await(text("[href$=release] .badge", "@1"))
                    .tabBackTo("[href$=release]")
                    .press("Enter");
            rex.await(text("#mention:not([hidden])", "1 unread mention"))
                    .await("shows('Build 200')")
                    .tabBackTo("#mention")
                    .press("Enter");
            rex.await(text("#parent", "pia: Which day suits for the release?")).awaitFocus("#messages .mention");
            rex.press("Escape").type("Tuesday is fine.\n").await("shows('rex Tuesday is fine.')");
            eventually(SETTLING, () -> assertEquals(transcript(rex), transcript(pia)));
        } finally {
            chat.cluster.restore(PlaceName.region("us"));
        }

        rex.await(text("[href$=release] .badge", ""));
        assertEquals(375, rex.evaluate("document.documentElement.scrollWidth").asInt());
        pia.type("Thanks, @rex!\n");
        Page desk = signIn("rex", "ap", "release?thread=" + parent, 1_200).await("shows('Thanks')");
        desk.await(text("#title", "# release")).picture(Page.pictures().resolve("chat-desktop.png"), false);
        List.of(pia, rex, desk).forEach(Page::assertNoProblems);
    }

    @Test
    void refusalsAreSentencesAndNoTextIsLost() throws IOException {
        String room = "chat:kitchen";
        Page sue = signIn("sue", "ap", "general", 1_100);
        var rooms = chat.operator.blocking().rooms();
        sue.click("#create").type("kitchen\n").await(text("#title", "# kitchen"));
        sue.fill("#invitee", "stranger\n")
                .await(text("#error", "Nobody has signed in as stranger yet. Whoever does will be in this room."));
        sue.click("[aria-label='Ban stranger']").click("#yes").await("!!document.querySelector('.unban')");
        sue.fill("#invitee", "stranger\n")
                .await(text("#error", "That user is banned here, or does not want to be added."));

        Page tom = signIn("tom", "eu", "general", 1_100)
                .click("#join")
                .type("kitchen\n")
                .await(text("#title", "# kitchen"));
        tom.fill("#text", "Gone soon\n")
                .await("shows('Gone soon')")
                .press("ArrowUp")
                .tabTo(".edit")
                .press("Enter");
        sue.await("shows('Gone soon')").click(NEWEST).click(NEWEST + " .delete").fill("#text", "Soup\n");
        tom.await("!shows('Gone soon') && shows('Soup')")
                .type("!\n")
                .await(text("#error", "That message has been deleted."));
        tom.click("#unsent button:last-child");

        tom.offline(true).fill("#text", "one\ntwo\nthree\n");
        rooms.change(room, RoomChange.mute("tom", Duration.ofMinutes(5)));
        tom.offline(false)
                .await(
                        "[...document.querySelectorAll('#unsent span')].map((each) => each.textContent).join() === 'one,two,three'");
        tom.await("document.querySelector('#text').disabled");
        tom.click(NEWEST).click(NEWEST + " .react").await(text("#error", "You cannot write here at the moment."));
        rooms.change(room, RoomChange.mute("tom", Duration.ZERO));
        tom.await("document.querySelector('#error').hidden && !document.querySelector('#text').disabled");
        sue.click("[aria-label='Promote tom']");
        tom.await(text("#error", "Your role here is now moderator."));
        tom.fill("#text", "A draft").reload().await(draft("A draft"));

        rooms.change("chat:general", RoomChange.remove("tom"));
        tom.click("#logout").awaitFocus("#name").type("tom\n").await("!!document.querySelector('[href$=random]')");
        tom.await("!document.querySelector('[href$=general]')");
        List.of(sue, tom).forEach(Page::assertNoProblems);
    }

    @Test
    void aPhoneShowsWhatArrivesAndKeepsItsRoomsInReach() throws IOException {
        String room = "chat:porch";
        BlockingClient operator = chat.operator.blocking();
        operator.rooms().forUser("uma").change(room, RoomChange.create());
        IntStream.range(0, 30).forEach(i -> operator.publish(room, saying("uma", "Line " + i)));
        IntStream.range(0, 10)
                .forEach(i -> operator.rooms().forUser("uma").change("chat:extra" + i, RoomChange.create()));
        Page uma = signIn("uma", "ap", "porch", 390)
                .await(onScreen(NEWEST))
                .await(onScreen("#create"))
                .await(onScreen("[href$=porch]"));

        uma.click("#messages li:nth-last-child(2) .text")
                .click("#messages li:nth-last-child(2) .react")
                .await("shows('👍 1')");
        operator.publish(room, saying("ci", "After a reaction"));
        uma.await("shows('After a reaction') && (" + onScreen(NEWEST) + " || "
                + text("#latest:not([hidden])", "1 new message") + ")");
        uma.resize(700, 390).resize(390, 700);
        operator.publish(room, saying("ci", "After rotating"));
        uma.await("shows('After rotating') && (" + onScreen(NEWEST) + " || !document.querySelector('#latest').hidden)");

        uma.wheel("#scroller", -300).await("!(" + onScreen(NEWEST) + ")");
        IntStream.range(0, 3).forEach(i -> operator.publish(room, saying("ci", "Below " + i)));
        uma.await(text("#latest:not([hidden])", "3 new messages")).click("#latest");
        eventually(() -> assertEquals(
                0, chat.operator.unread("uma", List.of(room)).join().getFirst().count()));

        uma.click("#details");
        // An answer that a restarted backend never ends. The page ends it after 15 s, long after any marker.
        operator.publish(
                room,
                OutgoingMessage.of("{\"text\": \"1 2\", \"streaming\": true}").withUser("bot"));
        uma.await("!!document.querySelector('.streaming')").await("!document.querySelector('.streaming')");
        assertEquals(
                1, chat.operator.unread("uma", List.of(room)).join().getFirst().count());
        uma.click("#leave")
                .await(text("#notice", "You have left # porch."))
                .await(onScreen("#notice"))
                .assertNoProblems();
    }

    private static String onScreen(String selector) {
        return "((box) => box?.width > 0 && box.left >= 0 && box.right <= innerWidth + 1 && box.bottom <= innerHeight)(document.querySelector('"
                + selector + "')?.getBoundingClientRect())";
    }

    private static OutgoingMessage saying(String user, String text) {
        return OutgoingMessage.of("{\"text\": \"" + text + "\"}").withUser(user);
    }

    private static Page signIn(String user, String region, String room, int width) throws IOException {
        Page page = Page.open(
                browser, chat.url + "/?region=" + region + "#" + room, width, 700, width < 500 ? "dark" : "light");
        awaitRegion(page.awaitFocus("#name").type(user + "\n"), region);
        try (InputStream script = NodeJs.class.getResourceAsStream("/sdk/chat-observer.js")) {
            page.await("!document.querySelector('#send').disabled").evaluate(new String(script.readAllBytes(), UTF_8));
        }
        return page;
    }

    private static Page changeRoom(Page page, String room) {
        String link = "[href$=" + room + "]";
        page.await("!!document.querySelector('" + link + "')");
        return page.tabBackTo(link).press("Enter").awaitFocus("#text");
    }

    /** Whether the first such element has exactly this text. */
    private static String text(String selector, String text) {
        return "document.querySelector('" + selector + "')?.textContent === '" + text + "'";
    }

    private static String draft(String text) {
        return "document.querySelector('#text').value === '" + text + "'";
    }

    private static String note(String text) {
        return text(NEWEST + " small", text);
    }

    private static void awaitRegion(Page page, String regions) {
        eventually(
                SETTLING,
                () -> assertLinesMatch(
                        List.of("region (" + regions + ")"),
                        List.of(page.evaluate("document.querySelector('#status').textContent")
                                .asString())));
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
        return page.evaluate("transcript()")
                .valueStream()
                .map(JsonNode::asString)
                .toList();
    }
}
