package dev.skein.systemtests.backend;

import static dev.skein.core.testing.Eventually.eventually;
import static dev.skein.systemtests.backend.BackendCluster.ROOT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.backup.Backups;
import dev.skein.backup.model.BackupOptions;
import dev.skein.backup.model.RestoreOptions;
import dev.skein.client.BlockingClient;
import dev.skein.client.ConsumeOptions;
import dev.skein.client.Credential;
import dev.skein.client.Deletion;
import dev.skein.client.HistoryQuery;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.Reason;
import dev.skein.client.RoomChange;
import dev.skein.client.SkeinClient;
import dev.skein.client.SkeinException;
import dev.skein.client.groups.GroupSpec;
import dev.skein.client.groups.GroupStart;
import dev.skein.systemtests.faults.browsers.ClientJs;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** A backend with many customers, from onboarding over HTTP to offboarding. */
@Timeout(240)
class TenantsIT {

    @TempDir
    private static Path directory;

    private static BackendCluster cluster;

    @BeforeAll
    static void start() throws IOException {
        cluster = new BackendCluster(directory, "", "");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void oneTenantFillsItsQuotaAndLeavesWhileAnotherChats() throws Exception {
        String acme = onboard("acme", "'stored_bytes':20000");
        String globex = onboard("globex", "");
        BlockingClient acmeAnn = annIn("acme");
        BlockingClient globexAnn = annIn("globex");
        List<String> expected = new ArrayList<>();
        Consumer<String> globexChats = text -> {
            globexAnn.publish("globex:lobby", OutgoingMessage.of(text));
            expected.add(text);
        };
        globexChats.accept("before");

        String text = "{\"text\":\"" + "x".repeat(4_000) + "\"}";
        SkeinException full = assertThrows(
                SkeinException.class,
                () -> IntStream.range(0, 8).forEach(_ -> acmeAnn.publish("acme:lobby", OutgoingMessage.of(text))));
        assertEquals(Reason.STORAGE_QUOTA_EXCEEDED, full.reason());
        assertTrue(full.getMessage().contains("quota.storedBytes"), full.getMessage());
        assertEquals(
                106,
                cluster.call(acme, "publish", "{'channel':'acme:lobby','data':1}")
                        .at("/error/code")
                        .asInt());
        assertTrue(usage(acme).get("stored_bytes").asLong() >= 20_000);
        assertTrue(usage(globex).get("stored_bytes").asLong() < 1_000);
        globexChats.accept("while acme is full");

        Path export = directory.resolve("acme.jsonl");
        assertEquals(0, skein(acme, "export", "acme", export.toString()));
        assertEquals(
                5,
                Files.readAllLines(export).stream()
                        .filter(line -> line.contains("xxxx"))
                        .count());
        assertNotEquals(
                0,
                skein(
                        acme,
                        "export",
                        "globex",
                        directory.resolve("globex.jsonl").toString()));

        cluster.ok(acme, "history_remove", "{'channel':'acme:lobby'}");
        eventually(() -> assertTrue(usage(acme).get("stored_bytes").asLong() < 1_000));
        acmeAnn.publish("acme:lobby", OutgoingMessage.of("there is room again"));

        cluster.ok(ROOT, "admin/delete_namespace", "{'name':'acme'}");
        globexChats.accept("after");
        assertEquals(expected, texts(globexAnn, "globex:lobby"));

        onboard("acme", "");
        assertTrue(cluster.call(acme, "admin/list_keys", "{}").has("reason"), "the key of the earlier tenant");
    }

    @Test
    void erasingAUserLeavesTheirNamesakeInAnotherTenant() {
        String initech = onboard("initech", "");
        onboard("hooli", "");
        BlockingClient erased = annIn("initech");
        BlockingClient namesake = annIn("hooli");
        erased.publish("initech:lobby", OutgoingMessage.of("forget me"));
        cluster.ok(ROOT, "admin/alter_namespace", "{'name':'initech','quota':{'stored_bytes':1}}");
        eventually(() -> assertEquals(
                106,
                cluster.call(initech, "publish", "{'channel':'initech:other','data':1}")
                        .at("/error/code")
                        .asInt()));
        namesake.publish("hooli:lobby", OutgoingMessage.of("keep me"));
        BlockingClient backend = cluster.client(Credential.apiKey(initech)).blocking();
        backend.rooms().change("initech:lobby", RoomChange.update().withDescription(""));
        Deletion announced = Deletion.of("initech:lobby", 1, 1).withNotice(OutgoingMessage.of("more bytes"));
        assertEquals(
                Reason.STORAGE_QUOTA_EXCEEDED,
                assertThrows(
                                SkeinException.class,
                                () -> BlockingClient.await(cluster.client(Credential.apiKey(initech))
                                        .deletions()
                                        .delete(announced)))
                        .reason());

        cluster.client(Credential.apiKey(initech))
                .erasure()
                .eraseUser("ann", "", Duration.ofMinutes(2), _ -> {})
                .join();

        BlockingClient root = cluster.client(Credential.apiKey(ROOT)).blocking();
        assertEquals(List.of(), texts(root, "initech:lobby"));
        assertEquals(
                Reason.UNAUTHENTICATED,
                assertThrows(SkeinException.class, () -> texts(erased, "initech:lobby"))
                        .reason());
        namesake.publish("hooli:lobby", OutgoingMessage.of("still here"));
        assertEquals(List.of("keep me", "still here"), texts(namesake, "hooli:lobby"));
    }

    @Test
    void aRestoreLeavesOutAnErasedUsersDeadLettersInAnotherNamespace() throws Exception {
        String key = onboard("wayne", "");
        SkeinClient root = cluster.client(Credential.apiKey(ROOT));
        cluster.ok(ROOT, "admin/create_namespace", "{'spec':{'name':'ops','shards':1}}");
        BlockingClient ann = annIn("wayne");
        root.groups()
                .create(GroupSpec.of("failing", "wayne:*").withDeadLetters("ops:failed", 1), GroupStart.latest())
                .join();
        ann.publish("wayne:lobby", OutgoingMessage.of("of ann"));
        root.blocking().publish("wayne:lobby", OutgoingMessage.of("of the backend"));
        try (var _ = root.consume("failing", ConsumeOptions.concurrency(1), _ -> {
            throw new IllegalStateException("fails");
        })) {
            eventually(() -> assertEquals(List.of("of ann", "of the backend"), texts(root.blocking(), "ops:failed")));
        }
        Path backup = directory.resolve("letters");
        Backups.of(root)
                .create(backup, BackupOptions.defaults().withNamespace("ops").withNamespace("wayne"));

        cluster.client(Credential.apiKey(key))
                .erasure()
                .eraseUser("ann", "", Duration.ofMinutes(2), _ -> {})
                .join();
        Backups.of(root)
                .restore(backup, RestoreOptions.defaults().withNamespace("ops").withNewName("ops2"));

        assertEquals(List.of("of the backend"), texts(root.blocking(), "ops2:failed"));
    }

    @Test
    void writesBeyondTheQuotaAreRefusedByName() {
        String key = onboard("rated", "'writes_per_second':1");
        annIn("rated");

        List<String> refusals = IntStream.range(0, 20)
                .mapToObj(_ -> cluster.call(key, "publish", "{'channel':'rated:lobby','data':1}")
                        .at("/error/message")
                        .asString())
                .filter(message -> !message.isEmpty())
                .toList();

        assertTrue(
                !refusals.isEmpty() && refusals.stream().allMatch(each -> each.contains("quota.writesPerSecond")),
                refusals::toString);
        cluster.ok(key, "history_remove", "{'channel':'rated:lobby'}");
    }

    @Test
    void connectionsAreCountedAndLimitedForEachTenant() {
        String key = onboard("small", "'connections':1");
        onboard("large", "");
        try (Stream<String> first = cluster.session(BackendCluster.token("ann", "small"), "")) {
            assertTrue(first.iterator().next().contains("\"connect\""));
            assertEquals(1, usage(key).get("connections").asInt());
            assertTrue(firstReply("bob", "small").contains("quota.connections"), () -> firstReply("bob", "small"));
            assertTrue(firstReply("bob", "large").contains("\"connect\""));
        }
        eventually(() -> assertTrue(firstReply("bob", "small").contains("\"connect\"")));
    }

    @Test
    void storedBytesSurviveARestartAndARestore() {
        String key = onboard("counted", "'stored_bytes':1000000");
        BlockingClient ann = annIn("counted");
        IntStream.range(0, 5).forEach(i -> ann.publish("counted:lobby", OutgoingMessage.of("message " + i)));
        JsonNode before = usage(key);

        List<String> ids = cluster.nodes.running();
        cluster.nodes.crash(ids);
        cluster.nodes.start(ids);
        eventually(() -> assertEquals(before.get("stored_bytes"), usage(key).get("stored_bytes")));

        Backups backups = Backups.of(cluster.client(Credential.apiKey(ROOT)));
        backups.create(directory.resolve("backup"), BackupOptions.defaults().withNamespace("counted"));
        cluster.ok(ROOT, "admin/delete_namespace", "{'name':'counted'}");
        backups.restore(directory.resolve("backup"), RestoreOptions.defaults().withNamespace("counted"));
        JsonNode restored =
                cluster.ok(ROOT, "admin/get_usage", "{'namespace':'counted'}").at("/namespaces/0");
        assertEquals(before.get("quota"), restored.get("quota"));
        assertEquals(before.get("stored_bytes"), restored.get("stored_bytes"));
    }

    @Test
    @Tag("slow")
    void aClientThatIsGeneratedFromTheOpenApiFileOnboardsATenant() throws Exception {
        Path home = Files.createDirectories(directory.resolve("generated"));
        for (String file : List.of("package.json", "package-lock.json", "tsconfig.json", "onboard.ts")) {
            try (InputStream in = TenantsIT.class.getResourceAsStream("/openapi/" + file)) {
                Files.copy(in, home.resolve(file));
            }
        }
        Files.copy(Path.of("../../docs/reference/openapi.yaml"), home.resolve("openapi.yaml"));
        ClientJs.run(home, "npm", "ci", "--ignore-scripts", "--no-audit", "--no-fund");
        ClientJs.run(home, "npm", "run", "build");

        String printed = ClientJs.run(home, "node", "out/onboard.js", cluster.gateway(), ROOT);

        assertEquals("offset 1, messages 1, quota 1000000, another tenant PERMISSION_DENIED", printed.strip());
    }

    /** Returns the tenant's key. */
    private static String onboard(String name, String quota) {
        cluster.ok(
                ROOT,
                "admin/create_namespace",
                "{'spec':{'name':'%s','shards':1,'changes':true,'rooms':{'participants':true},'quota':{%s}}}"
                        .formatted(name, quota));
        String permissions = Stream.of("ADMIN", "AUDIT", "PUBLISH", "HISTORY", "DELETE")
                .map(word -> "'PERMISSION_" + word + "'")
                .toList()
                .toString();
        JsonNode created = cluster.ok(
                ROOT,
                "admin/create_key",
                "{'key':{'capabilities':[{'channels':'%s:*','permissions':%s}]}}".formatted(name, permissions));
        return created.at("/key/id").asString() + "." + created.get("secret").asString();
    }

    /** She creates the room {@code lobby}. */
    private static BlockingClient annIn(String tenant) {
        BlockingClient ann = cluster.client(Credential.token(BackendCluster.token("ann", tenant)))
                .blocking();
        ann.rooms().change(tenant + ":lobby", RoomChange.create());
        return ann;
    }

    private static String firstReply(String user, String tenant) {
        try (Stream<String> replies = cluster.session(BackendCluster.token(user, tenant), "")) {
            return replies.findFirst().orElseThrow();
        }
    }

    private static JsonNode usage(String key) {
        return cluster.ok(key, "admin/get_usage", "{}").at("/namespaces/0");
    }

    private static List<String> texts(BlockingClient client, String channel) {
        return client.history(HistoryQuery.oldestFirst(channel)).messages().stream()
                .filter(message -> message.change().isEmpty())
                .map(message -> message.text())
                .toList();
    }

    private static int skein(String key, String... arguments) throws Exception {
        ProcessBuilder command = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(), "dev.skein.cli.SkeinCli")
                .inheritIO();
        command.command().addAll(List.of(arguments));
        command.environment()
                .putAll(Map.of(
                        "CLASSPATH",
                        System.getProperty("java.class.path"),
                        "SKEIN_API_KEY",
                        key,
                        "SKEIN_ENDPOINTS",
                        String.join(",", cluster.nodes.endpoints())));
        return command.redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectInput(ProcessBuilder.Redirect.PIPE)
                .start()
                .waitFor();
    }
}
