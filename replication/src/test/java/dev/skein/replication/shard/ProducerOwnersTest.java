package dev.skein.replication.shard;

import static dev.skein.replication.shard.TestShard.ALICE;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import dev.skein.core.FeatureLevel;
import dev.skein.proto.replication.v1.ImportBatch;
import java.io.IOException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ProducerOwnersTest {
    private static final long SERVICE = 0;
    private static final long ANN = 1;
    private static final long EVE = 3;

    private final ChangingShard room = new ChangingShard(1, false, FeatureLevel.COMBINED);

    @Test
    void aUserCannotContinueOrTakeAnothersProducer() {
        raiseLevel();
        assertEquals("1", send(SERVICE, 1));
        assertEquals("UNKNOWN_PRODUCER", send(EVE, 2));
        assertEquals("2", send(EVE, 1));
        assertEquals("3", send(ANN, 1));
        room.shard.restart();

        assertEquals("=1 =2 =3", send(SERVICE, 1) + " " + send(EVE, 1) + " " + send(ANN, 1));
        assertEquals("4 5 6", send(EVE, 2) + " " + send(SERVICE, 2) + " " + send(ANN, 2));
    }

    @Test
    void aProducerKeepsItsSequencesThroughTheUpgrade() throws IOException {
        // A node of an earlier release names no owner.
        assertEquals("1", send(SERVICE, 1));
        assertEquals("=1", send(ANN, 1));
        raiseLevel();
        assertEquals("=1", send(ANN, 1));
        assertEquals("2", send(EVE, 2));
        assertEquals("3", send(ANN, 2));
        TestShard fromSnapshot = room.shard.copy();

        assertEquals("4", send(SERVICE, 2));
        assertEquals("=1 =3 5", send(ANN, 1) + " " + send(ANN, 2) + " " + send(ANN, 3));
        room.assertFollowedBy(fromSnapshot);
    }

    @Test
    void aRetryIsRecognisedAlthoughTheNodeNowAddsItsAuthor() {
        assertEquals("1", sendFirst("", "text"));
        raiseLevel();

        assertEquals("=1", sendFirst("ann", "text"));
        assertEquals("=1", sendFirst("ann", "text", "new"));
        assertEquals("=1", sendFirst("ann", "text", "new"));
        assertEquals("SEQUENCE_REUSED", sendFirst("ann", "other"));
    }

    @Test
    void aRetryIsRecognisedAlthoughARecoveryRemovedItsEpoch() {
        ChangingShard recovered = new ChangingShard(7);
        recovered.send(ChangingShard.message("ann", "text"));
        assertEquals("2", sendEdit(recovered, "edited", 0));

        assertEquals("=2", sendEdit(recovered, "edited", 6));
        assertEquals("SEQUENCE_REUSED", sendEdit(recovered, "other", 6));
    }

    private static String sendEdit(ChangingShard target, String text, long epoch) {
        var edit = ChangingShard.change("ann", "edit", 1, text);
        edit.getChangeBuilder().setEpoch(epoch);
        return ChangingShard.describe(target.shard.publish(
                TestShard.bodies(edit.build().toByteString()).setProducer(ALICE).setFirstSequence(1)));
    }

    @Test
    void aRestoredMessageIdStillBelongsToItsUser() {
        raiseLevel();
        var ofEve = ChangingShard.message("eve", "a").setMessageId("order").setIdByUser(true);
        ImportBatch.Builder batch = ImportBatch.newBuilder().setThrough(1);
        batch.addRunsBuilder()
                .setChannel(TestShard.ROOM)
                .setFirstSerial(1)
                .setTimeMs(room.shard.now)
                .addBodies(ofEve.build().toByteString());
        room.shard.apply(ImportEntries.entry(batch.build()));

        assertEquals("=1", room.send(ofEve));
        assertEquals("2", room.send(ChangingShard.message("", "b").setMessageId("order")));
    }

    private String sendFirst(String user, String... texts) {
        return ChangingShard.describe(room.shard.publish(TestShard.bodies(Stream.of(texts)
                        .map(text -> ChangingShard.message(user, text).build().toByteString())
                        .toArray(ByteString[]::new))
                .setProducer(ALICE)
                .setFirstSequence(1)
                .setOwner(ANN)));
    }

    private void raiseLevel() {
        room.shard.policy(policy -> policy.setFeatureLevel(FeatureLevel.IDENTITY));
    }

    private String send(long owner, long sequence) {
        return ChangingShard.describe(
                room.shard.publish(TestShard.from(ALICE, sequence, "text").setOwner(owner)));
    }
}
