package dev.skein.server.grpc;

import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.net.HostAndPort;
import com.google.common.util.concurrent.Futures;
import dev.skein.proto.client.v1.HistoryRequest;
import dev.skein.proto.client.v1.MessagingGrpc;
import dev.skein.proto.client.v1.Start;
import dev.skein.replication.jraft.rpc.WireProxy;
import dev.skein.server.loopback.LoopbackCluster;
import dev.skein.server.loopback.ScriptedClient;
import java.io.IOException;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node without a replica serves its clients over a slow link to the node that has one. */
class SlowPeerLinkIT {
    private static final HistoryRequest PAGE =
            HistoryRequest.newBuilder().setChannel("room").setLimit(100).build();

    private final LoopbackCluster cluster = LoopbackCluster.start(2, 1);
    private final ScriptedClient writer = cluster.connect(0);
    private WireProxy wire;

    @BeforeEach
    void connect() throws IOException {
        HostAndPort replica = HostAndPort.fromString(cluster.node(0).peerAddress());
        wire = new WireProxy(new InetSocketAddress(replica.getHost(), replica.getPort()));
        cluster.reroute(1, 0, wire.address());
    }

    @AfterEach
    void close() {
        cluster.close();
        wire.close();
    }

    @Test
    void liveMessagesDoNotWaitBehindAnotherUsersPage() {
        fill();
        ScriptedClient viewer = follow();
        writer.publishAll(101, 1);
        viewer.messages(1, 1);

        wire.narrow(1_000);
        long before = wire.carried();
        var page = MessagingGrpc.newFutureStub(cluster.node(1).channel()).history(PAGE);
        eventually("the page is under way", () -> wire.carried() - before > 8_000);
        // A stored message would also arrive if the follow stream broke, and began again on another connection.
        writer.publish(ScriptedClient.plain(102, "typing", section -> section.setEphemeral(true)));

        assertEquals(
                "typing", viewer.messages(1, 2).get(1).getBody().getPayload().toStringUtf8());
        assertFalse(page.isDone());
    }

    @Test
    void aSmallReadOvertakesAnotherUsersPage() {
        fill();
        var stub = MessagingGrpc.newFutureStub(cluster.node(1).channel());
        wire.narrow(50_000);
        long before = wire.carried();
        var page = stub.history(PAGE);
        eventually("the page is under way", () -> wire.carried() - before > 8_000);

        var small = stub.history(PAGE.toBuilder().setLimit(1).build());
        assertEquals(1, Futures.getUnchecked(small).getMessagesCount());
        // Without pacing, the whole page of 400 kB is in the link's buffers by now.
        assertTrue(wire.carried() - before < 350_000, () -> wire.carried() - before + " bytes");
        wire.narrow(Long.MAX_VALUE);
        assertEquals(100, Futures.getUnchecked(page).getMessagesCount());
    }

    @Test
    @Tag("slow")
    void readsAndLiveMessagesWorkAtARoundTripOfTwoSeconds() {
        writer.publishAll(1, 1);
        wire.late(1_000);

        var stub = MessagingGrpc.newBlockingStub(cluster.node(1).channel());
        eventually(() ->
                assertEquals(1, assertDoesNotThrow(() -> stub.history(PAGE)).getMessagesCount()));
        ScriptedClient viewer = follow();
        writer.publishAll(2, 1);

        assertEquals(2, viewer.messages(1, 1).get(0).getSerial());
    }

    private void fill() {
        for (int i = 1; i <= 100; i++) {
            writer.publish(i, i, "x".repeat(4_000));
            writer.receipt(i);
        }
    }

    private ScriptedClient follow() {
        ScriptedClient viewer = cluster.connect(1);
        viewer.subscribe(1, Start.newBuilder().setLatest(true), 100);
        viewer.await("the start", frame -> frame.hasSubscribed(), frame -> frame);
        return viewer;
    }
}
