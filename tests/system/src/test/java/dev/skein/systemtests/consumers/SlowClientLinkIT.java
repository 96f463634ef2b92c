package dev.skein.systemtests.consumers;

import static dev.skein.core.testing.Eventually.eventually;
import static dev.skein.systemtests.cluster.ClusterRecipe.aCluster;
import static dev.skein.systemtests.consumers.Traffic.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.net.HostAndPort;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.SkeinClient;
import dev.skein.client.SubscribeOptions;
import dev.skein.client.groups.GroupSpec;
import dev.skein.client.groups.GroupStart;
import dev.skein.replication.jraft.rpc.WireProxy;
import dev.skein.systemtests.cluster.RunningCluster;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A Java client reads a backlog over a link of 1 Mbit/s. */
@Tag("slow")
class SlowClientLinkIT {
    private static final int BYTES_PER_SECOND = 125_000;

    private RunningCluster cluster;
    private SkeinClient near;
    private WireProxy wire;
    private SkeinClient far;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        cluster = aCluster().withRegions("us").start(directory);
        near = Traffic.connect(cluster.endpoints());
        HostAndPort node = HostAndPort.fromString(cluster.endpoints()[0]);
        wire = new WireProxy(new InetSocketAddress(node.getHost(), node.getPort()), BYTES_PER_SECOND);
        far = SkeinClient.builder()
                .endpoints(wire.address())
                .followRoutes(false)
                .onlyGivenEndpoints(true)
                .publishTimeout(Duration.ofSeconds(30))
                .build();
    }

    @AfterEach
    void stop() {
        far.close();
        near.close();
        wire.close();
        cluster.close();
    }

    @Test
    void aWorkerGetsEachMessageOnceAlthoughItsBacklogOutlastsTheLease() {
        int bytes = fill(8, 200_000);
        GroupSpec group = GroupSpec.of("far", "room.*").withLease(Duration.ofSeconds(5));
        await(near.groups().create(group, GroupStart.earliest()));
        List<Integer> attempts = new CopyOnWriteArrayList<>();

        far.consume("far", 32, delivery -> attempts.add(delivery.deliveryCount()));

        eventually(Duration.ofSeconds(60), () -> assertEquals(Collections.nCopies(8, 1), attempts));
        assertTrue(wire.carried() < 1.2 * bytes, () -> wire.carried() + " bytes for " + bytes);
    }

    @Test
    void aReceiptOvertakesAPatternsBacklog() {
        int bytes = fill(200, 10_000);
        AtomicInteger delivered = new AtomicInteger();
        far.subscribePattern("room.*", SubscribeOptions.fromEarliest(), message -> delivered.incrementAndGet());
        eventually("the backlog is under way", () -> wire.carried() > 100_000);

        long before = wire.carried();
        await(far.publish("chat", OutgoingMessage.of("hello")));
        long ahead = wire.carried() - before;

        assertTrue(ahead < bytes / 4, () -> "the receipt waited for " + ahead + " of " + bytes + " bytes");
        wire.narrow(Long.MAX_VALUE);
        eventually(() -> assertEquals(200, delivered.get()));
    }

    /** Publishes one incompressible message to each of so many channels. Returns their size. */
    private int fill(int channels, int messageBytes) {
        Random random = new Random(1);
        byte[] noise = new byte[messageBytes * 3 / 4];
        IntStream.range(0, channels)
                .mapToObj(channel -> {
                    random.nextBytes(noise);
                    return near.publish(
                            "room." + channel,
                            OutgoingMessage.of(Base64.getEncoder().encodeToString(noise)));
                })
                .toList()
                .forEach(Traffic::await);
        return channels * messageBytes;
    }
}
