package dev.skein.server.embedded.dev;

import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.skein.proto.admin.v1.AuditGrpc;
import dev.skein.proto.admin.v1.HooksGrpc;
import dev.skein.proto.admin.v1.ListHooksRequest;
import dev.skein.proto.admin.v1.ReadAuditRequest;
import dev.skein.server.SkeinServer;
import dev.skein.server.config.CapabilityRules;
import dev.skein.server.config.SkeinConfig;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class DevNodeIT {

    @Test
    void itsKeyMayDoEverythingAndALaterStartNeedsNeitherKeyNorHook(@TempDir Path data) {
        DevNode node = DevNode.onFreePorts(Optional.of("secret"));
        SkeinConfig config = node.config(data, List.of(), Map.of("publish", "http://127.0.0.1:1"), List.of(), "users");
        assertEquals(
                CapabilityRules.EVERYTHING,
                config.node().access().orElseThrow().apiKeys().getFirst().allow());
        ManagedChannel open =
                NettyChannelBuilder.forTarget(node.client()).usePlaintext().build();
        SkeinServer server = SkeinServer.start(config);
        try {
            Channel withKey = withKey(open);
            eventually("the hook is required", () -> requiredHooks(withKey) == 1);
            AuditGrpc.newBlockingStub(withKey).readAudit(ReadAuditRequest.getDefaultInstance());
            server.closeAtOnce();

            server = SkeinServer.start(
                    new DevNode(node.port(), Optional.empty()).config(data, List.of(), Map.of(), List.of(), "users"));
            server.requireOnlyOwnHooks();

            assertEquals(0, requiredHooks(open));
        } finally {
            open.shutdownNow();
            server.closeAtOnce();
        }
    }

    private static int requiredHooks(Channel channel) {
        return HooksGrpc.newBlockingStub(channel)
                .withWaitForReady()
                .listHooks(ListHooksRequest.getDefaultInstance())
                .getHooksCount();
    }

    private static Channel withKey(Channel channel) {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "apikey secret");
        return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }
}
