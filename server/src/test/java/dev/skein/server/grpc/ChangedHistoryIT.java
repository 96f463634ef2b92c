package dev.skein.server.grpc;

import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.skein.proto.client.v1.Gap;
import dev.skein.proto.client.v1.GapCause;
import dev.skein.proto.client.v1.Position;
import dev.skein.proto.client.v1.ServerFrame;
import dev.skein.proto.client.v1.Start;
import dev.skein.proto.client.v1.StoredMessage;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.Removal;
import dev.skein.proto.replication.v1.ShardEntry;
import dev.skein.server.loopback.LoopbackCluster;
import dev.skein.server.loopback.LoopbackShard;
import dev.skein.server.loopback.ScriptedClient;
import dev.skein.wire.ResumeTokens;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Subscriptions across deletions and new epochs. Node 0 leads, node 1 has a replica, and node 2 follows remotely. */
class ChangedHistoryIT {

    private static final String CHANNEL = "default:room";
    private static final long OLD = LoopbackShard.EPOCH;
    private static final long NEW = 78;

    private final LoopbackCluster cluster = LoopbackCluster.start(3, 2);
    private long published;

    @AfterEach
    void stop() {
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void theRingOfEveryNodeDropsADeletedMessage(int node) {
        ScriptedClient client = cluster.connect(node);
        client.subscribe(1, Start.newBuilder().setSerial(1), 100);
        publishUntilLive(client);
        long deleted = publish(client, "deleted");
        client.messages(1, (int) deleted);

        cluster.shard()
                .commit(ShardEntry.newBuilder()
                        .setRemoval(Removal.newBuilder()
                                .setChannel(CHANNEL)
                                .setFirstSerial(deleted)
                                .setLastSerial(deleted)));
        client.messages(1, (int) publish(client, "after"));
        client.subscribe(2, after(OLD, deleted - 1), 100);

        assertEquals(deleted + 1, client.messages(2, 1).get(0).getSerial());
        assertEquals(GapCause.GAP_CAUSE_DELETED, gap(client).getCause());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aRunningSubscriptionContinuesInANewEpoch(int node) {
        ScriptedClient client = cluster.connect(node);
        client.subscribe(1, Start.newBuilder().setSerial(1), 100);
        client.publishAll(1, 2);
        client.messages(1, 2);

        beginEpoch(NEW);
        client.publishAll(3, 1);

        assertEquals(List.of(1L, 2L, 3L), serials(client.messages(1, 3)));
        assertEquals(continuous(NEW, 2), gap(client));
    }

    @Test
    void aPositionResumesExactlyThroughSeveralEpochs() {
        ScriptedClient client = cluster.connect(2);
        client.publishAll(1, 2);
        beginEpoch(NEW);
        client.publishAll(3, 1);
        beginEpoch(NEW + 1);

        client.subscribe(1, after(OLD, 1), 100);

        assertEquals(List.of(2L, 3L), serials(client.messages(1, 2)));
        assertEquals(
                after(OLD, 1).getPosition(),
                client.await("the start", ServerFrame::hasSubscribed, ServerFrame::getSubscribed)
                        .getPosition());
        assertEquals(continuous(NEW + 1, 1), gap(client));
    }

    @Test
    void aPositionBeyondTheSharedHistoryIsRefusedAlthoughItsSerialExistsAgain() {
        ScriptedClient client = cluster.connect(2);
        client.publishAll(1, 2);
        beginEpoch(NEW);
        client.publishAll(3, 3);

        client.subscribe(1, after(OLD, 3), 100);

        assertLostAfterSerialTwo(client.closed(1));
        assertEquals(List.of(), client.messages(1));
    }

    @Test
    void aSubscriptionThatWasAheadOfTheSurvivorsEnds() {
        cluster.connect(0).publishAll(1, 2);
        ScriptedClient client = cluster.connect(1);
        client.subscribe(1, Start.newBuilder().setSerial(1), 100);
        client.messages(1, 2);
        cluster.replica(1).followed().join();
        cluster.replica(1).deliverLost(CHANNEL, 3);
        client.messages(1, 3);

        beginEpoch(NEW);

        assertLostAfterSerialTwo(client.closed(1));
    }

    @Test
    void aTokenOfAnotherClusterAndNamespaceWorksOnlyForAnAncestorEpoch() {
        ScriptedClient client = cluster.connect(2);
        client.publishAll(1, 2);
        beginEpoch(NEW);

        client.subscribe(1, token("source:room", OLD), 100);
        client.subscribe(2, token("source:room", 5), 100);
        client.subscribe(3, token("source:other", OLD), 100);

        assertEquals(List.of(2L), serials(client.messages(1, 1)));
        assertEquals(Reason.REASON_FOREIGN_TOKEN, client.closed(2).getReason());
        assertEquals(Reason.REASON_FOREIGN_TOKEN, client.closed(3).getReason());
    }

    private long publish(ScriptedClient client, String text) {
        published++;
        client.publish(published, published, text);
        return client.receipt(published).getSerial();
    }

    /** Publishes until a message arrives without a read of the store, so that the next one enters the ring. */
    private void publishUntilLive(ScriptedClient client) {
        eventually("the ring is filled", () -> {
            int before = reads();
            client.messages(1, (int) publish(client, "early"));
            return reads() == before;
        });
    }

    private int reads() {
        return cluster.replica(0).reads() + cluster.replica(1).reads();
    }

    private void beginEpoch(long epoch) {
        cluster.shard().commit(ShardEntry.newBuilder().setNewEpoch(epoch));
    }

    private static void assertLostAfterSerialTwo(Error error) {
        assertEquals(Reason.REASON_POSITION_LOST, error.getReason());
        assertEquals(Map.of("epoch", "" + NEW, "serial", "2"), error.getMetadataMap());
    }

    private static Start.Builder after(long epoch, long serial) {
        return Start.newBuilder()
                .setPosition(Position.newBuilder().setEpoch(epoch).setSerial(serial));
    }

    private static Start.Builder token(String channel, long epoch) {
        return Start.newBuilder().setResumeToken(ResumeTokens.encode("another cluster", channel, epoch, 1));
    }

    private static Gap gap(ScriptedClient client) {
        return client.await("a gap", ServerFrame::hasGap, ServerFrame::getGap);
    }

    private static Gap continuous(long epoch, long serial) {
        return Gap.newBuilder()
                .setSubscriptionId(1)
                .setEpoch(epoch)
                .setFirstSerial(serial + 1)
                .setLastSerial(serial)
                .setCause(GapCause.GAP_CAUSE_NEW_EPOCH)
                .setContinuous(true)
                .build();
    }

    private static List<Long> serials(List<StoredMessage> messages) {
        return messages.stream().map(StoredMessage::getSerial).toList();
    }
}
