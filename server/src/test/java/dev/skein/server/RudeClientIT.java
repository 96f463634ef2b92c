package dev.skein.server;

import static java.util.stream.Collectors.toMap;
import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.server.testing.TestNodes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Clients that drip, flood and talk nonsense, many at once: each gets its end, and a chat goes on beside them. */
@Timeout(180)
@Tag("slow")
class RudeClientIT {

    private static final int OF_EACH = 10;

    /** Who floods says so much before he takes a breath: the server shares the test's cores. */
    private static final int AT_ONCE = 100;

    /** Of 64 bytes, so that the size limit is reached long before the deadline for connecting. */
    private static final String FRAGMENT = "00c000000000" + "20".repeat(64);

    private static final String POST = "POST /emulation HTTP/1.1\r\nHost: localhost\r\nContent-Length: ";

    private record Rudeness(String name, String end, RudeClient client) {}

    private static final List<Rudeness> ALL = List.of(
            new Rudeness("says nothing", "closed", RudeClient.http("", "", 0)),
            new Rudeness("drips a header", "closed", RudeClient.http("GET / HTTP/1.1\r\nX: ", "a", 200)),
            new Rudeness("drips a body", "closed", RudeClient.http(POST + "9999\r\n\r\n", "a", 200)),
            new Rudeness(
                    "has headers without end",
                    "400",
                    RudeClient.http("GET / HTTP/1.1\r\n", "X: a\r\n".repeat(AT_ONCE), 1)),
            new Rudeness("speaks another protocol", "400", RudeClient.http("EHLO mail.example\r\n\r\n", "", 0)),
            new Rudeness("announces too much", "413", RudeClient.http(POST + "99999999\r\n\r\n", "", 0)),
            new Rudeness("upgrades and doesn't connect", "3502", RudeClient.webSocket("", "", 0)),
            new Rudeness("drips a frame", "3502", RudeClient.webSocket("81fe03e800000000", "20", 200)),
            new Rudeness(
                    "fragments without end", "1009", RudeClient.webSocket("018000000000", FRAGMENT.repeat(AT_ONCE), 1)),
            new Rudeness("masks nothing", "1002", RudeClient.webSocket("81027b7d", "", 0)),
            new Rudeness("sets a bit without a meaning", "1002", RudeClient.webSocket("c182000000007b7d", "", 0)),
            new Rudeness("pings without end", "3013", RudeClient.webSocket("", "898000000000".repeat(AT_ONCE), 1)));

    @TempDir
    static Path directory;

    private static List<SkeinServer> nodes = List.of();

    @BeforeAll
    static void start() {
        nodes = new TestNodes(directory, "[{name: chat, shards: 1}]", "us", "eu", "ap")
                .withNodeOptions("  edge: {listen: \"127.0.0.1:0\"}\n")
                .startAll();
    }

    @AfterAll
    static void stop() {
        TestNodes.stopAll(nodes);
    }

    @Test
    void theRudeAreSentAwayAndTheOthersGoOn() {
        String address = nodes.get(0).edgeAddress().orElseThrow();
        try (EdgeClient polite = EdgeClient.connected(address)) {
            polite.ask("subscribe", "{\"channel\":\"chat:hall\"}");
            var ends = endsAt(address);
            for (int said = 1; !ends.isDone(); said++) {
                String request = "{\"channel\":\"chat:hall\",\"data\":{\"n\":" + said + "}}";
                JsonNode answer = polite.ask("publish", request);
                assertTrue(answer.has("publish"), answer::toString);
                assertEquals(said, polite.publication().at("/data/n").asInt());
            }
            assertEquals(
                    new TreeMap<>(ALL.stream().collect(toMap(Rudeness::name, each -> Set.of(each.end)))),
                    new TreeMap<>(ends.join()));
        }
    }

    /** What each client heard at its end; all come at once. */
    private static CompletableFuture<Map<String, Set<String>>> endsAt(String address) {
        ExecutorService threads = Executors.newCachedThreadPool();
        Map<String, List<CompletableFuture<String>>> ends = ALL.stream()
                .collect(toMap(
                        Rudeness::name,
                        each -> IntStream.range(0, OF_EACH)
                                .mapToObj(
                                        any -> CompletableFuture.supplyAsync(() -> end(each.client, address), threads))
                                .toList()));
        threads.shutdown();
        return CompletableFuture.allOf(
                        ends.values().stream().flatMap(List::stream).toArray(CompletableFuture[]::new))
                .thenApply(done -> ends.entrySet().stream()
                        .collect(toMap(
                                Map.Entry::getKey,
                                each -> each.getValue().stream()
                                        .map(CompletableFuture::join)
                                        .collect(toSet()))));
    }

    private static String end(RudeClient client, String address) {
        try {
            return client.endAt(address);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
