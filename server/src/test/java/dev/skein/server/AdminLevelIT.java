package dev.skein.server;

import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.proto.admin.v1.AdminGrpc;
import dev.skein.proto.admin.v1.ApiKey;
import dev.skein.proto.admin.v1.AuditGrpc;
import dev.skein.proto.admin.v1.AuditRecord;
import dev.skein.proto.admin.v1.Capability;
import dev.skein.proto.admin.v1.CreateKeyRequest;
import dev.skein.proto.admin.v1.DeleteNamespaceRequest;
import dev.skein.proto.admin.v1.ListNamespacesRequest;
import dev.skein.proto.admin.v1.Permission;
import dev.skein.proto.admin.v1.ReadAuditRequest;
import dev.skein.server.testing.TestNodes;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** What the admin API of feature level 4 does in a cluster that is held below it. */
class AdminLevelIT {

    private static final CreateKeyRequest DELETING_KEY = CreateKeyRequest.newBuilder()
            .setKey(ApiKey.newBuilder()
                    .addCapabilities(
                            Capability.newBuilder().setChannels("*").addPermissions(Permission.PERMISSION_DELETE)))
            .build();
    private static final DeleteNamespaceRequest DELETION =
            DeleteNamespaceRequest.newBuilder().setName("default").build();

    @Test
    void nothingNewIsStoredBeforeTheUpgradeAndADeletedNamespaceStaysDeleted(@TempDir Path directory) {
        TestNodes recipe = new TestNodes(directory, "[{name: default, shards: 1}]", "us").withUniqueNames();
        run(recipe.withNodeOptions("  featureLevelMax: 3\n"), channel -> {
            var admin = AdminGrpc.newBlockingStub(channel);
            assertRefused("4 for the permission delete", () -> admin.createKey(DELETING_KEY));
            assertRefused("4 for deleting a namespace", () -> admin.deleteNamespace(DELETION));
            assertRefused("4 for the audit log", () -> actions(channel));
            assertFalse(Files.exists(directory.resolve("us-a").resolve("audit")));
        });

        run(recipe.withNodeOptions(""), channel -> {
            eventually(() -> assertEquals(List.of(), actions(channel)));
            var _ = AdminGrpc.newBlockingStub(channel).deleteNamespace(DELETION);
        });

        run(recipe, channel -> {
            assertEquals(List.of("namespace.delete"), actions(channel));
            // A change shows that the control group has replayed its log.
            var admin = AdminGrpc.newBlockingStub(channel);
            var _ = admin.createKey(DELETING_KEY);
            assertEquals(
                    0,
                    admin.listNamespaces(ListNamespacesRequest.getDefaultInstance())
                            .getNamespacesCount());
        });
    }

    private static void run(TestNodes recipe, Consumer<Channel> calls) {
        List<SkeinServer> nodes = recipe.startAll();
        ManagedChannel channel = NettyChannelBuilder.forTarget(nodes.get(0).clientAddress())
                .usePlaintext()
                .build();
        try {
            calls.accept(channel);
        } finally {
            channel.shutdownNow();
            TestNodes.stopAll(nodes);
        }
    }

    private static List<String> actions(Channel channel) {
        return AuditGrpc.newBlockingStub(channel)
                .readAudit(ReadAuditRequest.getDefaultInstance())
                .getRecordsList()
                .stream()
                .map(AuditRecord::getAction)
                .toList();
    }

    private static void assertRefused(String text, Executable call) {
        StatusRuntimeException refused = assertThrows(StatusRuntimeException.class, call);
        assertTrue(refused.getMessage().contains(text), refused::getMessage);
    }
}
