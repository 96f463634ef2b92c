package dev.skein.systemtests.backup;

import static dev.skein.client.BlockingClient.await;
import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.skein.backup.Backups;
import dev.skein.backup.model.BackupOptions;
import dev.skein.backup.model.RestoreOptions;
import dev.skein.client.Credential;
import dev.skein.client.HistoryQuery;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.Reason;
import dev.skein.client.SkeinClient;
import dev.skein.client.SkeinException;
import dev.skein.client.admin.Capability;
import dev.skein.client.admin.CreatedKey;
import dev.skein.client.admin.KeySpec;
import dev.skein.client.admin.NamespaceSpec;
import dev.skein.client.admin.Permission;
import dev.skein.client.admin.Quota;
import dev.skein.core.FeatureLevel;
import dev.skein.server.SkeinServer;
import dev.skein.server.testing.TestNodes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** API keys while their namespace is deleted, created again and restored. */
class TenantKeysIT {

    private static final String ROOT = "root.0123456789abcdef0123456789abcdef";

    private static final List<SkeinClient> clients = new ArrayList<>();
    private static SkeinServer node;
    private static SkeinClient root;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        node = new TestNodes(directory, "[{name: default, shards: 1}]", "us")
                .withUniqueNames()
                .withRootKey(ROOT)
                .startAll()
                .getFirst();
        root = connect(ROOT);
        eventually(() -> assertEquals(
                FeatureLevel.SUPPORTED, await(root.admin().status(false)).featureLevel()));
    }

    @AfterAll
    static void stop() {
        clients.forEach(SkeinClient::close);
        node.closeAtOnce();
    }

    @Test
    void aKeyOpensTheFirstNamespaceOfItsNameAndKeepsItsOtherRightsOnAnOpenSession() {
        CreatedKey key = key("acme:*", "default:*");
        SkeinClient first = connect(key.text());
        publish(first, "default:a");
        create("acme");
        publish(first, "acme:a");

        delete("acme");
        create("acme");

        assertDenied(first, "acme:a");
        SkeinException refused = assertThrows(SkeinException.class, () -> publish(first, "acme:a"));
        assertEquals(Reason.PERMISSION_DENIED, refused.reason());
        publish(first, "default:a");
        publish(connect(key("acme:*").text()), "acme:a");
        assertEquals(
                List.of("default:*"),
                await(root.admin().keys()).stream()
                        .filter(listed -> listed.id().equals(key.key().id()))
                        .flatMap(listed -> listed.spec().capabilities().stream())
                        .map(Capability::channels)
                        .toList());
    }

    @Test
    void aKeyOpensEveryRestoreOfItsNamespaceAndNoOther(@TempDir Path before, @TempDir Path after) {
        create("shop");
        SkeinClient first = connect(key("shop:*").text());
        publish(first, "shop:a");
        for (Path backup : List.of(before, after)) {
            Backups.of(root).create(backup, BackupOptions.defaults().withNamespace("shop"));
            delete("shop");
            Backups.of(root).restore(backup, RestoreOptions.defaults());
            assertEquals(1, read(first, "shop:a"));
        }
        delete("shop");
        create("shop");
        SkeinClient second = connect(key("shop:*").text());
        assertEquals(0, read(second, "shop:a"));
        assertDenied(first, "shop:a");

        delete("shop");
        Backups.of(root).restore(before, RestoreOptions.defaults());

        assertEquals(1, read(first, "shop:a"));
        assertDenied(second, "shop:a");
    }

    @Test
    void aKeyDoesNotOpenTheNextCopyOfATemplate(@TempDir Path backup) {
        create("template");
        publish(root, "template:a");
        Backups.of(root).create(backup, BackupOptions.defaults().withNamespace("template"));
        RestoreOptions asTenant = RestoreOptions.defaults().withNewName("tenant");
        Backups.of(root).restore(backup, asTenant);
        SkeinClient first = connect(key("tenant:*").text());
        assertEquals(1, read(first, "tenant:a"));

        delete("tenant");
        Backups.of(root).restore(backup, asTenant);

        assertDenied(first, "tenant:a");
    }

    private static void create(String namespace) {
        await(root.admin()
                .createNamespace(NamespaceSpec.builder(namespace).shards(1).build()));
    }

    private static void delete(String namespace) {
        long epoch = await(root.admin().previewDeleteNamespace(namespace))
                .namespace()
                .epoch();
        await(root.admin().deleteNamespace(namespace, epoch));
    }

    private static void publish(SkeinClient client, String channel) {
        client.blocking().publish(channel, OutgoingMessage.of("x"));
    }

    private static int read(SkeinClient client, String channel) {
        return await(client.history(HistoryQuery.oldestFirst(channel)))
                .messages()
                .size();
    }

    private static void assertDenied(SkeinClient client, String channel) {
        SkeinException refused = assertThrows(SkeinException.class, () -> read(client, channel));
        assertEquals(Reason.PERMISSION_DENIED, refused.reason(), refused::getMessage);
    }

    private static CreatedKey key(String... patterns) {
        List<Capability> capabilities = Stream.of(patterns)
                .map(channels -> new Capability(channels, List.of(Permission.PUBLISH, Permission.HISTORY)))
                .toList();
        return await(root.admin().createKey(new KeySpec("test", capabilities, Quota.unlimited(), Optional.empty())));
    }

    private static SkeinClient connect(String key) {
        SkeinClient client = SkeinClient.builder()
                .endpoints(node.clientAddress())
                .credential(Credential.apiKey(key))
                .requestTimeout(Duration.ofSeconds(30))
                .publishTimeout(Duration.ofSeconds(30))
                .build();
        clients.add(client);
        return client;
    }
}
