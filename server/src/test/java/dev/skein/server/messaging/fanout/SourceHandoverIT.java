package dev.skein.server.messaging.fanout;

import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.core.NodeId;
import dev.skein.proto.client.v1.Start;
import dev.skein.proto.client.v1.StoredMessage;
import dev.skein.server.loopback.LoopbackCluster;
import dev.skein.server.loopback.LoopbackReplication;
import dev.skein.server.loopback.ScriptedClient;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A subscriber is attached to n2, whose replica is replaced by that of n3. The replicas of n0 and n1 stay. */
class SourceHandoverIT {

    private final LoopbackCluster cluster = LoopbackCluster.start(4, 4);
    private final ScriptedClient publisher = cluster.connect(0);
    private final ScriptedClient subscriber = cluster.connect(2);
    private final CompletableFuture<Void> asked = new CompletableFuture<>();
    private final CompletableFuture<Void> mayStart = new CompletableFuture<>();
    private int published;

    @BeforeEach
    void subscribe() {
        cluster.replica(2).voters(Stream.of("n0", "n1", "n2").map(NodeId::new).toList());
        place("n0", "n1", "n2");
        subscriber.subscribe(1, Start.newBuilder().setSerial(1), 1_000);
        awaitOnlyFollowAt(2);
        assertDelivers();
    }

    @AfterEach
    void close() {
        mayStart.complete(null);
        cluster.close();
    }

    @Test
    void leavesARetiringReplicaForOneThatStays() {
        place("n3", "n1", "n0");
        awaitOnlyFollowAt(1);

        cluster.replica(2).lag(true);
        assertDelivers();
        assertFalse(cluster.replica(3).followed().isDone());
    }

    @Test
    void keepsTheOldSourceUntilTheNewOneHasStarted() {
        moveToASlowReplica();
        assertDelivers();

        mayStart.complete(null);
        awaitOnlyFollowAt(1);
        assertDelivers();
    }

    @Test
    void triesTheNextReplicaAfterARefusal() {
        cluster.replica(1).fallBehind(true);
        place("n3", "n1", "n0");

        awaitOnlyFollowAt(0);
        assertDelivers();
    }

    @Test
    void aSuccessorThatLagsRepeatsNothing() {
        cluster.replica(1).lag(true);
        assertDelivers();
        place("n3", "n1", "n0");
        awaitOnlyFollowAt(1);

        cluster.replica(1).lag(false);
        assertDelivers();
    }

    @Test
    void losesNothingWhenTheOldSourceEndsDuringTheHandover() {
        moveToASlowReplica();
        cluster.replica(2).loseFollowers();
        eventually(() -> assertEquals(0, cluster.replica(2).follows()));
        publisher.publishAll(++published, 1);

        mayStart.complete(null);
        awaitOnlyFollowAt(1);
        assertDelivers();
    }

    @Test
    void unsubscribingDuringTheHandoverClosesBothFollows() {
        moveToASlowReplica();
        subscriber.unsubscribe(1);
        eventually(() -> assertEquals(0, cluster.replica(2).follows()));

        mayStart.complete(null);
        eventually(() -> assertTrue(cluster.replica(1).followed().isDone()));
        eventually(() -> assertEquals(0, cluster.replica(1).follows()));
    }

    @Test
    void returnsToTheLocalReplicaWhenTheMoveIsCancelled() {
        place("n3", "n1", "n0");
        awaitOnlyFollowAt(1);

        place("n0", "n1", "n2");
        awaitOnlyFollowAt(2);
        assertDelivers();
    }

    private void moveToASlowReplica() {
        cluster.replica(1).beforeFollow(() -> {
            asked.complete(null);
            mayStart.join();
        });
        place("n3", "n1", "n0");
        eventually(() -> assertTrue(asked.isDone()));
    }

    private void place(String... voters) {
        LoopbackReplication replication = cluster.node(2).replication();
        var state = replication.control().toBuilder();
        state.getNamespacesBuilder(0).getPlacementsBuilder(0).clearVoters().addAllVoters(List.of(voters));
        replication.control(state.build());
    }

    private void awaitOnlyFollowAt(int wanted) {
        eventually(() -> IntStream.range(0, 4)
                .forEach(node -> assertEquals(
                        node == wanted ? 1 : 0, cluster.replica(node).follows(), "follows at n" + node)));
    }

    private void assertDelivers() {
        publisher.publishAll(++published, 1);
        assertEquals(
                LongStream.rangeClosed(1, published).boxed().toList(),
                subscriber.messages(1, published).stream()
                        .map(StoredMessage::getSerial)
                        .toList());
    }
}
