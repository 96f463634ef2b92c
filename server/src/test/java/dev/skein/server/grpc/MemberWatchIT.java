package dev.skein.server.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.skein.proto.client.v1.MemberChanges;
import dev.skein.proto.client.v1.PresenceFrame;
import dev.skein.proto.client.v1.PresenceGrpc;
import dev.skein.proto.client.v1.PresenceHello;
import dev.skein.proto.client.v1.PresenceNews;
import dev.skein.proto.client.v1.WatchMembers;
import dev.skein.server.loopback.LoopbackCluster;
import io.grpc.stub.StreamObserver;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Hearing of members through a node that has no replica and asks others. */
class MemberWatchIT {

    private static final String ROOM = "default:room";

    @Test
    void whoeverMayHaveMissedSomethingIsToldSo() throws InterruptedException {
        try (var cluster = LoopbackCluster.start(3, 2)) {
            Heard heard = new Heard();
            StreamObserver<PresenceFrame> client =
                    PresenceGrpc.newStub(cluster.node(2).channel()).attend(heard);
            client.onNext(PresenceFrame.newBuilder()
                    .setHello(PresenceHello.newBuilder().setSecret(ByteString.copyFromUtf8("sixteen bytes ok")))
                    .build());
            client.onNext(PresenceFrame.newBuilder()
                    .setRequestId(7)
                    .setWatch(WatchMembers.newBuilder().setChannel(ROOM))
                    .build());
            assertEquals(7, heard.next().getAnswer().getRequestId());
            cluster.shard().enter(ROOM, "first");
            assertEquals("first", entered(heard.next().getChanges()), "after the answer nothing is missed");

            cluster.node(0).breakPeerPort();

            assertTrue(heard.next().getChanges().getInterrupted());
            cluster.shard().enter(ROOM, "second");
            assertEquals("second", entered(heard.next().getChanges()));
            client.onCompleted();
        }
    }

    private static String entered(MemberChanges changes) {
        assertEquals(ROOM, changes.getChannel());
        assertEquals(1, changes.getChangesCount(), changes::toString);
        return changes.getChanges(0).getMember().getClient();
    }

    private static final class Heard implements StreamObserver<PresenceNews> {

        private final BlockingQueue<PresenceNews> news = new LinkedBlockingQueue<>();

        PresenceNews next() throws InterruptedException {
            return Objects.requireNonNull(news.poll(30, TimeUnit.SECONDS), "nothing was heard");
        }

        @Override
        public void onNext(PresenceNews next) {
            news.add(next);
        }

        @Override
        public void onError(Throwable ended) {}

        @Override
        public void onCompleted() {}
    }
}
