package dev.skein.server.messaging.source;

import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.skein.replication.ChannelExtent;
import dev.skein.replication.TailBatch;
import dev.skein.server.loopback.LoopbackCluster;
import dev.skein.server.loopback.ManualLoop;
import dev.skein.server.peer.locate.WatchedStream;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class FollowLinkIT {

    private static final String CHANNEL = "default:room";

    private final LoopbackCluster cluster = LoopbackCluster.start(1, 1);
    private final ManagedChannel channel = NettyChannelBuilder.forTarget(
                    cluster.node(0).peerAddress())
            .usePlaintext()
            .executor(neverRun -> {})
            .build();
    private final ManualLoop loop = new ManualLoop();
    private final FollowLink link = new FollowLink(channel, loop, loop, () -> WatchedStream.SILENCE_NANOS_MAX);
    private final List<String> events = new CopyOnWriteArrayList<>();

    @AfterEach
    void close() {
        channel.shutdownNow();
        cluster.close();
    }

    @Test
    void eventsDoNotWaitForTheChannelsExecutor() {
        link.follow(CHANNEL, new Recorder());
        eventually(() -> assertEquals(List.of("started"), events));

        cluster.connect(0).publishAll(1, 1);
        eventually(() -> assertEquals(List.of("started", "appended"), events));
    }

    @Test
    void aFollowIsLostWhenItsStreamEndsAtOnce() {
        channel.shutdownNow();

        link.follow(CHANNEL, new Recorder());
        link.follow(CHANNEL, new Recorder());
        assertEquals(List.of("lost", "lost"), events);
    }

    private final class Recorder implements ChannelSource.SourceListener {
        @Override
        public void started(ChannelExtent extent) {
            events.add("started");
        }

        @Override
        public void appended(TailBatch batch) {
            events.add("appended");
        }

        @Override
        public void lost() {
            events.add("lost");
        }
    }
}
