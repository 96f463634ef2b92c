package dev.skein.replication.shard;

import static dev.skein.replication.shard.ChangingShard.change;
import static dev.skein.replication.shard.ChangingShard.message;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import dev.skein.core.FeatureLevel;
import dev.skein.core.Limits;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.replication.v1.PublishSection;
import dev.skein.proto.replication.v1.ShardEntry;
import dev.skein.replication.PublishOutcome;
import dev.skein.replication.shard.row.Keys;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** The part of the limits for users that apply decides, and producers with a short life. */
final class UserLimitsTest {

    private static final long PAUSE_MILLIS = 10_000;

    private final ChangingShard room = new ChangingShard(1);
    private final TestShard shard = room.shard;

    @Test
    void aPauseHoldsForOneUserAndSaysWhenItEnds() throws IOException {
        assertEquals("1", send(slow(message("ann", "a"))));
        TestShard copy = shard.copy();
        shard.now += 4_000;

        PublishOutcome early = shard.apply(ShardEntry.newBuilder().addSections(slow(message("ann", "b"))))
                .get(0);
        assertEquals(6_000, ((PublishOutcome.Refused) early).error().getRetryAfterMs());
        assertEquals("2", send(slow(message("bob", "c"))));
        assertEquals("3", send(slow(change("ann", "read", 1, ""))));

        shard.now += 6_000;
        assertEquals("4", send(slow(message("ann", "b"))));
        room.assertFollowedBy(copy);
    }

    @Test
    void aShorterPauseAppliesAtOnceAndEndedOnesLeaveNoRows() {
        send(slow(message("ann", "a")));
        shard.now += 1_000;
        assertEquals("2", send(slow(message("ann", "b")).setPauseMs(500)));

        shard.now += 500;
        room.cleanUp();
        assertEquals(0, room.rows(Keys.PAUSES, Keys.PAUSE_ENDS));
    }

    @Test
    void theRetryOfAnAcceptedMessageIsNeverRefused() {
        PublishSection.Builder named = slow(message("ann", "a").setMessageId("once"));
        PublishSection.Builder numbered = numbered(slow(message("bob", "b")), 1);
        PublishSection.Builder marker = slow(change("bob", "read", 1, ""));
        assertEquals("1 2 3", send(named) + " " + send(numbered) + " " + send(marker));

        assertEquals("=1 =2 =3", send(named) + " " + send(numbered) + " " + send(marker));
        assertEquals("=1 =2", send(named.setOnlyRetry(true)) + " " + send(numbered.setOnlyRetry(true)));
    }

    @Test
    void aRefusalUsesNoSequenceAndLeavesNoProducer() {
        send(slow(message("ann", "a")));

        assertEquals("SLOW_MODE", send(numbered(slow(message("ann", "b")), 1)));
        assertEquals(
                "QUOTA_EXCEEDED", send(numbered(slow(message("bob", "c")), 1).setOnlyRetry(true)));

        assertEquals(0, room.rows(Keys.PRODUCERS));
        assertEquals("2", send(numbered(slow(message("bob", "d")), 1)));
    }

    @Test
    void aProducerLivesAsLongAsItAsksAfterItsLastPublish() {
        shard.now += 30L * 86_400_000;
        send(shortLived(1));
        shard.now += 50_000;
        send(shortLived(2));
        shard.now += 50_000;
        room.cleanUp();
        assertEquals("=2", send(shortLived(2)));

        shard.now += 11_000;
        room.cleanUp();
        assertEquals(0, room.rows(Keys.PRODUCERS, Keys.PRODUCER_CHECKS, Keys.SEQUENCES));
        assertEquals("UNKNOWN_PRODUCER", send(shortLived(3)));
    }

    @Test
    void refusalsAndMarkersKeepAUsersProducerOnlyForMinutesAfterItsFirstPublish() throws IOException {
        shard.now += 30L * 86_400_000;
        room.send(message("ann", "a"));
        assertEquals("TARGET_NOT_FOUND", send(ofUser(change("eve", "read", 9, ""), 1)));
        TestShard copy = shard.copy();
        shard.now += Limits.PROVISIONAL_PRODUCER_MS_MAX;
        assertEquals("2", send(ofUser(change("eve", "read", 1, ""), 2)));
        assertEquals("=2", send(ofUser(change("eve", "read", 1, ""), 3)));

        shard.now += 1;
        room.cleanUp();

        assertEquals(0, room.rows(Keys.PRODUCERS, Keys.PRODUCER_CHECKS, Keys.SEQUENCES));
        room.assertFollowedBy(copy);
    }

    @Test
    void aProducerThatStoresAMessageAfterARefusalLivesOn() {
        shard.now += 30L * 86_400_000;
        assertEquals("TARGET_NOT_FOUND", send(ofUser(change("eve", "read", 9, ""), 1)));
        assertEquals("1", send(ofUser(message("eve", "a"), 2)));

        shard.now += Limits.PRODUCER_IDLE_MS_MAX;
        room.cleanUp();

        assertEquals("=1", send(ofUser(message("eve", "a"), 2)));
    }

    @Test
    void anEarlierFeatureLevelIgnoresTheFields() {
        TestShard old = new ChangingShard(1, true, FeatureLevel.COMBINED).shard;
        ShardEntry.Builder entry = ShardEntry.newBuilder()
                .addSections(slow(message("ann", "a")))
                .addSections(slow(message("ann", "b")).setOnlyRetry(true));

        assertEquals("2", ChangingShard.describe(old.apply(entry).get(1)));
    }

    private String send(PublishSection.Builder section) {
        return ChangingShard.describe(
                shard.apply(ShardEntry.newBuilder().addSections(section)).get(0));
    }

    private static PublishSection.Builder slow(MessageBody.Builder body) {
        return TestShard.bodies(body.build().toByteString()).setPauseMs(PAUSE_MILLIS);
    }

    private static PublishSection.Builder numbered(PublishSection.Builder section, long sequence) {
        return section.setProducer(ByteString.copyFromUtf8("0123456789abcdef")).setFirstSequence(sequence);
    }

    private static PublishSection.Builder ofUser(MessageBody.Builder body, long sequence) {
        return numbered(slow(body), sequence).clearPauseMs().setOwner(1);
    }

    private static PublishSection.Builder shortLived(long sequence) {
        return numbered(slow(message("ann", "a")), sequence).clearPauseMs().setProducerIdleMs(60_000);
    }
}
