package dev.skein.systemtests.access;

import static dev.skein.client.BlockingClient.await;
import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.cli.SkeinCli;
import dev.skein.client.Closed;
import dev.skein.client.Credential;
import dev.skein.client.Deletion;
import dev.skein.client.DeletionResult;
import dev.skein.client.Gap;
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
import dev.skein.client.admin.KeySpec;
import dev.skein.client.admin.Namespace;
import dev.skein.client.admin.NamespaceSpec;
import dev.skein.client.admin.Permission;
import dev.skein.client.admin.Presence;
import dev.skein.client.admin.Quota;
import dev.skein.client.admin.Retention;
import dev.skein.server.embedded.EmbeddedCluster;
import dev.skein.server.testing.TestNodes;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Deleting, purging and retention by key on three nodes, through the Java client and the CLI. */
@Timeout(180)
class DeletionIT {

    private static final String ROOT = "root.0123456789abcdef0123456789abcdef";

    @TempDir
    private static Path directory;

    private static EmbeddedCluster nodes;

    /** One per node. */
    private static List<SkeinClient> clients;

    private static SkeinClient client;

    @BeforeAll
    static void start() throws IOException {
        nodes = new TestNodes(directory, "[{name: default, shards: 2}]", "us", "eu", "ap")
                .withNodeOptions(
                        "  access: " + "{rootKey: \"" + Files.writeString(directory.resolve("root"), ROOT) + "\"}")
                .start();
        clients = nodes.endpoints().stream()
                .map(endpoint -> connect(endpoint, ROOT))
                .toList();
        client = clients.get(0);
        eventually(() -> await(client.deletions().preview(Deletion.purge("any"))));
    }

    @AfterAll
    static void stop() {
        clients.forEach(SkeinClient::close);
        nodes.close();
    }

    @Test
    void everyNodeDeletesAndReadersEverywhereGetAGapAndTheNotice() {
        List<Events> attached =
                clients.stream().map(each -> new Events(each, "room")).toList();
        publish("room", "a", "b", "c", "d", "e");
        attached.forEach(events -> events.expect("1 a", "2 b", "3 c", "4 d", "5 e"));

        for (int node = 0; node < 3; node++) {
            DeletionResult result = await(clients.get(node)
                    .deletions()
                    .delete(Deletion.of("room", node + 2).withNotice(OutgoingMessage.of("n"))));
            assertEquals(1, result.messages());
            assertEquals(OptionalLong.of(6 + node), result.noticeSerial());
        }

        attached.forEach(events -> events.expect("6 n", "7 n", "8 n"));
        for (SkeinClient each : clients) {
            new Events(each, "room").expect("1 a", "2-4 DELETED", "5 e", "6 n");
        }
    }

    @Test
    void aPurgeRemovesOnlyWhatItsPreviewCoveredAndTheSerialsContinue() {
        assertEquals(
                0, await(client.deletions().delete(Deletion.purge("purged"))).messages());
        publish("purged", "a", "b");
        assertEquals(
                0,
                await(client.deletions().delete(Deletion.purgeBefore("purged", Instant.EPOCH)))
                        .messages());
        Deletion purge = Deletion.purgeBefore("purged", Instant.now().plusSeconds(3_600));
        DeletionResult preview = await(client.deletions().preview(purge));
        publish("purged", "c");

        assertEquals(preview, await(client.deletions().delete(purge.limitedTo(preview))));

        new Events(client, "purged").expect("1-2 DELETED", "3 c");
    }

    @Test
    void badDeletionsAreRefusedAndChangeNothing() {
        publish("kept", "a");
        OutgoingMessage large = OutgoingMessage.of(new byte[500_000]);

        assertRefused(Reason.INVALID_ARGUMENT, "serial: 2 (expected: at most 1", client, Deletion.of("kept", 1, 2));
        assertRefused(Reason.INVALID_ARGUMENT, "before_serial: 3", client, Deletion.purgeBefore("kept", 3));
        assertRefused(
                Reason.WRONG_EPOCH, "epoch: 5", client, Deletion.purge("kept").withEpoch(5));
        assertRefused(Reason.UNKNOWN_NAMESPACE, "nowhere", client, Deletion.purge("nowhere:kept"));
        assertRefused(
                Reason.MESSAGE_TOO_LARGE,
                "notice",
                client,
                Deletion.purge("kept").withNotice(large));

        new Events(client, "kept").expect("1 a");
    }

    @Test
    void deletingNeedsItsPermissionOnTheChannelAndANoticeNeedsPublish() {
        publish("moderated", "a");
        List<Capability> capabilities = List.of(new Capability("default:moderated", List.of(Permission.DELETE)));
        CreatedKey key = await(
                client.admin().createKey(new KeySpec("moderator", capabilities, Quota.unlimited(), Optional.empty())));
        Deletion deletion = Deletion.of("moderated", 1);

        try (SkeinClient moderator = connect(nodes.endpoints().get(0), key.text())) {
            eventually(() -> await(moderator.deletions().preview(deletion)));
            assertRefused(Reason.PERMISSION_DENIED, "delete", moderator, Deletion.purge("other"));
            assertRefused(Reason.PERMISSION_DENIED, "publish", moderator, deletion.withNotice(OutgoingMessage.of("n")));
            assertEquals(1, await(moderator.deletions().delete(deletion)).messages());
        }
    }

    @Test
    void aLateSubscriberGetsOnlyTheLatestMessagePerKey() {
        create(NamespaceSpec.named("state")
                .withShards(1)
                .withRetention(Retention.unlimited().withLatestPerKey()));
        Events attached = new Events(client, "state:doc");
        skein(0, "publish state:doc --message-key title draft");
        attached.expect("1 title=draft");
        skein(0, "publish state:doc --message-key body text");
        skein(0, "publish state:doc --message-key title final");
        attached.expect("2 body=text", "3 title=final");

        new Events(client, "state:doc").expect("1-1 SUPERSEDED", "2 body=text", "3 title=final");
    }

    @Test
    void aClientOutlivesANamespaceThatIsCreatedAgainWithAnotherShardCount() {
        NamespaceSpec spec = NamespaceSpec.named("reused").withPresence(Presence.on());
        long epoch = create(spec.withShards(3)).epoch();
        Events attached = new Events(client, "reused:0");
        publish("reused:0", "old");
        attached.expect("1 old");
        await(client.presence("reused:0").enter());

        await(client.admin().deleteNamespace("reused", epoch));
        attached.expect("closed UNKNOWN_NAMESPACE");
        create(spec.withShards(2));
        List<CompletableFuture<Receipt>> receipts = IntStream.range(0, 200)
                .mapToObj(i -> client.publish("reused:" + i % 20, OutgoingMessage.of("new")))
                .toList();

        for (int i = 0; i < receipts.size(); i++) {
            assertEquals(i / 20 + 1, await(receipts.get(i)).serial());
        }
        new Events(client, "reused:0").expect("1 new");
        await(client.presence("reused:1").enter());
        assertEquals(1, await(client.presence("reused:1").members()).size());
    }

    @Test
    void theCommandsPreviewDeleteAndPurge() {
        publish("cli", "a", "b", "c", "d");

        assertTrue(skein(0, "delete cli --serial 2-3 --dry-run")
                .contains("would delete 2 messages from default:cli (serials 2 to 3)"));
        assertTrue(skein(2, "delete cli --serial 3-2").contains("--serial: 3-2 (expected:"));
        assertTrue(skein(2, "purge cli --before 0").contains("--before: 0 (expected:"));
        assertTrue(skein(0, "delete cli --serial 3 --notice gone --yes")
                .contains("deleted 1 message from default:cli (serial 3); the notice has serial 5"));
        assertTrue(skein(0, "purge cli --before 2 --yes --json").contains("\"messages\":1"));

        new Events(client, "cli").expect("1-1 DELETED", "2 b", "3-3 DELETED", "4 d", "5 gone");
    }

    private static SkeinClient connect(String endpoint, String key) {
        return SkeinClient.builder()
                .endpoints(List.of(endpoint))
                .followRoutes(false)
                .credential(Credential.apiKey(key))
                .requestTimeout(Duration.ofSeconds(60))
                .publishTimeout(Duration.ofSeconds(60))
                .build();
    }

    private static Namespace create(NamespaceSpec spec) {
        Namespace created = await(client.admin().createNamespace(spec));
        clients.forEach(each -> eventually(() -> each.blocking().describeChannel(spec.name() + ":any")));
        return created;
    }

    private static void publish(String channel, String... texts) {
        for (String text : texts) {
            client.blocking().publish(channel, OutgoingMessage.of(text));
        }
    }

    private static void assertRefused(Reason reason, String text, SkeinClient by, Deletion deletion) {
        SkeinException refused =
                assertThrows(SkeinException.class, () -> await(by.deletions().delete(deletion)));
        assertEquals(reason, refused.reason(), refused::toString);
        assertTrue(refused.toString().contains(text), refused::toString);
    }

    private static String skein(int exitCode, String command) {
        StringWriter printed = new StringWriter();
        String options = " --endpoints " + nodes.endpoints().get(0) + " --timeout 60s --api-key " + ROOT;
        int actual =
                SkeinCli.execute(new PrintWriter(printed), new PrintWriter(printed), (command + options).split(" "));
        assertEquals(exitCode, actual, printed::toString);
        return printed.toString();
    }

    /** A subscription from serial 1, with each event as a line. */
    private static final class Events {

        private final Queue<String> lines = new ConcurrentLinkedQueue<>();

        Events(SkeinClient client, String channel) {
            await(client.subscribe(channel, SubscribeOptions.fromSerial(1), this::add)
                    .started());
        }

        private void add(SubscriptionEvent event) {
            if (event instanceof Message message) {
                lines.add(message.serial() + " "
                        + message.key().map(key -> key + "=").orElse("") + message.text());
            } else if (event instanceof Gap gap) {
                lines.add(gap.firstSerial() + "-" + gap.lastSerial() + " " + gap.cause());
            } else if (event instanceof Closed closed) {
                closed.cause().ifPresent(cause -> lines.add("closed " + cause.reason()));
            }
        }

        void expect(String... next) {
            for (String line : next) {
                eventually(() -> assertNotNull(lines.peek(), line));
                assertEquals(line, lines.remove());
            }
        }
    }
}
