package dev.skein.server;

import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.skein.core.Limits;
import dev.skein.proto.client.v1.ClientFrame;
import dev.skein.proto.client.v1.CountMembersRequest;
import dev.skein.proto.client.v1.MessagingGrpc;
import dev.skein.proto.client.v1.PresenceAnswer;
import dev.skein.proto.client.v1.PresenceFrame;
import dev.skein.proto.client.v1.PresenceGrpc;
import dev.skein.proto.client.v1.PresenceNews;
import dev.skein.proto.client.v1.ServerFrame;
import dev.skein.server.testing.TestNodes;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What one user can hold through presence streams at the gRPC port. */
@Timeout(120)
class UserPresenceIT {
    private static final String ROOT = "root.0123456789abcdef0123456789abcdef";
    private static final String NAMESPACES =
            "[{name: chat, shards: 1, presence: {enabled: true}, rooms: {userConnectionsMax: 2}}]";

    /** Small when compressed, and above the size limit of a request otherwise. */
    private static final ByteString OVERSIZED = ByteString.copyFrom(new byte[20 << 20]);

    private static List<SkeinServer> nodes;
    private static ManagedChannel channel;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        Path root = Files.writeString(directory.resolve("root"), ROOT);
        nodes = new TestNodes(directory, NAMESPACES, "us")
                .withNodeOptions("  access: {rootKey: \"" + root
                        + "\", tokens: {secret: users, audience: skein, holders: users}}")
                .startAll();
        channel = Grpc.newChannelBuilder(nodes.get(0).clientAddress(), InsecureChannelCredentials.create())
                .build();
        eventually(() -> assertEquals(0, members("chat:ready")));
    }

    @AfterAll
    static void stop() {
        channel.shutdownNow();
        TestNodes.stopAll(nodes);
    }

    @Test
    void aUserHasAsManyStreamsAsConnections() throws InterruptedException {
        Attendee first = new Attendee("eve");
        assertEquals("", first.enter("chat:streams"));
        assertEquals("", new Attendee("eve").enter("chat:streams"));

        String refusal = new Attendee("eve").ended.join();

        assertTrue(refusal.contains("presence streams of this user: 3"), refusal);
        assertEquals("", new Attendee("bob").enter("chat:streams"));
        first.out.onCompleted();
        first.ended.join();
        assertEquals("", new Attendee("eve").enter("chat:streams"));
    }

    @Test
    void cancelledStreamsCountWhileTheirMembersStay() {
        for (int i = 0; i < 10; i++) {
            Attendee client = new Attendee("max");
            client.send(0, "chat:cancelled", ByteString.EMPTY);
            eventually(() -> assertTrue(client.ended.isDone() || !client.received.isEmpty()));
            client.out.onError(Status.CANCELLED.asException());
        }

        long members = members("chat:cancelled");

        assertTrue(members <= 4, () -> members + " members");
    }

    @Test
    void joinsBeyondTheBurstAreNotRefused() throws InterruptedException {
        Attendee client = new Attendee("kim");
        int joins = 1_400;
        for (int sent = 0; sent < joins; sent += 100) {
            for (int i = sent; i < sent + 100; i++) {
                client.send(i, "chat:busy", ByteString.copyFrom(new byte[Limits.MEMBER_INFO_BYTES_MAX]));
            }
            for (int i = sent; i < sent + 100; i++) {
                assertEquals("", client.next().getError().getText());
            }
        }
        assertEquals(1, members("chat:busy"));
    }

    @Test
    void aStreamThatCannotBeDecompressedIsRefusedAndItsMembersLeave() throws InterruptedException {
        Attendee client = new Attendee("jo");
        assertEquals("", client.enter("chat:ghosts"));
        assertEquals(1, members("chat:ghosts"));

        client.send(0, "chat:ghosts", OVERSIZED);

        assertTrue(client.ended.join().startsWith("INVALID_ARGUMENT"), client.ended::join);
        eventually(() -> assertEquals(0, members("chat:ghosts")));
    }

    @Test
    void aSessionThatCannotBeDecompressedIsRefusedAndFreesItsConnection() {
        for (int i = 0; i < 3; i++) {
            Responses<ServerFrame> session = new Responses<>();
            ClientFrame.Builder frame = ClientFrame.newBuilder();
            frame.getSubscribeBuilder().setChannelBytes(OVERSIZED);

            MessagingGrpc.newStub(as("ann"))
                    .withCompression("gzip")
                    .session(session)
                    .onNext(frame.build());

            assertTrue(session.ended.join().contains("a serialised ClientFrame"), session.ended::join);
        }
    }

    private static long members(String room) {
        return PresenceGrpc.newBlockingStub(as("counter"))
                .countMembers(CountMembersRequest.newBuilder().setChannel(room).build())
                .getMembers();
    }

    private static Channel as(String user) {
        Metadata headers = new Metadata();
        headers.put(
                Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER),
                AccessCluster.token("users", user, AccessCluster.caps()));
        return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    private static class Responses<T> implements StreamObserver<T> {
        final BlockingQueue<T> received = new LinkedBlockingQueue<>();
        final CompletableFuture<String> ended = new CompletableFuture<>();

        @Override
        public void onNext(T response) {
            received.add(response);
        }

        @Override
        public void onError(Throwable failure) {
            ended.complete(failure.getMessage());
        }

        @Override
        public void onCompleted() {
            ended.complete("");
        }
    }

    private static final class Attendee extends Responses<PresenceNews> {
        final StreamObserver<PresenceFrame> out;

        Attendee(String user) {
            out = PresenceGrpc.newStub(as(user)).withCompression("gzip").attend(this);
            PresenceFrame.Builder hello = PresenceFrame.newBuilder();
            hello.getHelloBuilder()
                    .setSecret(ByteString.copyFromUtf8(UUID.randomUUID().toString()));
            out.onNext(hello.build());
        }

        void send(long requestId, String room, ByteString data) {
            PresenceFrame.Builder frame = PresenceFrame.newBuilder().setRequestId(requestId);
            frame.getEnterBuilder().setChannel(room).setData(data);
            out.onNext(frame.build());
        }

        /** Returns the text of the refusal, if any. */
        String enter(String room) throws InterruptedException {
            send(0, room, ByteString.EMPTY);
            return next().getError().getText();
        }

        PresenceAnswer next() throws InterruptedException {
            return Objects.requireNonNull(received.poll(30, TimeUnit.SECONDS), () -> ended.getNow("no answer"))
                    .getAnswer();
        }
    }
}
