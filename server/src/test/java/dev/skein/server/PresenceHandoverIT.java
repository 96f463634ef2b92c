package dev.skein.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import com.google.protobuf.ByteString;
import dev.skein.proto.client.v1.CountMembersRequest;
import dev.skein.proto.client.v1.EnterChannel;
import dev.skein.proto.client.v1.LeaveChannel;
import dev.skein.proto.client.v1.PresenceFrame;
import dev.skein.proto.client.v1.PresenceGrpc;
import dev.skein.proto.client.v1.PresenceHello;
import dev.skein.proto.client.v1.PresenceNews;
import dev.skein.server.testing.TestNodes;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.stub.StreamObserver;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A client that moves between nodes stays a member, whatever the nodes that it has left do afterwards. */
@Timeout(180)
class PresenceHandoverIT {

    private static final String ROOM = "chat:room";

    @Test
    void aClientThatReturnsToItsFirstNodeOutlivesItsRemovalByTheSecond(@TempDir Path directory)
            throws InterruptedException {
        List<SkeinServer> nodes = new TestNodes(
                        directory, "[{name: chat, shards: 1, presence: {enabled: true}}]", "us", "eu", "ap")
                .startAll();
        try (Connection first = new Connection(nodes.get(0));
                Connection second = new Connection(nodes.get(1));
                Connection back = new Connection(nodes.get(0))) {
            first.enter();
            second.enter();
            back.enter();

            second.leave();

            assertEquals(1, back.members());
        } finally {
            TestNodes.stopAll(nodes);
        }
    }

    /** One presence stream. All have the same secret, so they are the same member. */
    private static final class Connection implements StreamObserver<PresenceNews>, AutoCloseable {

        private final BlockingQueue<PresenceNews> responses = new LinkedBlockingQueue<>();
        private final ManagedChannel channel;
        private final StreamObserver<PresenceFrame> stream;

        Connection(SkeinServer node) {
            channel = ManagedChannelBuilder.forTarget(node.clientAddress())
                    .usePlaintext()
                    .build();
            stream = PresenceGrpc.newStub(channel).attend(this);
            stream.onNext(PresenceFrame.newBuilder()
                    .setHello(PresenceHello.newBuilder().setSecret(ByteString.copyFromUtf8("sixteen bytes ok")))
                    .build());
        }

        void enter() throws InterruptedException {
            confirm(PresenceFrame.newBuilder()
                    .setEnter(EnterChannel.newBuilder().setChannel(ROOM)));
        }

        void leave() throws InterruptedException {
            confirm(PresenceFrame.newBuilder()
                    .setLeave(LeaveChannel.newBuilder().setChannel(ROOM)));
        }

        private void confirm(PresenceFrame.Builder request) throws InterruptedException {
            stream.onNext(request.setRequestId(1).build());
            PresenceNews response = responses.poll(60, TimeUnit.SECONDS);
            assertNotNull(response, "no response to " + request);
            assertFalse(response.getAnswer().hasError(), response::toString);
        }

        long members() {
            return PresenceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(60, TimeUnit.SECONDS)
                    .countMembers(
                            CountMembersRequest.newBuilder().setChannel(ROOM).build())
                    .getMembers();
        }

        @Override
        public void onNext(PresenceNews news) {
            responses.add(news);
        }

        @Override
        public void onError(Throwable closed) {}

        @Override
        public void onCompleted() {}

        @Override
        public void close() {
            channel.shutdownNow();
        }
    }
}
