package dev.skein.systemtests.access;

import static dev.skein.core.testing.Eventually.eventually;
import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.cli.SkeinCli;
import dev.skein.client.Closed;
import dev.skein.client.ConnectionEvent;
import dev.skein.client.ConsumeOptions;
import dev.skein.client.Credential;
import dev.skein.client.Delivery;
import dev.skein.client.Message;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.Reason;
import dev.skein.client.Receipt;
import dev.skein.client.SkeinClient;
import dev.skein.client.SkeinException;
import dev.skein.client.SubscribeOptions;
import dev.skein.client.SubscriptionEvent;
import dev.skein.client.admin.Capability;
import dev.skein.client.admin.CreatedKey;
import dev.skein.client.admin.EdgeGrant;
import dev.skein.client.admin.EdgeOptions;
import dev.skein.client.admin.KeySpec;
import dev.skein.client.admin.NamespaceChange;
import dev.skein.client.admin.PayloadFormat;
import dev.skein.client.admin.Permission;
import dev.skein.client.admin.Quota;
import dev.skein.server.embedded.EmbeddedCluster;
import dev.skein.server.testing.TestNodes;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

class AccessClientIT {

    private static final String ROOT = "root.0123456789abcdef0123456789abcdef";
    private static final Issuer ISSUER = new Issuer("a secret of 32 bytes, shared....");
    private static final Issuer SERVICES = new Issuer("the secret of services, 32 bytes");
    private static final ObjectMapper JSON = new ObjectMapper();

    @TempDir
    private static Path directory;

    private static EmbeddedCluster nodes;

    @BeforeAll
    static void start() throws IOException {
        Path root = Files.writeString(directory.resolve("root"), ROOT);
        Path jwks = Files.writeString(directory.resolve("jwks"), ISSUER.jwks());
        Path services = Files.writeString(directory.resolve("services"), SERVICES.jwks());
        nodes = new TestNodes(directory, "[{name: default, shards: 2}]", "us", "eu", "ap")
                .withNodeOptions("  access: " + "{rootKey: \""
                        + root + "\", tokens: {jwks: \"" + jwks + "\", audience: " + Issuer.AUDIENCE
                        + ", lifetimeMax: 1h}, issuers: [{jwks: \"" + services + "\", audience: " + Issuer.AUDIENCE
                        + ", holders: services}]}")
                .start();
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    @Test
    void aDeniedPublishAndADeniedSubscriptionFailForGood() {
        CreatedKey key = create(
                new KeySpec("writes", allow("default:open", Permission.PUBLISH), Quota.unlimited(), Optional.empty()));
        try (SkeinClient client = client(Credential.apiKey(key.text()))) {
            publish(client, "open");
            assertEquals(Reason.PERMISSION_DENIED, failure(client.publish("shut", OutgoingMessage.of("x"))));
            Queue<SubscriptionEvent> events = new ConcurrentLinkedQueue<>();
            client.subscribe("open", SubscribeOptions.fromLatest(), events::add);
            eventually(() -> {
                Closed closed = assertInstanceOf(Closed.class, events.peek());
                assertEquals(
                        Optional.of(Reason.PERMISSION_DENIED), closed.cause().map(SkeinException::reason));
            });
            publish(client, "open");
        }
    }

    @Test
    @Tag("slow")
    void aSessionOutlivesItsTokensWhenTheSupplierHasNewOnes() {
        for (int round = 0; ; round++) {
            List<JsonNode> before = terms();
            try {
                holdADeliveryAcrossTwoTokens("tokens" + round);
                return;
            } catch (CompletionException failed) {
                // A lease also ends with its shard's leadership. Such a round says nothing about tokens.
                if (round == 2 || terms().equals(before)) {
                    throw failed;
                }
            }
        }
    }

    private static List<JsonNode> terms() {
        return cli("status", "--shards").findValues("term");
    }

    private void holdADeliveryAcrossTwoTokens(String name) {
        AtomicInteger asked = new AtomicInteger();
        cli("groups", "create", name, "--channels", name);
        try (SkeinClient client = client(() -> {
            asked.incrementAndGet();
            return Credential.token(SERVICES.token("worker", 6));
        })) {
            publish(client, name);
            Queue<Delivery> deliveries = new ConcurrentLinkedQueue<>();
            Queue<Message> followed = new ConcurrentLinkedQueue<>();
            ConsumeOptions manual =
                    ConsumeOptions.concurrency(1).withManualAcknowledgement().withCloseTimeout(Duration.ofMillis(1));
            client.consume(name, manual, deliveries::add);
            client.subscribePattern(name + "*", SubscribeOptions.fromEarliest(), followed::add);
            eventually(() -> assertEquals(1, deliveries.size()));
            int atFirst = asked.get();
            eventually(() -> assertTrue(asked.get() >= atFirst + 2, asked::toString));
            publish(client, name);
            assertEquals(1, client.stats().sessions());
            // Only the stream that received a delivery can acknowledge it.
            deliveries.element().acknowledge().join();
            eventually(() -> assertEquals(2, followed.size()));
        }
    }

    @Test
    void aClientWhoseTokenExpiredAttachesAgainWithTheNext() {
        String first = token(3);
        Queue<ConnectionEvent> events = new ConcurrentLinkedQueue<>();
        try (SkeinClient client = client(() -> Credential.token(hasExpired(events) ? token(600) : first))) {
            client.onConnection(events::add);
            publish(client, "expiring");
            eventually(() -> assertTrue(hasExpired(events), events::toString));
            publish(client, "expiring");
        }
    }

    @Test
    void aRevokedKeyLetsNobodyIn() {
        CreatedKey key = create(new KeySpec(
                "to be revoked", allow("default:*", Permission.PUBLISH), Quota.unlimited(), Optional.empty()));
        Queue<ConnectionEvent> events = new ConcurrentLinkedQueue<>();
        try (SkeinClient client = client(Credential.apiKey(key.text()))) {
            client.onConnection(events::add);
            publish(client, "revoked");
            JsonNode revoked = cli("keys", "revoke", key.key().id());
            assertEquals(key.key().id(), revoked.path("revoked").stringValue());
            eventually(() -> assertTrue(
                    events.stream()
                            .anyMatch(event -> event instanceof ConnectionEvent.Disconnected lost
                                    && lost.node().isPresent()
                                    && lost.cause().reason() == Reason.UNAUTHENTICATED),
                    events::toString));
            assertFalse(client.stats().node().isPresent());
        }
    }

    @Test
    void aClientOverItsQuotaSlowsDownAndLosesNothing() {
        CreatedKey key = create(
                new KeySpec("slow", allow("default:*", Permission.PUBLISH), new Quota(200, 0, 0), Optional.empty()));
        try (SkeinClient client = client(Credential.apiKey(key.text()))) {
            List<CompletableFuture<Receipt>> receipts = new ArrayList<>();
            for (int round = 0; round < 20; round++) {
                for (int i = 0; i < 25; i++) {
                    receipts.add(client.publish("slow", OutgoingMessage.of("m")));
                }
                receipts.get(round * 25).join();
            }
            long serial = 0;
            for (CompletableFuture<Receipt> receipt : receipts) {
                assertEquals(++serial, receipt.join().serial());
            }
            assertTrue(client.stats().publishesResent() > 0, "the quota was met");
        }
    }

    @Test
    void keysAreMadeAndListedFromTheCommandLine() {
        JsonNode made = cli("keys", "create", "--allow", "publish,subscribe=default:cli.*", "--label", "cli");
        JsonNode listed = cli("keys", "list").path("keys");

        String id = made.path("id").stringValue();
        JsonNode found = null;
        for (JsonNode each : listed) {
            found = each.path("id").stringValue().equals(id) ? each : found;
        }
        assertEquals(
                "default:cli.*",
                found.path("capabilities").path(0).path("channels").stringValue());
        assertFalse(listed.toString().contains(made.path("key").stringValue().substring(17)));
        try (SkeinClient client = client(Credential.apiKey(made.path("key").stringValue()))) {
            publish(client, "cli.1");
            assertEquals(Reason.PERMISSION_DENIED, failure(client.publish("cli", OutgoingMessage.of("x"))));
        }
    }

    private static boolean hasExpired(Queue<ConnectionEvent> events) {
        return events.stream()
                .anyMatch(event -> event instanceof ConnectionEvent.Disconnected lost
                        && lost.cause().reason() == Reason.CREDENTIAL_EXPIRED);
    }

    private static void publish(SkeinClient client, String channel) {
        client.publish(channel, OutgoingMessage.of("x")).join();
    }

    private static Reason failure(CompletableFuture<?> call) {
        CompletionException failed = assertThrows(CompletionException.class, call::join);
        return assertInstanceOf(SkeinException.class, failed.getCause()).reason();
    }

    private static List<Capability> allow(String channels, Permission... permissions) {
        return List.of(new Capability(channels, List.of(permissions)));
    }

    /** Makes a key and waits until every node knows it. */
    private static CreatedKey create(KeySpec spec) {
        try (SkeinClient root = client(Credential.apiKey(ROOT))) {
            CreatedKey created = root.admin().createKey(spec).join();
            for (String endpoint : nodes.endpoints()) {
                eventually(() -> assertTrue(root.adminAt(endpoint).keys().join().contains(created.key())));
            }
            return created;
        }
    }

    @Test
    void aJsonNamespaceRefusesOnlyThePublishesThatAreNotJson() {
        JsonNode created = cli("namespaces", "create", "web", "--shards", "1", "--payload", "json");
        assertEquals("JSON", created.at("/namespaces/0/payload").asString(), created::toString);
        try (SkeinClient root = client(Credential.apiKey(ROOT))) {
            eventually(() -> root.publish("web:ready", OutgoingMessage.of("{}")).join());
            var before = root.publish("web:room", OutgoingMessage.of("1"));
            var refused = root.publish("web:room", OutgoingMessage.of("hello"));
            var after = root.publish("web:room", OutgoingMessage.of("2"));

            Throwable failure =
                    assertThrows(CompletionException.class, refused::join).getCause();
            assertTrue(failure.getMessage().contains("JSON, which namespace web requires"), failure::getMessage);
            assertEquals(before.join().serial() + 1, after.join().serial());
            NamespaceChange anyBytes = NamespaceChange.of("web").withPayload(PayloadFormat.ANY);
            assertEquals(
                    PayloadFormat.ANY,
                    root.admin().alterNamespace(anyBytes).join().spec().payload());
        }
    }

    @Test
    void aPresetIsSetOverriddenAndAdoptedByTheCommandLine() {
        JsonNode created = cli(
                        "namespaces", "create", "stream", "--shards", "1", "--preset", "live", "--slow-mode", "0")
                .at("/namespaces/0");
        assertEquals("JSON true 0 30000 true", describe(created));

        JsonNode slowed = cli("namespaces", "update", "stream", "--slow-mode", "stream:final=10s")
                .at("/namespaces/0");
        assertEquals(describe(created), describe(slowed));
        assertEquals(10_000, slowed.at("/rooms/slowModeMsByChannel/final").asInt());

        cli("namespaces", "create", "older", "--shards", "1");
        assertEquals(
                "JSON true 0 1000 true",
                describe(
                        cli("namespaces", "update", "older", "--preset", "chat").at("/namespaces/0")));
    }

    @Test
    void theCommandLineSendsMessagesSinglyIfAUserMaySendOnlyAFewAtOnce() {
        cli("namespaces", "create", "paced", "--shards", "1", "--user-writes-per-second", "2");
        List<String> arguments = new ArrayList<>(List.of("publish", "paced:a"));
        arguments.addAll(Collections.nCopies(11, "hello"));

        Said receipts = sayWith("--token", ISSUER.token("ann", 600, "paced:*", "\"publish\""), arguments);

        assertEquals(11, receipts.out.lines().count(), receipts::toString);
        assertEquals(
                11,
                say("history", "paced:a")
                        .out
                        .lines()
                        .filter(line -> line.contains("hello"))
                        .count());
    }

    private static String describe(JsonNode namespace) {
        return Stream.of(
                        "/payload",
                        "/changes",
                        "/rooms/slowModeMs",
                        "/rooms/markerIntervalMs",
                        "/rooms/ephemeralInMemory")
                .map(pointer -> namespace.at(pointer).asString())
                .collect(Collectors.joining(" "));
    }

    @Test
    void whatClientsOfTheEdgeMayDoIsSetByTheCommandLine() {
        JsonNode created = cli("namespaces", "create", "rooms", "--shards", "1", "--edge-publish", "SUBSCRIBERS")
                .at("/namespaces/0/edge");
        assertEquals("SUBSCRIBERS", created.path("publish").asString(), created::toString);
        assertEquals("ANYONE", created.path("history").asString(), "nothing was said of it");

        JsonNode altered = cli("namespaces", "alter", "rooms", "--edge-history", "OFF", "--edge-user-limited", "true")
                .at("/namespaces/0/edge");
        assertEquals("SUBSCRIBERS", altered.path("publish").asString(), altered::toString);
        assertEquals("OFF", altered.path("history").asString(), altered::toString);
        assertTrue(altered.path("userLimited").asBoolean(), altered::toString);
        try (SkeinClient root = client(Credential.apiKey(ROOT))) {
            EdgeOptions none = EdgeOptions.defaults();
            EdgeOptions contradicting = new EdgeOptions(
                    none.subscribe(),
                    none.publish(),
                    none.presence(),
                    none.history(),
                    none.positioning(),
                    EdgeGrant.ALWAYS,
                    none.differences(),
                    none.payload(),
                    none.userLimited());
            assertEquals(
                    Reason.INVALID_ARGUMENT,
                    failure(root.admin()
                            .alterNamespace(NamespaceChange.of("rooms").withEdge(contradicting))));
        }
    }

    private static SkeinClient client(Credential credential) {
        return client(() -> credential);
    }

    private static SkeinClient client(Supplier<Credential> credentials) {
        return SkeinClient.builder()
                .endpoints(nodes.endpoints())
                .credentials(credentials)
                .publishTimeout(Duration.ofSeconds(20))
                .build();
    }

    @Test
    void theResumeTokenOfTheCommandLineGoesOnAfterTheLastMessagePrinted() {
        try (SkeinClient root = client(Credential.apiKey(ROOT))) {
            for (int i = 0; i < 300; i++) {
                publish(root, "long");
            }
        }
        Said first = say("subscribe", "long", "--from-serial", "1", "--count", "10");
        assertEquals(10, first.out.lines().count());
        String token = first.err.strip().replace("resume token: ", "");
        JsonNode next = json(say("subscribe", "long", "--resume", token, "--count", "1"));
        assertEquals(11, next.path("serial").asLong(), next::toString);
    }

    @Test
    void theCommandLineNamesEveryChannelOfAllShards() {
        List<String> names = IntStream.range(0, 20).mapToObj(i -> "listed-" + i).toList();
        try (SkeinClient root = client(Credential.apiKey(ROOT))) {
            names.forEach(name -> publish(root, name));
        }
        assertEquals(
                names.stream().map(name -> "default:" + name).collect(toSet()),
                say("channels", "default:listed-")
                        .out
                        .lines()
                        .map(line -> json(new Said(line, "")).path("channel").asString())
                        .collect(toSet()));
    }

    private static JsonNode cli(String... arguments) {
        return json(say(arguments));
    }

    private record Said(String out, String err) {}

    private static JsonNode json(Said said) {
        try {
            return JSON.readTree(said.out);
        } catch (JacksonException noJson) {
            throw new AssertionError(said.out, noJson);
        }
    }

    private static Said say(String... arguments) {
        return sayWith("--api-key", ROOT, List.of(arguments));
    }

    private static Said sayWith(String flag, String credential, List<String> arguments) {
        List<String> all = new ArrayList<>(arguments);
        all.addAll(List.of("--json", flag, credential, "--endpoints", String.join(",", nodes.endpoints())));
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int exit = SkeinCli.execute(new PrintWriter(out, true), new PrintWriter(err, true), all.toArray(String[]::new));
        assertEquals(0, exit, err::toString);
        return new Said(out.toString(), err.toString());
    }

    private static String token(int seconds) {
        return ISSUER.token("ann", seconds);
    }
}
