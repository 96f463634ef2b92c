package dev.skein.server;

import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.proto.admin.v1.AdminGrpc;
import dev.skein.proto.admin.v1.AlterNamespaceRequest;
import dev.skein.proto.admin.v1.Retention;
import dev.skein.server.testing.TestNodes;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Retention on real nodes without traffic, as a client of the gateway sees it. */
@Timeout(180)
@Tag("slow")
class RetentionIT {

    private static final String EDGE = "  edge: {listen: \"127.0.0.1:0\"}\n";
    private static final String ROOM = "{\"channel\":\"room\",\"limit\":100}";
    private static final String INBOX = "{\"channel\":\"inbox\"}";

    @TempDir
    private Path directory;

    private List<SkeinServer> nodes = List.of();

    @AfterEach
    void stop() {
        TestNodes.stopAll(nodes);
    }

    @Test
    void aQuietNamespaceIsTrimmedAndItsChannelsAreForgotten() {
        TestNodes recipe = new TestNodes(directory, "[{name: default, shards: 1}]", "us", "eu", "ap");
        Retention.Builder forgetting = Retention.newBuilder().setAgeMs(1).setForgetChannelsAfterMs(1);
        nodes = recipe.withNodeOptions(EDGE).startAll();
        try (EdgeClient client = client()) {
            for (int i = 0; i < 20; i++) {
                publish(client, "room");
            }

            alter(Retention.newBuilder().setMessagesPerChannel(1));
            eventually(
                    "one message is left",
                    () -> client.ask("history", ROOM)
                                    .at("/history/publications")
                                    .size()
                            == 1);
            assertTrue(client.ask("subscribe", INBOX).has("subscribe"));

            alter(forgetting);
            eventually(
                    "the floor has risen",
                    () -> client.ask("history", INBOX).at("/history/offset").asLong() == 20);
            try (EdgeClient late = client()) {
                String belowTheFloor = "{\"channel\":\"inbox\",\"recover\":true,\"offset\":5}";
                assertEquals(
                        20,
                        late.ask("subscribe", belowTheFloor)
                                .at("/subscribe/offset")
                                .asLong());
            }
            alter(Retention.newBuilder());
            publish(client, "inbox");

            assertEquals(21, client.publication().path("offset").asLong(), "the subscription has gone on");
        }
    }

    private EdgeClient client() {
        return EdgeClient.connected(nodes.get(0).edgeAddress().orElseThrow());
    }

    private static void publish(EdgeClient client, String channel) {
        JsonNode answer = client.ask("publish", "{\"channel\":\"" + channel + "\",\"data\":1}");
        assertTrue(answer.has("publish"), answer::toString);
    }

    private void alter(Retention.Builder retention) {
        alter(AlterNamespaceRequest.newBuilder().setRetention(retention));
    }

    private void alter(AlterNamespaceRequest.Builder change) {
        ManagedChannel channel = NettyChannelBuilder.forTarget(nodes.get(0).clientAddress())
                .usePlaintext()
                .build();
        try {
            var _ = AdminGrpc.newBlockingStub(channel)
                    .withWaitForReady()
                    .withDeadlineAfter(30, TimeUnit.SECONDS)
                    .alterNamespace(change.setName("default").build());
        } finally {
            channel.shutdownNow();
        }
    }
}
