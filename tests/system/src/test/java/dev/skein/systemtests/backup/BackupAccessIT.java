package dev.skein.systemtests.backup;

import static dev.skein.client.BlockingClient.await;
import static dev.skein.client.admin.Permission.ADMIN;
import static dev.skein.client.admin.Permission.BACKUP;
import static dev.skein.client.admin.Permission.PUBLISH;
import static dev.skein.client.admin.Permission.RESTORE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.backup.BackupPruner;
import dev.skein.backup.Backups;
import dev.skein.backup.internal.format.BackupDirectory;
import dev.skein.backup.internal.format.LocalStorage;
import dev.skein.backup.model.BackupOptions;
import dev.skein.backup.model.RestoreOptions;
import dev.skein.client.Credential;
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
import dev.skein.proto.backup.v1.BackupGrpc;
import dev.skein.proto.backup.v1.ExportKeysRequest;
import dev.skein.server.SkeinServer;
import dev.skein.server.testing.TestNodes;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Who may back up and restore, and API keys in backups. */
class BackupAccessIT {

    private static final String ROOT = "root.0123456789abcdef0123456789abcdef";
    private static final BackupOptions DEFAULT = BackupOptions.defaults().withNamespace("default");

    private static final List<SkeinClient> clients = new ArrayList<>();
    private static SkeinServer node;
    private static SkeinClient root;

    @TempDir
    Path backup;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        node = startNode("a", directory);
        root = connect(ROOT);
    }

    private static SkeinServer startNode(String id, Path directory) throws IOException {
        return new TestNodes(directory, "[{name: default, shards: 1}]", "us-" + id)
                .withRootKey(ROOT)
                .startAll()
                .get(0);
    }

    @AfterAll
    static void stop() {
        clients.forEach(SkeinClient::close);
        node.closeAtOnce();
    }

    @Test
    void backupAndRestoreEachNeedTheirOwnPermissionAndKeysAlsoNeedAdmin() {
        Backups backer = Backups.of(connect(key(BACKUP).text()));
        Backups restorer = Backups.of(connect(key(RESTORE).text()));
        RestoreOptions copy = RestoreOptions.defaults().withNewName("copy");

        assertFails(
                Reason.PERMISSION_DENIED,
                () -> Backups.of(connect(key(ADMIN).text())).create(backup, DEFAULT));
        assertFails(Reason.PERMISSION_DENIED, () -> restorer.create(backup, DEFAULT));
        assertFails(Reason.PERMISSION_DENIED, () -> backer.create(backup, DEFAULT.withKeys(true)));
        backer.create(backup, DEFAULT);
        Backups.of(root).create(backup, DEFAULT.withKeys(true));

        assertFails(Reason.PERMISSION_DENIED, () -> backer.restore(backup, copy));
        assertFails(Reason.PERMISSION_DENIED, () -> restorer.restore(backup, copy.withKeys(true)));
        // The backup holds a key with BACKUP, which this caller could not create.
        assertFails(
                Reason.PERMISSION_DENIED,
                () -> Backups.of(connect(key(RESTORE, ADMIN).text())).restore(backup, copy.withKeys(true)));
        await(root.admin().revokeSubject("eve"));
        backer.create(backup, DEFAULT);
        // Without the revocation, the restored messages would be open to eve's tokens.
        assertFails(Reason.PERMISSION_DENIED, () -> restorer.restore(backup, copy));
        assertEquals(
                List.of(),
                Backups.of(connect(key(RESTORE, ADMIN).text()))
                        .restore(backup, copy)
                        .notes());
    }

    @Test
    void thePermissionToRestoreDoesNotReadKeys() {
        for (CreatedKey key : List.of(key(RESTORE), key(RESTORE, ADMIN))) {
            ManagedChannel channel = Grpc.newChannelBuilder(node.clientAddress(), InsecureChannelCredentials.create())
                    .intercept(MetadataUtils.newAttachHeadersInterceptor(authorization(key)))
                    .build();
            try {
                BackupGrpc.BackupBlockingStub stub = BackupGrpc.newBlockingStub(channel);
                ExportKeysRequest.Builder request =
                        ExportKeysRequest.newBuilder().setPaged(true);

                StatusRuntimeException refused =
                        assertThrows(StatusRuntimeException.class, () -> stub.exportKeys(request.build()));

                assertEquals(Status.Code.PERMISSION_DENIED, refused.getStatus().getCode());
                assertEquals(
                        0,
                        stub.exportKeys(request.setWithoutKeys(true).build())
                                .getKeys()
                                .getKeysCount());
            } finally {
                channel.shutdownNow();
            }
        }
    }

    @Test
    void revocationsAreAlwaysRestoredAndKeysOnRequestFromTheLastIncrement(@TempDir Path data, @TempDir Path second)
            throws IOException {
        CreatedKey kept = key(PUBLISH);
        CreatedKey revoked = key(PUBLISH);
        Backups.of(root).create(backup, DEFAULT.withKeys(true));
        await(root.admin().revokeKey(revoked.key().id()));
        Backups.of(connect(key(BACKUP).text())).create(second, DEFAULT);
        BackupDirectory.open(new LocalStorage(second))
                .lastIncrement()
                .readKeys(page -> assertEquals(0, page.getKeysCount()));
        RestoreOptions withKeys = RestoreOptions.defaults().withKeys(true);
        SkeinServer other = startNode("b", data);
        try {
            Backups backups = Backups.of(connect(other, ROOT));
            backups.restore(second, RestoreOptions.defaults().withNewName("revocations"));
            assertEquals(
                    0,
                    backups.restore(backup, RestoreOptions.defaults().withNewName("plain"))
                            .keysAdded());
            assertEquals(
                    List.of("API key " + revoked.key().id() + " is left out, because it was revoked"),
                    backups.restore(backup, withKeys.withNewName("keyed")).notes());
            assertEquals(
                    1,
                    connect(other, kept.text())
                            .blocking()
                            .publish("keyed:a", OutgoingMessage.of("x"))
                            .serial());
        } finally {
            other.closeAtOnce();
        }

        Backups.of(root).create(backup, DEFAULT);
        assertFails(Reason.NOT_FOUND, () -> Backups.of(root).restore(backup, withKeys.withNewName("later")));
    }

    @Test
    void anIncrementWithoutRevocationsHidesNoEarlierErasure() {
        await(root.admin()
                .createNamespace(NamespaceSpec.named("gone").withShards(1).withChanges()));
        root.blocking().publish("gone:erased", OutgoingMessage.of("private").withUser("zed"));
        BackupOptions gone = BackupOptions.defaults().withNamespace("gone");
        Backups.of(root).create(backup, gone);
        Instant until = SingleNodeBackups.moment();
        await(root.erasure().eraseUser("zed", "", Duration.ofMinutes(2), progress -> {}));
        Backups.of(root).create(backup, gone);
        EarlierIncrements.addWithoutRevocations(backup);

        RestoreOptions undo =
                RestoreOptions.defaults().withNewName("undone").withUntil(until).withUndoRemovals(true);
        List<String> notes = Backups.of(root).restore(backup, undo).notes();

        assertEquals("DELETED", Histories.texts(root, "undone:erased"));
        assertTrue(notes.toString().contains("revocations are those of increment 2"), notes::toString);

        BackupPruner.prune(backup, SingleNodeBackups.moment(), progress -> {});

        List<String> pruned = Backups.of(root)
                .restore(backup, RestoreOptions.defaults().withNewName("pruned"))
                .notes();
        assertTrue(pruned.toString().contains("revocations are those of increment 2"), pruned::toString);
    }

    private static CreatedKey key(Permission... permissions) {
        List<Capability> capabilities = List.of(new Capability("*", List.of(permissions)));
        return await(root.admin().createKey(new KeySpec("test", capabilities, Quota.unlimited(), Optional.empty())));
    }

    private static Metadata authorization(CreatedKey key) {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "apikey " + key.text());
        return headers;
    }

    private static SkeinClient connect(String key) {
        return connect(node, key);
    }

    private static SkeinClient connect(SkeinServer node, String key) {
        SkeinClient client = SkeinClient.builder()
                .endpoints(node.clientAddress())
                .credential(Credential.apiKey(key))
                .requestTimeout(Duration.ofSeconds(30))
                .publishTimeout(Duration.ofSeconds(30))
                .build();
        clients.add(client);
        return client;
    }

    private static void assertFails(Reason reason, Executable operation) {
        SkeinException refused = assertThrows(SkeinException.class, operation);
        assertEquals(reason, refused.reason(), refused::getMessage);
    }
}
