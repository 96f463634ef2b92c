package dev.skein.systemtests.edge;

import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.skein.client.HistoryPage;
import dev.skein.client.HistoryQuery;
import dev.skein.client.SkeinClient;
import dev.skein.client.admin.NamespaceSpec;
import dev.skein.client.admin.Presence;
import dev.skein.client.admin.Preset;
import dev.skein.client.admin.RoomOptions;
import dev.skein.client.groups.GroupSpec;
import dev.skein.client.groups.GroupStart;
import dev.skein.client.groups.Webhook;
import dev.skein.local.process.Ports;
import dev.skein.systemtests.access.Issuer;
import dev.skein.systemtests.faults.browsers.ClientJs;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Installs client-js from {@code npm pack}, and runs it in Node.js and Chromium against three regions. */
@Timeout(300)
@Tag("slow")
class ClientJsSystemTest {

    private static final Path HOME = Path.of("target", "sdk-client-js").toAbsolutePath();
    private static final String WEBHOOK_SECRET = "whsec_" + "A".repeat(32);

    private static final List<String> FILES = List.of(
            "client-js.html",
            "client-js-setup.mjs",
            "client-js-link.mjs",
            "client-js.test.mjs",
            "client-js-pages.test.mjs",
            "client-js-rooms.test.mjs",
            "client-js-participants.test.mjs",
            "client-js-react.test.mjs",
            "client-js-links.test.mjs");

    private static EdgeCluster cluster;
    private static NodeJs browser;
    private static HttpServer files;
    private static SkeinClient grpc;
    private static boolean hasChromium;

    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        assumeTrue(NodeJs.isThere(), "Node.js and npm are not on the PATH");
        browser = NodeJs.start("browser.js", "client-js");
        Path built = ClientJs.build(data.resolve("client-js"));
        String archive = ClientJs.run(built, "npm", "pack", "--silent", "--ignore-scripts")
                .strip();
        ClientJs.run(
                HOME,
                "npm",
                "install",
                "--no-save",
                "--ignore-scripts",
                "--no-audit",
                built.resolve(archive).toString());
        for (String file : FILES) {
            try (InputStream in = NodeJs.class.getResourceAsStream("/sdk/" + file)) {
                Files.write(HOME.resolve(file), in.readAllBytes());
            }
        }
        files = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        files.createContext("/", ClientJsSystemTest::serve);
        files.start();
        hasChromium = Page.launch(browser).isPresent();
        cluster = EdgeCluster.start(data);
        grpc = cluster.grpc("ap");
        grpc.admin()
                .createNamespace(NamespaceSpec.named("rooms").withShards(1).withChanges())
                .join();
        grpc.admin()
                .createNamespace(NamespaceSpec.builder("teams")
                        .shards(2)
                        .changes(true)
                        .presence(Presence.on())
                        .rooms(RoomOptions.none().withParticipants(true))
                        .build())
                .join();
        RoomOptions limits =
                Preset.LIVE.rooms().withSlowMode(Duration.ofHours(1)).withMarkerInterval(Duration.ofMillis(500));
        grpc.admin()
                .createNamespace(NamespaceSpec.builder("live")
                        .shards(1)
                        .preset(Preset.LIVE)
                        .rooms(limits)
                        .build())
                .join();
    }

    private static void serve(HttpExchange exchange) throws IOException {
        try (exchange) {
            Path file = HOME.resolve(exchange.getRequestURI().getPath().substring(1))
                    .normalize();
            boolean found = file.startsWith(HOME) && Files.isRegularFile(file);
            exchange.getResponseHeaders()
                    .set("Content-Type", file.toString().endsWith("js") ? "text/javascript" : "text/html");
            exchange.sendResponseHeaders(found ? 200 : 404, 0);
            if (found) {
                Files.copy(file, exchange.getResponseBody());
            }
        }
    }

    @AfterEach
    void closePages() {
        if (hasChromium) {
            Page.closeAll(browser);
        }
    }

    @AfterAll
    static void stop() throws Exception {
        for (AutoCloseable each : Arrays.asList(grpc, browser, cluster)) {
            if (each != null) {
                each.close();
            }
        }
        if (files != null) {
            files.stop(0);
        }
    }

    @Test
    void bothEntryPointsWorkInNodeJs() throws Exception {
        grpc.groups()
                .create(
                        GroupSpec.of("hook", "default:hooked")
                                .withWebhook(Webhook.to("http://127.0.0.1:" + cluster.webhookPort)
                                        .withSecret(WEBHOOK_SECRET)),
                        GroupStart.earliest())
                .join();

        runInNodeJs("client-js.test.mjs");

        assertEquals(List.of("ann \"é\""), stored("hooked"));
    }

    @Test
    void anOpenRoomEqualsTheFoldedHistory() throws Exception {
        runInNodeJs("client-js-rooms.test.mjs");
    }

    @Test
    void roomsAndRoomListsFollowTheirParticipants() throws Exception {
        runInNodeJs("client-js-participants.test.mjs");
    }

    @Test
    void theHooksWorkUnderStrictModeAndOnAServer() throws Exception {
        runInNodeJs("client-js-react.test.mjs");
    }

    @Test
    void itWorksAsPagesUseIt() throws Exception {
        runInNodeJs("client-js-pages.test.mjs");
    }

    @Test
    void itWorksOnSlowAndRestrictedLinks() throws Exception {
        runInNodeJs("client-js-links.test.mjs");
    }

    private static void runInNodeJs(String file) throws Exception {
        String settings = new ObjectMapper()
                .writeValueAsString(Map.of(
                        "gateways",
                        List.of(url("us"), url("eu")),
                        "deadGateway",
                        "http://127.0.0.1:" + Ports.free(1).get(0),
                        "apiKey",
                        EdgeCluster.ROOT,
                        "jwks",
                        cluster.issuer().jwks(),
                        "audience",
                        Issuer.AUDIENCE,
                        "webhookPort",
                        cluster.webhookPort,
                        "webhookSecret",
                        WEBHOOK_SECRET));

        String report = ClientJs.run(HOME, "node", "--test-reporter=tap", file, settings);

        assertTrue(report.contains("# fail 0"), report);
    }

    @Test
    void unansweredMessagesSurviveAReload() throws IOException {
        Page ann = open("ann", "eu", "reload");
        // The first message is sent, but the page never sees a response.
        ann.evaluate(
                "Object.defineProperty(MessageEvent.prototype, 'data', {get: () => '{\"id\":999999}'}), write(), write(), write(), 0");
        eventually(() -> assertFalse(stored("reload").isEmpty()));

        ann.reload().await("window.restored === 3");

        assertTranscript(ann, "reload", 3);
        assertWrote("ann", 3, "reload");
    }

    @Test
    void moreHttpStreamsThanTheBrowserHasConnectionsAllSendAndReceive() throws IOException {
        Page ann = open("ann", "eu", "streams");

        ann.evaluate("window.streams = Array.from({length: 8}, (_, i) => openStream(i)), 0");

        ann.await("streams.every((received) => received.length === 8)");
        assertTranscript(ann, "streams", 8);
    }

    private static Page open(String user, String region, String channel) throws IOException {
        assumeTrue(hasChromium, "there is no Chromium for this machine");
        String query = "?gateway=%s&region=%s&user=%s&channel=%s&token=%s"
                .formatted(url(region), region, user, channel, cluster.issuer().token(user, 3_600));
        Page page = Page.open(
                browser,
                "http://127.0.0.1:" + files.getAddress().getPort() + "/client-js.html" + query,
                800,
                600,
                "light");
        awaitRegion(page.await("'write' in window"), region);
        page.evaluate("subscription.started");
        return page;
    }

    private static void awaitRegion(Page page, String region) {
        eventually(
                Duration.ofMinutes(2),
                () -> assertEquals(region, page.evaluate("client.status.region").asString()));
    }

    private static void assertTranscript(Page page, String channel, int messages) {
        page.await("client.pending().length === 0 && transcript.length >= " + messages);
        assertEquals(
                stored(channel),
                page.evaluate("transcript")
                        .valueStream()
                        .map(JsonNode::asString)
                        .toList());
        page.assertNoProblems();
    }

    private static void assertWrote(String user, int messages, String channel) {
        assertEquals(
                IntStream.range(0, messages).mapToObj(i -> user + " " + i).toList(),
                stored(channel).stream().filter(line -> line.startsWith(user)).toList());
    }

    private static List<String> stored(String channel) {
        List<String> lines = new ArrayList<>();
        for (var query = Optional.of(HistoryQuery.oldestFirst(channel).withLimit(1_000)); query.isPresent(); ) {
            HistoryPage page = grpc.blocking().history(query.get());
            page.messages()
                    .forEach(message -> lines.add(message.author().orElseThrow().user() + " " + message.text()));
            query = page.next();
        }
        return lines;
    }

    private static String url(String region) throws IOException {
        return "http://" + cluster.edge(region);
    }
}
