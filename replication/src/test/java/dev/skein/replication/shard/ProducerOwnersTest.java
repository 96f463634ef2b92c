package dev.skein.replication.shard;

import static dev.skein.replication.shard.TestShard.ALICE;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.skein.core.FeatureLevel;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ProducerOwnersTest {
    private static final long SERVICE = 0;
    private static final long ANN = 1;
    private static final long EVE = 3;

    private final ChangingShard room = new ChangingShard(1, false);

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
    void aProducerKeepsItsSequencesThroughTheUpgrade(@TempDir Path directory) throws IOException {
        // A node of an earlier release names no owner.
        assertEquals("1", send(SERVICE, 1));
        assertEquals("=1", send(ANN, 1));
        raiseLevel();
        assertEquals("=1", send(ANN, 1));
        assertEquals("2", send(EVE, 2));
        assertEquals("3", send(ANN, 2));
        TestShard fromSnapshot = room.copy(directory);

        assertEquals("4", send(SERVICE, 2));
        assertEquals("=1 =3 5", send(ANN, 1) + " " + send(ANN, 2) + " " + send(ANN, 3));
        room.assertFollowedBy(fromSnapshot);
    }

    @Test
    void aRetryIsRecognisedAlthoughTheNodeNowAddsItsAuthor() {
        assertEquals("1", sendFirst("", "text"));
        raiseLevel();

        assertEquals("=1", sendFirst("ann", "text"));
        assertEquals("SEQUENCE_REUSED", sendFirst("ann", "other"));
    }

    private String sendFirst(String user, String text) {
        return ChangingShard.describe(room.shard.publish(
                TestShard.bodies(ChangingShard.message(user, text).build().toByteString())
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
