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
import dev.skein.client.Reason;
import dev.skein.client.RoomChange;
import dev.skein.client.SkeinClient;
import dev.skein.client.SkeinException;
import dev.skein.client.admin.Capability;
import dev.skein.client.admin.KeySpec;
import dev.skein.client.admin.NamespaceSpec;
import dev.skein.client.admin.Permission;
import dev.skein.client.admin.Quota;
import dev.skein.server.SkeinServer;
import dev.skein.server.testing.TestNodes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A backup from feature level 8 binds no key to its namespace, and names no author of a description. */
class LevelEightBackupIT {

    private static final String ROOT = "root.0123456789abcdef0123456789abcdef";

    @Test
    void aDeletedTenantsKeyAndAnErasedDescriptionStayEnded(@TempDir Path old, @TempDir Path data, @TempDir Path backup)
            throws IOException {
        String key;
        try (SkeinServer node = start(old, 8);
                SkeinClient root = connect(node, ROOT)) {
            await(root.admin()
                    .createNamespace(NamespaceSpec.named("chat").withShards(1).withParticipants()));
            for (String user : List.of("ann", "bob")) {
                await(root.rooms()
                        .forUser(user)
                        .change("chat:" + user, RoomChange.create().withDescription("1")));
                await(root.rooms().change("chat:" + user, RoomChange.add("cy")));
            }
            long epoch = await(root.admin()
                            .createNamespace(NamespaceSpec.named("acme").withShards(1)))
                    .epoch();
            List<Capability> rights = Stream.of("acme:*", "default:*", "chat:*")
                    .map(channels -> new Capability(channels, List.of(Permission.HISTORY)))
                    .toList();
            key = await(root.admin().createKey(new KeySpec("test", rights, Quota.unlimited(), Optional.empty())))
                    .text();
            await(root.admin().deleteNamespace("acme", epoch));
            Backups.of(root)
                    .create(
                            backup,
                            BackupOptions.defaults().withNamespace("chat").withKeys(true));
        }

        try (SkeinServer node = start(data, 9);
                SkeinClient root = connect(node, ROOT)) {
            await(root.erasure().eraseUser("ann", "", Duration.ofMinutes(2), _ -> {}));
            Backups.of(root).restore(backup, RestoreOptions.defaults().withKeys(true));
            await(root.admin().createNamespace(NamespaceSpec.named("acme").withShards(1)));

            assertEquals(
                    Optional.empty(), await(root.rooms().describe("chat:ann")).description());
            assertEquals(
                    Optional.of("1"), await(root.rooms().describe("chat:bob")).description());
            try (SkeinClient tenant = connect(node, key)) {
                await(tenant.history(HistoryQuery.oldestFirst("chat:a")));
                for (String another : List.of("acme:a", "default:a")) {
                    SkeinException refused = assertThrows(
                            SkeinException.class, () -> await(tenant.history(HistoryQuery.oldestFirst(another))));
                    assertEquals(Reason.PERMISSION_DENIED, refused.reason());
                }
            }
        }
    }

    private static SkeinServer start(Path directory, int level) throws IOException {
        SkeinServer node = new TestNodes(directory, "[{name: default, shards: 1}]", "us")
                .withUniqueNames()
                .withNodeOptions("  featureLevelMax: " + level + "\n")
                .withRootKey(ROOT)
                .startAll()
                .getFirst();
        try (SkeinClient root = connect(node, ROOT)) {
            eventually(
                    () -> assertEquals(level, await(root.admin().status(false)).featureLevel()));
        }
        return node;
    }

    private static SkeinClient connect(SkeinServer node, String key) {
        return SkeinClient.builder()
                .endpoints(node.clientAddress())
                .credential(Credential.apiKey(key))
                .requestTimeout(Duration.ofSeconds(30))
                .publishTimeout(Duration.ofSeconds(30))
                .build();
    }
}
