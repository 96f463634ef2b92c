package dev.skein.systemtests.edge;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.skein.client.Change;
import dev.skein.client.ConsumeOptions;
import dev.skein.client.Credential;
import dev.skein.client.Deletion;
import dev.skein.client.DeliveryHandler;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.Payload;
import dev.skein.client.RoomChange;
import dev.skein.client.Rooms;
import dev.skein.client.SkeinClient;
import dev.skein.client.Worker;
import dev.skein.client.admin.Capability;
import dev.skein.client.admin.KeySpec;
import dev.skein.client.admin.NamespaceChange;
import dev.skein.client.admin.NamespaceSpec;
import dev.skein.client.admin.Permission;
import dev.skein.client.admin.Quota;
import dev.skein.client.admin.Retention;
import dev.skein.client.admin.RoomOptions;
import dev.skein.client.groups.GroupSpec;
import dev.skein.client.groups.GroupStart;
import dev.skein.local.process.Ports;
import dev.skein.server.config.SkeinConfig;
import dev.skein.server.embedded.EmbeddedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The console's channel and group pages in a browser, at a node that controls access. */
@Timeout(180)
@Tag("slow")
class ConsoleBrowsingSystemTest {

    private static final String ROOT = "root.0123456789abcdef0123456789abcdef";
    private static final String TOKEN_SECRET = "a-secret-of-at-least-32-characters";
    private static final String MARKUP = "<img src=/console/icon.svg onload=\"document.title='run'\"><b id=bold>b</b>";
    private static final String SNIPPETS_FIT =
            "[...document.querySelectorAll('pre')].every((each) => each.scrollWidth <= each.clientWidth)";
    private static final Path PICTURES = Page.pictures();

    @TempDir
    private static Path directory;

    private static NodeJs nodeJs;
    private static EmbeddedCluster cluster;
    private static SkeinClient client;
    private static String console;

    @BeforeAll
    static void start() throws IOException {
        assumeTrue(NodeJs.isThere(), "neither Node.js nor npm is on the PATH");
        nodeJs = NodeJs.start("browser.js", "browsing");
        assumeTrue(Page.launch(nodeJs).isPresent(), "no Chromium is available for this machine");
        Files.createDirectories(PICTURES);
        List<Integer> ports = Ports.free(3);
        String config = """
                cluster:
                  name: test
                  regions: [local]
                  nodes: [{id: browsed, region: local, zone: a, peer: "127.0.0.1:%d", client: "127.0.0.1:%d"}]
                  namespaces: [{name: default, shards: 4, presence: {enabled: true}}]
                node:
                  id: browsed
                  transport: plaintext
                  edge: {listen: "127.0.0.1:%d"}
                  access: {rootKey: "%s", tokens: {secret: %s, audience: skein}}
                  logSegmentBytes: 4MiB
                  dataDirectory: "%s"
                """.formatted(
                        ports.get(0),
                        ports.get(1),
                        ports.get(2),
                        Files.writeString(directory.resolve("root"), ROOT),
                        TOKEN_SECRET,
                        directory.resolve("data"));
        Files.writeString(directory.resolve("node.yaml"), config);
        cluster = EmbeddedCluster.start(List.of(SkeinConfig.parse(config, "test.yaml")));
        console = "http://127.0.0.1:" + ports.get(2) + "/console";
        client = SkeinClient.builder()
                .endpoints("127.0.0.1:" + ports.get(1))
                .credential(Credential.apiKey(ROOT))
                .build();
    }

    @AfterEach
    void closePages() {
        Page.closeAll(nodeJs);
    }

    @AfterAll
    static void stop() {
        if (nodeJs != null) {
            nodeJs.close();
        }
        if (client != null) {
            client.close();
        }
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void anOperatorFindsAChannelFollowsItPublishesAndDeletes() {
        IntStream.range(100, 170)
                .mapToObj(room -> client.publish("room." + room, OutgoingMessage.of("hello")))
                .toList()
                .forEach(CompletableFuture::join);
        Page page = open("/channels", 1280, "light");

        page.fill("#search", "room.*").await(listed("room.100", "room.149"));
        page.click("#list-next").await(listed("room.150", "room.169"));
        page.click("#list-previous").await(listed("room.100", "room.149"));
        page.fill("#search", "M.12").await(listed("room.120", "room.129"));
        page.click("[data-channel='default:room.123']").await(serials("1")).await(text("#tail-state", "live"));

        client.publish("room.123", OutgoingMessage.of("{\"text\": \"from a client\"}"))
                .join();
        page.await(serials("2,1"));
        page.click("#compose summary")
                .fill("#payload", "from the console")
                .fill("#headers", "trace: 7")
                .click("#publish")
                .await(serials("3,2,1"))
                .await(text("[data-serial='3'] .payload", "from the console"))
                .await(text("[data-serial='3'] dd:last-child", "7"));
        page.click("[data-serial='2'] [data-action=delete]").click("#confirm-cancel");
        page.click("[data-serial='1'] [data-action=delete]")
                .click("#confirm-ok")
                .await(serials("3,2"));
        page.click("#tail").await(text("#tail-state", "paused"));
        page.click("#tail").await(text("#tail-state", "live")).await(serials("3,2"));
        page.picture(PICTURES.resolve("channels.png"), false);

        page.click("#purge").click("#confirm-ok").await(serials(""));
        assertEquals(4, client.describeChannel("room.123").join().firstSerial());
        page.assertNoProblems();
    }

    @Test
    void historyIsPagedAndTheTailResumesAfterARestart() {
        publish("paged", 120);
        Page page = open("/channels#channel=paged", 1280, "light").await(between(120, 71));

        page.click("#older").await(between(70, 21)).await(text("#tail-state", "paused"));
        page.click("#older").await(between(20, 1)).await("document.querySelector('#older').disabled");
        page.click("#newer").await(between(70, 21));
        page.fill("#seek", "55").click("#seek-form button").await(between(55, 6));
        page.click("#tail").await(between(120, 71)).await(text("#tail-state", "live"));

        cluster.crash(List.of("browsed"));
        page.await(text("#tail-state", "reconnecting"));
        cluster.start(List.of("browsed"));
        publish("paged", 2);

        page.await(between(122, 71)).assertNoProblems();
    }

    @Test
    void whatPublishersWroteIsOnlyEverText() {
        String channel = "<i>odd\u202Egnp.exe";
        String family = "\uD83D\uDC69\u200D\uD83D\uDC67";
        List.of(
                        OutgoingMessage.of(MARKUP).withHeader(MARKUP, MARKUP).withKey(MARKUP),
                        OutgoingMessage.of("pay \u202E001\u202C\u001b[31m\u0000\u200B " + family + "\nnext line"),
                        OutgoingMessage.of(new byte[] {(byte) 0xff, '<', 'b', '>', 0}),
                        OutgoingMessage.of("long ".repeat(1_000) + "end"))
                .forEach(message -> client.publish(channel, message).join());
        Page page = open("/channels", 1280, "dark");

        page.fill("#search", "odd").click("[data-channel*=odd]").await(serials("4,3,2,1"));

        page.await(text("#channel-name", "default:<i>oddU+202Egnp.exe"));
        assertEquals(MARKUP, payload(page, 1));
        assertEquals("pay U+202E001U+202C U+001B[31mU+0000 U+200B " + family + "\nnext line", payload(page, 2));
        assertTrue(payload(page, 3).matches("00000 +ff 3c 62 3e 00 +\\.<b>\\."), payload(page, 3));
        assertFalse(payload(page, 4).endsWith("end"));
        page.click("[data-serial='4'] [data-action=expand]")
                .await("document.querySelector('[data-serial=\"4\"] .payload').textContent.endsWith('end')");
        assertTrue(page.evaluate("document.querySelector('main :is(img, i, #bold)') === null")
                .asBoolean());
        page.picture(PICTURES.resolve("payloads.png"), true);
        Page phone = open("/channels", 390, "light");
        phone.fill("#search", "odd").click("[data-channel*=odd]").await(serials("4,3,2,1"));
        phone.await("document.documentElement.scrollWidth <= 390")
                .picture(PICTURES.resolve("channels-phone.png"), true);
        page.assertNoProblems();
    }

    @Test
    void theGroupPageFollowsTheLagAndLeadsToDeadLetters() {
        publish("job.a", 7);
        publish("job.b", 5);
        client.groups()
                .create(GroupSpec.of("archive", "job.*").withDeadLetters("failed", 1), GroupStart.earliest())
                .join();
        client.groups()
                .createPaused(GroupSpec.of("push", "job.a"), GroupStart.earliest())
                .join();
        Page page = open("/groups", 1280, "light");

        page.await(cell("archive", "lag", "12")).await(cell("archive", "state", "no workers"));
        page.await(cell("push", "lag", "7")).await(cell("push", "state", "paused"));

        ConsumeOptions options = ConsumeOptions.concurrency(1).withName("<b>worker</b>");
        DeliveryHandler failsOnce = delivery -> {
            if (delivery.message().serial() == 7) {
                throw new IllegalStateException("this message cannot be handled");
            }
        };
        try (Worker worker = client.consume("archive", options, failsOnce)) {
            page.await(cell("archive", "state", "caught up")).await(cell("archive", "dead-letters", "1"));
            page.click("[data-group=archive] th a").await(text("#worker-rows bdi", "<b>worker</b>"));
            page.picture(PICTURES.resolve("groups.png"), true);
        }

        page.click("[data-group=archive] [data-column=dead-letters] a")
                .await(text("[data-serial='1'] .payload", "message 6"))
                .picture(PICTURES.resolve("dead-letters.png"), false);
        page.assertNoProblems();
    }

    @Test
    void aGroupShowsWhatItLostToRetention() {
        var created = client.admin()
                .createNamespace(NamespaceSpec.named("short")
                        .withShards(1)
                        .withRetention(Retention.unlimited().withMessagesPerChannel(1)))
                .join();
        client.groups()
                .create(GroupSpec.of("late", "short:*"), GroupStart.earliest())
                .join();
        // One by one, because retention removes whole batches.
        IntStream.range(0, 3).forEach(batch -> publish("short:a", 1));

        open("/groups#group=late", 1280, "light")
                .await("document.querySelector('#settings').textContent.includes('lost to retention2 messages')")
                .assertNoProblems();
        client.groups().delete("late").join();
        client.admin().deleteNamespace("short", created.epoch()).join();
    }

    @Test
    void anOperatorRetriesSkipsAndResetsAGroup() {
        publish("mail.a", 2);
        client.groups()
                .create(
                        GroupSpec.of("mailer", "mail.*").withBackoff(Duration.ofMinutes(10), Duration.ofMinutes(10)),
                        GroupStart.earliest())
                .join();
        AtomicInteger failures = new AtomicInteger();
        DeliveryHandler failsFirst = delivery -> {
            if (delivery.message().serial() == 1) {
                throw new IllegalStateException("failure " + failures.incrementAndGet() + MARKUP);
            }
        };
        Page page = open("/groups#group=mailer", 1280, "light");
        String shows = "document.querySelector('#failing-rows').innerText.includes('failure %d')";
        try (Worker worker = client.consume("mailer", ConsumeOptions.concurrency(1), failsFirst)) {
            page.await(shows.formatted(1))
                    .click("[data-action=retry]")
                    .await(shows.formatted(2))
                    .click("#retry-all")
                    .await(shows.formatted(3));
            page.await("document.querySelector('[data-column=failed]').textContent.startsWith('failed 20')");
            look(page.click("#reset summary"), "failing", 1280);
            look(open("/groups#group=mailer", 390, "light").await(shows.formatted(3)), "failing", 390);
            assertTrue(
                    page.evaluate("document.querySelector('main img') === null").asBoolean());
            page.click("[data-action=skip]").click("#confirm-ok").await(cell("mailer", "state", "caught up"));
        }

        page.click("#reset-earliest").click("#confirm-ok").await(cell("mailer", "lag", "2"));
        page.click("#reset-latest").click("#confirm-ok").await(cell("mailer", "lag", "0"));
        page.fill("#reset-time", newYear(2020))
                .click("#reset-since")
                .click("#confirm-ok")
                .await(cell("mailer", "lag", "2"))
                .assertNoProblems();
    }

    @Test
    void aChannelIsSoughtByTimeAndShowsItsMembers() {
        publish("lounge", 3);
        client.presence("lounge").enter(Payload.of("<b>away</b>")).join();
        Page page = open("/channels#channel=lounge&serial=2", 1280, "light").await(serials("2,1"));
        page.fill("#seek-time", newYear(2999))
                .click("#time-form button")
                .await(text("#messages-problem", "No message was published at or after that time."));
        page.fill("#seek-time", newYear(2020)).click("#time-form button").await(serials("1"));
        page.click("#members summary")
                .await(text("#member-rows td:last-child", "<b>away</b>"))
                .picture(PICTURES.resolve("members.png"), false);
        page.assertNoProblems();
    }

    @ParameterizedTest
    @ValueSource(ints = {1280, 390})
    void anOperatorCreatesATenantWhoseKeySeesOnlyThatTenant(int width) {
        String name = "acme" + width;
        Page page = open("/namespaces", width, "light").click("#create summary");
        page.press("Tab")
                .type(name)
                .tabTo("#create-form [name=stored]")
                .type("5\n")
                .await(text("#name", name));
        client.publish(name + ":lobby", OutgoingMessage.of(new byte[2_000])).join();
        page.click("#change summary").fill("#change-form [name=age]", "1.5").press("Enter");
        page.tabTo("#confirm-ok").press("Enter").await(text("[data-term=age] dd", "36 h"));
        page.await(text("[data-namespace=" + name + "] [data-label=stored]", "2 KiB of 5 MiB"));
        look(page.click("#create summary"), "namespaces", width);

        page.click("nav [href$=keys]")
                .click("#create summary")
                .press("Tab")
                .type(MARKUP)
                .press("Tab")
                .type(name + ":*");
        page.tabTo("[name=history]")
                .press("Space")
                .tabTo("[name=admin]")
                .press("Space")
                .click("[name=audit]");
        page.doubleClick("#create-key").await("document.querySelector('#key-rows').innerText.includes('" + name + "')");
        String key = page.evaluate("document.querySelector('#secret-text').textContent")
                .asString();
        look(page, "keys", width);

        Page tenant = signIn(Page.open(nodeJs, console + "/namespaces", width, 900, "dark"), key)
                .await(text("#summary", "1 namespace"));
        assertEquals("Namespaces,Channels,Groups,Keys,Audit,Sign out", visible(tenant, "nav .button"));
        assertEquals("Change its settings", visible(tenant, "summary"));
        tenant.click("#change summary")
                .click("#change-form [name=presence]")
                .click("#change-form button")
                .click("#confirm-ok");
        tenant.await(text("[data-term=presence] dd", "on"));
        tenant.click("nav [href$=keys]").await(text("#summary", "1 key"));
        tenant.click("nav [href$=audit]").await(text("#record-rows th", "namespace.alter"));
        look(tenant, "audit-of-a-tenant", width);

        page.click("[data-key='" + key.substring(0, key.indexOf('.')) + "'] button")
                .click("#confirm-ok");
        page.await("!document.querySelector('#key-rows').innerText.includes('" + name + "')");
        page.click("nav [href$=audit]")
                .fill("[name=action]", "key")
                .press("Enter")
                .await(text("#record-rows th", "key.revoke"));
        look(page, "audit", width);
        tenant.click("#search")
                .await(
                        "document.querySelector('#problem, #refused').innerText.includes('revoked') || document.querySelector('#sign-in')");
        page.assertNoProblems();
    }

    @Test
    void aKeyThatOnlyReadsIsOfferedNothingElse() {
        publish("support", 2);
        String key = client.admin()
                .createKey(new KeySpec(
                        "support",
                        List.of(new Capability("*", List.of(Permission.HISTORY))),
                        Quota.unlimited(),
                        Optional.empty()))
                .join()
                .text();

        Page page = signIn(Page.open(nodeJs, console + "/keys", 1280, 900, "light"), key)
                .fill("#search", "default:support ");
        page.click("[data-channel='default:support']").await(serials("2,1"));

        assertEquals("Channels,Sign out", visible(page, "nav .button"));
        assertEquals("Go to UTC time,Go,Newer,Older", visible(page, "#browser :is(button, summary)"));
        page.assertNoProblems();
    }

    @Test
    void aDoubleClickPublishesOnceAndTheNewChannelIsListed() {
        Page page = open("/channels#search=fresh&channel=default:fresh", 1280, "light")
                .await(text("#list-note", "No channel matches."));

        page.await(text("#tail-state", "live"))
                .click("#compose summary")
                .fill("#key", "k")
                .fill("#payload", "once")
                .doubleClick("#publish");

        page.await(listed("fresh", "fresh"));
        assertEquals(
                2, client.publish("fresh", OutgoingMessage.of("next")).join().serial());
    }

    @Test
    void deletedTextLeavesBothColumnsAndBothGoToASerial() {
        withTeams(() -> {
            String room = "teams:edited";
            client.rooms().change(room, RoomChange.create()).join();
            publish(room, 3);
            client.publish(room, OutgoingMessage.of("edited").withChange(Change.edit(2)))
                    .join();
            Page page = open("/channels#channel=" + room, 1280, "light")
                    .await(serials("5,4,3,2,1"))
                    .await(folded("4,3,2"));

            page.fill("#seek", "3").press("Enter").await(serials("3,2,1")).await(folded("3,2"));
            page.click("#tail").await(serials("5,4,3,2,1")).await(folded("4,3,2"));
            page.click("[data-folded='2'] [data-action=delete]")
                    .click("#confirm-ok")
                    .await(serials("4,3,1"));
            client.deletions().delete(Deletion.of(room, 4, 4)).join();

            page.await(serials("3,1"))
                    .await(folded("3"))
                    .await(text("#tail-state", "live"))
                    .assertNoProblems();
        });
    }

    @Test
    void aPhoneHasMuteAndBanOnItsScreen() {
        withTeams(() -> {
            fillRoom("teams:phone");
            Page page = open("/channels#channel=teams:phone", 390, "light").click("#room > summary");
            page.await("document.querySelector('[data-action=ban]')?.getBoundingClientRect().right < 390");
            page.evaluate("document.querySelector('#room').scrollIntoView()");
            page.picture(PICTURES.resolve("room-phone.png"), false);
        });
    }

    @Test
    void aDevelopmentNodeShowsHowToPublishAndListen() throws IOException {
        List<Integer> ports = Ports.free(3);
        String endpoint = "127.0.0.1:" + ports.get(1);
        String config = """
        cluster:
          name: dev
          regions: [local]
          nodes: [{id: dev, region: local, zone: a, peer: "127.0.0.1:%d", client: "%s"}]
          namespaces: [{name: default, shards: 1}]
        node: {id: dev, transport: plaintext, edge: {listen: "127.0.0.1:%d"}, dataDirectory: "%s"}
        """.formatted(ports.get(0), endpoint, ports.get(2), directory.resolve("dev"));
        try (EmbeddedCluster dev = EmbeddedCluster.start(List.of(SkeinConfig.parse(config, "dev.yaml")))) {
            Page page = Page.open(
                            nodeJs,
                            "http://" + dev.server("dev").edgeAddress().orElseThrow() + "/console",
                            1280,
                            900,
                            "light")
                    .await(text("#headline", "Skein is running"));
            String shown = page.evaluate("document.body.innerText").asString();
            assertTrue(shown.contains("export SKEIN_ENDPOINTS=" + endpoint), shown);
            assertFalse(shown.contains("region"), shown);
            page.await(SNIPPETS_FIT).picture(PICTURES.resolve("development.png"), false);
            // At this width the lines are too long in any font.
            Page.open(nodeJs, page.evaluate("location.href").asString(), 320, 700, "light")
                    .await(text("#headline", "Skein is running"))
                    .await(SNIPPETS_FIT);
            page.assertNoProblems();
        }
    }

    @Test
    void theLabelsOfAChartAreExactAndFit() {
        String wrongLabels = """
                Promise.all([import('/console/charts.js'), import('/console/dom.js')]).then(([{ Chart }, dom]) => {
                  const place = document.querySelector('#charts');
                  return [dom.milliseconds, (value) => String(Math.round(value))].flatMap((unit) => {
                    const chart = new Chart(place, 'Test', [['value', 'value', 'series-a']], unit, 4);
                    return [0, 5, 23, 4900, 120000].flatMap((value) => {
                      chart.show({ value: [0, value] });
                      const [, half, top] = chart.drawing.querySelectorAll('text');
                      const exact = 2 * parseFloat(half.textContent) === parseFloat(top.textContent);
                      return [half, top].filter((it) => !exact || it.getBBox().x < 0).map((it) => it.textContent);
                    });
                  });
                })""";
        Page page = signIn(Page.open(nodeJs, console, 1280, 900, "light"), ROOT).await(text("#node", "browsed"));

        assertEquals("[]", page.evaluate(wrongLabels).toString());
    }

    @Test
    void theChatShowsACommandThatCreatesItsToken() throws IOException {
        Page page = Page.open(nodeJs, console + "/chat", 1280, 900, "light").awaitFocus("#token");
        page.await(SNIPPETS_FIT).picture(PICTURES.resolve("chat-token.png"), false);
        String command = page.evaluate("document.querySelector('#token-command').innerText")
                .asString();
        String forDevelopment = page.evaluate("document.querySelector('#dev-token-command').innerText")
                .asString();

        page.type(outputOf(command.replace("console-chat", "another")))
                .await("document.querySelector('#refused').innerText.includes('permission subscribe')")
                .type(outputOf(forDevelopment.replace("<the secret>", TOKEN_SECRET)))
                .await(text("#connection", "connected"));

        page.tabTo("#text").type("hello\n").await(serials("1")).assertNoProblems();
    }

    @Test
    void aWrongKeyIsRefusedAndTheClusterPageSharesTheRightOne() {
        Page page = Page.open(nodeJs, console, 1280, 900, "light");

        signIn(page, "root.wrong").await("document.querySelector('#refused')?.innerText.includes('UNAUTHENTICATED')");
        signIn(page, ROOT).await(text("#node", "browsed"));
        page.click("nav [href='/console/channels']").await("document.querySelector('#namespace')?.value === 'default'");

        page.click("#sign-out").click("#credential").assertNoProblems();
    }

    @Test
    void anOperatorManagesARoomAndReadsItsFoldedHistory() {
        withTeams(() -> {
            fillRoom("teams:design");
            manageRoom(open("/channels#channel=teams:design", 1280, "light"));
        });
    }

    @Test
    void spacesAroundAUsersNameAreMarked() {
        withTeams(() -> {
            Rooms rooms = client.rooms().forUser(" ann");
            rooms.change("teams:names", RoomChange.create()).join();
            Stream.of("ann", "ann lee", "ann\u00A0 ")
                    .forEach(user ->
                            rooms.change("teams:names", RoomChange.add(user)).join());
            Page page = open("/channels#channel=teams:names", 1280, "light")
                    .await(text("[data-serial='4'] dd", "add annU+00A0 U+0020"))
                    .await(text("[data-serial='4'] dd .escape", "U+00A0 U+0020"))
                    .await(text("[data-serial='4'] dd:nth-of-type(2)", "U+0020ann"));

            page.click("#room > summary")
                    .await("[...document.querySelectorAll('#participant-rows td:first-child')]"
                            + ".map((cell) => cell.textContent).join() === 'U+0020ann,ann,ann lee,annU+00A0 U+0020'");
            page.tabTo("[data-user=' ann'] [data-action=remove]")
                    .press("Enter")
                    .await(text("#confirm-text", "U+0020ann can no longer read or write teams:names."));
            page.tabTo("#confirm-ok")
                    .press("Enter")
                    .await(text("#room-result", "remove U+0020ann: stored as #5."))
                    .assertNoProblems();
        });
    }

    @Test
    void foldedHistoryFollowsDeletionsAndExpiry() {
        withTeams(() -> {
            String room = "teams:removals";
            client.rooms().change(room, RoomChange.create()).join();
            publish(room, 3);
            Page page = open("/channels#channel=" + room, 1280, "light").await(folded("4,3,2"));
            page.await(text("#tail-state", "live")).tabTo("#tail").press("Enter");
            page.await(text("#tail-state", "paused"));

            client.deletions().delete(Deletion.of(room, 3, 3)).join();
            page.await(folded("4,2"));
            Retention expired = Retention.unlimited().withAge(Duration.ofSeconds(1));
            client.admin()
                    .alterNamespace(NamespaceChange.of("teams").withRetention(expired))
                    .join();

            page.await(text("#folded-rows", "No messages.")).assertNoProblems();
        });
    }

    /** Takes a picture of a page that fits its width, and whose badges can be read. */
    private static void look(Page page, String name, int width) {
        page.await("document.documentElement.scrollWidth <= " + width)
                .picture(PICTURES.resolve(name + "-" + width + ".png"), true);
        assertTrue(page.evaluate("document.querySelector('main :is(img, #bold)') === null")
                .asBoolean());
        page.assertBadgesHaveContrast();
    }

    private static String visible(Page page, String selector) {
        return page.evaluate("[...document.querySelectorAll('" + selector
                        + "')].filter((each) => each.checkVisibility()).map((each) => each.textContent).join()")
                .asString();
    }

    private static void withTeams(Runnable test) {
        var created = client.admin()
                .createNamespace(NamespaceSpec.builder("teams")
                        .shards(1)
                        .changes(true)
                        .rooms(RoomOptions.none().withParticipants(true))
                        .build())
                .join();
        try {
            test.run();
        } finally {
            client.admin().deleteNamespace("teams", created.epoch()).join();
        }
    }

    private static void fillRoom(String room) {
        Rooms ann = client.rooms().forUser("ann");
        ann.change(room, RoomChange.create().withDescription("\"<b id=bold>Design</b>\""))
                .join();
        IntStream.range(100, 150)
                .forEach(i -> ann.change(room, RoomChange.add("user" + i)).join());
        Stream.of(
                        OutgoingMessage.of("draft"),
                        OutgoingMessage.of("final").withChange(Change.edit(52)),
                        OutgoingMessage.of(" text").withChange(Change.append(52)),
                        OutgoingMessage.ofChange(Change.react(52, "<i id=bold>")))
                .forEach(
                        message -> client.publish(room, message.withUser("ann")).join());
    }

    private static void manageRoom(Page page) {
        String bob = "[data-user=bob] ";
        String role = "document.querySelector('" + bob + "[data-column=role]')?.textContent";
        page.await(text("[data-folded='52'] .payload", "final text"));
        client.publish(
                        "teams:design",
                        OutgoingMessage.of("!").withChange(Change.append(52)).withUser("ann"))
                .join();
        page.await(text("[data-folded='52'] .payload", "final text!"));

        page.click("#room > summary");
        page.await(text("#room-summary", "private room, 51 participants, earlier history shown"));
        page.wheel("#participant-table", 2_000).click("#room-next").await(text("#participant-rows td", "user149"));
        page.click("#room-previous").await(text("#participant-rows td", "ann"));
        page.await("document.querySelector('#participant-table').scrollTop === 0");
        page.fill("#room-user", "R14").press("Enter").await(text("#participant-rows td", "user140"));
        page.press("Control+a", "Delete").await(text("#participant-rows td", "ann"));
        page.click("#room-other summary")
                .fill("#room-name", MARKUP)
                .press("Enter")
                .click("#confirm-ok")
                .await("document.querySelector('#participant-rows td').textContent.startsWith('<img')");
        page.fill("#room-name", "bob")
                .press("Tab", "ArrowDown")
                .tabTo("#room-add")
                .press("Enter")
                .tabTo("#confirm-ok")
                .press("Enter");
        page.await(role + " === 'moderator'").await(text("[data-serial='58'] dd", "add bob as moderator"));
        page.doubleClick(bob + "[data-action=mute]").await(role + ".startsWith('moderator, muted until')");
        page.picture(PICTURES.resolve("room.png"), false);
        page.awaitFocus("#participant-table")
                .click(bob + "[data-action=unmute]")
                .await(role + " === 'moderator'");
        page.tabTo(bob + "select").press("ArrowDown", "Tab", "Enter").await(role + " === 'owner'");
        page.click(bob + "[data-action=ban]").click("#confirm-ok").await(role + " === undefined");
        page.click("[data-user=user100] [data-action=remove]").click("#confirm-ok");
        page.await(text("#room-summary", "private room, 51 participants, earlier history shown"));
        page.fill("#room-name", "bob")
                .press("Enter")
                .click("#confirm-ok")
                .await("document.querySelector('#confirm-refused').textContent !== ''");
        page.press("Escape").tabBackTo("#room-list").press("ArrowDown").await(role + " === 'banned'");
        page.click(bob + "[data-action=unban]").await(text("#participant-rows", "Nobody."));
        page.click("#room > summary").picture(PICTURES.resolve("folded.png"), false);
        page.assertNoProblems();
        assertTrue(page.evaluate("document.querySelector('#bold') === null").asBoolean());
    }

    /** Runs a {@code skein} command in a shell, beside the node's configuration. */
    private static String outputOf(String command) throws IOException {
        String skein = "skein() { \"$JAVA_HOME/bin/java\" dev.skein.cli.SkeinCli \"$@\"; }; ";
        ProcessBuilder shell = new ProcessBuilder("sh", "-c", skein + command)
                .directory(directory.toFile())
                .redirectError(ProcessBuilder.Redirect.INHERIT);
        shell.environment().put("JAVA_HOME", System.getProperty("java.home"));
        shell.environment().put("CLASSPATH", System.getProperty("java.class.path"));
        return new String(shell.start().getInputStream().readAllBytes(), UTF_8);
    }

    private static void publish(String channel, int count) {
        IntStream.range(0, count)
                .mapToObj(number -> client.publish(channel, OutgoingMessage.of("message " + number)))
                .toList()
                .forEach(CompletableFuture::join);
    }

    private static Page open(String path, int width, String scheme) {
        return signIn(Page.open(nodeJs, console + path, width, 900, scheme), ROOT)
                .await("document.querySelector('#sign-out') !== null");
    }

    private static Page signIn(Page page, String key) {
        return page.fill("#credential", key).click("#sign-in button");
    }

    /** The keys for 01/01/year, 12:00:00 AM. */
    private static String newYear(int year) {
        return "0101" + year + "120000A";
    }

    private static String payload(Page page, int serial) {
        return page.evaluate("document.querySelector('[data-serial=\"" + serial + "\"] .payload').textContent")
                .asString();
    }

    private static String text(String selector, String text) {
        return "document.querySelector(\"" + selector + "\")?.textContent === '" + text + "'";
    }

    private static String cell(String group, String column, String text) {
        return text("[data-group=" + group + "] [data-column=" + column + "]", text);
    }

    private static String listed(String first, String last) {
        return text("#channel-rows[aria-busy=false] li:first-child bdi", first) + " && "
                + text("#channel-rows li:last-child bdi", last);
    }

    private static String serials(String newestFirst) {
        return "[...document.querySelectorAll('[data-serial]')].map(row => row.dataset.serial).join() === '"
                + newestFirst + "'";
    }

    private static String folded(String newestFirst) {
        return "[...document.querySelectorAll('[data-folded]')].map(row => row.dataset.folded).join() === '"
                + newestFirst + "'";
    }

    private static String between(int newest, int oldest) {
        return serials(String.join(
                ",",
                IntStream.iterate(newest, serial -> serial >= oldest, serial -> serial - 1)
                        .mapToObj(String::valueOf)
                        .toList()));
    }
}
