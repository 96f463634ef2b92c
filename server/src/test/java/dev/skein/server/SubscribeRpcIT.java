package dev.skein.server;

import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.proto.admin.v1.AdminGrpc;
import dev.skein.proto.admin.v1.ApiKey;
import dev.skein.proto.admin.v1.Capability;
import dev.skein.proto.admin.v1.CreateKeyRequest;
import dev.skein.proto.admin.v1.CreateKeyResponse;
import dev.skein.proto.admin.v1.Permission;
import dev.skein.proto.admin.v1.RevokeKeyRequest;
import dev.skein.proto.client.v1.MessagingGrpc;
import dev.skein.proto.client.v1.Position;
import dev.skein.proto.client.v1.Publish;
import dev.skein.proto.client.v1.PublishRequest;
import dev.skein.proto.client.v1.Section;
import dev.skein.proto.client.v1.Start;
import dev.skein.proto.client.v1.SubscribeRequest;
import dev.skein.proto.client.v1.SubscribeResponse;
import dev.skein.proto.error.v1.Reason;
import dev.skein.server.loopback.ScriptedClient;
import dev.skein.server.testing.TestNodes;
import dev.skein.wire.Errors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A generated blocking stub follows channels on three real nodes that control access. */
@Timeout(60)
class SubscribeRpcIT {

    private static final String ROOT = "root.0123456789abcdef0123456789abcdef";

    @TempDir
    private static Path directory;

    private static List<SkeinServer> servers = List.of();

    private final List<ManagedChannel> channels = new ArrayList<>();

    @BeforeAll
    static void start() throws IOException {
        Path root = Files.writeString(directory.resolve("root"), ROOT);
        servers = new TestNodes(directory, "[{name: default, shards: 1}]", "us", "eu", "ap")
                .withNodeOptions("  access:\n    rootKey: " + root + "\n")
                .startAll();
    }

    @AfterEach
    void disconnect() {
        channels.forEach(ManagedChannel::shutdownNow);
    }

    @AfterAll
    static void stop() {
        TestNodes.stopAll(servers);
    }

    @Test
    void followsAChannelAndResumesAtAnotherNode() {
        publish("resumed", "one");
        Iterator<SubscribeResponse> first =
                subscribe(0, ROOT, "resumed", Start.newBuilder().setSerial(1));
        assertEquals(0, first.next().getSubscribed().getPosition().getSerial());
        assertEquals("one", text(first.next()));
        assertTrue(first.next().hasCaughtUp());
        publish("resumed", "two");
        SubscribeResponse two = first.next();
        assertEquals("two", text(two));

        publish("resumed", "three");
        Position.Builder seen = Position.newBuilder()
                .setEpoch(two.getMessages().getEpoch())
                .setSerial(two.getMessages().getMessages(0).getSerial());
        Iterator<SubscribeResponse> second =
                subscribe(1, ROOT, "resumed", Start.newBuilder().setPosition(seen));
        assertEquals(seen.build(), second.next().getSubscribed().getPosition());
        SubscribeResponse next = second.next();
        // A replica that has not applied the third message yet reports that it has caught up first.
        assertEquals("three", text(next.hasCaughtUp() ? second.next() : next));
    }

    @Test
    void refusalsArriveAsTheStatusOfTheCall() {
        String key = credential(keyFor("default:allowed"));
        Start.Builder latest = Start.newBuilder();
        assertEquals(Reason.REASON_UNAUTHENTICATED, end(subscribe(0, "nobody.0123456789abcdef", "allowed", latest)));
        assertEquals(Reason.REASON_PERMISSION_DENIED, end(subscribe(0, key, "forbidden", latest)));
        assertEquals(Reason.REASON_UNKNOWN_NAMESPACE, end(subscribe(0, ROOT, "missing:room", latest)));
        assertEquals(Reason.REASON_INVALID_CHANNEL, end(subscribe(0, ROOT, "", latest)));
        assertEquals(
                Reason.REASON_FUTURE_POSITION,
                end(subscribe(0, ROOT, "empty", Start.newBuilder().setSerial(9))));
    }

    @Test
    void reflectionKnowsTheCallAndTheErrorDetails() throws Exception {
        var call = ServerReflectionGrpc.newBlockingV2Stub(channel(0, ROOT)).serverReflectionInfo();
        for (String symbol : List.of("skein.client.v1.Messaging.Subscribe", "google.rpc.ErrorInfo")) {
            call.write(ServerReflectionRequest.newBuilder()
                    .setFileContainingSymbol(symbol)
                    .build());
            assertTrue(call.read().hasFileDescriptorResponse(), symbol);
        }
    }

    @Test
    void revokingTheKeyEndsTheStream() {
        CreateKeyResponse key = keyFor("default:revoked");
        Iterator<SubscribeResponse> stream = subscribe(0, credential(key), "revoked", Start.newBuilder());
        assertTrue(stream.next().hasSubscribed());
        AdminGrpc.newBlockingStub(channel(0, ROOT))
                .revokeKey(RevokeKeyRequest.newBuilder()
                        .setId(key.getKey().getId())
                        .build());
        assertEquals(Reason.REASON_UNAUTHENTICATED, end(stream));
    }

    private CreateKeyResponse keyFor(String pattern) {
        ApiKey.Builder key = ApiKey.newBuilder()
                .addCapabilities(
                        Capability.newBuilder().setChannels(pattern).addPermissions(Permission.PERMISSION_SUBSCRIBE));
        AdminGrpc.AdminBlockingStub admin = AdminGrpc.newBlockingStub(channel(0, ROOT));
        CreateKeyResponse created =
                admin.createKey(CreateKeyRequest.newBuilder().setKey(key).build());
        eventually(
                "the node knows the key",
                () -> end(subscribe(0, credential(created), "", Start.newBuilder())) != Reason.REASON_UNAUTHENTICATED);
        return created;
    }

    private static String credential(CreateKeyResponse created) {
        return created.getKey().getId() + "." + created.getSecret();
    }

    private void publish(String channel, String text) {
        Section.Builder section = Section.newBuilder().addChannels(ScriptedClient.channel(channel, text));
        MessagingGrpc.newBlockingStub(channel(0, ROOT))
                .publish(PublishRequest.newBuilder()
                        .setPublish(Publish.newBuilder().setSection(section).setTimeoutMs(30_000))
                        .build());
    }

    private Iterator<SubscribeResponse> subscribe(int node, String key, String channel, Start.Builder start) {
        return MessagingGrpc.newBlockingStub(channel(node, key))
                .subscribe(SubscribeRequest.newBuilder()
                        .setChannel(channel)
                        .setStart(start)
                        .build());
    }

    private static String text(SubscribeResponse response) {
        return response.getMessages().getMessages(0).getBody().getPayload().toStringUtf8();
    }

    private static Reason end(Iterator<SubscribeResponse> stream) {
        return Errors.fromThrowable(
                        assertThrows(StatusRuntimeException.class, () -> stream.forEachRemaining(response -> {})))
                .getReason();
    }

    private ManagedChannel channel(int node, String key) {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "apikey " + key);
        ManagedChannel channel = NettyChannelBuilder.forTarget(servers.get(node).clientAddress())
                .usePlaintext()
                .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
                .build();
        channels.add(channel);
        return channel;
    }
}
